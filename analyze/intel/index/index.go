package index

import (
	"hash/maphash"
	"iter"
	"math/bits"
	"net/netip"
	"slices"
	"unsafe"

	"fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
)

// row is one claim in a table. A claim is a source's statement about an indicator value. The row holds the hash of the
// value, and the index of its profile (the attributes that many claims share). The claim applies from the time seen to
// the time until, both in Unix seconds.
type row struct {
	hash                 [2]uint32 // in two halves, or the row would be padded to 24 bytes
	profile, seen, until uint32
}

func hashOf(seed maphash.Seed, k intel.Kind, value []byte) [2]uint32 {
	if k == intel.IP {
		a, _ := netip.ParseAddr(string(value)) // an invalid address is never looked up
		return hashOfAddr(seed, a)
	}
	return splitHash(maphash.Bytes(seed, value) + uint64(k))
}

// hashOfAddr hashes the binary address, because formatting it as text would cost the packet path more than the rest of
// the lookup.
func hashOfAddr(seed maphash.Seed, a netip.Addr) [2]uint32 {
	raw := a.As16()
	return splitHash(maphash.Bytes(seed, raw[:]))
}

func splitHash(h uint64) [2]uint32 { return [2]uint32{uint32(h >> 32), uint32(h)} }

// Table is the in-memory form of a part, which is one compressed block of a source's claims.
type Table struct {
	rows     []row
	profiles []profile
	networks []netip.Prefix
	counts   [intel.Kinds]int

	Patterns  []string // the values of the claims that are STIX patterns; all other values are kept only as hashes
	Platforms []string // the platforms that its claims name as affected
	Bytes     int      // memory use, including its share of an index
}

// Load decodes a part. All tables of an index must use the seed of that index.
func Load(seed maphash.Seed, part []byte) (t *Table, err error) {
	t = &Table{}
	t.profiles, err = unpack(part, func(p *profile, value []byte, r row) {
		switch p.kind {
		case intel.URL:
			// Hash a URL in the form in which it is looked up.
			c := claim.Claim{Value: string(value), Profile: p.Profile}
			value = []byte(c.LookupValue())
		case intel.CIDR:
			const prefixBitsMin = 8 // package guard rejects wider networks
			if network, err := netip.ParsePrefix(string(value)); err == nil && network.Bits() >= prefixBitsMin {
				t.networks = append(t.networks, network.Masked())
				t.Bytes += int(unsafe.Sizeof(network))
			}
		case intel.Pattern:
			t.Patterns = append(t.Patterns, string(value))
			t.Bytes += len(value)
		}
		r.hash = hashOf(seed, p.kind, value)
		t.rows = append(t.rows, r)
		t.counts[p.kind]++
	})
	// drop the spare capacity left by append
	t.rows = slices.Clone(t.rows)
	t.profiles = slices.Clone(t.profiles)
	// The index takes about 7 more bytes per row.
	t.Bytes += len(t.rows) * (int(unsafe.Sizeof(row{})) + 7)
	for _, p := range t.profiles {
		t.Bytes += int(unsafe.Sizeof(p))
		for _, text := range append([]string{p.Name, p.Stage, p.Family, p.Actor, p.Platform, p.Description},
			p.Tags...) {
			const overheadPerString = 8 // an estimate
			t.Bytes += len(text) + overheadPerString
		}
		if p.Platform != "" && !p.Benign && !p.Revoked {
			t.Platforms = append(t.Platforms, p.Platform)
		}
	}
	slices.Sort(t.Platforms)
	t.Platforms = slices.Compact(t.Platforms)
	return t, err
}

// Len is the number of claims.
func (t *Table) Len() int { return len(t.rows) }

// Claim returns the claim in row i, without its value.
func (t *Table) Claim(i int) claim.Claim {
	r := &t.rows[i]
	return claim.Claim{
		Profile: t.profiles[r.profile].Profile,
		Seen:    timeFromSeconds(r.seen),
		Until:   timeFromSeconds(r.until),
	}
}

// An Index is a hash table of 32-bit slots. The low rowNumberBits of a slot hold a row number, counted from 1 across
// all tables, so 0 is an empty slot. The remaining high bits hold the lowest bits of the row's hash[1]. Comparing these
// avoids most reads of the row itself.
const (
	rowNumberBits = 25
	// ClaimsMax is how many rows the tables of an index may have together.
	ClaimsMax = 1<<rowNumberBits - 1
)

// Place is the location of a claim: the index of its source, of the table (part) within that source, and of the row
// within that table.
type Place struct{ Source, Part, Row int }

// Index finds the claims of several sources.
type Index struct {
	seed             maphash.Seed
	sources          [][]*Table
	filters          [intel.Kinds]filter
	slots            []uint32
	tableFirstRow    []int   // by table, across all sources: the number of its first row
	tablePlaces      []Place // by table, across all sources: the place of its first row
	sourceFirstTable []int   // by source: the index of its first table in tableFirstRow and tablePlaces

	// These are indexed by row number. superseded is set if the row's source has a later claim about its value, and
	// shared if another source has a claim about it.
	superseded, shared   bitset
	counts               [intel.Kinds]int
	prefixLengthsByBlock map[uint32][]uint8 // by addressBlock: the prefix lengths of its networks, longest first
}

type bitset []uint64

func (b bitset) set(i int)      { b[i/64] |= 1 << (i % 64) }
func (b bitset) has(i int) bool { return b[i/64]&(1<<(i%64)) != 0 }

// New indexes the tables of each source, which are ordered oldest first. The caller keeps the total within ClaimsMax.
func New(seed maphash.Seed, sources [][]*Table) *Index {
	index := &Index{seed: seed, sources: sources, prefixLengthsByBlock: map[uint32][]uint8{}}
	nextRowNumber := 1
	for s, tables := range sources {
		index.sourceFirstTable = append(index.sourceFirstTable, len(index.tableFirstRow))
		for p, t := range tables {
			index.tableFirstRow = append(index.tableFirstRow, nextRowNumber)
			index.tablePlaces = append(index.tablePlaces, Place{Source: s, Part: p})
			nextRowNumber += t.Len()
			for k, n := range t.counts {
				index.counts[k] += n
			}
			for _, network := range t.networks {
				index.addNetwork(network)
			}
		}
	}
	// The slots form a hash table with linear probing, which is at most three quarters full. scattered is like make,
	// but uses huge pages for large arrays, which speeds up random access.
	index.slots = scattered[uint32](nextRowNumber*4/3 + 1)
	index.superseded = make(bitset, nextRowNumber/64+1)
	index.shared = make(bitset, nextRowNumber/64+1)
	// Each kind has a Bloom filter, which answers most lookups of absent values without reading the slots.
	for k, n := range index.counts {
		index.filters[k] = newFilter(n)
	}
	for i, place := range index.tablePlaces {
		t := sources[place.Source][place.Part]
		for _, r := range t.rows {
			index.filters[t.profiles[r.profile].kind].add(r.hash)
		}
		for j, r := range t.rows {
			index.insert(place.Source, index.tableFirstRow[i]+j, r.hash)
		}
	}
	return index
}

// BuiltFrom reports whether the index was built from exactly these tables.
func (in *Index) BuiltFrom(sources [][]*Table) bool {
	return slices.EqualFunc(in.sources, sources, slices.Equal)
}

// insert adds the row with the number newRow, which belongs to the given source, to the hash table.
func (in *Index) insert(source, newRow int, hash [2]uint32) {
	i := in.homeSlot(hash)
	for ; in.slots[i] != 0; i = in.nextSlot(i) {
		place, same := in.matchSlot(i, hash)
		// The source has an earlier claim about this value, and the new row takes over its slot. It is safe to stop
		// probing here: sources are inserted in order, so the slots of other sources for this value come earlier and
		// have already been marked as shared.
		if same && place.Source == source {
			in.superseded.set(in.rowNumber(place))
			break
		}
		if same {
			in.shared.set(in.rowNumber(place))
			in.shared.set(newRow)
		}
	}
	in.slots[i] = hash[1]<<rowNumberBits | uint32(newRow)
}

// homeSlot returns the slot at which probing for a hash begins.
func (in *Index) homeSlot(hash [2]uint32) int {
	// The high half of the product maps the hash to a slot without a division.
	i, _ := bits.Mul32(hash[0], uint32(len(in.slots)))
	return int(i)
}

func (in *Index) nextSlot(i int) int {
	i++
	if i == len(in.slots) {
		return 0
	}
	return i
}

// matchSlot reports whether a slot belongs to a hash, and returns the place of its row.
func (in *Index) matchSlot(slot int, hash [2]uint32) (place Place, same bool) {
	// ClaimsMax is also the mask of a slot's row number. First compare the other bits, which come from the hash.
	if in.slots[slot]&^ClaimsMax != hash[1]<<rowNumberBits {
		return place, false
	}
	number := int(in.slots[slot] & ClaimsMax)
	// The row is in the last table that starts at or before its number.
	nextTable, _ := slices.BinarySearch(in.tableFirstRow, number+1)
	place = in.tablePlaces[nextTable-1]
	place.Row = number - in.tableFirstRow[nextTable-1]
	return place, in.hashAt(place) == hash
}

func (in *Index) rowNumber(place Place) int {
	return in.tableFirstRow[in.sourceFirstTable[place.Source]+place.Part] + place.Row
}

func (in *Index) hashAt(place Place) [2]uint32 {
	return in.sources[place.Source][place.Part].rows[place.Row].hash
}

// Count returns the number of rows of a kind, including those that are not in force.
func (in *Index) Count(k intel.Kind) int { return in.counts[k] }

// Find appends the place of each source's latest claim about a value, in the order of the sources.
func (in *Index) Find(dst []Place, k intel.Kind, value []byte) []Place {
	if hash := hashOf(in.seed, k, value); in.filters[k].mayHave(hash) {
		return in.find(dst, hash)
	}
	return dst
}

// HasAddr reports whether Find would find an address.
func (in *Index) HasAddr(a netip.Addr) bool {
	hash := hashOfAddr(in.seed, a)
	return in.filters[intel.IP].mayHave(hash) && in.find(nil, hash) != nil
}

func (in *Index) find(dst []Place, hash [2]uint32) []Place {
	for i := in.homeSlot(hash); in.slots[i] != 0; i = in.nextSlot(i) {
		if place, same := in.matchSlot(i, hash); same {
			dst = append(dst, place)
		}
	}
	return dst
}

// Superseded reports whether the source has a later claim about the same value.
func (in *Index) Superseded(place Place) bool { return in.superseded.has(in.rowNumber(place)) }

// All yields the places of the latest claims about each value, as Find would return them. The values are ordered by
// source, and newest first within a source. The yielded slice is reused.
func (in *Index) All() iter.Seq[[]Place] {
	return func(yield func([]Place) bool) {
		var places []Place
		for s, tables := range in.sources {
			for p, t := range slices.Backward(tables) {
				for r := t.Len() - 1; r >= 0; r-- {
					place := Place{Source: s, Part: p, Row: r}
					places = append(places[:0], place)
					if in.shared.has(in.rowNumber(place)) {
						places = in.find(places[:0], in.hashAt(place))
					}
					// Skip a claim that its source has replaced. A value that several sources share is yielded only at
					// its first source.
					if in.Superseded(place) || places[0] != place {
						continue
					}
					if !yield(places) {
						return
					}
				}
			}
		}
	}
}

// addressBlock returns the first 16 bits of an address, with an extra bit that separates IPv6 from IPv4.
func addressBlock(a netip.Addr) uint32 {
	b := a.As16()
	if a.Is4() {
		return uint32(b[12])<<8 | uint32(b[13])
	}
	return 1<<16 | uint32(b[0])<<8 | uint32(b[1])
}

// addNetwork records the prefix length of p in each address block that p covers.
func (in *Index) addNetwork(p netip.Prefix) {
	// A network wider than /16 spans several address blocks.
	for i := range uint32(1) << max(0, 16-p.Bits()) {
		b := addressBlock(p.Addr()) + i
		longestFirst := func(have uint8, want int) int { return want - int(have) }
		if place, found := slices.BinarySearchFunc(in.prefixLengthsByBlock[b], p.Bits(), longestFirst); !found {
			in.prefixLengthsByBlock[b] = slices.Insert(in.prefixLengthsByBlock[b], place, uint8(p.Bits()))
		}
	}
}

// PrefixLengths returns the prefix lengths of the networks that may contain an address, longest first.
func (in *Index) PrefixLengths(a netip.Addr) []uint8 { return in.prefixLengthsByBlock[addressBlock(a)] }
