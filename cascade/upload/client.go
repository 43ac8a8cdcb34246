package upload

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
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

// ClientConfig is what a Client needs. All but Urgent, Away, Fresh, Child, AckEvery and AckRecords are required.
type ClientConfig struct {
	Origin identity.Site // this site
	Urgent bool          // only urgent classes go up: the line skips a tier
	Ledger *ledger.Handle
	Sealer journal.Sealer   // opens what this site sealed
	Signer journal.Signer   // signs the heads of this site's own lanes
	Trust  journal.Verifier // believes the parent's grants and receipts
	// Open returns a new stream to the parent site; it may block until there is a link.
	Open  func(ctx context.Context) (net.Conn, error)
	Codec *journal.Codec
	Away  journal.Archive // nil: nothing ever leaves the state
	// Fresh returns when everything committed so far can be seen through Ledger. It is asked before a head that the parent holds of an own lane
	// is taken for another life's. Nil: the ledger is never behind.
	Fresh func(ctx context.Context) error
	// Child tells whose bytes an origin's records spend on the line: those of the child it lies below. Nil: each origin has its own.
	Child func(origin identity.Site) identity.Site
	// AckEvery and AckRecords bound how long and how many delivered records wait until the ledger is told (default 200 ms, 4096). Nothing depends
	// on it: the parent's ends tell the truth.
	AckEvery   time.Duration
	AckRecords uint64
	Logger     *slog.Logger
}

// ClientStats counts since the start.
type ClientStats struct {
	Sessions  uint64 // streams opened and greeted
	Batches   uint64 // sent
	Records   uint64 // sent
	Delivered uint64 // records of batches that the parent took, or had taken, when it answered
	Rewinds   uint64 // answers that were not as expected: somebody else had sent, or a batch was refused
	Failures  uint64 // sessions that ended with an error
	Refused   uint64 // times the parent took nothing of a lane; it is tried again in a minute
	Unread    uint64 // times a run could not be read from the archive and was passed over for a while
	Lives     uint64 // times another life was found to go on under this site's name
}

// Client drains this site's journal, own and relayed lanes alike, to the parent: one stream a class. It belongs on the node that leads the site.
type Client struct {
	cfg        ClientConfig
	acks       *ackBatcher
	busy       []atomic.Bool // by class rank: has something to send or under way
	rejections rejections
	stats      struct {
		sessions, batches, records, delivered, rewinds, failures, refused, unread, epochForks atomic.Uint64
	}
}

// rejections is what the parent does not take now, and why.
type rejections struct {
	mu      sync.Mutex
	reasons map[journal.Lane]string
}

func (r *rejections) set(l journal.Lane, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.reasons == nil {
		r.reasons = map[journal.Lane]string{}
	}
	if r.reasons[l] = reason; reason == "" {
		delete(r.reasons, l)
	}
}

// Waits says which classes of records wait here because the parent does not take them now, each with the parent's own reason.
func (c *Client) Waits() (list []string) {
	c.rejections.mu.Lock()
	defer c.rejections.mu.Unlock()
	for l, reason := range c.rejections.reasons {
		if text := l.Class.Word() + ": " + reason; !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	slices.Sort(list)
	return list
}

// NewClient returns a Client; nothing runs before Run.
func NewClient(cfg ClientConfig) (*Client, error) {
	if cfg.Origin == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Codec == nil || cfg.Signer == nil || cfg.Trust == nil || cfg.Open == nil || cfg.Logger == nil {
		return nil, errors.New("upload client: origin, ledger, sealer, codec, signer, trust, open and logger are required")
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
	return &Client{cfg: cfg, acks: newAckBatcher(cfg), busy: make([]atomic.Bool, len(wire.ClassesByPriority())+1)}, nil
}

// Stats returns the counters.
func (c *Client) Stats() ClientStats {
	s := &c.stats
	return ClientStats{
		Sessions: s.sessions.Load(), Batches: s.batches.Load(), Records: s.records.Load(), Delivered: s.delivered.Load(),
		Rewinds: s.rewinds.Load(), Failures: s.failures.Load(), Refused: s.refused.Load(), Unread: s.unread.Load(), Lives: s.epochForks.Load(),
	}
}

// Run uploads until ctx ends, and then returns nil. It starts a goroutine for each class of which there is a journal, as they appear, and waits
// for all.
func (c *Client) Run(ctx context.Context) error {
	// A failure of the ledger stops everything: there is nothing to upload from.
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	wg := task.Group{Stop: func() { cancel(errors.New("a part of it panicked")) }}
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
			if !running[class] && (class.Urgent() || !c.cfg.Urgent) {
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

// uploadClass keeps a session for one class.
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

// runSession opens a stream and drains the class through it until something breaks. It tells whether the parent committed anything.
func (c *Client) runSession(ctx context.Context, class wire.Class) (progressed bool, err error) {
	conn, err := c.cfg.Open(ctx)
	if err != nil {
		return false, fmt.Errorf("opening upload stream: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	release := wire.Bind(ctx, conn)
	s := &session{Client: c, conn: wire.NewConn(conn), class: class, streams: map[journal.Lane]*streamState{}, wake: make(chan struct{}, 1), cancel: cancel, pacer: pacer{window: initialWindowBytes}}
	wg := task.Group{Stop: cancel}
	wg.Go(func() { s.receive() })
	err = s.send(ctx)
	release() // ends receive
	wg.Wait()
	if s.receiveErr != nil && (wire.Ended(err) || wire.CodeOf(s.receiveErr) != wire.CodeInternal) {
		err = s.receiveErr // what the parent said is more than that the stream is closed
	}
	return s.progressed, err
}

// ackBatcher gathers what the parent holds and tells the ledger now and then.
type ackBatcher struct {
	cfg     ClientConfig
	mu      sync.Mutex
	pending map[wire.Class]*delivery
	records uint64 // records since the last proposal
	wake    chan struct{}
}

// delivery is what the ledger is to know of a class.
type delivery struct {
	before  uint64 // position
	streams map[journal.Lane]journal.Ends
}

func newAckBatcher(cfg ClientConfig) *ackBatcher {
	return &ackBatcher{cfg: cfg, pending: map[wire.Class]*delivery{}, wake: make(chan struct{}, 1)}
}

// add notes that the parent holds pieces of a lane, and everything of its class before a position.
func (a *ackBatcher) add(l journal.Lane, pieces journal.Ends, before, records uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	d := a.pending[l.Class]
	if d == nil {
		d = &delivery{streams: map[journal.Lane]journal.Ends{}}
		a.pending[l.Class] = d
	}
	d.before, d.streams[l] = before, pieces
	if a.records += records; a.records >= a.cfg.AckRecords || len(d.streams) == 1 {
		a.signal()
	}
}

func (a *ackBatcher) signal() {
	select {
	case a.wake <- struct{}{}:
	default:
	}
}

// run proposes what gathered: at most every AckEvery unless AckRecords came first, and once more when ctx ends.
func (a *ackBatcher) run(ctx context.Context) {
	for {
		select {
		case <-a.wake: // something new is there
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			a.propose(last)
			cancel()
			return
		}
		wait := time.NewTimer(a.cfg.AckEvery)
		for waiting := true; waiting; {
			select {
			case <-wait.C:
				waiting = false
			case <-a.wake:
				waiting = !a.isFull()
			case <-ctx.Done():
				waiting = false
			}
		}
		wait.Stop()
		if ctx.Err() == nil {
			a.propose(ctx)
		}
	}
}

func (a *ackBatcher) isFull() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.records >= a.cfg.AckRecords
}

// propose tells the ledger. What fails is forgotten: the next answer of the parent brings it again.
func (a *ackBatcher) propose(ctx context.Context) {
	a.mu.Lock()
	list := a.pending
	a.pending, a.records = map[wire.Class]*delivery{}, 0
	a.mu.Unlock()
	for class, d := range list {
		_, err := a.cfg.Ledger.Propose(ctx, ledger.Command{Kind: journal.KindAbove, Body: journal.AboveBody(class, d.before, d.streams)})
		if err != nil {
			if ctx.Err() == nil {
				a.cfg.Logger.Warn("upload: what was delivered is not written down yet", "lanes", len(d.streams), "err", err)
			}
			a.requeue(class, d)
		}
	}
}

// requeue keeps what could not be written down, unless something newer has come.
func (a *ackBatcher) requeue(class wire.Class, old *delivery) {
	a.mu.Lock()
	defer a.mu.Unlock()
	d := a.pending[class]
	if d == nil {
		a.pending[class] = old
	} else {
		for l, pieces := range old.streams {
			if d.streams[l] == nil {
				d.streams[l] = pieces
			}
		}
	}
	a.signal()
}
