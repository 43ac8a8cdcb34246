package gmcrypto

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"io"
	"math/big"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/sm3"
)

// This file works around two faults of emmansun/gmsm 0.41.0. Each loses one in 256 messages of one byte.

const (
	scalarSize = 32
	// maxEncryptAttempts is only reached if the source of randomness is broken.
	maxEncryptAttempts = 100
)

// encryptSM2 draws a new nonce if the key stream is zero (GB/T 32918.4, step A5). The library's own retry multiplies the
// point of its first attempt instead of the public key, and nobody can decrypt the result. So each call gets
// randomness for one attempt only.
func encryptSM2(key *ecdsa.PublicKey, plaintext []byte) ([]byte, error) {
	for range maxEncryptAttempts {
		ciphertext, err := sm2.EncryptASN1(io.LimitReader(rand.Reader, scalarSize), key, plaintext)
		if !errors.Is(err, io.EOF) {
			return ciphertext, err
		}
	}
	return nil, io.ErrNoProgress
}

// decryptSM2 refuses a key stream of zeros (step B4). The library tests the encrypted message for zeros instead, which
// is a valid one.
func decryptSM2(key *sm2.PrivateKey, ciphertext []byte) ([]byte, error) {
	// The library reads the ASN.1 form and the plain ones, and checks that the point is on the curve.
	encoded, err := sm2.PlainCiphertext2ASN1(ciphertext, sm2.C1C3C2)
	if err != nil {
		return nil, err
	}
	joined, err := sm2.ASN1Ciphertext2Plain(encoded, nil)
	if err != nil || len(joined) <= PublicKeySize+sm3.Size {
		return nil, ErrDecrypt
	}
	// Joining hides a digest of the wrong length, and encoding again shows it.
	again, err := sm2.PlainCiphertext2ASN1(joined, sm2.C1C3C2)
	if err != nil || !bytes.Equal(again, encoded) {
		return nil, ErrDecrypt
	}
	c1 := joined[1:PublicKeySize]
	c3 := joined[PublicKeySize:][:sm3.Size]
	c2 := joined[PublicKeySize+sm3.Size:]

	var plaintext []byte
	if len(bytes.Trim(c2, "\x00")) > 0 {
		plaintext, err = sm2.Decrypt(key, ciphertext)
	} else {
		plaintext, err = decryptZeros(key, c1, c3, len(c2))
	}
	if err != nil || subtle.ConstantTimeCompare(plaintext, c2) == 1 {
		return nil, ErrDecrypt
	}
	return plaintext, nil
}

// decryptZeros returns the message that was encrypted to zeros, which is the key stream itself.
func decryptZeros(key *sm2.PrivateKey, c1, c3 []byte, length int) ([]byte, error) {
	point := multiplyPoint(key, c1)
	plaintext := sm3.Kdf(point, length)
	digest := SM3(point[:scalarSize], plaintext, point[scalarSize:])
	if subtle.ConstantTimeCompare(digest[:], c3) != 1 {
		return nil, ErrDecrypt
	}
	return plaintext, nil
}

// multiplyPoint multiplies a point of the curve by the private key. Both points are x followed by y.
func multiplyPoint(key *sm2.PrivateKey, point []byte) []byte {
	x := new(big.Int).SetBytes(point[:scalarSize])
	y := new(big.Int).SetBytes(point[scalarSize:])
	//nolint:staticcheck // The replacement, ECDH, does not return y.
	x, y = key.ScalarMult(x, y, key.D.FillBytes(make([]byte, scalarSize)))
	product := make([]byte, 2*scalarSize)
	x.FillBytes(product[:scalarSize])
	y.FillBytes(product[scalarSize:])
	return product
}
