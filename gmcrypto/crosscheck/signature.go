package crosscheck

import (
	"bytes"
	"encoding/asn1"
	"errors"
	"fmt"
	"math/big"

	tjsm2 "github.com/tjfoc/gmsm/sm2"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Libraries names the two implementations, for a verifier's output.
const Libraries = "emmansun/gmsm, tjfoc/gmsm"

// ErrDisagreement means that one implementation accepts a signature and the other rejects it.
var ErrDisagreement = errors.New("emmansun/gmsm and tjfoc/gmsm disagree about a signature; keep the file, and verify it on another machine")

// The SM2 user IDs are stated here again, so that the second check shares no code with the first.
const (
	labelUserIDPrefix = "fengsui signature v1:"
	certificateUserID = "1234567812345678"
)

const (
	maxCachedCertificates = 4096
	maxPendingSignatures  = 256
)

// Verify is like [gmcrypto.PublicKey.Verify], but uses both implementations. It returns ErrDisagreement if only one of
// them accepts the signature.
func Verify(key *gmcrypto.PublicKey, label gmcrypto.Label, message, signature []byte) error {
	err := key.Verify(label, message, signature)
	if errors.Is(err, gmcrypto.ErrLabel) {
		return err
	}
	if !confirmVerdict(err == nil, key, labelUserIDPrefix+string(label), message, signature) {
		return ErrDisagreement
	}
	return err
}

// Verifier checks signatures together with their signers' certificates, and checks a repeated certificate only once.
// The zero value is ready for use by one goroutine.
type Verifier struct {
	verified map[[2]gmcrypto.Fingerprint]bool // by certificate and issuer
}

// Verify is like the function [Verify], for a signer that [identity.Trust.Verify] has returned.
func (v *Verifier) Verify(signer identity.Peer, label gmcrypto.Label, message, signature []byte) error {
	if err := Verify(signer.Key, label, message, signature); err != nil {
		return err
	}
	return v.ConfirmChain(signer)
}

// ConfirmChain has the second implementation check the certificates of a signer that [identity.Trust.Verify] has
// returned.
func (v *Verifier) ConfirmChain(signer identity.Peer) error {
	for i := 1; i < len(signer.Chain); i++ {
		certificate, issuer := signer.Chain[i-1], signer.Chain[i]
		pair := [2]gmcrypto.Fingerprint{certificate.Fingerprint(), issuer.Fingerprint()}
		if v.verified[pair] {
			continue
		}
		if !confirmCertificate(certificate, issuer) {
			return fmt.Errorf("%s: %w", certificate, ErrDisagreement)
		}
		if v.verified == nil || len(v.verified) >= maxCachedCertificates {
			v.verified = map[[2]gmcrypto.Fingerprint]bool{}
		}
		v.verified[pair] = true
	}
	return nil
}

// Batch checks the many signatures of one file. It postpones the much slower second check, so that a damaged file is
// rejected quickly. No signature is verified until Flush has returned nil. The zero value is ready for use.
type Batch struct {
	verifier Verifier
	pending  []func() error
}

// Add is like [Verifier.Verify], but may leave the second check to a later Add or Flush. It retains its arguments.
func (b *Batch) Add(signer identity.Peer, label gmcrypto.Label, message, signature []byte) error {
	verify := func() error { return b.verifier.Verify(signer, label, message, signature) }
	if signer.Key.Verify(label, message, signature) != nil {
		return verify()
	}
	b.pending = append(b.pending, verify)
	if len(b.pending) >= maxPendingSignatures {
		return b.Flush()
	}
	return nil
}

// Flush runs the postponed checks.
func (b *Batch) Flush() error {
	for _, verify := range b.pending {
		if err := verify(); err != nil {
			return err
		}
	}
	b.pending = nil
	return nil
}

func confirmCertificate(certificate, issuer *identity.Certificate) bool {
	var parts struct {
		Body, Algorithm asn1.RawValue
		Signature       asn1.BitString
	}
	if _, err := asn1.Unmarshal(certificate.Raw(), &parts); err != nil {
		return false
	}
	return confirmVerdict(true, issuer.PublicKey(), certificateUserID, parts.Body.FullBytes, parts.Signature.RightAlign())
}

// confirmVerdict reports whether tjfoc/gmsm comes to the same verdict as the first implementation.
func confirmVerdict(isValid bool, key *gmcrypto.PublicKey, userID string, message, signature []byte) bool {
	r, s, ok := parseSignature(signature)
	if !ok {
		return !isValid
	}
	public := convertKey(key)
	if tjsm2.Sm2Verify(public, message, []byte(userID), r, s) == isValid {
		return true
	}
	// The library's own arithmetic is wrong in rare cases, such as the sum of two equal points. Its verification is
	// therefore repeated on Go's generic curve, which is slower and just as independent of emmansun/gmsm.
	public.Curve = public.Params()
	return tjsm2.Sm2Verify(public, message, []byte(userID), r, s) == isValid
}

func convertKey(key *gmcrypto.PublicKey) *tjsm2.PublicKey {
	point := key.Bytes() // 0x04, X, Y
	return &tjsm2.PublicKey{
		Curve: tjsm2.P256Sm2(),
		X:     new(big.Int).SetBytes(point[1:33]),
		Y:     new(big.Int).SetBytes(point[33:]),
	}
}

// parseSignature accepts only the DER encoding of two integers, with nothing after them.
func parseSignature(signature []byte) (r, s *big.Int, ok bool) {
	var pair struct{ R, S *big.Int }
	if _, err := asn1.Unmarshal(signature, &pair); err != nil {
		return nil, nil, false
	}
	canonical, err := asn1.Marshal(pair)
	return pair.R, pair.S, err == nil && bytes.Equal(canonical, signature)
}
