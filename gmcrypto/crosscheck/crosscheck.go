package crosscheck

import (
	"bytes"
	"crypto/cipher"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/sm4"
	tjsm2 "github.com/tjfoc/gmsm/sm2"
	tjsm3 "github.com/tjfoc/gmsm/sm3"
	tjsm4 "github.com/tjfoc/gmsm/sm4"

	"fengsui/gmcrypto"
)

// Result is the outcome of the comparison for one algorithm.
type Result struct {
	Algorithm string
	Cases     int   // number of cases that agreed
	Err       error // the first mismatch
}

// Run compares this program's SM2, SM3 and SM4 ("ours") with the independent implementation tjfoc/gmsm ("theirs"). Its
// inputs are deterministic, so that a mismatch can be reproduced.
func Run() []Result {
	return []Result{compare("SM2", 8, checkSM2), compare("SM3", 1100, checkSM3), compare("SM4", 600, checkSM4)}
}

// inputs is a deterministic pseudo-random byte stream.
type inputs struct{ *rand.ChaCha8 }

func (in inputs) next(n int) []byte {
	b := make([]byte, n)
	_, _ = in.Read(b) // never fails
	return b
}

// compare runs check for the given number of cases, and stops at the first mismatch. The case number n determines the
// length of the message, so the cases cover a range of lengths.
func compare(algorithm string, cases int, check func(in inputs, n int) error) Result {
	in := inputs{rand.NewChaCha8([32]byte{})}
	for n := range cases {
		if err := check(in, n); err != nil {
			return Result{algorithm, n, fmt.Errorf("%s, case %d: %w", algorithm, n, err)}
		}
	}
	return Result{Algorithm: algorithm, Cases: cases}
}

func checkSM3(in inputs, n int) error {
	msg := in.next(n)
	if sum := gmcrypto.SM3(msg); !bytes.Equal(sum[:], tjsm3.Sm3Sum(msg)) {
		return errors.New("the digests differ")
	}
	return nil
}

func checkSM4(in inputs, n int) error {
	key := in.next(16)
	nonce := in.next(12)
	msg := in.next(n)
	// Also vary the length of the additional data.
	aad := in.next(n % 40)
	ours, err := gcm(sm4.NewCipher(key))
	if err != nil {
		return err
	}
	theirs, err := gcm(tjsm4.NewCipher(key))
	if err != nil {
		return err
	}
	sealed := theirs.Seal(nil, nonce, msg, aad)
	if opened, err := ours.Open(nil, nonce, sealed, aad); err != nil || !bytes.Equal(opened, msg) ||
		!bytes.Equal(ours.Seal(nil, nonce, msg, aad), sealed) {
		return errors.New("the GCM ciphertexts differ")
	}
	return nil
}

func gcm(block cipher.Block, err error) (cipher.AEAD, error) {
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// checkSM2 has each implementation derive the public key from the same private key, and verify the other's signature.
// It then decrypts their ciphertext with our implementation.
func checkSM2(in inputs, n int) error {
	scalar, msg := in.next(32), in.next(1+17*n)
	ours, err := gmcrypto.ParsePrivateKey(scalar)
	if err != nil {
		return err
	}
	theirs := &tjsm2.PrivateKey{D: new(big.Int).SetBytes(scalar)}
	theirs.Curve = tjsm2.P256Sm2()
	theirs.X, theirs.Y = theirs.ScalarBaseMult(scalar) //nolint:staticcheck // the library has no other way
	if sig, err := ours.CertificateSigner().Sign(nil, msg, nil); err != nil || !theirs.Verify(msg, sig) {
		return errors.Join(errors.New("our signature is refused"), err)
	}
	if sig, err := theirs.Sign(in, msg, nil); err != nil || !sm2.VerifyASN1WithSM2(ours.Public().SM2(), nil, msg, sig) {
		return errors.Join(errors.New("their signature is refused"), err)
	}
	sealed, err := theirs.EncryptAsn1(msg, in)
	if err != nil {
		return err
	}
	if opened, err := ours.Decrypt(sealed); err != nil || !bytes.Equal(opened, msg) {
		return errors.New("their ciphertext does not decrypt")
	}
	return nil
}
