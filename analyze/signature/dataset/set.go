package dataset

import (
	"encoding/base64"
	"encoding/hex"
	"net/netip"
	"slices"
	"strings"
	"sync"
)

// Kind is the type of a set's values.
type Kind uint8

// Kinds.
const (
	String Kind = iota
	MD5
	SHA256
	IPv4
	IP
)

// kindNames are the names used in rules. It is read-only.
var kindNames = [...]string{String: "string", MD5: "md5", SHA256: "sha256", IPv4: "ipv4", IP: "ip"}

// ParseKind looks up a kind by its name.
func ParseKind(name string) (Kind, bool) {
	at := slices.Index(kindNames[:], name)
	return Kind(max(at, 0)), at >= 0
}

// String returns the kind's name.
func (k Kind) String() string { return kindNames[k] }

// MemoryDefault is the default memory limit of a set in bytes, as in Suricata.
const MemoryDefault = 100 << 20

// entryBytes is the memory overhead of each value.
const entryBytes = 64

// Set is a named set of values that rules test and modify with Suricata's dataset keyword.
type Set struct {
	Name string
	Kind Kind
	// Save is the name of the file the set is to be written to, "" for none.
	Save string

	mu sync.RWMutex
	// values maps the normalized form of each value to its reputation score.
	values    map[string]uint16
	maxBytes  int
	usedBytes int
	dropped   uint64
}

// New returns an empty set with a memory limit in bytes; 0 selects MemoryDefault.
func New(name string, kind Kind, maxBytes int) *Set {
	if maxBytes <= 0 {
		maxBytes = MemoryDefault
	}
	return &Set{Name: name, Kind: kind, maxBytes: maxBytes, values: map[string]uint16{}}
}

// normalize returns the key under which a value is stored. In a key, an IPv4-mapped IPv6 address is plain IPv4. buf
// provides the storage for an address. ok is false if the value is not of the set's kind.
func (s *Set) normalize(value []byte, buf *[16]byte) (key []byte, ok bool) {
	switch s.Kind {
	case MD5:
		return value, len(value) == 16
	case SHA256:
		return value, len(value) == 32
	case IPv4, IP:
		addr, ok := netip.AddrFromSlice(value)
		if !ok {
			return nil, false
		}
		addr = addr.Unmap()
		if addr.Is4() {
			four := addr.As4()
			return append(buf[:0], four[:]...), true
		}
		*buf = addr.As16()
		return buf[:], s.Kind == IP
	}
	return value, true
}

// Has reports whether a value is in the set, and returns its reputation.
func (s *Set) Has(value []byte) (reputation uint16, ok bool) {
	var buf [16]byte
	key, ok := s.normalize(value, &buf)
	if !ok {
		return 0, false
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	reputation, ok = s.values[string(key)]
	return reputation, ok
}

// domainBytesMax is the length of the longest domain name, including a leading dot. Longer suffixes are not looked up,
// because the time for a buffer full of dots would otherwise be quadratic in its length.
const domainBytesMax = 256

// HasDomain reports whether a set of strings holds the name, or a suffix of it that begins with a dot.
func (s *Set) HasDomain(name []byte) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	_, ok := s.values[string(name)]
	for i := max(1, len(name)-domainBytesMax); i < len(name) && !ok; i++ {
		if name[i] == '.' {
			_, ok = s.values[string(name[i:])]
		}
	}
	return ok
}

// IsValidValue reports whether the value is valid for the set's kind.
func (s *Set) IsValidValue(value []byte) bool {
	var buf [16]byte
	_, ok := s.normalize(value, &buf)
	return ok
}

// Add adds a value, and reports whether it did. It returns false if the value is invalid, is already present, or
// exceeds the memory limit.
func (s *Set) Add(value []byte) bool {
	var buf [16]byte
	key, ok := s.normalize(value, &buf)
	return ok && s.put(string(key), 0)
}

func (s *Set) put(key string, reputation uint16) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, exists := s.values[key]; exists {
		return false
	}
	if s.usedBytes+len(key)+entryBytes > s.maxBytes {
		s.dropped++
		return false
	}
	s.usedBytes += len(key) + entryBytes
	s.values[key] = reputation
	return true
}

// Remove deletes a value, and reports whether it was present.
func (s *Set) Remove(value []byte) bool {
	var buf [16]byte
	key, ok := s.normalize(value, &buf)
	if !ok {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, ok = s.values[string(key)]; ok {
		s.usedBytes -= len(key) + entryBytes
		delete(s.values, string(key))
	}
	return ok
}

// Len returns the number of values, and the number dropped because the set was full.
func (s *Set) Len() (values int, dropped uint64) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.values), s.dropped
}

// Text returns the set in its file format: one value per line, sorted.
func (s *Set) Text() []byte {
	s.mu.RLock()
	lines := make([]string, 0, len(s.values))
	for v := range s.values {
		lines = append(lines, s.formatValue(v))
	}
	s.mu.RUnlock()
	slices.Sort(lines)
	if len(lines) == 0 {
		return nil
	}
	return []byte(strings.Join(lines, "\n") + "\n")
}

func (s *Set) formatValue(value string) string {
	switch s.Kind {
	case MD5, SHA256:
		return hex.EncodeToString([]byte(value))
	case IPv4, IP:
		addr, _ := netip.AddrFromSlice([]byte(value))
		return addr.String()
	}
	return base64.StdEncoding.EncodeToString([]byte(value))
}
