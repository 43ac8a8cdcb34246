package channel

import (
	"crypto/cipher"
	"encoding/binary"

	"fengsui/gmcrypto"

	"github.com/emmansun/gmsm/sm4"
)

// A record key is replaced after this much, counted alike on both sides, so
// that no message is needed and none can be suppressed. 2^30 bytes are 2^26
// blocks: SM4-GCM's distinguishing advantage stays below 2^-76 (σ²/2^129).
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

// cipherState is the key of one direction of one stream, its counter, and its
// successor. Not safe for concurrent use: the half of the Conn that owns it
// holds a lock.
type cipherState struct {
	aead    cipher.AEAD
	secret  [32]byte
	iv      [nonceSize]byte
	nonce   [nonceSize]byte // scratch, here so that it need not be allocated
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

// deriveKey derives key and IV from the secret and starts counting anew.
func (s *cipherState) deriveKey() {
	s.aead, s.iv = recordKey(s.secret[:], labelRecordKey)
	s.counter, s.bytes = 0, 0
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

// currentNonce fills the nonce of the next record: IV xor counter.
func (s *cipherState) currentNonce() []byte {
	s.nonce = s.iv
	low := s.nonce[4:]
	binary.BigEndian.PutUint64(low, binary.BigEndian.Uint64(low)^s.counter)
	return s.nonce[:]
}

// advance counts a record of n plaintext bytes and moves on to the next key when
// this one has done its part. The old secret is overwritten: who takes it later
// cannot read what went before.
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
