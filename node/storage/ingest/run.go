package ingest

import (
	"context"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
)

// batch is a formed batch that the ledger has not answered.
type batch struct {
	body    []byte // nil while it lies only on disk
	ref     *ref   // nil while it lies only in memory
	class   wire.Class
	process journal.Process
	number  uint64
	records int
	lost    uint32 // records that were in it and are gone; the books say so when the ledger takes it
	jobs    map[*Job]uint64
	late    bool // its jobs no longer wait for it
}

// stream is what waits of one class. Only Run touches it.
type stream struct {
	class   wire.Class
	number  uint64 // of the last batch formed
	waiting []item // not formed yet; a part of buffer
	buffer  []item
	lost    uint32 // shed since the last batch was formed
	batches []*batch
	flying  int       // how many of the first are under way
	since   time.Time // when they set out first
}

// push adds a record to those that wait. It allocates only when more wait than ever before.
func (s *stream) push(it item) {
	if len(s.waiting) == cap(s.waiting) {
		if len(s.waiting) >= len(s.buffer)/2 {
			s.buffer = make([]item, max(16, 2*len(s.buffer)))
		}
		s.waiting = s.buffer[:copy(s.buffer, s.waiting)]
		clear(s.buffer[len(s.waiting):])
	}
	s.waiting = append(s.waiting, it)
}

// landed is the end of a proposal.
type landed struct {
	s       *stream
	answers []journal.Answer
	err     error
}

// run is the state of Run.
type run struct {
	*Intake
	streams []*stream // the most urgent first
	landed  chan landed
	flights int
	full    time.Time // when the spool took nothing; it is tried again a second later
	noted   bool      // the spool says what is in memory alone

	// Empty, and kept for their memory.
	spare   []item
	records []journal.Record
}

// Run forms batches and offers them until ctx ends, then puts on disk what has no answer, and returns nil. What comes back wrong from the spool's
// disk is counted and logged, never fatal.
func (in *Intake) Run(ctx context.Context) error {
	r := &run{Intake: in, landed: make(chan landed)}
	r.resume()
	timer := time.NewTimer(time.Hour)
	for ctx.Err() == nil {
		r.collect()
		for _, s := range r.streams {
			r.launch(ctx, s)
		}
		var overdue <-chan time.Time
		if at, some := r.deadline(); some {
			timer.Reset(time.Until(at))
			overdue = timer.C
		}
		select {
		case <-in.wake:
		case l := <-r.landed:
			r.land(l)
		case <-overdue:
			r.overdue(time.Now())
		case <-ctx.Done():
		}
		timer.Stop()
	}
	close(in.stopped)
	in.mu.Lock()
	in.ended = true
	in.mu.Unlock()
	for r.flights > 0 {
		r.land(<-r.landed)
	}
	r.collect()
	r.spill()
	r.giveUp()
	return nil
}

// resume lists what an earlier process left in the spool. Its numbers are its own, and come first.
func (r *run) resume() {
	if r.cfg.Spool == nil {
		return
	}
	for _, at := range r.cfg.Spool.left() {
		body, err := r.cfg.Spool.read(at)
		var f *journal.Formed
		if err == nil {
			f, err = journal.DecodeFormed(body)
		}
		if err != nil {
			r.cfg.Logger.Error("a batch on disk cannot be read", "records", at.records, "error", err)
			continue
		}
		s := r.stream(f.Class)
		s.batches = append(s.batches, &batch{ref: &at, class: f.Class, process: f.Process, number: f.Number, records: at.records, late: true})
	}
	// What that process had in memory alone is gone. If the ledger had taken it all the same, it knows the number.
	for _, e := range r.cfg.Spool.exposed() {
		s := r.stream(e.class)
		s.batches = append(s.batches, r.void(e.class, e.process, e.number, e.records))
		r.cfg.Logger.Error("records were in memory alone when the node was killed: the books say so", "class", e.class.Word(), "records", e.records)
		r.noted = true
	}
}

// void is a batch in the place of records that are gone.
func (r *run) void(class wire.Class, process journal.Process, number uint64, lost uint32) *batch {
	return &batch{body: journal.Void(r.cfg.Site, class, process, number, lost), class: class, process: process, number: number, lost: lost, late: true}
}

func (r *run) stream(class wire.Class) *stream {
	at := len(r.streams)
	for i, s := range r.streams {
		if s.class == class {
			return s
		}
		if s.class.Rank() > class.Rank() {
			at = min(at, i)
		}
	}
	s := &stream{class: class}
	r.streams = append(r.streams[:at:at], append([]*stream{s}, r.streams[at:]...)...)
	return s
}

// collect empties the inbox.
func (r *run) collect() {
	r.mu.Lock()
	list, lost := r.inbox, r.lost
	r.inbox, r.lost = r.spare, nil
	r.mu.Unlock()
	for class, n := range lost {
		r.stream(class).lost += n
	}
	for _, it := range list {
		r.stream(it.Class).push(it)
	}
	clear(list)
	r.spare = list[:0]
}

// form makes a batch of the records that have waited longest.
func (r *run) form(s *stream) {
	if s.lost > 0 { // the place of what was shed is before what came later
		if last := len(s.batches) - 1; last >= s.flying && s.batches[last].ref == nil && s.batches[last].lost > 0 && s.batches[last].process == r.process {
			s.batches[last] = r.void(s.class, r.process, s.batches[last].number, s.batches[last].lost+s.lost)
		} else {
			s.number++
			s.batches = append(s.batches, r.void(s.class, r.process, s.number, s.lost))
		}
		s.lost = 0
		return
	}
	n, size := 0, 8
	for n < len(s.waiting) && n < batchRecords {
		if size += s.waiting[n].Size(); n > 0 && size > journal.BatchBytesMax {
			break
		}
		n++
	}
	records, jobs := r.records, map[*Job]uint64{}
	for _, it := range s.waiting[:n] {
		records = append(records, it.Record.Record)
		if it.job != nil {
			jobs[it.job]++
		}
	}
	clear(s.waiting[:n])
	s.waiting = s.waiting[n:]
	formed, err := r.cfg.Codec.Form(records)
	clear(records)
	r.records = records[:0]
	if err != nil { // each was checked: this is a fault of ours
		r.cfg.Logger.Error("a batch cannot be formed", "records", n, "error", err)
		r.refused.Add(uint64(n))
		b := &batch{records: n, jobs: jobs}
		r.release(b)
		r.answer(b, false)
		return
	}
	s.number++
	f := journal.Formed{Origin: r.cfg.Site, Class: s.class, Process: r.process, Number: s.number, Outline: formed.Outline, Sealed: formed.Seal(r.cfg.Sealer, s.class)}
	s.batches = append(s.batches, &batch{body: f.Encode(), class: s.class, process: r.process, number: s.number, records: n, jobs: jobs})
}

// launch offers what has gathered, unless a proposal of the class is under way.
func (r *run) launch(ctx context.Context, s *stream) {
	if s.flying > 0 {
		return
	}
	size, bodies := 0, [][]byte(nil)
	for len(bodies) < groupMost && size < groupBytesMax {
		if s.flying == len(s.batches) {
			if len(s.waiting) == 0 && s.lost == 0 {
				break
			}
			r.form(s)
			continue
		}
		b := s.batches[s.flying]
		body := b.body
		if body == nil {
			var err error
			if body, err = r.cfg.Spool.read(*b.ref); err != nil {
				r.cfg.Logger.Error("a batch on disk cannot be read any more", "records", b.records, "error", err)
				r.lose(s, b)
				body = b.body
			}
		}
		if size += len(body); len(bodies) > 0 && size > groupBytesMax {
			break
		}
		bodies = append(bodies, body)
		s.flying++
	}
	if len(bodies) == 0 {
		return
	}
	s.since = time.Now()
	r.flights++
	go func() { // waited for by Run
		l := landed{s: s}
		retry := task.Backoff{First: retryFirst, Max: retryMost}
		for {
			if l.answers, l.err = r.cfg.Append(ctx, bodies); l.err == nil || ctx.Err() != nil || r.cfg.Permanent(l.err) {
				break
			}
			r.stalled(l.err)
			retry.Wait(ctx)
		}
		r.landed <- l
	}()
}

// stalled notes why the ledger takes nothing, and keeps since when.
func (in *Intake) stalled(err error) {
	now := &Stall{Since: time.Now(), Err: err}
	if before := in.stall.Load(); before != nil {
		now.Since = before.Since
	}
	in.stall.Store(now)
}

// land takes the answers to a proposal.
func (r *run) land(l landed) {
	s := l.s
	r.flights--
	flying := s.flying
	s.flying, s.since = 0, time.Time{}
	if l.err != nil {
		if r.cfg.Permanent(l.err) {
			r.cfg.Logger.Error("the ledger refused a batch for good", "class", s.class.Word(), "records", s.batches[0].records, "error", l.err)
			r.lose(s, s.batches[0])
		}
		return // otherwise the node is stopping
	}
	r.waiting.Store(false)
	r.stall.Store(nil)
	r.exposed.Store(0) // what is still in memory alone is counted again when it is late
	done := 0
	for ; done < min(flying, len(l.answers)); done++ {
		if l.answers[done].Verdict == journal.Early {
			break
		}
		r.settle(s.batches[done], true)
	}
	if s.batches = s.batches[done:]; done == 0 {
		r.skip(s, l.answers[0].First)
	}
	if r.noted && r.flights == 0 {
		r.note(r.alone())
	}
}

// alone lists batches that are in memory only.
func (r *run) alone() (list []*batch) {
	for _, s := range r.streams {
		for _, b := range s.batches {
			if b.ref == nil {
				list = append(list, b)
			}
		}
	}
	return list
}

// lose gives up a batch that can be neither read nor taken. Its number is spent all the same, or none after it would ever be taken.
func (r *run) lose(s *stream, b *batch) {
	r.refused.Add(uint64(b.records))
	if b.body != nil {
		r.release(b)
	}
	r.answer(b, false)
	b.lost = uint32(b.records)
	b.body, b.records = journal.Void(r.cfg.Site, s.class, b.process, b.number, b.lost), 0
}

// skip spends the numbers before the first batch, from one on: the spool that held them was damaged or is gone.
func (r *run) skip(s *stream, from uint64) {
	first := s.batches[0]
	r.cfg.Logger.Error("batches of an earlier time are gone: those after them go into the ledger", "class", s.class.Word(), "missing", first.number-from)
	var gone []*batch
	for n := from; n < first.number; n++ {
		gone = append(gone, r.void(s.class, first.process, n, 0)) // nobody knows what was in it
	}
	s.batches = append(gone, s.batches...)
}

// settle ends a batch that the ledger has.
func (r *run) settle(b *batch, committed bool) {
	r.committed.Add(uint64(b.records))
	if b.body != nil {
		r.release(b)
	}
	r.answer(b, committed)
	if b.ref != nil {
		if err := r.cfg.Spool.done(*b.ref); err != nil {
			r.cfg.Logger.Error("the spool", "error", err)
		}
	}
}

// release gives back the memory of a batch.
func (r *run) release(b *batch) {
	b.body = nil
	r.queued.Add(-int64(b.records))
	for range b.records {
		<-r.room
	}
	r.all.settle(uint64(b.records), true)
}

// answer tells the jobs what became of their records.
func (r *run) answer(b *batch, committed bool) {
	if b.late {
		return
	}
	b.late = true
	for j, n := range b.jobs {
		j.settle(n, committed)
	}
}

// deadline is when to look after a proposal that has had no answer.
func (r *run) deadline() (at time.Time, some bool) {
	unsafe := false
	for _, s := range r.streams {
		if s.flying > 0 && (!some || s.since.Before(at)) {
			at, some = s.since, true
		}
		unsafe = unsafe || len(s.waiting) > 0 || len(s.batches) > 0 && s.batches[len(s.batches)-1].ref == nil
	}
	switch {
	case unsafe && r.cfg.Spool != nil:
		if at = at.Add(spoolAfter); at.Before(r.full.Add(time.Second)) {
			at = r.full.Add(time.Second)
		}
	case !r.waiting.Load():
		at = at.Add(waitingAfter)
	default:
		return at, false
	}
	return at, some
}

// overdue puts on disk what is in memory, and after a longer while says that the ledger does not answer.
func (r *run) overdue(now time.Time) {
	r.spill()
	for _, s := range r.streams {
		if s.flying > 0 && now.Sub(s.since) >= waitingAfter && !r.waiting.Swap(true) {
			r.cfg.Logger.Warn("the ledger does not take records: they are kept on disk", "in memory", r.queued.Load())
		}
	}
}

// spill writes everything in memory to the spool, the most urgent class first.
func (r *run) spill() {
	if r.cfg.Spool == nil {
		return
	}
	var list []*batch
	for _, s := range r.streams {
		for len(s.waiting) > 0 || s.lost > 0 {
			r.form(s)
		}
		for _, b := range s.batches {
			if b.ref == nil {
				list = append(list, b)
			}
		}
	}
	if len(list) == 0 {
		r.exposed.Store(0)
		r.note(nil)
		return
	}
	refs, err := r.cfg.Spool.write(list)
	for i := range refs {
		list[i].ref = &refs[i]
		r.release(list[i])
	}
	exposed := uint64(0)
	for _, b := range list[len(refs):] {
		exposed += uint64(b.records)
	}
	r.exposed.Store(exposed)
	r.note(list[len(refs):])
	if err != nil {
		r.full = time.Now()
		r.cfg.Logger.Error("not everything in memory is on disk", "batches", len(list)-len(refs), "error", err)
	}
}

// note writes down which batches are in memory alone, into room that was taken before the disk was full.
func (r *run) note(list []*batch) {
	if len(list) == 0 && !r.noted {
		return
	}
	if err := r.cfg.Spool.expose(list); err != nil {
		r.cfg.Logger.Error("what is in memory alone cannot be written down: if this process is killed, the books will not know of it", "error", err)
		return
	}
	r.noted = len(list) > 0
}

// giveUp counts what neither the ledger nor the disk took before the node stopped.
func (r *run) giveUp() {
	for _, s := range r.streams {
		for len(s.waiting) > 0 {
			r.form(s)
		}
		for _, b := range s.batches {
			if b.ref == nil {
				r.shed.Add(uint64(b.records))
				r.release(b)
			}
			r.answer(b, false)
		}
	}
}
