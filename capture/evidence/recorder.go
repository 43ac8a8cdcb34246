package evidence

import (
	"cmp"
	"slices"
	"sync/atomic"
	"time"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/source"
	"fengsui/capture/stream"
)

// Limits bound a Recorder and its cuts. A zero field takes the default in its comment.
type Limits struct {
	RingBytes     int           // recent frames, for each worker, 32 MiB
	Before        time.Duration // packet time before the alert, 60 s
	After         time.Duration // and after it, 30 s
	BeforePackets int           // packets before the alert, 64
	BeforeBytes   int           // bytes before the alert, 256 KiB
	Packets       int           // packets in all, 1000
	Bytes         int           // bytes of packets in all, 1 MiB
	Open          int           // cuts that wait for more packets, 256
	Short         int           // further cuts in the time of After, which end with the alert's packet, 16384
}

func (l *Limits) setDefaults() {
	set := func(p *int, v int) {
		if *p <= 0 {
			*p = v
		}
	}
	set(&l.RingBytes, 32<<20)
	set(&l.BeforePackets, 64)
	set(&l.BeforeBytes, 256<<10)
	set(&l.Packets, 1000)
	set(&l.Bytes, 1<<20)
	set(&l.Open, 256)
	set(&l.Short, 16384)
	if l.Before <= 0 {
		l.Before = time.Minute
	}
	if l.After <= 0 {
		l.After = 30 * time.Second
	}
}

// Request is an alert that wants its packets kept.
type Request struct {
	ID      [16]byte  // names the file
	Rule    uint64    // alerts of one rule in one flow share a file while its cut is open; 0 never shares
	FlowID  uint64    // 0: no flow, the current frame alone
	Time    time.Time // packet time
	Comment string    // the alert, for people

	// These rank the file, and share out room among alerts. Each may be left out.
	Level  Level
	Group  string // the alert group
	Source string // who sent it
	Kind   string // the rule whose share it counts against; Rule when that is ""

	Early bool // somebody may be waiting: the file is also written a second after the alert
}

// earlyWriteDelay is time enough for the server's answer.
const earlyWriteDelay = time.Second

func (r *Request) origin() origin {
	return origin{group: hash(r.Group), rule: shortHash(cmp.Or(hash(r.Kind), r.Rule)), source: shortHash(hash(r.Source)), level: min(r.Level, Low)}
}

// Recorder keeps the recent frames of one worker and cuts evidence out of them. It is a pipeline.Inspector.
type Recorder struct {
	limits       Limits
	store        *Store
	ring         *ring
	open         map[uint64][]*cut // by flow
	count        int               // open cuts
	nextDeadline time.Time         // when the first of them ends or is written early
	longQuota    quota             // those of them that are no drafts

	shortQuota quota // short cuts made in the time that ends at shortUntil
	shortUntil time.Time

	stats recorderStats
}

type recorderStats struct {
	frames, cuts, joined, refused atomic.Uint64
}

// Frame takes the next frame, before the pipeline does.
func (r *Recorder) Frame(f *source.Frame) {
	if r.count > 0 && !f.Time.Before(r.nextDeadline) {
		r.expire(f.Time)
	}
	if len(f.Data) == 0 {
		return // it only tells the time
	}
	r.ring.put(f)
	if r.ring.seq&0x3ff == 0 {
		r.stats.frames.Store(r.ring.seq)
	}
}

// Packet implements pipeline.Inspector: the current frame belongs to f.
func (r *Recorder) Packet(p *packet.Packet, f *flow.Flow, _ flow.Direction) {
	e := r.ring.get(r.ring.seq)
	if e == nil || p.Pseudo {
		return
	}
	if f == nil {
		if p.Fragment {
			e.frag = fragmentKey(p)
		}
		return
	}
	if p.Rebuilt {
		r.assignFragments(p, f.ID)
	}
	r.assignFrame(e, f.ID)
}

// assignFrame gives a frame to its flow, and to the cuts that wait for it.
func (r *Recorder) assignFrame(e *entry, flowID uint64) {
	if !r.ring.claim(e, flowID) || r.count == 0 {
		return
	}
	for _, c := range r.open[flowID] {
		c.add(r.ring, e)
	}
	r.sweep(flowID)
}

// fragmentKey tells fragments of one packet from others, well enough: it is compared only with recent ones.
func fragmentKey(p *packet.Packet) uint32 {
	a, b := p.Src.As16(), p.Dst.As16()
	h := uint32(2166136261)
	for i := range a {
		h = (h ^ uint32(a[i])) * 16777619
		h = (h ^ uint32(b[i])) * 16777619
	}
	return (h^p.IPID)*16777619 | 1
}

// fragmentLookback is how many frames back the pieces of a packet are looked for.
const fragmentLookback = 1024

// assignFragments gives the frames a packet was put together from to its flow, oldest first.
func (r *Recorder) assignFragments(p *packet.Packet, flowID uint64) {
	want := fragmentKey(p)
	var found []*entry
	for seq := r.ring.seq; seq > 0 && r.ring.seq-seq < fragmentLookback; seq-- {
		e := r.ring.get(seq)
		if e == nil {
			break
		}
		if e.frag == want {
			found = append(found, e)
		}
	}
	for i := len(found) - 1; i >= 0; i-- {
		r.assignFrame(found[i], flowID)
	}
}

// Stream implements pipeline.Inspector.
func (r *Recorder) Stream(*packet.Packet, *flow.Flow, flow.Direction, *stream.Chunk) {}

// Transaction implements pipeline.Inspector.
func (r *Recorder) Transaction(*packet.Packet, *flow.Flow, flow.Direction, proto.Transaction) {}

// FlowEnd implements pipeline.Inspector: nothing more can come for the flow's cuts. An alert that is raised in FlowEnd,
// after this call, gets the packets before it and ends by time.
func (r *Recorder) FlowEnd(f *flow.Flow) {
	if r.count == 0 {
		return
	}
	r.finishFlow(f.ID)
}

// Cut begins a file for an alert and returns its name, "" when there are too many cuts; for a Critical alert there never are. It is called by the worker,
// from within the pipeline's call for the packet the alert was raised on.
func (r *Recorder) Cut(q Request) string {
	if name := r.join(&q); name != "" {
		return name
	}
	long, ok := r.admit(&q)
	if !ok {
		return ""
	}
	return r.commitDraft(r.startCut(&q), &q, long)
}

// Draft is a cut that takes no file until Keep is called. Its caller bounds how many there are, and calls Keep or Discard before the recorder is closed.
type Draft struct {
	r *Recorder
	c *cut
	q Request
}

// Draft is Cut for an alert of which it is not yet known whether it needs a file.
func (r *Recorder) Draft(q Request) *Draft { return &Draft{r, r.startCut(&q), q} }

// Keep returns what Cut would have.
func (d *Draft) Keep() string {
	name := d.r.join(&d.q)
	if name == "" {
		if long, ok := d.r.admit(&d.q); ok {
			return d.r.commitDraft(d.c, &d.q, long)
		}
	}
	d.Discard()
	return name
}

// Discard drops the packets.
func (d *Draft) Discard() {
	d.c.full = true
	d.r.sweep(d.q.FlowID)
}

// join adds an alert to an open cut of its flow and rule, if that is ranked as well as its own would be.
func (r *Recorder) join(q *Request) string {
	o := q.origin()
	for _, c := range r.open[q.FlowID] {
		if q.Rule != 0 && c.rule == q.Rule && !c.draft && c.file.group == o.group && c.file.level.effective() <= o.level.effective() {
			c.addComment(q.Comment)
			r.stats.joined.Add(1)
			return Name(c.file.id)
		}
	}
	return ""
}

// admit tells whether an alert gets a file, and whether that waits for more packets. One that finds all places taken still gets the packets that led to it:
// a scan must not leave the attack behind it without evidence.
func (r *Recorder) admit(q *Request) (long, ok bool) {
	o := q.origin()
	if long = r.longQuota.admits(o, 1); !long {
		if !q.Time.Before(r.shortUntil) || r.shortQuota.held == nil {
			r.shortQuota, r.shortUntil = newQuota(int64(r.limits.Short)), q.Time.Add(r.limits.After)
		}
		if ok = o.level == Critical || r.shortQuota.admits(o, 1); ok {
			r.shortQuota.add(o, 1)
		} else {
			r.stats.refused.Add(1)
		}
	}
	r.store.recordAdmission(q.ID, long || ok)
	return long, long || ok
}

// startCut returns a draft with the packets up to the alert's. Unless it is full, it is listed under its flow.
func (r *Recorder) startCut(q *Request) *cut {
	c := &cut{
		file: fileInfo{id: q.ID, at: r.store.cfg.Hooks.Now().UnixNano(), origin: q.origin()}, rule: q.Rule, limits: &r.limits,
		end: q.Time.Add(r.limits.After), alertSeq: r.ring.seq, draft: true,
	}
	c.addComment(q.Comment)
	if q.FlowID == 0 {
		c.add(r.ring, r.ring.get(r.ring.seq))
		c.full = true
		return c
	}
	for _, seq := range slices.Backward(r.ring.recentFrames(q.FlowID, q.Time.Add(-r.limits.Before), r.limits.BeforePackets, r.limits.BeforeBytes)) {
		c.add(r.ring, r.ring.get(seq))
	}
	if !c.full {
		r.open[q.FlowID] = append(r.open[q.FlowID], c)
		if r.count++; r.count == 1 || c.end.Before(r.nextDeadline) {
			r.nextDeadline = c.end
		}
	}
	return c
}

// commitDraft makes a file of a draft.
func (r *Recorder) commitDraft(c *cut, q *Request, long bool) string {
	r.stats.cuts.Add(1)
	switch c.draft = false; {
	case c.full: // and no longer listed
		r.finish(c)
	case !long:
		c.full = true
		r.sweep(q.FlowID)
	default:
		c.long = true
		r.longQuota.add(c.file.origin, 1)
		if q.Early {
			if c.earlyWriteAt = q.Time.Add(earlyWriteDelay); c.earlyWriteAt.Before(r.nextDeadline) {
				r.nextDeadline = c.earlyWriteAt
			}
		}
	}
	return Name(q.ID)
}

// finish hands a cut to the store, unless it is a draft or its early file is complete.
func (r *Recorder) finish(c *cut) {
	if c.long {
		r.longQuota.add(c.file.origin, -1)
	}
	if !c.draft && !c.saved {
		r.store.enqueue(job{fileInfo: c.file, data: c.encode()})
	}
}

// finishFlow finishes the cuts of a flow.
func (r *Recorder) finishFlow(flowID uint64) {
	for _, c := range r.open[flowID] {
		c.full = true
	}
	r.sweep(flowID)
}

// sweep finishes the full cuts of a flow.
func (r *Recorder) sweep(flowID uint64) {
	list := r.open[flowID]
	remaining := list[:0]
	for _, c := range list {
		if c.full {
			r.count--
			r.finish(c)
		} else {
			remaining = append(remaining, c)
		}
	}
	if len(remaining) == 0 {
		delete(r.open, flowID)
		return
	}
	clear(list[len(remaining):])
	r.open[flowID] = remaining
}

// expire finishes the cuts whose time is over, and writes those early that ask for it.
func (r *Recorder) expire(now time.Time) {
	r.nextDeadline = time.Time{}
	for id, list := range r.open {
		for _, c := range list {
			if c.full = !now.Before(c.end); c.full {
				continue
			}
			if !c.earlyWriteAt.IsZero() && !now.Before(c.earlyWriteAt) {
				c.earlyWriteAt, c.saved = time.Time{}, r.store.enqueue(job{fileInfo: c.file, data: c.encode(), early: true})
			}
			for _, t := range [...]time.Time{c.earlyWriteAt, c.end} {
				if !t.IsZero() && (r.nextDeadline.IsZero() || t.Before(r.nextDeadline)) {
					r.nextDeadline = t
				}
			}
		}
		r.sweep(id)
	}
}

// Close finishes all open cuts; the worker has ended.
func (r *Recorder) Close() {
	for id := range r.open {
		r.finishFlow(id)
	}
	r.stats.frames.Store(r.ring.seq)
}
