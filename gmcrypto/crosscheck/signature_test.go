package crosscheck

import (
	"encoding/asn1"
	"errors"
	"math/big"
	"slices"
	"testing"
	"time"

	"github.com/emmansun/gmsm/sm2"
	tjsm2 "github.com/tjfoc/gmsm/sm2"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func makeKey(scalar *big.Int) *gmcrypto.PrivateKey {
	return must(gmcrypto.ParsePrivateKey(scalar.FillBytes(make([]byte, 32))))
}

func TestLeadingZerosVerify(t *testing.T) {
	message := []byte("record")
	for name, hasLeadingZero := range map[string]func(point []byte, r, s *big.Int) bool{
		"x": func(point []byte, _, _ *big.Int) bool { return point[1] == 0 },
		"y": func(point []byte, _, _ *big.Int) bool { return point[33] == 0 },
		"r": func(_ []byte, r, _ *big.Int) bool { return r.BitLen() < 248 },
		"s": func(_ []byte, _, s *big.Int) bool { return s.BitLen() < 248 },
	} {
		for scalar := int64(1); ; scalar++ {
			key := makeKey(big.NewInt(scalar))
			signature := must(key.Sign("test", message))
			if r, s, _ := parseSignature(signature); !hasLeadingZero(key.Public().Bytes(), r, s) {
				continue
			}
			if err := Verify(key.Public(), "test", message, signature); err != nil {
				t.Errorf("short %s, key %d, signature %x: got %v, want nil", name, scalar, signature, err)
			}
			break
		}
	}
}

func TestChangesAreRejectedByBoth(t *testing.T) {
	key := makeKey(big.NewInt(7))
	signature := must(key.Sign("test", nil))
	r, s, _ := parseSignature(signature)
	unreduced := new(big.Int).Add(s, sm2.P256().Params().N)
	for name, err := range map[string]error{
		"message":       Verify(key.Public(), "test", []byte("x"), signature),
		"label":         Verify(key.Public(), "other", nil, signature),
		"key":           Verify(makeKey(big.NewInt(8)).Public(), "test", nil, signature),
		"trailing byte": Verify(key.Public(), "test", nil, append(slices.Clone(signature), 0)),
		"third integer": Verify(key.Public(), "test", nil, must(asn1.Marshal([]*big.Int{r, s, r}))),
		"unreduced s":   Verify(key.Public(), "test", nil, must(asn1.Marshal([]*big.Int{r, unreduced}))),
		"no signature":  Verify(key.Public(), "test", nil, nil),
	} {
		if !errors.Is(err, gmcrypto.ErrVerify) {
			t.Errorf("%s: got %v, want ErrVerify", name, err)
		}
	}
}

func TestAWrongVerdictIsNotConfirmed(t *testing.T) {
	key := makeKey(big.NewInt(7))
	signature := must(key.Sign("test", []byte("genuine")))
	for message, wrongVerdict := range map[string]bool{"genuine": false, "forged": true} {
		if confirmVerdict(wrongVerdict, key.Public(), labelUserIDPrefix+"test", []byte(message), signature) {
			t.Errorf("%s message: got the verdict %t confirmed, want a disagreement", message, wrongVerdict)
		}
	}
}

func TestACertificateThatWasWronglyAcceptedIsADisagreement(t *testing.T) {
	key := makeKey(big.NewInt(7))
	root := must(identity.NewRoot(key, "440000", "", time.Now(), time.Hour))
	stranger := must(identity.NewRoot(makeKey(big.NewInt(8)), "440000", "", time.Now(), time.Hour))
	var v Verifier
	for _, c := range []struct {
		issuer *identity.Certificate
		want   error
	}{{root, nil}, {stranger, ErrDisagreement}, {stranger, ErrDisagreement}} {
		signer := identity.Peer{Key: key.Public(), Chain: []*identity.Certificate{root, c.issuer}}
		if err := v.Verify(signer, "test", nil, must(key.Sign("test", nil))); !errors.Is(err, c.want) {
			t.Errorf("issuer %s: got %v, want %v", c.issuer.Fingerprint(), err, c.want)
		}
		var batch Batch
		if err := errors.Join(batch.Add(signer, "test", nil, must(key.Sign("test", nil))), batch.Flush()); !errors.Is(err, c.want) {
			t.Errorf("issuer %s in a batch: got %v, want %v", c.issuer.Fingerprint(), err, c.want)
		}
	}
}

// With the private key 2, r = -1 and s = 2, verification adds 2G to itself. No message with the required digest can be
// found, so the digest is given directly.
func TestTheGenericCurveVerifiesASumOfEqualPoints(t *testing.T) {
	curve := tjsm2.P256Sm2()
	r, s := new(big.Int).Sub(curve.Params().N, big.NewInt(1)), big.NewInt(2)
	sumX := new(big.Int).SetBytes(makeKey(big.NewInt(4)).Public().Bytes()[1:33])
	digest := new(big.Int).Sub(r, sumX).Bytes()
	public := convertKey(makeKey(big.NewInt(2)).Public())
	if tjsm2.Verify(public, digest, r, s) {
		t.Error("the library's own curve: got true, want the fault that confirmVerdict works around")
	}
	public.Curve = curve.Params()
	if !tjsm2.Verify(public, digest, r, s) {
		t.Error("the generic curve: got false, want true")
	}
}

func FuzzImplementationsAgree(f *testing.F) {
	f.Add([]byte{1}, []byte("record"), []byte{0x30, 6, 2, 1, 1, 2, 1, 1})
	f.Add(new(big.Int).Sub(sm2.P256().Params().N, big.NewInt(2)).Bytes(), []byte{}, []byte{})
	f.Fuzz(func(t *testing.T, scalar, message, forged []byte) {
		padded := append(make([]byte, 32), scalar...)
		key, err := gmcrypto.ParsePrivateKey(padded[len(scalar):])
		if err != nil {
			return
		}
		if err := Verify(key.Public(), "fuzz", message, must(key.Sign("fuzz", message))); err != nil {
			t.Errorf("a genuine signature: got %v, want nil", err)
		}
		if err := Verify(key.Public(), "fuzz", message, forged); !errors.Is(err, gmcrypto.ErrVerify) {
			t.Errorf("a forged signature: got %v, want ErrVerify", err)
		}
	})
}
