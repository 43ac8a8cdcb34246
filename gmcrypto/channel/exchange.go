package channel

import (
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"io"

	"fengsui/gmcrypto"

	"github.com/emmansun/gmsm/ecdh"
	"github.com/emmansun/gmsm/sm3"
)

// Protocol labels. They include the version, so a peer that speaks another version derives different hashes and keys.
const (
	labelPrologue  = "fengsui channel v1 prologue"
	labelClient    = "fengsui channel v1 client"
	labelServer    = "fengsui channel v1 server"
	labelMaster    = "fengsui channel v1 master"
	labelExporter  = "fengsui channel v1 exporter"
	labelExport    = "fengsui channel v1 export "
	labelStream    = "fengsui channel v1 stream"
	labelDatagram  = "fengsui channel v1 datagram"
	labelEpoch     = "fengsui channel v1 epoch"
	labelRecordKey = "fengsui channel v1 record key"
	labelNext      = "fengsui channel v1 next"
)

// transcript is the running hash of the handshake. It covers the prologue label, the cipher suite and the channel
// binding first, and then each message as it was sent. The channel binding is a secret of the underlying TLS connection
// (RFC 9266), which ties the handshake to that connection.
type transcript struct{ hash [32]byte }

func newTranscript(binding []byte) transcript {
	var sizes [4]byte
	binary.BigEndian.PutUint16(sizes[:], suiteSM)
	binary.BigEndian.PutUint16(sizes[2:], uint16(len(binding)))
	return transcript{gmcrypto.SM3([]byte(labelPrologue), sizes[:], binding)}
}

func (t *transcript) add(part []byte) { t.hash = gmcrypto.SM3(t.hash[:], part) }

// identity returns the SM2 user identity of a party: its role label and the transcript so far. The identity goes into
// the party's hash Z (ZA or ZB in the standard). The shared key and both confirmations therefore cover the channel
// binding, the versions, and every byte sent before.
func (t *transcript) identity(label string) []byte { return append([]byte(label), t.hash[:]...) }

// exchange is the key agreement of GB/T 32918.3-2016 §6.1, with the optional confirmation made mandatory. It is used
// once and then destroyed. Names follow the standard, in which A is the client and B the server.
type exchange struct {
	static    gmcrypto.Holder // this side's long-term private key, in memory or in a cryptographic module
	ephemeral *ecdh.PrivateKey

	key      [32]byte // the shared key K, of 256 bits
	confirmB [32]byte // the server's key confirmation, SB = S1
	confirmA [32]byte // the client's key confirmation, SA = S2
}

// newExchange generates the ephemeral key (steps A1 and B1) by rejection sampling from random, so that a test can
// supply a fixed key.
func newExchange(key *gmcrypto.PrivateKey, random io.Reader) (*exchange, error) {
	var scalar [32]byte
	defer clear(scalar[:])
	for range 64 { // one sample in 2^32 is rejected; 64 rejections mean a broken source
		if _, err := io.ReadFull(random, scalar[:]); err != nil {
			return nil, fmt.Errorf("generate ephemeral key: %w", err)
		}
		e, err := ecdh.P256().NewPrivateKey(scalar[:])
		if err == nil {
			return &exchange{static: key.Holder(), ephemeral: e}, nil
		}
	}
	return nil, fmt.Errorf("generate ephemeral key: %w: random source gives no usable number", ErrConfig)
}

// point returns the ephemeral public point R, without the leading 0x04.
func (e *exchange) point() []byte { return e.ephemeral.PublicKey().Bytes()[1:] }

// party holds the public values of one side of the key exchange.
type party struct {
	static   *ecdh.PublicKey
	identity []byte
	point    []byte // R, 64 bytes
}

// agree computes the shared key and both confirmations (steps A4–A9, B3–B9). peer is whichever of client and server is
// the remote side.
func (e *exchange) agree(client, server, peer party) error {
	remote, err := ecdh.P256().NewPublicKey(append([]byte{4}, peer.point...))
	if err != nil {
		return fmt.Errorf("%w: ephemeral point: %w", ErrMalformed, err)
	}
	za, err := client.static.SM2ZA(sm3.New(), client.identity)
	if err != nil {
		return fmt.Errorf("compute ZA: %w", err)
	}
	zb, err := server.static.SM2ZA(sm3.New(), server.identity)
	if err != nil {
		return fmt.Errorf("compute ZB: %w", err)
	}
	// Agree rejects the point at infinity. For a software key, that is the only possible failure.
	shared, err := e.static.Agree(e.ephemeral, peer.static, remote)
	if err != nil {
		return fmt.Errorf("%w: key agreement: %w", ErrMalformed, err)
	}
	v := shared.Bytes()
	defer clear(v)
	vx, vy := v[1:33], v[33:65]
	// KDF(xV || yV || ZA || ZB, 256) of §5.4.3 is one SM3 block: counter 1.
	e.key = gmcrypto.SM3(vx, vy, za, zb, []byte{0, 0, 0, 1})
	inner := gmcrypto.SM3(vx, za, zb, client.point, server.point)
	e.confirmB = gmcrypto.SM3([]byte{2}, vy, inner[:])
	e.confirmA = gmcrypto.SM3([]byte{3}, vy, inner[:])
	return nil
}

func confirmationMatches(got []byte, want *[32]byte) bool {
	return subtle.ConstantTimeCompare(got, want[:]) == 1
}

// destroy zeroes the secrets. The library's copies of the ephemeral scalar are not accessible, so they are left to the
// garbage collector.
func (e *exchange) destroy() {
	clear(e.key[:])
	clear(e.confirmA[:])
	clear(e.confirmB[:])
	e.static = nil
	e.ephemeral = nil
}
