package sigma

import "hash/maphash"

// These sizes make an entry of 256 bytes, and a cache of 256 KiB.
const (
	valueCacheEntries   = 1024
	maxCachedValueBytes = 214
	maxCachedAtoms      = 8
)

// valueCache remembers which atoms of an index are true for a value. An atom is a single comparison in a rule, and an
// index holds the atoms that test one field. Most values in logs and traffic repeat, such as program paths, accounts
// and user agents. The cache is direct-mapped: a value replaces the one with the same hash.
type valueCache [valueCacheEntries]cacheEntry

type cacheEntry struct {
	index       *index
	atoms       [maxCachedAtoms]int32
	atomCount   uint8
	valueLength uint8
	value       [maxCachedValueBytes]byte
}

// entryFor returns the one entry in which the value can be cached for the given index.
func (c *valueCache) entryFor(in *index, value []byte) *cacheEntry {
	return &c[maphash.Bytes(in.seed, value)%valueCacheEntries]
}

// load returns the atoms that hold for the value. ok is false if the entry is for another value or index.
func (e *cacheEntry) load(in *index, value []byte) (atoms []int32, ok bool) {
	if e.index != in || string(e.value[:e.valueLength]) != string(value) {
		return nil, false
	}
	return e.atoms[:e.atomCount], true
}

// store replaces the entry, unless the value or its atoms do not fit.
func (e *cacheEntry) store(in *index, value []byte, atoms []int32) {
	if len(value) > maxCachedValueBytes || len(atoms) > maxCachedAtoms {
		return
	}
	e.index = in
	e.atomCount = uint8(copy(e.atoms[:], atoms))
	e.valueLength = uint8(copy(e.value[:], value))
}
