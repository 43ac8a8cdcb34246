package victorialogs

import (
	"crypto/rand"
	"encoding/binary"
	"hash/maphash"
	"sync"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

// The storage engine, VictoriaLogs, calls the rows with equal tags a stream. It packs the rows of a stream into blocks,
// both on insert and during merges. It drops a row if the row's fields and the block's field names together exceed
// 2,000.
//
// To stay below that limit, rows have a third tag besides dataset and node. This tag, "part", divides the rows into
// streams that each have few field names.
const (
	// columnPart is the name of the part tag. The engine requires every tag to be stored as a field too. Users do not
	// see that field, because its name begins with _stream, and every release hides such names from search results.
	columnPart = logsql.PartField
	// partKnown is the part tag of rows that have only the field names that are built into package event. Every part
	// tag has the same length, logsql.PartBytes.
	partKnown = "-------------"

	streamNamesMax   = 1000 // hard limit on field names in a stream, and on fields in a row
	streamNamesUsual = 256  // limit unless rows have many fields; a block costs rows × names
	// senderGroups is the number of groups into which senders are hashed. Each group has its own streams, so a sender
	// that keeps using new field names rarely fills the stream of another sender.
	senderGroups   = 16
	openStreamsMax = 1024
)

// streamAssigner chooses the stream for rows with sender-defined field names. A stream's part tag is random, and is
// never reused once the stream is full or evicted. Therefore no state has to survive a restart, and no row joins a
// stream that an earlier release has filled.
type streamAssigner struct {
	seed  maphash.Seed
	mu    sync.Mutex
	open  map[streamKey]*stream
	names []uint64 // hashed names of the current row
}

type streamKey struct{ dataset, senderGroup uint64 }

type stream struct {
	part  string
	names map[uint64]struct{} // hashed
}

func newStreamAssigner() *streamAssigner {
	return &streamAssigner{seed: maphash.MakeSeed(), open: map[streamKey]*stream{}}
}

// part returns the part tag for a row. fields holds the row's names and values alternately, each with a length prefix.
func (s *streamAssigner) part(dataset, sender string, fields []byte) string {
	key := streamKey{maphash.String(s.seed, dataset), maphash.String(s.seed, sender) % senderGroups}
	s.mu.Lock()
	defer s.mu.Unlock()
	current, newNames := s.open[key], 0
	s.names = s.names[:0]
	for len(fields) > 0 {
		var name []byte
		name, fields = cutText(fields)
		_, fields = cutText(fields)
		hash := maphash.Bytes(s.seed, name)
		s.names = append(s.names, hash)
		if current != nil {
			if _, has := current.names[hash]; !has {
				newNames++
			}
		}
	}
	if current != nil && newNames == 0 {
		return current.part
	}
	if current == nil && len(s.open) >= openStreamsMax {
		clear(s.open)
	}
	// Start a new stream if this one would get too many names. The limit is four times the row's field count, clamped
	// between streamNamesUsual and streamNamesMax.
	if current == nil || len(current.names)+newNames > min(max(streamNamesUsual, 4*len(s.names)), streamNamesMax) {
		current = &stream{part: rand.Text()[:len(partKnown)], names: map[uint64]struct{}{}}
		s.open[key] = current
	}
	for _, hash := range s.names {
		current.names[hash] = struct{}{}
	}
	return current.part
}

// cutText splits off a length-prefixed value, as written by appendText.
func cutText(b []byte) (value, rest []byte) {
	size, n := binary.Uvarint(b)
	return b[n:][:size], b[n:][size:]
}

// partOffset is the offset of the value in the encoded columnPart field. The name and the value each have a length
// prefix of one byte.
const partOffset = 1 + len(columnPart) + 1

// streamTags appends the tags of a stream, sorted by name.
func streamTags(b []byte, part, dataset, node string) []byte {
	// The 3 is the number of tags.
	b = appendText(appendText(append(b, 3), columnPart), part)
	b = appendText(appendText(b, columnDataset), dataset)
	return appendText(appendText(b, event.Node.String()), node)
}
