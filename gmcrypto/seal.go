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
	// SealOverhead is the number of bytes that Seal adds to the plaintext.
	SealOverhead = 1 + sealSaltSize + sealCounterSize + gcmTagSize
	// BlindIndexSize is the length in bytes of a blind index.
	BlindIndexSize = 16

	// SealKeysMax is the maximum number of data keys in a Sealer's key ring.
	SealKeysMax = 255

	dataKeyWait     = time.Second
	sealSaltSize    = 16
	sealCounterSize = 8
	sealHeaderSize  = 1 + sealSaltSize + sealCounterSize
	gcmTagSize      = 16
	gcmNonceSize    = 12

	// A sub-key is retired after 2^32 messages or 2^36 bytes (2^32 blocks):
	// SM4-GCM's distinguishing advantage then stays below 2^-64 (σ²/2^129).
	sealMessagesMax = 1 << 32
	sealBytesMax    = 1 << 36
	// sealCacheMax bounds the number of sub-keys that Open caches. Each node creates a sub-key whenever its process
	// starts, and a cached sub-key takes about 1 KiB.
	sealCacheMax = 256
)

// Sealer encrypts and authenticates stored data with SM4-GCM (GB/T 32907, GB/T 36624) under a 16-byte data key that
// several nodes of a site may share.
//
// Nonces are unique without coordination. Each Sealer derives its own sub-key from the data key and a random 16-byte
// salt (HKDF-SM3), and counts its messages. The salt and counter precede the ciphertext, and their last 12 bytes are
// the nonce. This fails if a virtual machine is resumed twice from one memory image, so restart the process after
// cloning.
//
// When a node that knew the data key leaves, the site generates a new key (see Add). New data is sealed under the
// newest key, and older keys stay in the key ring to open existing data. The first byte of sealed data is the number of
// its key.
//
// A Sealer is safe for concurrent use. Seal allocates only to grow dst.
type Sealer struct {
	indexKey []byte
	index    *keyedMAC // computes blind indexes (see BlindIndex); keyed with indexKey
	limit    sealLimit
	current  atomic.Pointer[sealState]

	mu      sync.RWMutex // guards the fields below and writes to current
	keys    [][]byte     // oldest first; key number i is at index i-1
	sivKeys []sivKey     // for deterministic encryption; parallel to keys
	cache   map[[sealSaltSize]byte]sealKey
	added   chan struct{} // closed and replaced when a key is added
}

type sealLimit struct{ messages, bytes uint64 }

// sealKey is a cached sub-key, with the number of the data key that it was derived from.
type sealKey struct {
	keyNumber byte
	cipher.AEAD
}

// sealState is a sub-key with its usage counters.
type sealState struct {
	keyNumber byte
	salt      [sealSaltSize]byte
	aead      cipher.AEAD
	messages  atomic.Uint64
	bytes     atomic.Uint64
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

// Add appends a key to the key ring. New data is then sealed under that key.
func (s *Sealer) Add(key []byte) error {
	if len(key) != DataKeySize {
		return fmt.Errorf("data key has %d bytes, want %d", len(key), DataKeySize)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// A key's number must fit into the first byte of sealed data.
	if len(s.keys) == SealKeysMax {
		return fmt.Errorf("a site can generate at most %d data keys", SealKeysMax)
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

// Keys returns the number of keys in the key ring.
func (s *Sealer) Keys() int {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.keys)
}

// awaitKey returns the data key with the given number, or nil. If number is the next one to be added, it waits up to
// dataKeyWait. Another node may already use that key, and its data can arrive before the key does.
func (s *Sealer) awaitKey(number byte) []byte {
	timeout := time.NewTimer(dataKeyWait)
	defer timeout.Stop()
	for {
		s.mu.RLock()
		keys, added := s.keys, s.added
		s.mu.RUnlock()
		switch index := int(number) - 1; {
		case index < 0 || index > len(keys):
			return nil
		case index < len(keys):
			return keys[index]
		}
		// The key is the next one to be added. Wait for an addition, and then look again.
		select {
		case <-added:
		case <-timeout.C:
			return nil
		}
	}
}

func (s *Sealer) rotateSubKeyLocked() error {
	st := &sealState{keyNumber: byte(len(s.keys))}
	if _, err := rand.Read(st.salt[:]); err != nil {
		return fmt.Errorf("generate seal salt: %w", err)
	}
	aead, err := deriveSubKey(s.keys[len(s.keys)-1], st.salt)
	if err != nil {
		return err
	}
	st.aead = aead
	s.cacheSubKey(st.salt, sealKey{st.keyNumber, aead})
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

// cacheSubKey must be called with mu held, or before s is shared.
func (s *Sealer) cacheSubKey(salt [sealSaltSize]byte, key sealKey) {
	for old := range s.cache {
		if len(s.cache) < sealCacheMax {
			break
		}
		delete(s.cache, old) // evict any entry: a miss costs only one derivation
	}
	s.cache[salt] = key
}

// reserveCounter returns the current sub-key and a unique counter value for a message of size bytes. It rotates a
// sub-key that has reached its limit.
func (s *Sealer) reserveCounter(size int) (*sealState, uint64) {
	for {
		st := s.current.Load()
		counter := st.messages.Add(1)
		bytesSealed := st.bytes.Add(uint64(size))
		// A sub-key's first message is always allowed, even if it alone exceeds the byte limit.
		if counter <= s.limit.messages && (bytesSealed <= s.limit.bytes || counter == 1) {
			return st, counter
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

// Seal appends the sealed form of plaintext to dst and returns the result. aad is authenticated but not stored, so Open
// must be given the same aad. dst must not overlap plaintext.
func (s *Sealer) Seal(dst, plaintext, aad []byte) []byte {
	st, counter := s.reserveCounter(len(plaintext))
	dst = append(dst, st.keyNumber)
	dst = append(dst, st.salt[:]...)
	dst = binary.BigEndian.AppendUint64(dst, counter)
	return st.aead.Seal(dst, dst[len(dst)-gcmNonceSize:], plaintext, aad)
}

// Open authenticates and decrypts the output of Seal for the same data key and aad, and appends the plaintext to dst.
// Any failure is ErrDecrypt.
func (s *Sealer) Open(dst, sealed, aad []byte) ([]byte, error) {
	if len(sealed) < SealOverhead {
		return nil, ErrDecrypt
	}
	// sealed consists of the key number (1 byte), the salt, the counter, and the ciphertext with its tag.
	salt := [sealSaltSize]byte(sealed[1:])
	s.mu.RLock()
	sub, known := s.cache[salt]
	s.mu.RUnlock()
	if known && sub.keyNumber != sealed[0] {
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
	if !known { // cache only after authentication, so that forged salts cannot evict real ones
		s.mu.Lock()
		s.cacheSubKey(salt, sub)
		s.mu.Unlock()
	}
	return out, nil
}

// BlindIndex returns a 16-byte truncated HMAC-SM3 that allows sealed data to be looked up by equality. It is equal for
// equal (field, value) under the same first data key, and reveals nothing else.
func (s *Sealer) BlindIndex(field string, value []byte) []byte {
	var size [4]byte
	binary.BigEndian.PutUint32(size[:], uint32(len(field)))
	mac := s.index.sum(size[:], []byte(field), value)
	return mac[:BlindIndexSize:BlindIndexSize]
}

// String returns a fixed description that never includes the key.
func (s *Sealer) String() string { return "SM4-GCM sealer" }

// GoString is String.
func (s *Sealer) GoString() string { return s.String() }

// Format is String for every verb.
func (s *Sealer) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, s.String()) }

// LogValue is String for slog.
func (s *Sealer) LogValue() slog.Value { return slog.StringValue(s.String()) }
