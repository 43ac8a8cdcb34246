package sigma

import (
	"encoding/binary"
	"math"
	"strings"

	"fengsui/analyze/sigma/rule"
)

const (
	keyMax   = 8  // bytes by which prefixes and suffixes are looked up
	gramBits = 16 // log2 of the size of the 4-gram bit table: 8 KiB per field
)

// index finds the atoms (single comparisons) of one field that a value may satisfy. It holds atom numbers, keyed by the
// whole text, a prefix, a suffix or a 4-gram.
type index struct {
	equal        map[string][]int32
	prefixes     [keyMax + 1]map[string][]int32 // by length
	suffixes     [keyMax + 1]map[string][]int32
	bits         *[1 << gramBits / 64]uint64 // Bloom filter for the keys of grams
	grams        map[uint32][]int32
	unindexed    []int32 // tried on every value
	atomsPerGram map[uint32]int
}

// add indexes atom a, whose number is n. A prefix or suffix needs at least three bytes and a 4-gram four. An atom whose
// text is too short for these stays unindexed.
func (in *index) add(a *atom, n int32) {
	literal := a.literal()
	switch {
	case a.shape == shapeEqual:
		if in.equal == nil {
			in.equal = map[string][]int32{}
		}
		in.equal[literal] = append(in.equal[literal], n)
	case a.shape == shapePrefix && len(literal) > 2:
		put(&in.prefixes, literal[:min(len(literal), keyMax)], n)
	case a.shape == shapeSuffix && len(literal) > 2:
		put(&in.suffixes, literal[len(literal)-min(len(literal), keyMax):], n)
	case len(literal) < 4:
		in.unindexed = append(in.unindexed, n)
	default:
		in.addGram(literal, n)
	}
}

func put(by *[keyMax + 1]map[string][]int32, key string, n int32) {
	if by[len(key)] == nil {
		by[len(key)] = map[string][]int32{}
	}
	by[len(key)][key] = append(by[len(key)][key], n)
}

// addGram indexes an atom under the rarest four bytes of its text: those that the fewest other atoms use, then those
// with the least common letters.
func (in *index) addGram(literal string, n int32) {
	if in.grams == nil {
		in.grams = map[uint32][]int32{}
		in.bits = new([1 << gramBits / 64]uint64)
		in.atomsPerGram = map[uint32]int{}
	}
	best, bestScore := uint32(0), math.MaxInt
	for i := 0; i+4 <= len(literal); i++ {
		g := binary.LittleEndian.Uint32([]byte(literal[i : i+4]))
		// The lowest score wins. Each atom that already uses the gram adds 4, and each common character adds 2.
		gramScore := in.atomsPerGram[g] * 4
		for _, c := range []byte(literal[i : i+4]) {
			if strings.IndexByte(`etaoinsrhldcu ._\/-:`, c) >= 0 {
				gramScore += 2
			}
		}
		if gramScore < bestScore {
			best, bestScore = g, gramScore
		}
	}
	in.atomsPerGram[best]++
	in.grams[best] = append(in.grams[best], n)
	b := hash(best)
	in.bits[b/64] |= 1 << (b % 64)
}

// hash maps a 4-gram to a position in the bit table by multiplicative hashing.
func hash(g uint32) uint32 { return g * 2654435761 >> (32 - gramBits) }

// lookup checks the atoms that v, the lower-case value of field i, may satisfy.
func (in *index) lookup(ev *Evaluator, i int32, v []byte) {
	if in.equal != nil {
		ev.checkAtoms(in.equal[unsafeString(v)], i)
	}
	for n := 3; n <= min(len(v), keyMax); n++ {
		if m := in.prefixes[n]; m != nil {
			ev.checkAtoms(m[unsafeString(v[:n])], i)
		}
		if m := in.suffixes[n]; m != nil {
			ev.checkAtoms(m[unsafeString(v[len(v)-n:])], i)
		}
	}
	if in.grams != nil && len(v) >= 4 {
		// Slide a four-byte window over v. The first iteration undoes this shift.
		g := binary.LittleEndian.Uint32(v) << 8
		for _, c := range v[3:] {
			g = g>>8 | uint32(c)<<24
			if b := hash(g); in.bits[b/64]&(1<<(b%64)) != 0 {
				ev.checkAtoms(in.grams[g], i)
			}
		}
	}
	ev.checkAtoms(in.unindexed, i)
}

// trigger returns atoms of which at least one holds whenever the condition does, and an estimate of how often that
// happens. It returns nil if there are none.
func (m *matcher) trigger(c *cond) ([]int32, float64) {
	switch c.op {
	case rule.Is:
		if frequency := m.atoms[c.atom].frequency(); frequency < 1 {
			return []int32{c.atom}, frequency
		}
	case rule.And:
		var best []int32
		rarest := 1.0
		for i := range c.of {
			if atoms, frequency := m.trigger(&c.of[i]); atoms != nil && frequency < rarest {
				best, rarest = atoms, frequency
			}
		}
		return best, rarest
	case rule.Or:
		var all []int32
		sum := 0.0
		for i := range c.of {
			atoms, frequency := m.trigger(&c.of[i])
			if atoms == nil {
				return nil, 1
			}
			all = append(all, atoms...)
			sum = sum + frequency
		}
		return all, min(sum, 0.999) // stay below 1, so that an enclosing AND can still choose these atoms
	}
	return nil, 1
}
