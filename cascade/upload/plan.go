package upload

import (
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

// sendPlan holds the messages to send after examining some journal entries.
type sendPlan struct {
	batches    []*wire.Batch
	newStreams []*streamState // streams to announce to the parent
	asks       []*streamState // streams with chain points to ask about
	held       []*streamState // streams of which the parent holds more than was known
	progressed bool
	err        error
}

// sendPlan examines the entries of cursor w until they run out or the window is full. If w has no pending entries, it
// uses list, which was read for the position requested and begins at from.
func (s *session) sendPlan(w *cursor, requested, from uint64, list []*journal.Entry) (p sendPlan) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(w.pending) == 0 {
		if w.next != requested {
			return p // receive moved the cursor in the meantime
		}
		w.next, w.pending = from, list
	}
	defer func() {
		for _, l := range p.held {
			s.acks.add(l.Lane, l.delivered, s.ackedPosition(), 0)
		}
	}()
	by := sourceOldest
	if w == &s.high {
		by = sourceNewest
	}
	mine := map[journal.Lane]journal.Ends{}
	for len(w.pending) > 0 {
		e := w.pending[0]
		if w == &s.low && s.low.end > 0 && e.Position >= s.low.end {
			s.low = cursor{next: s.high.next, pending: s.high.pending}
			s.high = cursor{}
			p.progressed = true
			return p
		}
		full, err := s.planEntry(&p, e, by, mine)
		if err != nil {
			p.err = err
			return p
		}
		if full {
			s.windowFull = true
			return p
		}
		w.pending = w.pending[1:]
		w.next = e.Position + uint64(e.Records)
		p.progressed = true
	}
	return p
}

// planEntry decides what to do with one entry. full reports that the entry must wait for space in the window.
func (s *session) planEntry(
	p *sendPlan, e *journal.Entry, by batchSource, mine map[journal.Lane]journal.Ends,
) (full bool, err error) {
	l := s.streams[e.Lane]
	if l == nil {
		l = s.addStream(e.Lane)
		p.newStreams = append(p.newStreams, l)
	}
	link := e.Link()
	switch {
	case l.phase == phaseAsking && len(l.asked) < wire.AskPlacesMax && slices.Contains(p.asks, l):
		// add to the pending request
		l.asked = append(l.asked, chainPoint{link.Last, link.After})
		return false, nil
	case l.phase != phaseReady:
		l.skip(e.Position)
		return false, nil
	}
	fate := journal.Missing
	if l.parentEnds.Meets(link) {
		ends, known := mine[e.Lane]
		if !known {
			k, err := readStream(s.cfg.Ledger, e.Lane)
			if err != nil {
				return false, err
			}
			ends = k.Ends
			mine[e.Lane] = ends
		}
		fate = l.classify(link, ends)
	}
	switch fate {
	case journal.Held:
		if l.inFlight > 0 &&
			slices.ContainsFunc(s.inFlight, func(f sentBatch) bool { return f.stream == l && f.link == link }) {
			return false, nil // sent out of order and not acknowledged yet
		}
		l.delivered = l.delivered.With(link)
		if !slices.Contains(p.held, l) {
			p.held = append(p.held, l)
		}
		return false, nil
	case journal.Doubt:
		l.phase, l.asked = phaseAsking, []chainPoint{{link.Last, link.After}}
		l.skip(e.Position)
		p.asks = append(p.asks, l)
		return false, nil
	}
	if !s.windowHasSpace(by) {
		return true, nil
	}
	return false, s.planBatch(p, l, e, link, by)
}

// windowHasSpace reports whether the source may send another batch. The whole window is available unless a more urgent
// class has something to send. Each cursor gets half while there are two, and one batch is always allowed.
func (s *session) windowHasSpace(by batchSource) bool {
	limit := s.pacer.window
	for i := range s.class.Rank() {
		if s.busy[i].Load() {
			limit = min(limit, yieldBytes)
		}
	}
	if s.low.end > 0 || by == sourceFairShare {
		limit /= 2
	}
	return s.inFlightBytes[by] == 0 || s.inFlightBytes[by] < limit && len(s.inFlight) < wire.WindowBatches
}

// planBatch adds an entry to p as a batch and marks it as in flight.
func (s *session) planBatch(p *sendPlan, l *streamState, e *journal.Entry, link journal.Link, by batchSource) error {
	b := &wire.Batch{Origin: string(e.Origin), Epoch: e.Epoch, FirstSeq: e.First, Before: e.Before[:], Ingest: e.Ingest}
	if e.Gap != nil {
		b.Gap = &wire.Gap{
			Records: uint32(e.Records),
			After:   e.Gap.After[:],
			By:      string(e.Gap.By),
			Reason:  e.Gap.Reason,
			At:      e.Gap.At,
		}
	} else {
		packed, err := s.cfg.Codec.Packed(e, s.cfg.Sealer)
		if err != nil {
			// Omitting the batch would leave a hole that looks like data loss.
			s.suspendStream(l, e.Position, "a batch cannot be opened", err)
			return nil
		}
		b.Packed = packed
	}
	seen, ok := l.markSent(link, by == sourceNewest)
	if !ok {
		if l.stuckAt == 0 || e.Position < l.stuckAt {
			l.stuckAt = e.Position
		}
		return nil
	}
	if seen != nil {
		b.Seen = seen[:]
	}
	s.startReplyTimer()
	s.lastBatchNumber++
	b.Number = s.lastBatchNumber
	f := sentBatch{
		stream:   l,
		link:     link,
		position: e.Position,
		number:   b.Number,
		bytes:    len(b.Packed) + 200,
		source:   by,
		at:       time.Now(),
	}
	s.inFlight = append(s.inFlight, f)
	s.inFlightBytes[by] += f.bytes
	s.chargeChild(l.child, f.bytes)
	s.stats.batches.Add(1)
	s.stats.records.Add(link.Records())
	p.batches = append(p.batches, b)
	return nil
}

// suspendStream pauses a stream until the next retry, while other streams continue. position is where to resume, or 0
// if no entry is known to be waiting.
func (s *session) suspendStream(l *streamState, position uint64, reason string, err error) {
	if l.phase != phaseRefused {
		s.stats.refused.Add(1)
		s.cfg.Logger.Error("upload: a stream is waiting and will be retried in a minute", "lane", l.Lane.String(),
			"why", reason, "err", err)
	}
	if code := wire.CodeOf(err); code == wire.CodeBusy || code == wire.CodeConflict {
		s.rejections.set(l.Lane, err.Error())
	}
	l.phase = phaseRefused
	if position > 0 {
		l.skip(position)
	}
}

// retryRefused announces the refused streams to the parent again.
func (s *session) retryRefused() error {
	var list []*streamState
	s.mu.Lock()
	for _, l := range s.streams {
		if l.phase == phaseRefused && l.inFlight == 0 {
			l.phase = phaseHello
			list = append(list, l)
		}
	}
	s.mu.Unlock()
	return s.sendHellos(list, false)
}

// writePlan sends the messages of p in order.
func (s *session) writePlan(p sendPlan) error {
	for _, b := range p.batches {
		if err := s.conn.Write(&wire.UploadUp{Body: &wire.UploadUp_Batch{Batch: b}}); err != nil {
			return err
		}
	}
	for _, l := range p.asks {
		s.mu.Lock()
		ask := &wire.UploadAsk{Origin: string(l.Origin), Epoch: l.Epoch}
		for _, a := range l.asked {
			ask.Places = append(ask.Places, &wire.Place{Seq: a.seq, Head: a.head[:]})
		}
		s.startReplyTimer()
		s.pendingAsks = append(s.pendingAsks, l)
		s.mu.Unlock()
		if err := s.conn.Write(&wire.UploadUp{Body: &wire.UploadUp_Ask{Ask: ask}}); err != nil {
			return err
		}
	}
	return s.sendHellos(p.newStreams, false)
}

// ackedPosition returns the position before which the parent holds everything.
func (s *session) ackedPosition() uint64 {
	safe := s.low.next
	if s.skipped.run != nil {
		safe = min(safe, s.skipped.position)
	}
	for i := range s.inFlight {
		safe = min(safe, s.inFlight[i].position)
	}
	for _, l := range s.streams {
		if l.retryFrom > 0 {
			safe = min(safe, l.retryFrom)
		}
		if l.stuckAt > 0 {
			safe = min(safe, l.stuckAt)
		}
	}
	return safe
}
