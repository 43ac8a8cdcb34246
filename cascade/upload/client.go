package upload

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// ClientConfig configures a Client. All fields except Urgent, Away, Fresh, Child, OnFork, OnCompared, AckEvery and
// AckRecords are required.
//
// Every record has a class, which determines its priority. A site keeps one journal for each class. A position is the
// index of a record in that journal. Old records are moved to the archive in contiguous ranges, called runs.
//
// A journal interleaves several streams. A stream (journal.Stream) is the hash chain of the records of one class that
// one site, the origin, produced in one epoch. A site starts a new epoch when it cannot continue its chains, for
// example because another copy of the site has written to them. The parent accepts an epoch by signing a grant.
//
// A head is the hash of a chain up to some record. journal.Ends lists the ranges of a chain that a site holds.
type ClientConfig struct {
	Origin identity.Site // this site
	// upload only the urgent classes; set for a link that bypasses the parent and goes to a higher site
	Urgent bool
	Ledger *ledger.Handle   // the site's replicated state, which holds the journals; changed by proposing commands
	Sealer journal.Sealer   // decrypts records that this site encrypted
	Signer journal.Signer   // signs the heads of this site's own streams
	Trust  journal.Verifier // verifies the parent's signatures on epoch grants and on receipts for records
	// Open returns a new connection to the parent site. It may block until a link is up.
	Open  func(ctx context.Context) (net.Conn, error)
	Codec *journal.Codec
	Away  journal.Archive // reads archived records; nil if nothing is ever archived
	// Fresh blocks until everything committed so far is visible through Ledger. Nil means that the ledger never lags.
	//
	// The parent may hold a head of this site's own stream that is unknown here. The client then concludes that another
	// copy of the site exists. Before it does so, it calls Fresh, to rule out that the local ledger is merely behind.
	Fresh func(ctx context.Context) error
	// Child returns the direct child of this site whose subtree contains origin. The link's bandwidth is shared fairly
	// between these children. If Child is nil, each origin has its own share.
	Child func(origin identity.Site) identity.Site
	// OnFork, if set, is called when the parent holds records of this site that the site does not know. The new epoch
	// begins only after it has succeeded.
	OnFork func(ctx context.Context) error
	// OnCompared, if set, is called in each session once the streams of its class have been checked for a fork.
	OnCompared func(class wire.Class)
	// The parent's acknowledgements are recorded in the ledger in batches: after AckEvery (default 200 ms), or once
	// they cover AckRecords records (default 4096). Correctness does not depend on these values, because the parent
	// itself reports which ranges it holds.
	AckEvery   time.Duration
	AckRecords uint64
	Logger     *slog.Logger
}

// ClientStats holds a Client's counters since its creation.
type ClientStats struct {
	Sessions  uint64 // sessions that completed the hello exchange
	Batches   uint64 // sent
	Records   uint64 // sent
	Delivered uint64 // records in batches that the parent's replies showed as committed
	// times the parent reported other ranges than expected, because another sender was first or a batch was refused
	Rewinds  uint64
	Failures uint64 // sessions that ended with an error
	Refused  uint64 // times the parent refused a stream; it is retried after a minute
	Unread   uint64 // times an archived run could not be read; it is retried after a minute
	// Lives counts the new epochs that were started because another copy of this site was found writing under its name.
	Lives uint64
}

// Client uploads this site's journal, both its own and relayed streams, to the parent. It uses one session per class
// and should run on the site's leader.
type Client struct {
	cfg  ClientConfig
	acks *ackBatcher
	// whether a class has batches to send or in flight; indexed by Class.Rank, its place in priority order
	busy       []atomic.Bool
	rejections rejections
	stats      struct {
		sessions, batches, records, delivered, rewinds, failures, refused, unread, epochForks atomic.Uint64
	}
}

// rejections holds the streams that the parent currently refuses, with its reasons.
type rejections struct {
	mu      sync.Mutex
	reasons map[journal.Stream]string
}

// set records why the parent refuses a stream. An empty reason clears the entry.
func (r *rejections) set(stream journal.Stream, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.reasons == nil {
		r.reasons = map[journal.Stream]string{}
	}
	r.reasons[stream] = reason
	if reason == "" {
		delete(r.reasons, stream)
	}
}

// RefusalReasons lists the classes of records that the parent currently refuses, each with the parent's reason.
func (c *Client) RefusalReasons() (list []string) {
	c.rejections.mu.Lock()
	defer c.rejections.mu.Unlock()
	for stream, reason := range c.rejections.reasons {
		if text := stream.Class.Word() + ": " + reason; !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	slices.Sort(list)
	return list
}

// NewClient returns a Client; nothing runs before Run.
func NewClient(cfg ClientConfig) (*Client, error) {
	if cfg.Origin == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Codec == nil || cfg.Signer == nil ||
		cfg.Trust == nil || cfg.Open == nil || cfg.Logger == nil {
		return nil, errors.New(
			"upload client: origin, ledger, sealer, codec, signer, trust, open and logger are required")
	}
	if cfg.AckEvery == 0 {
		cfg.AckEvery = 200 * time.Millisecond
	}
	if cfg.AckRecords == 0 {
		cfg.AckRecords = 4096
	}
	if cfg.Child == nil {
		cfg.Child = func(origin identity.Site) identity.Site { return origin }
	}
	if cfg.Fresh == nil {
		cfg.Fresh = func(context.Context) error { return nil }
	}
	// busy has one extra slot, for the rank that all unknown classes share.
	return &Client{cfg: cfg, acks: newAckBatcher(cfg), busy: make([]atomic.Bool, len(wire.ClassesByPriority())+1)}, nil
}

// Stats returns the counters.
func (c *Client) Stats() ClientStats {
	s := &c.stats
	return ClientStats{
		Sessions:  s.sessions.Load(),
		Batches:   s.batches.Load(),
		Records:   s.records.Load(),
		Delivered: s.delivered.Load(),
		Rewinds:   s.rewinds.Load(),
		Failures:  s.failures.Load(),
		Refused:   s.refused.Load(),
		Unread:    s.unread.Load(),
		Lives:     s.epochForks.Load(),
	}
}

// Run uploads until ctx ends, and then returns nil. It starts one goroutine for each class as soon as that class has a
// journal, and waits for all of them.
func (c *Client) Run(ctx context.Context) error {
	// A ledger failure stops all sessions, because there is nothing to upload from.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	// A task.Group is a WaitGroup that calls Stop if one of its goroutines panics.
	wg := task.Group{Stop: func() { cancel(errors.New("a component panicked")) }}
	defer wg.Wait()
	wg.Go(func() { c.acks.run(ctx) })
	running := map[wire.Class]bool{}
	for {
		changed := c.cfg.Ledger.Watch()
		classes, err := readClasses(c.cfg.Ledger)
		if err != nil {
			cancel(err)
			return err
		}
		for _, class := range classes {
			linkCarriesClass := class.Urgent() || !c.cfg.Urgent
			if !running[class] && linkCarriesClass {
				running[class] = true
				wg.Go(func() { c.uploadClass(ctx, class) })
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// uploadClass keeps a session open for one class until ctx ends. wire.Keep repeats the first function with a backoff,
// and passes each session's error to the second.
func (c *Client) uploadClass(ctx context.Context, class wire.Class) {
	wire.Keep(ctx, func(ctx context.Context) (bool, error) {
		defer c.busy[class.Rank()].Store(false)
		return c.runSession(ctx, class)
	}, func(err error) {
		if !wire.Ended(err) {
			c.stats.failures.Add(1)
			c.cfg.Logger.Warn("upload: session ended, will open another", "class", class.Word(), "err", err)
		}
	})
}

// runSession opens a connection and uploads the class until an error occurs. It reports whether the parent committed
// anything.
func (c *Client) runSession(ctx context.Context, class wire.Class) (progressed bool, err error) {
	conn, err := c.cfg.Open(ctx)
	if err != nil {
		return false, fmt.Errorf("opening upload stream: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Bind closes conn when ctx ends or when closeConn is called.
	closeConn := wire.Bind(ctx, conn)
	s := &session{
		Client:  c,
		conn:    wire.NewConn(conn),
		class:   class,
		streams: map[journal.Stream]*streamState{},
		wake:    make(chan struct{}, 1),
		cancel:  cancel,
		pacer:   pacer{window: initialWindowBytes},
	}
	wg := task.Group{Stop: cancel}
	wg.Go(func() { s.receive() })
	err = s.send(ctx)
	closeConn() // unblocks receive
	wg.Wait()
	sendEndedNormally := wire.Ended(err)
	// Prefer the receiver's error if sending merely ended with the connection, or if the error has a protocol code.
	// CodeOf returns CodeInternal for an error without such a code.
	isProtocolError := wire.CodeOf(s.receiveErr) != wire.CodeInternal
	if s.receiveErr != nil && (sendEndedNormally || isProtocolError) {
		err = s.receiveErr // the parent's error says more than "connection closed"
	}
	return s.parentCommitted, err
}

// ackBatcher collects the parent's acknowledgements and periodically records them in the ledger.
type ackBatcher struct {
	cfg     ClientConfig
	mu      sync.Mutex
	pending map[wire.Class]*delivery
	saving  map[wire.Class]*delivery // being proposed
	records uint64                   // records acknowledged since the last proposal to the ledger
	wake    chan struct{}
}

// delivery is the upload progress of one class that has not been recorded in the ledger yet.
type delivery struct {
	before  uint64 // the parent holds all records of the class's journal before this position
	streams map[journal.Stream]journal.Ends
}

func newAckBatcher(cfg ClientConfig) *ackBatcher {
	return &ackBatcher{cfg: cfg, pending: map[wire.Class]*delivery{}, wake: make(chan struct{}, 1)}
}

// add notes an acknowledgement. delivered lists the ranges of stream that the parent holds. The parent also holds all
// records before the position before in the journal of the stream's class. records is the number of newly delivered
// records.
func (a *ackBatcher) add(stream journal.Stream, delivered journal.Ends, before, records uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	d := a.pending[stream.Class]
	if d == nil {
		d = &delivery{streams: map[journal.Stream]journal.Ends{}}
		a.pending[stream.Class] = d
	}
	d.before = before
	d.streams[stream] = delivered
	a.records += records
	// Wake run if it should propose early, or if this may be the first pending acknowledgement, which starts its timer.
	if a.records >= a.cfg.AckRecords || len(d.streams) == 1 {
		a.signal()
	}
}

// readUnsaved returns the progress of a class that is about to be saved. Without any, its position is the highest possible.
func (a *ackBatcher) readUnsaved(class wire.Class) delivery {
	a.mu.Lock()
	defer a.mu.Unlock()
	unsaved := delivery{before: math.MaxUint64, streams: map[journal.Stream]journal.Ends{}}
	for _, d := range []*delivery{a.saving[class], a.pending[class]} {
		if d != nil {
			unsaved.before = d.before
			maps.Copy(unsaved.streams, d.streams)
		}
	}
	return unsaved
}

func (a *ackBatcher) signal() { task.Signal(a.wake) }

// run proposes the collected acknowledgements at most every AckEvery, or sooner once AckRecords is reached, and once
// more when ctx ends.
func (a *ackBatcher) run(ctx context.Context) {
	for {
		select {
		case <-a.wake: // new acknowledgements are pending
		case <-ctx.Done():
			flushCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			a.propose(flushCtx)
			cancel()
			return
		}
		// Collect further acknowledgements until AckEvery has passed, AckRecords is reached or ctx ends.
		timer := time.NewTimer(a.cfg.AckEvery)
		for waiting := true; waiting; {
			select {
			case <-timer.C:
				waiting = false
			case <-a.wake:
				waiting = !a.reachedAckRecords()
			case <-ctx.Done():
				waiting = false
			}
		}
		timer.Stop()
		if ctx.Err() == nil {
			a.propose(ctx)
		}
	}
}

func (a *ackBatcher) reachedAckRecords() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.records >= a.cfg.AckRecords
}

// propose records the pending acknowledgements in the ledger. Those that fail are requeued.
func (a *ackBatcher) propose(ctx context.Context) {
	a.mu.Lock()
	pending := a.pending
	a.pending = map[wire.Class]*delivery{}
	a.saving = pending
	a.records = 0
	a.mu.Unlock()
	defer func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.saving = nil
	}()
	for class, d := range pending {
		// The KindAbove command records which entries the site above, the parent, holds.
		_, err := a.cfg.Ledger.Propose(ctx, ledger.Command{
			Kind: journal.KindAbove,
			Body: journal.AboveBody(class, d.before, d.streams),
		})
		if err != nil {
			if ctx.Err() == nil {
				a.cfg.Logger.Warn("upload: delivery progress is not saved yet", "lanes", len(d.streams),
					"err", err)
			}
			a.requeue(class, d)
		}
	}
}

// requeue puts back a delivery that could not be recorded. Newer acknowledgements take precedence.
func (a *ackBatcher) requeue(class wire.Class, old *delivery) {
	a.mu.Lock()
	defer a.mu.Unlock()
	d := a.pending[class]
	if d == nil {
		a.pending[class] = old
	} else {
		for stream, delivered := range old.streams {
			if d.streams[stream] == nil {
				d.streams[stream] = delivered
			}
		}
	}
	a.signal()
}
