package normalize

import (
	"strings"

	"fengsui/internal/strutil"
)

// caseSensitiveMap and caseFoldMap normalize bytes for key comparison. Both treat a space as "_". caseFoldMap also
// treats "-" as "_" and ignores ASCII case. Both are read-only.
var caseSensitiveMap, caseFoldMap = func() (sensitive, folded [256]byte) {
	for i := range sensitive {
		c := byte(i)
		if c == ' ' {
			c = '_'
		}
		sensitive[i] = c
		folded[i] = strutil.Lower(c)
		if c == '-' {
			folded[i] = '_'
		}
	}
	return sensitive, folded
}()

// keyIndex is a hash table from short keys to positive numbers, whose lookups do not allocate. It uses linear probing.
// It is modified only while mapping packs, the definitions of log formats, are compiled.
type keyIndex struct {
	byteMap *[256]byte
	entries []indexEntry // the length is a power of two
	count   int
}

type indexEntry struct {
	key   string
	value int32 // 0 means that the entry is free
}

func newKeyIndex(byteMap *[256]byte) *keyIndex {
	return &keyIndex{byteMap: byteMap, entries: make([]indexEntry, 16)}
}

// hash is a variant of FNV-1 over the normalized key. Its last step mixes the high bits into the low bits, which select
// the entry. Only the length and the end of a key count, because long keys are paths that begin alike.
func (k *keyIndex) hash(key []byte) uint32 {
	const hashedBytes = 10
	h := uint32(len(key))
	for _, c := range key[max(0, len(key)-hashedBytes):] {
		h = h*0x01000193 ^ uint32(k.byteMap[c])
	}
	return h ^ h>>15
}

// set maps key to value, which must be positive.
func (k *keyIndex) set(key string, value int) {
	// Double the table when it is half full.
	if 2*k.count >= len(k.entries) {
		old := k.entries
		k.entries = make([]indexEntry, 2*len(old))
		k.count = 0
		for _, c := range old {
			if c.value != 0 {
				k.set(c.key, int(c.value))
			}
		}
	}
	for i := k.hash([]byte(key)); ; i++ {
		entry := &k.entries[i&uint32(len(k.entries)-1)]
		isFree := entry.value == 0
		if isFree {
			k.count++
		}
		if isFree || k.keysEqual([]byte(key), entry.key) {
			*entry = indexEntry{key, int32(value)}
			return
		}
	}
}

// get returns the number of a key, 0 when there is none.
func (k *keyIndex) get(key []byte) int {
	for i := k.hash(key); ; i++ {
		entry := &k.entries[i&uint32(len(k.entries)-1)]
		if entry.value == 0 || k.keysEqual(key, entry.key) {
			return int(entry.value)
		}
	}
}

func (k *keyIndex) keysEqual(key []byte, stored string) bool {
	if len(key) != len(stored) {
		return false
	}
	if string(key) == stored {
		return true
	}
	for i, c := range key {
		if k.byteMap[c] != k.byteMap[stored[i]] {
			return false
		}
	}
	return true
}

// valueMatcher maps a value to a number, ignoring case. It tries exact keys, then wildcard patterns in order, then the
// default "*".
type valueMatcher struct {
	exact     *keyIndex
	wildcards []wildcard
	fallback  int
	ifEmpty   int // the number for the empty value; 0 means that fallback applies
}

// wildcard is a lower-case pattern, split at each "*". Any of the parts may be empty.
type wildcard struct {
	prefix, suffix string
	infixes        []string
	value          int
}

// matches reports whether value has the pattern's parts in their order, without overlap.
func (w *wildcard) matches(value []byte) bool {
	prefixEnd, suffixStart := len(w.prefix), len(value)-len(w.suffix)
	if suffixStart < prefixEnd || !strutil.EqualFold(value[:prefixEnd], w.prefix) || !strutil.EqualFold(value[suffixStart:], w.suffix) {
		return false
	}
	rest := value[prefixEnd:suffixStart]
	for _, infix := range w.infixes {
		at := strutil.IndexFold(rest, infix)
		if at < 0 {
			return false
		}
		rest = rest[at+len(infix):]
	}
	return true
}

func newValueMatcher() *valueMatcher { return &valueMatcher{exact: newKeyIndex(&caseFoldMap)} }

// add maps each alternative in keys ("a|b|c*") to value.
func (m *valueMatcher) add(keys string, value int) {
	for key := range strings.SplitSeq(keys, "|") {
		key = strings.TrimSpace(key)
		switch {
		case key == "*":
			m.fallback = value
		case key == "":
			m.ifEmpty = value
		case !strings.Contains(key, "*"):
			m.exact.set(key, value)
		default:
			w := wildcard{value: value}
			parts := strings.Split(strings.ToLower(key), "*")
			w.prefix = parts[0]
			w.suffix = parts[len(parts)-1]
			w.infixes = parts[1 : len(parts)-1]
			m.wildcards = append(m.wildcards, w)
		}
	}
}

// match returns the number for value, or 0 if nothing matches.
func (m *valueMatcher) match(value []byte) int {
	if len(value) == 0 {
		if m.ifEmpty != 0 {
			return m.ifEmpty
		}
		return m.fallback
	}
	if n := m.exact.get(value); n != 0 {
		return n
	}
	for i := range m.wildcards {
		if m.wildcards[i].matches(value) {
			return m.wildcards[i].value
		}
	}
	return m.fallback
}

func containsFold(text []byte, lower string) bool { return strutil.IndexFold(text, lower) >= 0 }

// table is a lookup table that maps values to strings.
type table struct {
	name    string
	matcher *valueMatcher
	texts   []string // indexed by the matcher's number; index 0 stands for no match
}

// lookup returns the table's entry for value. ok reports whether there is one.
func (t *table) lookup(value []byte) (text string, ok bool) {
	n := t.matcher.match(value)
	return t.texts[n], n != 0
}
