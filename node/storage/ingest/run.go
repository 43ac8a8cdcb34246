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
	body        []byte    // nil while it lies only on disk
	ref         *spoolRef // nil while it lies only in memory
	class       wire.Class
	process     journal.Process
	number      uint64
	records     int
	lost        uint32 // records that were in it and are gone; the books say so when the ledger takes it
	jobs        map[*Job]uint64
	jobsSettled bool // its jobs no longer wait for it
}

// stream is what waits of one class. Only Run touches it.
type stream struct {
	class    wire.Class
	number   uint64 // of the last batch formed
	waiting  []item // not formed yet; a part of buffer
	buffer   []item
	lost     uint32 // shed since the last batch was formed
	batches  []*batch
	inFlight int       // how many of the first are under way
	since    time.Time // when they set out first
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

// proposalResult is the end of a proposal.
type proposalResult struct {
	s       *stream
	answers []journal.Answer
	err     error
}

// runner is the state of Run.
type runner struct {
	*Intake
	streams           []*stream // the most urgent first
	results           chan proposalResult
	proposalsInFlight int
	spoolFailedAt     time.Time // when the spool took nothing; it is tried again a second later
	hasUnspooledList  bool      // the spool says what is in memory alone

	// Empty, and kept for their memory.
	spare   []item
	records []journal.Record
}

// Run forms batches and offers them until ctx ends, then puts on disk what has no answer, and returns nil. What comes back wrong from the spool's
// disk is counted and logged, never fatal.
func (in *Intake) Run(ctx context.Context) error {
	r := &runner{Intake: in, results: make(chan proposalResult)}
	r.resume()
	timer := time.NewTimer(time.Hour)
	for ctx.Err() == nil {
		r.collect()
		for _, s := range r.streams {
			r.propose(ctx, s)
		}
		var overdue <-chan time.Time
		if at, ok := r.deadline(); ok {
			timer.Reset(time.Until(at))
			overdue = timer.C
		}
		select {
		case <-in.wake:
		case l := <-r.results:
			r.handleResult(l)
		case <-overdue:
			r.handleOverdue(time.Now())
		case <-ctx.Done():
		}
		timer.Stop()
	}
	close(in.stopped)
	in.mu.Lock()
	in.ended = true
	in.mu.Unlock()
	for r.proposalsInFlight > 0 {
		r.handleResult(<-r.results)
	}
	r.collect()
	r.spill()
	r.shedRemaining()
	return nil
}

// resume lists what an earlier process left in the spool. Its numbers are its own, and come first.
func (r *runner) resume() {
	if r.cfg.Spool == nil {
		return
	}
	for _, at := range r.cfg.Spool.takeRecovered() {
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
		s.batches = append(s.batches, &batch{ref: &at, class: f.Class, process: f.Process, number: f.Number, records: at.records, jobsSettled: true})
	}
	// What that process had in memory alone is gone. If the ledger had taken it all the same, it knows the number.
	for _, e := range r.cfg.Spool.takeUnspooled() {
		s := r.stream(e.class)
		s.batches = append(s.batches, r.placeholder(e.class, e.process, e.number, e.records))
		r.cfg.Logger.Error("records were in memory alone when the node was killed: the books say so", "class", e.class.Word(), "records", e.records)
		r.hasUnspooledList = true
	}
}

// placeholder is a batch in the place of records that are gone.
func (r *runner) placeholder(class wire.Class, process journal.Process, number uint64, lost uint32) *batch {
	return &batch{body: journal.Void(r.cfg.Site, class, process, number, lost), class: class, process: process, number: number, lost: lost, jobsSettled: true}
}

func (r *runner) stream(class wire.Class) *stream {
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
func (r *runner) collect() {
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

// formBatch makes a batch of the records that have waited longest.
func (r *runner) formBatch(s *stream) {
	if s.lost > 0 { // the place of what was shed is before what came later
		if last := len(s.batches) - 1; last >= s.inFlight && s.batches[last].ref == nil && s.batches[last].lost > 0 && s.batches[last].process == r.process {
			s.batches[last] = r.placeholder(s.class, r.process, s.batches[last].number, s.batches[last].lost+s.lost)
		} else {
			s.number++
			s.batches = append(s.batches, r.placeholder(s.class, r.process, s.number, s.lost))
		}
		s.lost = 0
		return
	}
	n, size := 0, 8
	for n < len(s.waiting) && n < batchRecordsMax {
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
		r.settleJobs(b, false)
		return
	}
	s.number++
	f := journal.Formed{Origin: r.cfg.Site, Class: s.class, Process: r.process, Number: s.number, Outline: formed.Outline, Sealed: formed.Seal(r.cfg.Sealer, s.class)}
	s.batches = append(s.batches, &batch{body: f.Encode(), class: s.class, process: r.process, number: s.number, records: n, jobs: jobs})
}

// propose offers what has gathered, unless a proposal of the class is under way.
func (r *runner) propose(ctx context.Context, s *stream) {
	if s.inFlight > 0 {
		return
	}
	size, bodies := 0, [][]byte(nil)
	for len(bodies) < proposalBatchesMax && size < proposalBytesMax {
		if s.inFlight == len(s.batches) {
			if len(s.waiting) == 0 && s.lost == 0 {
				break
			}
			r.formBatch(s)
			continue
		}
		b := s.batches[s.inFlight]
		body := b.body
		if body == nil {
			var err error
			if body, err = r.cfg.Spool.read(*b.ref); err != nil {
				r.cfg.Logger.Error("a batch on disk cannot be read any more", "records", b.records, "error", err)
				r.replaceWithPlaceholder(s, b)
				body = b.body
			}
		}
		if size += len(body); len(bodies) > 0 && size > proposalBytesMax {
			break
		}
		bodies = append(bodies, body)
		s.inFlight++
	}
	if len(bodies) == 0 {
		return
	}
	s.since = time.Now()
	r.proposalsInFlight++
	go func() { // waited for by Run
		l := proposalResult{s: s}
		retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
		for {
			if l.answers, l.err = r.cfg.Append(ctx, bodies); l.err == nil || ctx.Err() != nil || r.cfg.Permanent(l.err) {
				break
			}
			r.recordStall(l.err)
			retry.Wait(ctx)
		}
		r.results <- l
	}()
}

// recordStall notes why the ledger takes nothing, and keeps since when.
func (in *Intake) recordStall(err error) {
	now := &Stall{Since: time.Now(), Err: err}
	if before := in.stall.Load(); before != nil {
		now.Since = before.Since
	}
	in.stall.Store(now)
}

// handleResult takes the answers to a proposal.
func (r *runner) handleResult(l proposalResult) {
	s := l.s
	r.proposalsInFlight--
	inFlight := s.inFlight
	s.inFlight, s.since = 0, time.Time{}
	if l.err != nil {
		if r.cfg.Permanent(l.err) {
			r.cfg.Logger.Error("the ledger refused a batch for good", "class", s.class.Word(), "records", s.batches[0].records, "error", l.err)
			r.replaceWithPlaceholder(s, s.batches[0])
		}
		return // otherwise the node is stopping
	}
	r.waiting.Store(false)
	r.stall.Store(nil)
	r.unspooled.Store(0) // what is still in memory alone is counted again when it is late
	done := 0
	for ; done < min(inFlight, len(l.answers)); done++ {
		if l.answers[done].Verdict == journal.Early {
			break
		}
		r.completeBatch(s.batches[done], true)
	}
	if s.batches = s.batches[done:]; done == 0 {
		r.fillMissingNumbers(s, l.answers[0].First)
	}
	if r.hasUnspooledList && r.proposalsInFlight == 0 {
		r.recordUnspooled(r.unspooledBatches())
	}
}

// unspooledBatches lists batches that are in memory only.
func (r *runner) unspooledBatches() (list []*batch) {
	for _, s := range r.streams {
		for _, b := range s.batches {
			if b.ref == nil {
				list = append(list, b)
			}
		}
	}
	return list
}

// replaceWithPlaceholder gives up a batch that can be neither read nor taken. Its number is spent all the same, or none after it would ever be taken.
func (r *runner) replaceWithPlaceholder(s *stream, b *batch) {
	r.refused.Add(uint64(b.records))
	if b.body != nil {
		r.release(b)
	}
	r.settleJobs(b, false)
	b.lost = uint32(b.records)
	b.body, b.records = journal.Void(r.cfg.Site, s.class, b.process, b.number, b.lost), 0
}

// fillMissingNumbers spends the numbers before the first batch, from one on: the spool that held them was damaged or is gone.
func (r *runner) fillMissingNumbers(s *stream, from uint64) {
	first := s.batches[0]
	r.cfg.Logger.Error("batches of an earlier time are gone: those after them go into the ledger", "class", s.class.Word(), "missing", first.number-from)
	var missing []*batch
	for n := from; n < first.number; n++ {
		missing = append(missing, r.placeholder(s.class, first.process, n, 0)) // nobody knows what was in it
	}
	s.batches = append(missing, s.batches...)
}

// completeBatch ends a batch that the ledger has.
func (r *runner) completeBatch(b *batch, committed bool) {
	r.committed.Add(uint64(b.records))
	if b.body != nil {
		r.release(b)
	}
	r.settleJobs(b, committed)
	if b.ref != nil {
		if err := r.cfg.Spool.done(*b.ref); err != nil {
			r.cfg.Logger.Error("the spool", "error", err)
		}
	}
}

// release gives back the memory of a batch.
func (r *runner) release(b *batch) {
	b.body = nil
	r.queued.Add(-int64(b.records))
	for range b.records {
		<-r.slots
	}
	r.all.settle(uint64(b.records), true)
}

// settleJobs tells the jobs what became of their records.
func (r *runner) settleJobs(b *batch, committed bool) {
	if b.jobsSettled {
		return
	}
	b.jobsSettled = true
	for j, n := range b.jobs {
		j.settle(n, committed)
	}
}

// deadline is when to look after a proposal that has had no answer.
func (r *runner) deadline() (at time.Time, ok bool) {
	needsSpool := false
	for _, s := range r.streams {
		if s.inFlight > 0 && (!ok || s.since.Before(at)) {
			at, ok = s.since, true
		}
		needsSpool = needsSpool || len(s.waiting) > 0 || len(s.batches) > 0 && s.batches[len(s.batches)-1].ref == nil
	}
	switch {
	case needsSpool && r.cfg.Spool != nil:
		if at = at.Add(spoolAfter); at.Before(r.spoolFailedAt.Add(time.Second)) {
			at = r.spoolFailedAt.Add(time.Second)
		}
	case !r.waiting.Load():
		at = at.Add(stalledAfter)
	default:
		return at, false
	}
	return at, ok
}

// handleOverdue puts on disk what is in memory, and after a longer while says that the ledger does not answer.
func (r *runner) handleOverdue(now time.Time) {
	r.spill()
	for _, s := range r.streams {
		if s.inFlight > 0 && now.Sub(s.since) >= stalledAfter && !r.waiting.Swap(true) {
			r.cfg.Logger.Warn("the ledger does not take records: they are kept on disk", "in memory", r.queued.Load())
		}
	}
}

// spill writes everything in memory to the spool, the most urgent class first.
func (r *runner) spill() {
	if r.cfg.Spool == nil {
		return
	}
	var list []*batch
	for _, s := range r.streams {
		for len(s.waiting) > 0 || s.lost > 0 {
			r.formBatch(s)
		}
		for _, b := range s.batches {
			if b.ref == nil {
				list = append(list, b)
			}
		}
	}
	if len(list) == 0 {
		r.unspooled.Store(0)
		r.recordUnspooled(nil)
		return
	}
	refs, err := r.cfg.Spool.write(list)
	for i := range refs {
		list[i].ref = &refs[i]
		r.release(list[i])
	}
	unspooled := uint64(0)
	for _, b := range list[len(refs):] {
		unspooled += uint64(b.records)
	}
	r.unspooled.Store(unspooled)
	r.recordUnspooled(list[len(refs):])
	if err != nil {
		r.spoolFailedAt = time.Now()
		r.cfg.Logger.Error("not everything in memory is on disk", "batches", len(list)-len(refs), "error", err)
	}
}

// recordUnspooled writes down which batches are in memory alone, into room that was taken before the disk was full.
func (r *runner) recordUnspooled(list []*batch) {
	if len(list) == 0 && !r.hasUnspooledList {
		return
	}
	if err := r.cfg.Spool.recordUnspooled(list); err != nil {
		r.cfg.Logger.Error("what is in memory alone cannot be written down: if this process is killed, the books will not know of it", "error", err)
		return
	}
	r.hasUnspooledList = len(list) > 0
}

// shedRemaining counts what neither the ledger nor the disk took before the node stopped.
func (r *runner) shedRemaining() {
	for _, s := range r.streams {
		for len(s.waiting) > 0 {
			r.formBatch(s)
		}
		for _, b := range s.batches {
			if b.ref == nil {
				r.shed.Add(uint64(b.records))
				r.release(b)
			}
			r.settleJobs(b, false)
		}
	}
}
