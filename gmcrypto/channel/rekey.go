package channel

import (
	"crypto/cipher"
	"encoding/binary"

	"fengsui/gmcrypto"

	"github.com/emmansun/gmsm/sm4"
)

// A record key is replaced after this many bytes or records. Both sides count the same way, so there is no rekey
// message that an attacker could suppress. 2^30 bytes are 2^26 blocks, which keeps SM4-GCM's distinguishing advantage
// below 2^-76 (σ²/2^129).
const (
	rekeyBytes   = 1 << 30
	rekeyRecords = 1 << 24
)

const (
	nonceSize       = 12
	tagSize         = 16
	sm4KeySize      = 16
	keyMaterialSize = sm4KeySize + nonceSize
)

// cipherState holds the key and counters of one direction of a stream, and the secret from which the next key is
// derived. It is not safe for concurrent use; Conn guards it with its read or write lock.
type cipherState struct {
	aead    cipher.AEAD
	secret  [32]byte
	iv      [nonceSize]byte
	nonce   [nonceSize]byte // scratch space that avoids an allocation
	counter uint64
	bytes   uint64

	bytesMax   uint64
	recordsMax uint64
}

func newCipherState(secret [32]byte) cipherState {
	d := cipherState{secret: secret, bytesMax: rekeyBytes, recordsMax: rekeyRecords}
	d.deriveKey()
	return d
}

// deriveKey derives the key and IV from the secret and resets the counters.
func (s *cipherState) deriveKey() {
	s.aead, s.iv = recordKey(s.secret[:], labelRecordKey)
	s.counter = 0
	s.bytes = 0
}

// recordKey makes an SM4-GCM instance and its IV.
func recordKey(secret []byte, info string) (cipher.AEAD, [nonceSize]byte) {
	material := gmcrypto.HKDFSM3(secret, nil, info, keyMaterialSize)
	defer clear(material)
	block, err := sm4.NewCipher(material[:sm4KeySize])
	if err != nil {
		panic("channel: SM4 refuses a 16-byte key: " + err.Error())
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		panic("channel: GCM refuses SM4: " + err.Error())
	}
	return aead, [nonceSize]byte(material[sm4KeySize:])
}

// currentNonce returns the nonce of the next record: IV xor counter.
func (s *cipherState) currentNonce() []byte {
	s.nonce = s.iv
	low := s.nonce[4:]
	binary.BigEndian.PutUint64(low, binary.BigEndian.Uint64(low)^s.counter)
	return s.nonce[:]
}

// advance counts a record of n plaintext bytes, and rekeys when a limit is reached. It overwrites the old secret for
// forward secrecy.
func (s *cipherState) advance(n int) {
	s.counter++
	s.bytes += uint64(n)
	if s.counter < s.recordsMax && s.bytes < s.bytesMax {
		return
	}
	next := gmcrypto.HKDFSM3(s.secret[:], nil, labelNext, len(s.secret))
	copy(s.secret[:], next)
	clear(next)
	s.deriveKey()
}

func (s *cipherState) wipe() {
	clear(s.secret[:])
	clear(s.iv[:])
	clear(s.nonce[:])
}
