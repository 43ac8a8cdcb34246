package transcript

import (
	"bytes"
	"slices"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

// chunk is a run of data in one direction. The embedded struct of type field holds the data and the ranges of it that
// are marked as matches. missing is the number of bytes before the chunk that the capture lacks.
type chunk struct {
	field
	dir     flow.Direction
	at      time.Time
	missing int64
}

// chunkCollector turns the packets of a session into a list of chunks, in the order of the conversation. It does its
// own TCP reassembly, because the stream of the detection pipeline ends where encryption begins, and does not keep the
// order between the two directions.
type chunkCollector struct {
	assembler    *stream.Assembler
	tcp          *stream.Session
	list         []*chunk
	segments     []*chunk     // raw payloads in arrival order, for a session that cannot be reassembled
	pendingSince [2]time.Time // per direction, when the first bytes arrived that are not in list yet
	missing      [2]int64
}

func (c *chunkCollector) packet(p *packet.Packet, dir flow.Direction) {
	// Keep the raw payload of datagrams, and of TCP segments as long as nothing has been reassembled.
	if len(p.Payload) > 0 && (p.Kind != packet.KindTCP || len(c.list) == 0) {
		c.segments = append(c.segments, &chunk{field: field{data: bytes.Clone(p.Payload)}, dir: dir, at: p.Time})
	}
	if p.Kind != packet.KindTCP {
		return
	}
	if c.tcp == nil {
		// Reassemble the whole stream (a Depth of -1 means no limit), and tolerate captures that begin midstream or
		// have only one direction.
		c.assembler = stream.NewAssembler(stream.Config{
			Depth:       -1,
			DirBytesMax: 8 << 20,
			Midstream:   true,
			Repairs:     stream.Repairs{SynAckFirst: true, OneSided: true, Midstream: true},
		})
		c.tcp = c.assembler.New()
	}
	packetCopy := *p // a copy, because the assembler modifies it
	// Packet reports whether the assembler accepted the packet as part of the session.
	if c.assembler.Packet(c.tcp, &packetCopy, dir) && len(p.Payload) > 0 && c.pendingSince[dir].IsZero() {
		c.pendingSince[dir] = p.Time
	}
	c.drain(dir.Other(), p.Time) // data that this packet acknowledges precedes it
	c.drain(dir, p.Time)
}

// drain appends the reassembled data that is available for a direction. It skips each hole, a range of bytes that will
// never arrive, and counts it in c.missing until the next chunk is added.
func (c *chunkCollector) drain(dir flow.Direction, now time.Time) {
	for {
		if data := c.tcp.Ready(dir); len(data) > 0 {
			c.add(dir, data, now)
			c.assembler.Consume(c.tcp, dir, len(data))
			continue
		}
		hole := c.tcp.Hole(dir)
		if hole == 0 {
			return
		}
		c.assembler.Skip(c.tcp, dir, hole)
		c.missing[dir] += hole
	}
}

// add appends data to the last chunk. It starts a new chunk if the direction changes or bytes are missing before data.
func (c *chunkCollector) add(dir flow.Direction, data []byte, fallbackTime time.Time) {
	if n := len(c.list); n == 0 || c.list[n-1].dir != dir || c.missing[dir] > 0 {
		// A chunk has the time at which its first bytes arrived, if that is known.
		at := fallbackTime
		if !c.pendingSince[dir].IsZero() {
			at = c.pendingSince[dir]
		}
		c.list = append(c.list, &chunk{dir: dir, at: at, missing: c.missing[dir]})
	}
	last := c.list[len(c.list)-1]
	last.data = append(last.data, data...)
	c.pendingSince[dir], c.missing[dir] = time.Time{}, 0
}

// finish adds the data that is still unacknowledged at the end of the capture.
func (c *chunkCollector) finish(t *Transcript, now time.Time) {
	if c.tcp != nil {
		c.tcp.Flush()
		// Begin with the direction whose pending data arrived first.
		first := flow.ToServer
		if c.pendingSince[flow.ToClient].Before(c.pendingSince[flow.ToServer]) {
			first = flow.ToClient
		}
		c.drain(first, now)
		c.drain(first.Other(), now)
		// Add an empty chunk for bytes that are missing at the very end.
		for dir, n := range c.missing {
			if n > 0 {
				c.add(flow.Direction(dir), nil, now)
			}
		}
	}
	if len(c.list) == 0 {
		c.list = c.segments
		if c.tcp != nil && len(c.list) > 0 {
			// Note in the transcript that these are raw TCP segments. This note has no count.
			t.addNote("not_reassembled", 0)
		}
	}
}

// write adds the chunks around the alert to t. hits are the byte sequences that the rule matched, and side is the
// direction in which to look for them. write reports whether it found and marked any hit.
func (c *chunkCollector) write(t *Transcript, alertTime time.Time, side flow.Direction, hits []Hit) (marked bool) {
	c.finish(t, alertTime)
	if len(c.list) == 0 {
		return false
	}
	// Collect the chunks of the alert's side: first those up to the alert, going backwards, and then those after it.
	// The order matters, because locate prefers the first of equal matches.
	var before, after []*field
	chunkIndexOf := map[*field]int{}
	for i, ch := range c.list {
		chunkIndexOf[&ch.field] = i
		if ch.dir != side {
			continue
		}
		if ch.at.After(alertTime) {
			after = append(after, &ch.field)
		} else {
			before = append(before, &ch.field)
		}
	}
	slices.Reverse(before)
	fields := append(before, after...)
	// The alert's chunk is the one with the best match. Without a match, it is the first of the collected chunks.
	alertIndex := 0
	bestScore := 0
	if len(fields) > 0 {
		alertIndex = chunkIndexOf[fields[0]]
	}
	for _, h := range hits {
		if match := locate(h, fields); match.field != nil {
			match.mark()
			if match.score > bestScore {
				alertIndex = chunkIndexOf[match.field]
				bestScore = match.score
			}
		}
	}

	// Show at most chunksMax chunks, centred on the alert's chunk.
	from := max(min(alertIndex-chunksMax/2, len(c.list)-chunksMax), 0)
	shown := c.list[from:min(from+chunksMax, len(c.list))]
	t.Stream = make([]Chunk, len(shown))
	remaining := displayBudget(shownMax)
	for n := range shown {
		// Render the alert's chunk and those after it first, because the budget of shown bytes may run out. The index
		// then wraps around to the earlier chunks.
		i := (alertIndex - from + n) % len(shown)
		ch := shown[i]
		t.Stream[i] = Chunk{
			FromClient: ch.dir == flow.ToServer,
			Time:       jsonSafeTime(ch.at),
			Missing:    ch.missing,
			Alert:      n == 0,
			Content:    ch.render("" /* contentType */, &remaining),
		}
	}
	if len(shown) < len(c.list) {
		t.addNote("stream_limit", int64(len(c.list)-len(shown)))
	}
	return bestScore > 0
}
