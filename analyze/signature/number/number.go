// Package number parses the numeric conditions of rule options: "80", "<70", ">=4", "!0", "10-20", "10<>20" and
// "&0xc0=0x80". Numbers are decimal or hexadecimal, and decimal ones may have the unit kb, mb or gb. Some keywords test
// a list of values. For those, a word after a comma selects the values to which the condition applies; see Multi.
//
// Both range forms exclude their ends, as Suricata's do. Everything is immutable and safe for concurrent use.
package number

import (
	"fmt"
	"math/bits"
	"strconv"
	"strings"
)

type mode uint8

const (
	equal mode = iota
	notEqual
	less
	lessEqual
	greater
	greaterEqual
	between
	notBetween
	masked
	notMasked
)

// Condition is one test of an unsigned number.
type Condition struct {
	mode mode
	// The meaning of lo and hi depends on mode. A comparison has its operand in lo. A range (between, notBetween) runs
	// from lo to hi. A bit test (masked, notMasked) applies the mask hi to the number, and compares the result with lo.
	lo, hi   uint64
	endSlack uint64 // 1 widens a range by one at each end, so that it includes its ends; otherwise 0
}

// Equal returns the condition that a number equals n.
func Equal(n uint64) Condition { return Condition{lo: n} }

// prefixes are tried in order, the longer ones first. The list is read-only.
var prefixes = []struct {
	text string
	mode mode
}{{"!=", notEqual}, {"<=", lessEqual}, {">=", greaterEqual}, {"!", notEqual}, {"<", less}, {">", greater}, {"=", equal}}

// Parse reads a condition on numbers up to limit.
func Parse(text string, limit uint64) (Condition, error) { return ParseNamed(text, limit, nil) }

// ParseNamed is like Parse, but also accepts a name in place of a single number. The keys of names must be in lower
// case.
func ParseNamed(text string, limit uint64, names map[string]uint64) (Condition, error) {
	text = strings.TrimSpace(text)
	if mask, ok := strings.CutPrefix(text, "&"); ok {
		return parseMask(mask, limit)
	}
	var c Condition
	for _, p := range prefixes {
		rest, ok := strings.CutPrefix(text, p.text)
		if !ok {
			continue
		}
		c.mode = p.mode
		text = strings.TrimSpace(rest)
		break
	}
	if n, ok := names[strings.ToLower(text)]; ok {
		c.lo = n
		return c, nil
	}
	low, high, isRange := strings.Cut(text, "<>")
	if !isRange {
		low, high, isRange = strings.Cut(text, "-")
	}
	var err error
	c.lo, err = parseNumber(low, limit)
	if err != nil {
		return c, err
	}
	if !isRange {
		return c, nil
	}
	c.hi, err = parseNumber(high, limit)
	if err != nil {
		return c, err
	}
	switch c.mode {
	case equal:
		c.mode = between
	case notEqual:
		c.mode = notBetween
	default:
		return c, fmt.Errorf("%q is both a range and a comparison", text)
	}
	if c.lo >= c.hi {
		return c, fmt.Errorf("range %q is empty", text)
	}
	return c, nil
}

// parseMask reads mask=value and mask!=value.
func parseMask(text string, limit uint64) (c Condition, err error) {
	mask, value, ok := strings.Cut(text, "=")
	if !ok {
		return c, fmt.Errorf("mask %q has no = and value", text)
	}
	c.mode = masked
	if rest, negated := strings.CutSuffix(mask, "!"); negated {
		c.mode = notMasked
		mask = rest
	}
	c.hi, err = parseNumber(mask, limit)
	if err != nil {
		return c, err
	}
	c.lo, err = parseNumber(value, limit)
	if err != nil {
		return c, err
	}
	// c.hi is the mask, and c.lo is the value.
	if c.lo&^c.hi != 0 {
		return c, fmt.Errorf("value %d has bits outside the mask %d", c.lo, c.hi)
	}
	return c, nil
}

// ParseBits parses a comma-separated list of bit names into a bit test. The test requires each named bit to be set, or
// to be clear if the name is preceded by "!". ok is false if a name is unknown.
func ParseBits(text string, names map[string]uint64) (c Condition, ok bool) {
	c.mode = masked
	for _, word := range strings.Split(text, ",") {
		word, negated := strings.CutPrefix(strings.ToLower(strings.TrimSpace(word)), "!")
		bit, known := names[strings.TrimSpace(word)]
		if !known || bit == 0 {
			return Condition{}, false
		}
		c.hi |= bit
		if !negated {
			c.lo |= bit
		}
	}
	return c, true
}

// units are the suffixes that a number may have. The list is read-only.
var units = []struct {
	text string
	size uint64
}{{"kib", 1 << 10}, {"mib", 1 << 20}, {"gib", 1 << 30}, {"kb", 1 << 10}, {"mb", 1 << 20}, {"gb", 1 << 30}}

func parseNumber(text string, limit uint64) (uint64, error) {
	word := strings.ToLower(strings.TrimSpace(text))
	unit := uint64(1)
	base := 10
	if hex, ok := strings.CutPrefix(word, "0x"); ok {
		word, base = hex, 16
	} else {
		for _, u := range units {
			if rest, ok := strings.CutSuffix(word, u.text); ok {
				word = strings.TrimSpace(rest)
				unit = u.size
				break
			}
		}
	}
	n, err := strconv.ParseUint(word, base, 64)
	overflow, n := bits.Mul64(n, unit)
	if err != nil || overflow != 0 || n > limit {
		return 0, fmt.Errorf("%q is not a number up to %d", text, limit)
	}
	return n, nil
}

// Match reports whether n meets the condition.
func (c Condition) Match(n uint64) bool {
	switch c.mode {
	case notEqual:
		return n != c.lo
	case less:
		return n < c.lo
	case lessEqual:
		return n <= c.lo
	case greater:
		return n > c.lo
	case greaterEqual:
		return n >= c.lo
	case between:
		return n+c.endSlack > c.lo && n < c.hi+c.endSlack
	case notBetween:
		return n+c.endSlack <= c.lo || n >= c.hi+c.endSlack
	case masked:
		return n&c.hi == c.lo
	case notMasked:
		return n&c.hi != c.lo
	}
	return n == c.lo // the mode is equal
}

// Inclusive returns the same condition, with a range that includes both ends.
func (c Condition) Inclusive() Condition {
	if c.mode == between || c.mode == notBetween {
		c.endSlack = 1
	}
	return c
}

// IsNotEqual reports whether the condition is an inequality (!=).
func (c Condition) IsNotEqual() bool { return c.mode == notEqual }

// Number returns the operand of the comparison.
func (c Condition) Number() uint64 { return c.lo }

// Max returns an upper bound for the numbers that meet the condition. ok is false if the condition sets no such bound.
func (c Condition) Max() (n uint64, ok bool) {
	switch c.mode {
	case equal, less, lessEqual:
		return c.lo, true
	case between:
		return c.hi, true
	}
	return 0, false
}

// IsLowerBound reports whether the condition is > or >=, so that a growing number that meets it keeps meeting it.
func (c Condition) IsLowerBound() bool { return c.mode == greater || c.mode == greaterEqual }
