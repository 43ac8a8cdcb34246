package transcript

import (
	"bytes"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/stream"
)

type chunk struct {
	field
	dir     flow.Direction
	at      time.Time
	missing int64
}

// chunks reassembles a session by itself: the pipeline's stream ends where encryption begins, and is not in the order of the conversation.
type chunks struct {
	assembler *stream.Assembler
	tcp       *stream.Session
	list      []*chunk
	segments  []*chunk     // as they came, for a session that cannot be reassembled
	since     [2]time.Time // of the first packet whose bytes wait
	missing   [2]int64
}

func (s *chunks) packet(p *packet.Packet, dir flow.Direction) {
	if len(p.Payload) > 0 && (p.Kind != packet.KindTCP || len(s.list) == 0) {
		s.segments = append(s.segments, &chunk{field: field{data: bytes.Clone(p.Payload)}, dir: dir, at: p.Time})
	}
	if p.Kind != packet.KindTCP {
		return
	}
	if s.tcp == nil {
		s.assembler = stream.NewAssembler(stream.Config{
			Depth: -1, DirBytesMax: 8 << 20, Midstream: true, Repairs: stream.Repairs{SynAckFirst: true, OneSided: true, Midstream: true},
		})
		s.tcp = s.assembler.New()
	}
	own := *p // the assembler writes into it
	if s.assembler.Packet(s.tcp, &own, dir) && len(p.Payload) > 0 && s.since[dir].IsZero() {
		s.since[dir] = p.Time
	}
	s.pull(dir.Other(), p.Time) // what this packet acknowledges came before it
	s.pull(dir, p.Time)
}

// pull takes what has become visible of a direction.
func (s *chunks) pull(dir flow.Direction, now time.Time) {
	for {
		if data := s.tcp.Ready(dir); len(data) > 0 {
			s.add(dir, data, now)
			s.assembler.Consume(s.tcp, dir, len(data))
			continue
		}
		hole := s.tcp.Hole(dir)
		if hole == 0 {
			return
		}
		s.assembler.Skip(s.tcp, dir, hole)
		s.missing[dir] += hole
	}
}

func (s *chunks) add(dir flow.Direction, data []byte, now time.Time) {
	if n := len(s.list); n == 0 || s.list[n-1].dir != dir || s.missing[dir] > 0 {
		if !s.since[dir].IsZero() {
			now = s.since[dir]
		}
		s.list = append(s.list, &chunk{dir: dir, at: now, missing: s.missing[dir]})
	}
	last := s.list[len(s.list)-1]
	last.data = append(last.data, data...)
	s.since[dir], s.missing[dir] = time.Time{}, 0
}

// finish adds what nobody has acknowledged by the end of the capture.
func (s *chunks) finish(t *Transcript, now time.Time) {
	if s.tcp != nil {
		s.tcp.Flush()
		first := flow.ToServer
		if s.since[flow.ToClient].Before(s.since[flow.ToServer]) {
			first = flow.ToClient
		}
		s.pull(first, now)
		s.pull(first.Other(), now)
		for dir, n := range s.missing {
			if n > 0 {
				s.add(flow.Direction(dir), nil, now)
			}
		}
	}
	if len(s.list) == 0 {
		if s.list = s.segments; s.tcp != nil && len(s.list) > 0 {
			t.note("not_reassembled", 0)
		}
	}
}

// write adds the chunks around the alert to t, and tells whether it has marked a match.
func (s *chunks) write(t *Transcript, alert time.Time, side flow.Direction, hits []Hit) (marked bool) {
	s.finish(t, alert)
	if len(s.list) == 0 {
		return false
	}
	// The nearest first: of equal places, locate takes the first.
	var before, after []*field
	index := map[*field]int{}
	for i := range s.list {
		if u := s.list[len(s.list)-1-i]; u.dir == side && !u.at.After(alert) {
			before = append(before, &u.field)
		}
		if u := s.list[i]; u.dir == side && u.at.After(alert) {
			after = append(after, &u.field)
		}
		index[&s.list[i].field] = i
	}
	fields, own, top := append(before, after...), 0, 0
	if len(fields) > 0 {
		own = index[fields[0]]
	}
	for _, h := range hits {
		if p := locate(h, fields); p.in != nil {
			if p.mark(); p.score > top {
				own, top = index[p.in], p.score
			}
		}
	}

	from := max(min(own-chunksMax/2, len(s.list)-chunksMax), 0)
	shown := s.list[from:min(from+chunksMax, len(s.list))]
	t.Stream = make([]Chunk, len(shown))
	left := budget(shownMax)
	for n := range shown {
		i := (own - from + n) % len(shown) // the alert's chunk and what follows it get their room first
		u := shown[i]
		t.Stream[i] = Chunk{FromClient: u.dir == flow.ToServer, Time: showable(u.at), Missing: u.missing, Alert: n == 0, Content: u.show("", &left)}
	}
	if len(shown) < len(s.list) {
		t.note("stream_limit", int64(len(s.list)-len(shown)))
	}
	return top > 0
}
