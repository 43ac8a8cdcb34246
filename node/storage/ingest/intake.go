package ingest

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// Limits and times.
const (
	QueueDefault       = 8192 // records in memory
	minRetryDelay      = 20 * time.Millisecond
	maxRetryDelay      = time.Second
	spoolAfter         = 100 * time.Millisecond // a proposal without an answer for so long puts everything in memory on disk
	stalledAfter       = 2 * time.Second        // and for so long says that the ledger does not take records
	proposalBytesMax   = 640 << 10              // of one proposal
	proposalBatchesMax = 64                     // batches of one proposal
	batchRecordsMax    = 256                    // larger batches compress hardly better, and each commit writes the state's last few batches again
)

// ErrStopped is returned by Put once Run has ended.
var ErrStopped = errors.New("the node is stopping and takes no further records")

// Record is a record with the class under which it is kept and sent.
type Record struct {
	Class wire.Class
	journal.Record
}

// Config is what an Intake needs. All but Queue, Spool and Logger are required.
type Config struct {
	Site   identity.Site
	Codec  *journal.Codec
	Sealer journal.Sealer // seals batches with the site's data key
	// Append offers batches of one class, in order, and returns the ledger's answer to each (the value of journal.KindAppend). It may be called
	// again with the same batches after any error. Errors for which Permanent is true mean that the first of them will never be accepted.
	Append    func(ctx context.Context, batches [][]byte) ([]journal.Answer, error)
	Permanent func(error) bool
	Queue     int    // records in memory; 0 = QueueDefault
	Spool     *Spool // nil = none: what does not fit into memory is shed
	Logger    *slog.Logger
}

// Stats counts since New.
type Stats struct {
	Queued    int    // records in memory now
	Spooled   uint64 // on disk now
	Committed uint64
	Shed      uint64 // offered while memory and spool were full
	Refused   uint64 // the ledger will never take them
	Damaged   uint64 // segments of the spool that could not be read
	Waiting   bool   // the ledger has not answered for a while
	Unspooled uint64 // in memory alone, because the disk takes nothing: lost if the node ended now
	Stall     *Stall // why the ledger takes nothing; nil while it does
}

// Stall is the ledger's last refusal while records wait.
type Stall struct {
	Since time.Time
	Err   error
}

type item struct {
	Record
	job *Job // nil for live records
}

// Intake is the way into the ledger.
type Intake struct {
	cfg     Config
	process journal.Process
	ids     *journal.IDs
	slots   chan struct{} // a record in memory takes one
	stopped chan struct{}
	wake    chan struct{}

	mu    sync.Mutex
	inbox []item
	lost  map[wire.Class]uint32 // shed, and not in the books yet
	ended bool                  // nobody adds any more

	queued                   atomic.Int64
	committed, shed, refused atomic.Uint64
	unspooled                atomic.Uint64
	waiting                  atomic.Bool
	stall                    atomic.Pointer[Stall]
	all                      Job // everything in memory
}

// New returns an Intake. Nothing is committed before Run.
func New(cfg Config) (*Intake, error) {
	if cfg.Site == "" || cfg.Codec == nil || cfg.Sealer == nil || cfg.Append == nil || cfg.Permanent == nil {
		return nil, errors.New("intake: site, codec, sealer, append and permanent are required")
	}
	if cfg.Queue == 0 {
		cfg.Queue = QueueDefault
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	process := journal.NewProcess(time.Now())
	return &Intake{
		cfg: cfg, process: process, ids: journal.NewIDs(process), slots: make(chan struct{}, cfg.Queue),
		stopped: make(chan struct{}), wake: make(chan struct{}, 1),
	}, nil
}

// NewID returns the id of a new record. Those of one process lie close together, so that a range finds them.
func (in *Intake) NewID() journal.ID { return in.ids.Next() }

// Offer takes a live record without ever waiting. It returns false when the record had to be shed, or breaks a rule.
func (in *Intake) Offer(r Record) bool {
	if !in.validate(r) {
		return false
	}
	select {
	case in.slots <- struct{}{}:
		if in.add(item{Record: r}) {
			return true
		}
	default:
	}
	in.shed.Add(1)
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.lost == nil {
		in.lost = map[wire.Class]uint32{}
	}
	in.lost[r.Class]++
	in.wakeRun()
	return false
}

// Put takes a record of a job and waits while there is no room.
func (in *Intake) Put(ctx context.Context, r Record, j *Job) error {
	if !in.validate(r) {
		return nil // counted, and never to be taken
	}
	select {
	case in.slots <- struct{}{}:
	case <-in.stopped:
		return ErrStopped
	case <-ctx.Done():
		return ctx.Err()
	}
	j.add()
	if !in.add(item{r, j}) {
		j.settle(1, false)
		return ErrStopped
	}
	return nil
}

// validate refuses a bad record alone, before others share a batch with it.
func (in *Intake) validate(r Record) bool {
	err := r.Check()
	if err == nil && r.Class.Valid() {
		return true
	}
	in.refused.Add(1)
	in.cfg.Logger.Error("a record cannot go into the ledger", "type", r.Type, "class", r.Class.Word(), "error", err)
	return false
}

// add puts an item, for which there is room, into the inbox.
func (in *Intake) add(it item) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.ended {
		<-in.slots
		return false
	}
	in.all.add()
	in.queued.Add(1)
	in.inbox = append(in.inbox, it)
	in.wakeRun()
	return true
}

func (in *Intake) wakeRun() {
	select {
	case in.wake <- struct{}{}:
	default:
	}
}

// Drain returns when everything taken so far is in the ledger or on disk, or ctx ends. Without a quorum it does not wait: Run puts the rest on disk
// when its context ends.
func (in *Intake) Drain(ctx context.Context) error {
	if in.waiting.Load() {
		return nil
	}
	return in.all.Wait(ctx)
}

// Stats returns the counters.
func (in *Intake) Stats() Stats {
	s := Stats{
		Queued: int(in.queued.Load()), Committed: in.committed.Load(), Shed: in.shed.Load(), Refused: in.refused.Load(), Waiting: in.waiting.Load(),
		Unspooled: in.unspooled.Load(), Stall: in.stall.Load(),
	}
	if in.cfg.Spool != nil {
		s.Spooled, s.Damaged = in.cfg.Spool.Count()
	}
	return s
}
