package victorialogs

import (
	"crypto/rand"
	"encoding/binary"
	"hash/maphash"
	"sync"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

// The engine joins the rows of a stream (the rows with equal tags) into blocks, also during merges. It drops a row if
// the row's fields and the block's field names together exceed 2,000. So besides dataset and node, there is a third
// tag, "part", which divides the rows into streams that each have few field names.
const (
	// columnPart is that tag. The engine requires every tag to be a field too. Searches of every release hide names
	// that begin with _stream.
	columnPart = logsql.PartField
	// partKnown is the tag's value for rows whose names are all in the event dictionary. All values have the same
	// length, logsql.PartBytes.
	partKnown = "-------------"

	streamNamesMax   = 1000 // most field names in one stream; no row has more fields than this either
	streamNamesUsual = 256  // usual limit; a block costs rows times names, so only wide rows get more
	// senders are hashed into groups, so one that keeps using new names rarely fills another's stream
	senderGroups   = 16
	openStreamsMax = 1024
)

// streamAssigner chooses the stream for rows with sender-defined field names. A stream's tag is random and is never
// reused once the stream is full or evicted. So no state has to survive a restart, and no row joins a stream that an
// earlier release has filled.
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

// part returns the tag for a row with these encoded fields.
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

// partOffset is where the value of columnPart begins in a field of that name.
const partOffset = 1 + len(columnPart) + 1

// streamTags appends the tags of a stream, sorted by name.
func streamTags(b []byte, part, dataset, node string) []byte {
	// The 3 is the number of tags.
	b = appendText(appendText(append(b, 3), columnPart), part)
	b = appendText(appendText(b, columnDataset), dataset)
	return appendText(appendText(b, event.Node.String()), node)
}
