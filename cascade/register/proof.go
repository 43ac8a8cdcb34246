package register

import (
	"encoding/binary"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

const proofLabel = "fengsui enrol v1"

// Verifier returns the hash of a token's secret. The inviting site stores this hash, which is enough to check a proof,
// and never the secret.
func Verifier(secret []byte) [wire.DigestBytes]byte { return gmcrypto.SM3(secret) }

// proof returns the HMAC-SM3 of the transcript, keyed with the verifier. The transcript is every field of the request
// and the key with which the secure channel authenticated the enrolling side. Each part is length-prefixed, so no two
// requests have the same transcript.
func proof(verifier []byte, r *wire.EnrolRequest, channelKey []byte) [wire.DigestBytes]byte {
	var b []byte
	add := func(p []byte) {
		b = binary.BigEndian.AppendUint32(b, uint32(len(p)))
		b = append(b, p...)
	}
	add([]byte(proofLabel))
	b = binary.BigEndian.AppendUint32(b, uint32(r.GetPurpose()))
	add(r.GetInviteId())
	add(r.GetRequest())
	add([]byte(r.GetName()))
	b = binary.BigEndian.AppendUint32(b, uint32(len(r.GetAddresses())))
	for _, a := range r.GetAddresses() {
		add([]byte(a))
	}
	add(channelKey)
	return gmcrypto.HMACSM3(verifier, b)
}
