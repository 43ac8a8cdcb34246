package gmcrypto

import (
	"crypto/cipher"
	"crypto/subtle"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/emmansun/gmsm/sm4"
)

const alikeMACSize = 16

// AlikeOverhead is by how many bytes what SealAlike makes is longer than plaintext.
const AlikeOverhead = 1 + alikeMACSize

// alikeKey is what SealAlike needs of one data key.
type alikeKey struct {
	mac   *keyedMAC
	block cipher.Block
}

func newAlikeKey(key []byte) (alikeKey, error) {
	block, err := sm4.NewCipher(HKDFSM3(key, nil, "fengsui alike cipher v1", DataKeySize))
	if err != nil {
		return alikeKey{}, fmt.Errorf("derive a key for equal values: %w", err)
	}
	return alikeKey{newKeyedMAC(HKDFSM3(key, nil, "fengsui alike mac v1", 32)), block}, nil
}

// seal is the construction SIV: the MAC of the value is where SM4-CTR begins, and proves on opening that nothing was changed.
func (k alikeKey) seal(dst []byte, number byte, plaintext []byte) []byte {
	mac := k.mac.sum(plaintext)
	at := len(dst) + AlikeOverhead
	dst = append(append(append(dst, number), mac[:alikeMACSize]...), plaintext...)
	k.xorKeyStream(dst[at:], mac[:alikeMACSize])
	return dst
}

// shortMax is the length up to which single blocks are faster than the library's CTR, which always makes 512 bytes of key stream.
const shortMax = 4 * sm4.BlockSize

// xorKeyStream applies SM4-CTR to b in place.
func (k alikeKey) xorKeyStream(b, iv []byte) {
	if len(b) > shortMax {
		cipher.NewCTR(k.block, slices.Clone(iv)).XORKeyStream(b, b)
		return
	}
	high, low := binary.BigEndian.Uint64(iv), binary.BigEndian.Uint64(iv[8:])
	stream := make([]byte, sm4.BlockSize)
	for len(b) > 0 {
		binary.BigEndian.PutUint64(stream, high)
		binary.BigEndian.PutUint64(stream[8:], low)
		k.block.Encrypt(stream, stream)
		b = b[subtle.XORBytes(b, b, stream):]
		if low++; low == 0 {
			high++
		}
	}
}

// SealAlike appends the sealed form of plaintext to dst. Unlike with Seal, equal values look alike, as long as the ring's newest key is the same: so they
// can be looked up without being opened. Whoever sees the sealed forms learns which values are equal, how often they occur and how long they are. dst must
// not overlap plaintext.
func (s *Sealer) SealAlike(dst, plaintext []byte) []byte {
	s.mu.RLock()
	n := len(s.alike)
	key := s.alike[n-1]
	s.mu.RUnlock()
	return key.seal(dst, byte(n), plaintext)
}

// SealAlikeBy is SealAlike as it was when the ring had that many keys, 1 to Keys().
func (s *Sealer) SealAlikeBy(number int, dst, plaintext []byte) []byte {
	s.mu.RLock()
	key := s.alike[number-1]
	s.mu.RUnlock()
	return key.seal(dst, byte(number), plaintext)
}

// OpenAlike checks and decrypts what SealAlike made, and appends the plaintext to dst. Any failure is ErrDecrypt.
func (s *Sealer) OpenAlike(dst, sealed []byte) ([]byte, error) {
	if len(sealed) < AlikeOverhead {
		return nil, ErrDecrypt
	}
	s.mu.RLock()
	keys := s.alike
	s.mu.RUnlock()
	number := int(sealed[0])
	if number < 1 || number > len(keys) {
		return nil, ErrDecrypt
	}
	key, said, at := keys[number-1], sealed[1:AlikeOverhead], len(dst)
	dst = append(dst, sealed[AlikeOverhead:]...)
	key.xorKeyStream(dst[at:], said)
	if mac := key.mac.sum(dst[at:]); subtle.ConstantTimeCompare(mac[:alikeMACSize], said) != 1 {
		clear(dst[at:])
		return nil, ErrDecrypt
	}
	return dst, nil
}
