package gmcrypto

import (
	"crypto/ecdsa"
	"crypto/rand"
	"errors"
	"io"

	"github.com/emmansun/gmsm/sm2"
)

// This file works around a fault of emmansun/gmsm 0.44.1, which loses one in 256 messages of one byte.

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
