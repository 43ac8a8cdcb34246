package gmcrypto

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emmansun/gmsm/sm4"
)

const (
	// DataKeySize is the length in bytes of a Sealer's key.
	DataKeySize = 16
	// SealOverhead is by how many bytes sealed data is longer than plaintext.
	SealOverhead = 1 + sealSaltSize + sealCounterSize + gcmTagSize
	// BlindIndexSize is the length in bytes of a blind index.
	BlindIndexSize = 16

	// SealKeysMax is how many data keys a ring can have.
	SealKeysMax = 255

	sealKeyWait     = time.Second
	sealSaltSize    = 16
	sealCounterSize = 8
	sealHeaderSize  = 1 + sealSaltSize + sealCounterSize
	gcmTagSize      = 16
	gcmNonceSize    = 12

	// A sub-key is retired after 2^32 messages or 2^36 bytes (2^32 blocks):
	// SM4-GCM's distinguishing advantage then stays below 2^-64 (σ²/2^129).
	sealMessagesMax = 1 << 32
	sealBytesMax    = 1 << 36
	// sealCacheMax bounds the sub-keys Open remembers: one per process start of
	// each node that ever sealed, about 1 KiB each.
	sealCacheMax = 256
)

// Sealer encrypts and authenticates stored data with SM4-GCM (GB/T 32907,
// GB/T 36624) under a 16-byte data key that several nodes of a site may share.
//
// A nonce never repeats although nobody coordinates: each Sealer derives its own
// sub-key from the data key and a random 16-byte salt (HKDF-SM3), and counts
// its messages; salt and counter travel in front of the ciphertext, and the
// nonce is the 12 bytes there: the end of the salt and the counter. What this
// does not survive is a virtual machine resumed twice from one memory image:
// restart the process after cloning.
//
// When a node that knew the data key has left, the site draws another (Add). New data is sealed under the newest; the older
// ones stay in the ring, for what they sealed. The first byte of sealed data is the number of its key.
//
// Safe for concurrent use. Seal allocates only to grow dst.
type Sealer struct {
	indexKey []byte
	index    *keyedMAC // with indexKey
	limit    sealLimit
	current  atomic.Pointer[sealState]

	mu      sync.RWMutex // guards the following and the change of current
	keys    [][]byte     // the oldest first; number i is at i-1
	sivKeys []sivKey     // of each key, in the same places
	cache   map[[sealSaltSize]byte]sealKey
	added   chan struct{} // closed and replaced when a key is added
}

type sealLimit struct{ messages, bytes uint64 }

// sealKey is a sub-key as Open remembers it, with the number of the key it comes from.
type sealKey struct {
	number byte
	cipher.AEAD
}

// sealState is one sub-key and what has been sealed under it.
type sealState struct {
	number   byte
	salt     [sealSaltSize]byte
	aead     cipher.AEAD
	messages atomic.Uint64
	bytes    atomic.Uint64
}

// NewSealer makes a sealer for one or more 16-byte data keys, the oldest first, which it copies.
func NewSealer(keys ...[]byte) (*Sealer, error) {
	s := &Sealer{
		limit: sealLimit{messages: sealMessagesMax, bytes: sealBytesMax},
		cache: make(map[[sealSaltSize]byte]sealKey), added: make(chan struct{}),
	}
	for _, key := range keys {
		if err := s.Add(key); err != nil {
			return nil, err
		}
	}
	if len(s.keys) == 0 {
		return nil, errors.New("no data key")
	}
	return s, nil
}

// Add puts a key into the ring; from now on new data is sealed under it.
func (s *Sealer) Add(key []byte) error {
	if len(key) != DataKeySize {
		return fmt.Errorf("data key has %d bytes, want %d", len(key), DataKeySize)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.keys) == SealKeysMax {
		return fmt.Errorf("a site can have drawn %d data keys at most", SealKeysMax)
	}
	if len(s.keys) == 0 {
		s.indexKey = HKDFSM3(key, nil, "fengsui blind index v1", 32)
		s.index = newKeyedMAC(s.indexKey)
	}
	siv, err := newSIVKey(key)
	if err != nil {
		return err
	}
	s.sivKeys = append(s.sivKeys, siv)
	s.keys = append(s.keys, append([]byte(nil), key...))
	if err := s.rotateSubKeyLocked(); err != nil {
		return err
	}
	close(s.added)
	s.added = make(chan struct{})
	return nil
}

// Keys is how many keys the ring has.
func (s *Sealer) Keys() int {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.keys)
}

// awaitKey gives the key of a number. The one after the newest is waited for a moment: another node has it already, and
// what it sealed may be here before it.
func (s *Sealer) awaitKey(number byte) []byte {
	timeout := time.NewTimer(sealKeyWait)
	defer timeout.Stop()
	for {
		s.mu.RLock()
		keys, added := s.keys, s.added
		s.mu.RUnlock()
		switch i := int(number) - 1; {
		case i < 0 || i > len(keys):
			return nil
		case i < len(keys):
			return keys[i]
		}
		select {
		case <-added:
		case <-timeout.C:
			return nil
		}
	}
}

func (s *Sealer) rotateSubKeyLocked() error {
	st := &sealState{number: byte(len(s.keys))}
	if _, err := rand.Read(st.salt[:]); err != nil {
		return fmt.Errorf("draw seal salt: %w", err)
	}
	aead, err := deriveSubKey(s.keys[len(s.keys)-1], st.salt)
	if err != nil {
		return err
	}
	st.aead = aead
	s.cacheSubKey(st.salt, sealKey{st.number, aead})
	s.current.Store(st)
	return nil
}

func deriveSubKey(key []byte, salt [sealSaltSize]byte) (cipher.AEAD, error) {
	block, err := sm4.NewCipher(HKDFSM3(key, salt[:], "fengsui seal v1", DataKeySize))
	if err != nil {
		return nil, fmt.Errorf("derive seal key: %w", err)
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		return nil, fmt.Errorf("derive seal key: %w", err)
	}
	return aead, nil
}

// cacheSubKey is called with mu held, or before s is shared.
func (s *Sealer) cacheSubKey(salt [sealSaltSize]byte, key sealKey) {
	for old := range s.cache {
		if len(s.cache) < sealCacheMax {
			break
		}
		delete(s.cache, old) // which one is of no consequence: it costs one derivation to have it again
	}
	s.cache[salt] = key
}

// reserveCounter returns the sub-key and a counter value that nobody else was given.
func (s *Sealer) reserveCounter(size int) (*sealState, uint64) {
	for {
		st := s.current.Load()
		n := st.messages.Add(1)
		b := st.bytes.Add(uint64(size))
		if n <= s.limit.messages && (b <= s.limit.bytes || n == 1) {
			return st, n
		}
		s.mu.Lock()
		if s.current.Load() == st {
			if err := s.rotateSubKeyLocked(); err != nil {
				// The derivation cannot fail for fixed sizes, and crypto/rand
				// ends the program itself when there is no randomness.
				panic("gmcrypto: renew seal key: " + err.Error())
			}
		}
		s.mu.Unlock()
	}
}

// Seal appends the sealed form of plaintext to dst and returns it. aad is
// authenticated, not stored: Open needs the same. dst must not overlap
// plaintext.
func (s *Sealer) Seal(dst, plaintext, aad []byte) []byte {
	st, n := s.reserveCounter(len(plaintext))
	dst = append(dst, st.number)
	dst = append(dst, st.salt[:]...)
	dst = binary.BigEndian.AppendUint64(dst, n)
	return st.aead.Seal(dst, dst[len(dst)-gcmNonceSize:], plaintext, aad)
}

// Open checks and decrypts what Seal made under the same data key and aad, and
// appends the plaintext to dst. Any failure is ErrDecrypt.
func (s *Sealer) Open(dst, sealed, aad []byte) ([]byte, error) {
	if len(sealed) < SealOverhead {
		return nil, ErrDecrypt
	}
	salt := [sealSaltSize]byte(sealed[1:])
	s.mu.RLock()
	sub, known := s.cache[salt]
	s.mu.RUnlock()
	if known && sub.number != sealed[0] {
		return nil, ErrDecrypt
	}
	if !known {
		key := s.awaitKey(sealed[0])
		if key == nil {
			return nil, ErrDecrypt
		}
		aead, err := deriveSubKey(key, salt)
		if err != nil {
			return nil, ErrDecrypt
		}
		sub = sealKey{sealed[0], aead}
	}
	out, err := sub.Open(dst, sealed[sealHeaderSize-gcmNonceSize:sealHeaderSize], sealed[sealHeaderSize:], aad)
	if err != nil {
		return nil, ErrDecrypt
	}
	if !known { // only now: forged salts must not push real ones out
		s.mu.Lock()
		s.cacheSubKey(salt, sub)
		s.mu.Unlock()
	}
	return out, nil
}

// BlindIndex returns 16 bytes that are equal for equal (field, value) under the
// same first data key and tell nothing else: HMAC-SM3, cut. It lets sealed data be
// looked up by equality.
func (s *Sealer) BlindIndex(field string, value []byte) []byte {
	var size [4]byte
	binary.BigEndian.PutUint32(size[:], uint32(len(field)))
	mac := s.index.sum(size[:], []byte(field), value)
	return mac[:BlindIndexSize:BlindIndexSize]
}

// String says what this is, never the key.
func (s *Sealer) String() string { return "SM4-GCM sealer" }

// GoString is String.
func (s *Sealer) GoString() string { return s.String() }

// Format is String for every verb.
func (s *Sealer) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, s.String()) }

// LogValue is String for slog.
func (s *Sealer) LogValue() slog.Value { return slog.StringValue(s.String()) }
