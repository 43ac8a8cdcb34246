package sigma

import (
	"encoding/binary"
	"math"
	"strings"

	"fengsui/analyze/sigma/rule"
)

const (
	maxAffixBytes = 8  // longest part of a prefix or suffix that is used as a key
	gramBits      = 16 // log2 of the number of bits in index.gramFilter, which makes 8 KiB per field
)

// index finds the atoms (single comparisons) of one field that a value may satisfy. It holds atom IDs, which are
// indexes into matcher.atoms. Each atom is keyed by its whole text, a prefix, a suffix or a gram. A gram is four
// consecutive bytes of the text, packed into a uint32.
type index struct {
	equal    map[string][]int32
	prefixes [maxAffixBytes + 1]map[string][]int32 // indexed by the length of the key, like suffixes
	suffixes [maxAffixBytes + 1]map[string][]int32
	// Bloom filter over the keys of the map grams, to avoid most lookups in that map
	gramFilter   *[1 << gramBits / 64]uint64
	grams        map[uint32][]int32
	unindexed    []int32 // tried on every value
	atomsPerGram map[uint32]int
}

// add indexes atom a under its literal, the longest text that every matching value contains. A prefix or suffix needs
// at least three bytes and a gram four. An atom whose literal is too short for these stays unindexed.
func (in *index) add(a *atom, atomID int32) {
	literal := a.literal()
	switch {
	case a.shape == shapeEqual:
		if in.equal == nil {
			in.equal = map[string][]int32{}
		}
		in.equal[literal] = append(in.equal[literal], atomID)
	case a.shape == shapePrefix && len(literal) > 2:
		addByLength(&in.prefixes, literal[:min(len(literal), maxAffixBytes)], atomID)
	case a.shape == shapeSuffix && len(literal) > 2:
		addByLength(&in.suffixes, literal[len(literal)-min(len(literal), maxAffixBytes):], atomID)
	case len(literal) < 4:
		in.unindexed = append(in.unindexed, atomID)
	default:
		in.addGram(literal, atomID)
	}
}

func addByLength(byLength *[maxAffixBytes + 1]map[string][]int32, key string, atomID int32) {
	if byLength[len(key)] == nil {
		byLength[len(key)] = map[string][]int32{}
	}
	byLength[len(key)][key] = append(byLength[len(key)][key], atomID)
}

// addGram indexes an atom under the rarest four bytes of its text: those that the fewest other atoms use, then those
// with the least common letters.
func (in *index) addGram(literal string, atomID int32) {
	if in.grams == nil {
		in.grams = map[uint32][]int32{}
		in.gramFilter = new([1 << gramBits / 64]uint64)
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
	in.grams[best] = append(in.grams[best], atomID)
	bit := hash(best)
	in.gramFilter[bit/64] |= 1 << (bit % 64)
}

// hash maps a gram to a bit of index.gramFilter by multiplicative hashing.
func hash(g uint32) uint32 { return g * 2654435761 >> (32 - gramBits) }

// lookup has ev test the atoms that value may satisfy. value is the lower-case value of the given field.
func (in *index) lookup(ev *Evaluator, field int32, value []byte) {
	if in.equal != nil {
		ev.checkAtoms(in.equal[unsafeString(value)], field)
	}
	for length := 3; length <= min(len(value), maxAffixBytes); length++ {
		if m := in.prefixes[length]; m != nil {
			ev.checkAtoms(m[unsafeString(value[:length])], field)
		}
		if m := in.suffixes[length]; m != nil {
			ev.checkAtoms(m[unsafeString(value[len(value)-length:])], field)
		}
	}
	if in.grams != nil && len(value) >= 4 {
		// Slide a four-byte window over value. Each iteration drops the window's oldest (lowest) byte and adds c. The
		// initial shift by 8 makes the first iteration yield the first four bytes.
		g := binary.LittleEndian.Uint32(value) << 8
		for _, c := range value[3:] {
			g = g>>8 | uint32(c)<<24
			if bit := hash(g); in.gramFilter[bit/64]&(1<<(bit%64)) != 0 {
				ev.checkAtoms(in.grams[g], field)
			}
		}
	}
	ev.checkAtoms(in.unindexed, field)
}

// trigger returns atoms of which at least one holds whenever the condition does. It also estimates how often one of
// them holds, from 0 to 1. If there is no such set of atoms, it returns nil and 1, because the condition must then be
// evaluated for every event.
func (m *matcher) trigger(c *cond) ([]int32, float64) {
	switch c.op {
	// The condition is a single atom. An atom with frequency 1 is useless as a trigger.
	case rule.Is:
		if frequency := m.atoms[c.atom].frequency(); frequency < 1 {
			return []int32{c.atom}, frequency
		}
	// All operands (c.of) must hold, so the triggers of the rarest operand are enough.
	case rule.And:
		var best []int32
		rarest := 1.0
		for i := range c.of {
			if atoms, frequency := m.trigger(&c.of[i]); atoms != nil && frequency < rarest {
				best, rarest = atoms, frequency
			}
		}
		return best, rarest
	// Any operand may hold, so the triggers of all operands are needed.
	case rule.Or:
		var union []int32
		sum := 0.0
		for i := range c.of {
			atoms, frequency := m.trigger(&c.of[i])
			if atoms == nil {
				return nil, 1
			}
			union = append(union, atoms...)
			sum = sum + frequency
		}
		return union, min(sum, 0.999) // stay below 1, so that an enclosing AND can still choose these atoms
	}
	return nil, 1
}
