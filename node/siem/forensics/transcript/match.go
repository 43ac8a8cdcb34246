package transcript

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"

	"fengsui/internal/strutil"
)

// field is a run of bytes that is shown as a unit, with the matches marked in it.
type field struct {
	data []byte
	// Each mark is a half-open range of data.
	marks [][2]int
}

// location is the position of a hit in a field. A [Hit] is the match of a rule option: Data is an excerpt of the buffer
// that the rule inspected, and Data[From:To] is the match. score is the number of bytes, in the match and around it, on
// which the field agrees with the excerpt.
type location struct {
	field    *field
	from, to int
	score    int
}

func (l location) mark() { l.field.marks = append(l.field.marks, [2]int{l.from, l.to}) }

// validHits drops hits with invalid bounds or an overlong excerpt, and keeps at most hitsMax. Hits come from another
// site, so they are untrusted.
func validHits(hits []Hit) []Hit {
	const maxExcerptBytes = 1024
	hits = slices.DeleteFunc(slices.Clone(hits), func(h Hit) bool {
		return h.From < 0 || h.To <= h.From || h.To > len(h.Data) || len(h.Data) > maxExcerptBytes
	})
	return hits[:min(len(hits), hitsMax)]
}

// triesMax bounds the occurrences of a match that are compared in one field.
const triesMax = 4096

// locate finds a hit in fields, which hold the bytes as they were sent. It returns the location with the best score, or
// the zero location if there is none.
//
// A rule inspects normalised buffers, so the hit's offsets do not apply to the fields. locate therefore searches for
// the matched bytes, and uses the rest of the excerpt to choose among several occurrences.
func locate(h Hit, fields []*field) (best location) {
	excerpt := strutil.AppendLower(nil, h.Data)
	match := excerpt[h.From:h.To]
	for _, f := range fields {
		for _, v := range views(f.data, h.Buffer) {
			// Score each occurrence of the match. The next search begins one byte after the start of the previous
			// occurrence.
			for start, tries := 0, 0; tries < triesMax; start, tries = start+1, tries+1 {
				i := bytes.Index(v.data[start:], match)
				if i < 0 {
					break
				}
				start += i
				end := start + len(match)
				agreeBefore := commonSuffix(v.data[:start], excerpt[:h.From])
				agreeAfter := commonPrefix(v.data[end:], excerpt[h.To:])
				if score := agreeBefore + len(match) + agreeAfter; score > best.score {
					best = location{field: f, from: v.wireOffset(start), to: v.wireOffset(end), score: score}
				}
				// The whole excerpt agrees, so no occurrence can score higher.
				if best.score == len(excerpt) {
					return best
				}
			}
		}
	}
	return best
}

// view is the data of a field in lower case, in one of the forms in which a rule may have inspected it.
type view struct {
	data    []byte
	escapes []int // positions in data of the bytes that were sent as %XX
}

// wireOffset converts a position in the view to a position in the bytes as sent.
func (v view) wireOffset(at int) int {
	n, _ := slices.BinarySearch(v.escapes, at)
	// Each earlier escape was two bytes longer as sent.
	return at + 2*n
}

// views returns the forms in which a rule may have inspected data. The first is data itself, and the others are the
// normalised forms of the named rule buffer. All are in lower case.
func views(data []byte, buffer string) []view {
	list := []view{{data: strutil.AppendLower(nil, data)}}
	switch {
	case strings.HasPrefix(buffer, "dns"): // on the wire a name has lengths in place of its dots
		dotted := strutil.AppendLower(nil, data)
		for i, c := range dotted {
			if c < '-' { // All characters of a host name are '-' or above, so a lower byte may be a label length.
				dotted[i] = '.'
			}
		}
		list = append(list, view{data: dotted})
	case strings.Contains(buffer, "url_decode"):
		list = append(list, percentDecodedView(data),
			percentDecodedView(bytes.ReplaceAll(data, []byte("+"), []byte(" "))))
	case strings.Contains(buffer, "uri") || strings.Contains(buffer, "_line"):
		list = append(list, percentDecodedView(data))
	}
	return list
}

func percentDecodedView(data []byte) (v view) {
	for i := 0; i < len(data); i++ {
		c := [1]byte{data[i]}
		if c[0] == '%' && i+2 < len(data) {
			if _, err := hex.Decode(c[:], data[i+1:i+3]); err == nil {
				v.escapes = append(v.escapes, len(v.data))
				i += 2
			}
		}
		v.data = append(v.data, c[0])
	}
	v.data = strutil.AppendLower(nil, v.data)
	return v
}

func commonPrefix(a, b []byte) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

func commonSuffix(a, b []byte) (n int) {
	for n < len(a) && n < len(b) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}
