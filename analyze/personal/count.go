package personal

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Tally holds the number of distinct personal identifiers, such as phone numbers, of each kind in a text.
type Tally map[Kind]int

// People returns a lower bound on the number of people affected.
func (t Tally) People() (n int) {
	for _, count := range t {
		n = max(n, count)
	}
	return n
}

// Serious reports whether the tally holds any identity card, bank card or passport number, or at least listNumbersMin
// phone numbers. A few phone numbers are not serious, because public notices list contacts on purpose.
func (t Tally) Serious() bool {
	return t[Identity]+t[Card]+t[Passport] > 0 || t[Phone] >= listNumbersMin
}

// String returns a text such as "identity 3, phone 2".
func (t Tally) String() string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(t)) {
		parts = append(parts, fmt.Sprintf("%s %d", k, t[k]))
	}
	return strings.Join(parts, ", ")
}

// Count tallies hits, which are occurrences of identifiers in a text. A repeated value counts once.
func Count(hits []Hit) Tally {
	var c Counter
	c.add(hits)
	return c.tally
}

const (
	chunkSize = 256 << 10
	seenMax   = 100_000 // beyond this, a repeated number may be counted twice
)

// Counter tallies the UTF-8 text that is written to it, in bounded memory. The zero value is ready.
type Counter struct {
	finder  finder
	pending []byte
	hits    []Hit
	seen    map[string]bool
	tally   Tally
}

// Write never fails.
func (c *Counter) Write(p []byte) (int, error) {
	for piece := range slices.Chunk(p, chunkSize) {
		// Keep at least one chunk buffered. The final piece of text is then never too short for the finder to recognise
		// the columns of a table in it.
		c.pending = append(c.pending, piece...)
		if len(c.pending) >= 2*chunkSize {
			c.consume(splitPoint(c.pending[:len(c.pending)-chunkSize]))
		}
	}
	return len(p), nil
}

// splitPoint returns an offset near the end of text at which to cut it. It prefers the end of a line or sentence, so
// that a number is not separated from the words before it that state its kind.
func splitPoint(text []byte) int {
	for _, mark := range []string{"\n", "。", ",", " "} {
		if i := bytes.LastIndex(text, []byte(mark)); i > len(text)/2 {
			return i + len(mark)
		}
	}
	return len(text)
}

// Tally processes the remaining text and returns the counts.
func (c *Counter) Tally() Tally {
	c.consume(len(c.pending))
	return c.tally
}

// consume counts the identifiers in the first size bytes of pending, and removes those bytes.
func (c *Counter) consume(size int) {
	c.hits = c.finder.find(c.hits[:0], c.pending[:size])
	c.add(c.hits)
	c.pending = slices.Delete(c.pending, 0, size)
}

func (c *Counter) add(hits []Hit) {
	if c.tally == nil && len(hits) > 0 {
		c.tally = Tally{}
		c.seen = map[string]bool{}
	}
	for _, h := range hits {
		if c.seen[h.Value] {
			continue
		}
		c.tally[h.Kind]++
		if len(c.seen) < seenMax {
			c.seen[h.Value] = true
		}
	}
}
