package sensor

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/ingest"
)

// The records of a file that is read at full speed go to the intake in groups: one by one, each would cost a commit with its flushes.
const (
	groupAge     = 200 * time.Millisecond
	groupRecords = 1024
)

// outlet is where the alerts of one source or replay go: through a fold into the intake.
type outlet struct {
	site  identity.Site
	node  string
	in    *ingest.Intake
	job   *ingest.Job // nil: live
	ctx   context.Context
	log   *slog.Logger
	known alertcodec.Known

	groupOf func(*api.Alert) string // nil: not known

	replayed string // name of a capture that is read with its own times; "" for all else
	grouped  bool   // a file is read at full speed

	raised  atomic.Uint64
	emitted atomic.Uint64
	folding atomic.Int64 // open windows; a replay may hold mu for long
	total   *totals

	mu    sync.Mutex // guards what follows: workers of one source share it
	fold  *alert.Fold
	group []ingest.Record
	timer *time.Timer // runs while records are grouped
}

// totals count over all sources and replays since the start.
type totals struct{ raised, emitted, unfolded atomic.Uint64 }

func newOutlet(ctx context.Context, s *Sensor, job *ingest.Job) *outlet {
	o := &outlet{site: s.cfg.Site, node: s.cfg.Node, in: s.cfg.Intake, job: job, ctx: ctx, log: s.cfg.Logger, total: &s.total, groupOf: s.cfg.Group}
	o.known = alertcodec.Known{Assets: s.cfg.Assets, Zones: s.cfg.Zones, Home: s.cfg.Home}
	o.fold = alert.NewFold(s.cfg.FoldWindow, func() [16]byte { return s.cfg.Intake.NewID() }, o.emit)
	o.fold.Limit(s.cfg.FoldsMax)
	return o
}

// raised is an alert and its packets.
type raised struct {
	*alert.Alert
	packets *exhibit // nil: none are kept
}

// raise takes an alert without packets.
func (o *outlet) raise(a *alert.Alert) { o.take(raised{Alert: a}) }

// take takes an alert from a worker.
func (o *outlet) take(a raised) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if a.packets != nil {
		a.packets.settle(a.Alert, o.fold.Previous(a.Alert))
	}
	o.raised.Add(1)
	o.total.raised.Add(1)
	passed := o.fold.Passed
	if o.fold.Add(a.Alert); o.fold.Passed > passed {
		o.total.unfolded.Add(1)
	}
	o.folding.Store(int64(o.fold.Len()))
}

// advance closes windows while nothing arrives.
func (o *outlet) advance(now time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.fold.Advance(now)
	o.folding.Store(int64(o.fold.Len()))
}

// flush closes every window; the source has ended.
func (o *outlet) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.fold.Flush()
	o.folding.Store(0)
	o.putGroup()
	if o.timer != nil {
		o.timer.Stop()
		o.timer = nil
	}
}

// emit hands a folded alert on; called with mu held.
func (o *outlet) emit(a *alert.Alert) {
	now := time.Now()
	if a = o.known.Label(a); o.replayed != "" {
		marked := *a
		marked.Metadata = map[string][]string{api.LabelReplay: {o.replayed}}
		maps.Copy(marked.Metadata, a.Metadata)
		a = &marked
	}
	class, r, err := alertcodec.AlertRecord(a, o.site, o.node, now)
	if err != nil {
		o.log.Error("an alert could not be encoded", "sid", a.SID, "error", err)
		return
	}
	if o.replayed != "" {
		r.At = now.UnixNano() // see api.Alert.When
	}
	o.emitted.Add(1)
	o.total.emitted.Add(1)
	o.add(ingest.Record{Class: class, Record: r})
}

// add passes a record on, at once unless another has just gone; called with mu held.
func (o *outlet) add(r ingest.Record) {
	if o.timer != nil {
		if o.group = append(o.group, r); len(o.group) >= groupRecords {
			o.putGroup()
		}
		return
	}
	o.put(r)
	if o.grouped {
		o.timer = time.AfterFunc(groupAge, o.groupIsOld)
	}
}

func (o *outlet) groupIsOld() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.group) == 0 {
		o.timer = nil
		return
	}
	o.putGroup()
	o.timer.Reset(groupAge)
}

// putGroup is called with mu held.
func (o *outlet) putGroup() {
	for _, r := range o.group {
		o.put(r)
	}
	clear(o.group)
	o.group = o.group[:0]
}

func (o *outlet) put(r ingest.Record) {
	if o.job != nil && o.in.Put(o.ctx, r, o.job) == nil {
		return
	}
	// Live, or the job is being cancelled: what is found on the way out is still kept if there is room.
	o.in.Offer(r)
}
