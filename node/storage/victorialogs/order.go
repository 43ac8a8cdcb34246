package victorialogs

import (
	"slices"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

// The engine sorts the fields of every row by name. That is much cheaper here, where names are numbers, and the engine then only checks the order.

// rankedName is a name that is known in advance, and its place in the engine's order.
type rankedName struct {
	encoded string // with its length in front
	rank    uint32
}

// rankedNames are the names of the dictionary, and those of a row's head.
type rankedNames struct {
	byName                                             []rankedName // by event.Name
	part, words, dataset, sequence, severity, ingested rankedName
}

// knownColumns is never written.
var knownColumns = func() *rankedNames {
	names := make([]string, event.Names())
	for n := range names {
		names[n] = event.Name(n).String()
	}
	names[event.Message] = columnMessage
	sorted := slices.Concat(names, []string{columnPart, logsql.WordsField, columnDataset, columnSequence, columnSeverity, columnIngested})
	slices.Sort(sorted)
	of := func(name string) rankedName {
		rank, _ := slices.BinarySearch(sorted, name)
		if name == columnMessage { // the engine gives it the empty name
			rank = -1
		}
		return rankedName{string(text(nil, name)), uint32(rank + 1)}
	}
	c := &rankedNames{
		part: of(columnPart), words: of(logsql.WordsField), dataset: of(columnDataset),
		sequence: of(columnSequence), severity: of(columnSeverity), ingested: of(columnIngested),
	}
	for _, name := range names {
		c.byName = append(c.byName, of(name))
	}
	return c
}()

// fieldSpan is where a field of the row in hand begins, and where its value does.
type fieldSpan struct {
	rank        uint32
	from, value int
	noWords     bool // the value is a number, an address or a time, which have no word in mixed case
}

// end returns where field i ends.
func (r *rows) end(i int) int {
	if i+1 < len(r.spans) {
		return r.spans[i+1].from
	}
	return len(r.bytes)
}

// sortFields puts the fields of the row in hand into the order of their ranks.
func (r *rows) sortFields() {
	const placeBits = 16
	r.order = r.order[:0]
	for i, s := range r.spans {
		r.order = append(r.order, s.rank<<placeBits|uint32(i))
	}
	slices.Sort(r.order)
	begin := r.spans[0].from
	r.scratch = append(r.scratch[:0], r.bytes[begin:]...)
	at := begin
	for _, key := range r.order {
		i := int(key & (1<<placeBits - 1))
		at += copy(r.bytes[at:], r.scratch[r.spans[i].from-begin:r.end(i)-begin])
	}
}
