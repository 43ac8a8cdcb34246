package gmcrypto

import (
	"crypto/cipher"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/emmansun/gmsm/sm4"
)

const sivMACSize = 16

// DeterministicOverhead is the number of bytes that SealDeterministic adds to the plaintext.
const DeterministicOverhead = 1 + sivMACSize

// sivKey holds the MAC and cipher keys that SealDeterministic derives from one data key.
type sivKey struct {
	mac   *keyedMAC
	block cipher.Block
}

func newSIVKey(key []byte) (sivKey, error) {
	block, err := sm4.NewCipher(HKDFSM3(key, nil, "fengsui alike cipher v1", DataKeySize))
	if err != nil {
		return sivKey{}, fmt.Errorf("derive a deterministic encryption key: %w", err)
	}
	return sivKey{newKeyedMAC(HKDFSM3(key, nil, "fengsui alike mac v1", 32)), block}, nil
}

// seal encrypts with the SIV construction: the MAC of the plaintext is both the IV for SM4-CTR and the authentication
// tag. It appends the key's number, the MAC and the ciphertext to dst. A Sealer numbers its keys from 1, oldest first.
func (k sivKey) seal(dst []byte, number byte, plaintext []byte) []byte {
	mac := k.mac.sum(plaintext)
	at := len(dst) + DeterministicOverhead
	dst = append(append(append(dst, number), mac[:sivMACSize]...), plaintext...)
	k.xorKeyStream(dst[at:], mac[:sivMACSize])
	return dst
}

// shortInputBytesMax is the length up to which encrypting single blocks is faster than the library's CTR, which always
// generates 512 bytes of key stream.
const shortInputBytesMax = 4 * sm4.BlockSize

// xorKeyStream applies SM4-CTR to b in place.
func (k sivKey) xorKeyStream(b, iv []byte) {
	if len(b) > shortInputBytesMax {
		cipher.NewCTR(k.block, slices.Clone(iv)).XORKeyStream(b, b)
		return
	}
	high := binary.BigEndian.Uint64(iv)
	low := binary.BigEndian.Uint64(iv[8:])
	stream := make([]byte, sm4.BlockSize)
	for len(b) > 0 {
		binary.BigEndian.PutUint64(stream, high)
		binary.BigEndian.PutUint64(stream[8:], low)
		k.block.Encrypt(stream, stream)
		b = b[subtle.XORBytes(b, b, stream):]
		low++
		if low == 0 {
			high++
		}
	}
}

// SealDeterministic encrypts plaintext and appends the result to dst. Unlike Seal, it gives equal ciphertexts for equal
// values as long as the newest key is the same, so values can be looked up without decryption. The ciphertexts reveal
// which values are equal, how often they occur and how long they are. dst must not overlap plaintext.
func (s *Sealer) SealDeterministic(dst, plaintext []byte) []byte {
	s.mu.RLock()
	n := len(s.sivKeys)
	key := s.sivKeys[n-1]
	s.mu.RUnlock()
	return key.seal(dst, byte(n), plaintext)
}

// SealDeterministicWithKey is like SealDeterministic, but uses the key with the given number, from 1 to Keys().
func (s *Sealer) SealDeterministicWithKey(number int, dst, plaintext []byte) []byte {
	s.mu.RLock()
	key := s.sivKeys[number-1]
	s.mu.RUnlock()
	return key.seal(dst, byte(number), plaintext)
}

// OpenDeterministic authenticates and decrypts the output of SealDeterministic, and appends the plaintext to dst. Any
// failure is ErrDecrypt.
func (s *Sealer) OpenDeterministic(dst, sealed []byte) ([]byte, error) {
	if len(sealed) < DeterministicOverhead {
		return nil, ErrDecrypt
	}
	s.mu.RLock()
	keys := s.sivKeys
	s.mu.RUnlock()
	number := int(sealed[0])
	if number < 1 || number > len(keys) {
		return nil, ErrDecrypt
	}
	key := keys[number-1]
	tag := sealed[1:DeterministicOverhead]
	at := len(dst)
	dst = append(dst, sealed[DeterministicOverhead:]...)
	key.xorKeyStream(dst[at:], tag)
	if mac := key.mac.sum(dst[at:]); subtle.ConstantTimeCompare(mac[:sivMACSize], tag) != 1 {
		clear(dst[at:])
		return nil, ErrDecrypt
	}
	return dst, nil
}
