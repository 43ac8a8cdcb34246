package victorialogs

import (
	"hash/maphash"
	"math/bits"
	"slices"
	"sync"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

// The storage engine, VictoriaLogs, sorts the fields of every row by name. This file sorts them before they are sent,
// which is much cheaper because each name has a precomputed numeric rank. The engine then only has to check the order.

// rankedName is a field name and its position in the engine's sort order.
type rankedName struct {
	encoded string // length-prefixed
	rank    uint32
	hash    uint64
}

// rankedNames holds the names in the event dictionary (the field names built into package event), and those of the
// columns that the store adds to rows. The column part divides the rows into streams that each have few field names.
// The column words holds hashes of a row's mixed-case words, which case-insensitive searches would otherwise miss.
type rankedNames struct {
	byName                                             []rankedName // by event.Name
	part, words, dataset, sequence, severity, ingested rankedName
	rankLimit                                          int // exceeds every rank

	sorted []string
	seed   maphash.Seed
}

// rankName returns a name with its rank. An unknown name gets the rank of the next known one.
func (c *rankedNames) rankName(name string) rankedName {
	index, _ := slices.BinarySearch(c.sorted, name)
	rank := index + 1
	if name == columnMessage {
		rank = 0 // the engine gives the message the empty name, which sorts first
	}
	return rankedName{encoded: string(appendText(nil, name)), rank: uint32(rank), hash: maphash.String(c.seed, name)}
}

// knownColumns returns the ranks of the columns that every build has. They are read-only.
var knownColumns = sync.OnceValue(func() *rankedNames {
	// event.Names returns the number of names in the event dictionary.
	names := make([]string, event.Names())
	for n := range names {
		names[n] = event.Name(n).String()
	}
	names[event.Message] = columnMessage
	sorted := slices.Concat(names, []string{
		columnPart, logsql.WordsField, columnDataset, columnSequence, columnSeverity, columnIngested,
	})
	slices.Sort(sorted)
	c := &rankedNames{sorted: sorted, seed: maphash.MakeSeed(), rankLimit: len(sorted) + 1}
	c.part = c.rankName(columnPart)
	c.words = c.rankName(logsql.WordsField)
	c.dataset = c.rankName(columnDataset)
	c.sequence = c.rankName(columnSequence)
	c.severity = c.rankName(columnSeverity)
	c.ingested = c.rankName(columnIngested)
	for _, name := range names {
		c.byName = append(c.byName, c.rankName(name))
	}
	return c
})

// fieldSpan locates a field of the current row. start and valueStart are the offsets of the field and of its value in
// rowEncoder.bytes.
type fieldSpan struct {
	start, valueStart int
	rank              uint32
	isCustom          bool
	noWords           bool // the value is a number, an address, a time or plain ASCII, and adds nothing to the column words
}

// fieldEnd returns the offset at which field i ends.
func (r *rowEncoder) fieldEnd(i int) int {
	if i+1 < len(r.spans) {
		return r.spans[i+1].start
	}
	return len(r.bytes)
}

// shortFieldBytes is a size that most fields do not exceed, with their names.
const shortFieldBytes = 48

// sortFields sorts the fields of the current row by rank. Field names are unique within a row.
func (r *rowEncoder) sortFields() {
	// Record each field's rank in the bit set r.presentRanks, and which field has that rank.
	for i, s := range r.spans {
		if !s.isCustom {
			r.presentRanks[s.rank/64] |= 1 << (s.rank % 64)
			r.spanIndexByRank[s.rank] = uint16(i)
		}
	}
	r.sortCustomFields()
	custom := r.customFields
	begin := r.spans[0].start
	r.bytes = slices.Grow(r.bytes, shortFieldBytes)
	r.scratch = append(r.scratch[:0], r.bytes[begin:len(r.bytes)+shortFieldBytes]...)
	at := begin
	// Walk the set bits in ascending order of rank, and copy each field back from scratch. The step set &= set - 1
	// clears the lowest set bit.
	for word, set := range r.presentRanks {
		for ; set != 0; set &= set - 1 {
			rank := word*64 + bits.TrailingZeros64(set)
			for ; len(custom) > 0 && int(custom[0].column.rank) <= rank; custom = custom[1:] {
				at += r.copyFieldBack(custom[0].spanIndex, at)
			}
			i := int(r.spanIndexByRank[rank])
			from, size := r.spans[i].start-begin, r.fieldEnd(i)-r.spans[i].start
			// A copy of fixed size needs no call. The next field overwrites its surplus.
			if size <= shortFieldBytes {
				field := [shortFieldBytes]byte(r.scratch[from:])
				*(*[shortFieldBytes]byte)(r.bytes[at : at+shortFieldBytes]) = field
			} else {
				copy(r.bytes[at:], r.scratch[from:from+size])
			}
			at += size
		}
	}
	for _, field := range custom {
		at += r.copyFieldBack(field.spanIndex, at)
	}
	clear(r.presentRanks)
}

// copyFieldBack copies field i from the unsorted row in scratch to an offset, and returns its size.
func (r *rowEncoder) copyFieldBack(i, at int) int {
	begin := r.spans[0].start
	return copy(r.bytes[at:], r.scratch[r.spans[i].start-begin:r.fieldEnd(i)-begin])
}
