package forward

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/infra/privacy"
	"fengsui/node/storage/eventstore/logsql"
)

// Pauses before something is tried again.
const (
	retryFirst = time.Second
	retryMost  = time.Minute
	sendMost   = time.Minute // for one request
)

// ErrRefused is wrapped by what the other side will never take, however often it comes.
var ErrRefused = errors.New("refused for good")

// Source gives events in order.
type Source interface {
	// Next puts the next events into b. It waits until there are some.
	Next(ctx context.Context, b *event.Batch) error
	// Settle says that the other side has what Next gave last, but for those it refused; after a restart reading begins behind it.
	Settle(kept, refused uint64) error
	// Missed is how many events were gone before they could be read.
	Missed() uint64
}

// Wire is a connection to the other side.
type Wire interface {
	// Send returns the messages that have not arrived, as far as the other side can say so, and why.
	Send(ctx context.Context, messages [][]byte) (left [][]byte, err error)
	Close()
}

// Config is what a Target needs.
type Config struct {
	Name    string
	Node    string // site/node: who says it
	Sources []Source
	Open    func() Wire // connects when something is sent
	Form    Form
	Filter  *logsql.Filter             // nil: everything
	Ways    func() *privacy.Transforms // what events read outside; nil: the same
	Logger  *slog.Logger
}

// Target is one system that is told.
type Target struct {
	cfg Config

	mu    sync.Mutex
	stats Stats
}

// Stats count since the start.
type Stats struct {
	Sent, Refused uint64
	Left          uint64 // by the filter
	Missed        uint64 // gone before the target was there to take them
	Fault         error  // why nothing is sent now
}

// New returns a Target.
func New(cfg Config) *Target {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return &Target{cfg: cfg}
}

// Stats returns the present numbers.
func (t *Target) Stats() Stats {
	t.mu.Lock()
	defer t.mu.Unlock()
	st := t.stats
	for _, s := range t.cfg.Sources {
		st.Missed += s.Missed()
	}
	return st
}

// Run tells the target everything until ctx ends.
func (t *Target) Run(ctx context.Context) error {
	var all task.Group // each source goes on after a panic by itself
	for _, s := range t.cfg.Sources {
		all.Go(func() { t.serve(ctx, s) })
	}
	all.Wait()
	return nil
}

func (t *Target) serve(ctx context.Context, from Source) {
	wire := t.cfg.Open()
	defer wire.Close()
	var b event.Batch
	for ctx.Err() == nil {
		err := from.Next(ctx, &b)
		if err == nil {
			err = t.pass(ctx, wire, from, &b)
		}
		if err != nil && ctx.Err() == nil {
			t.fault(err)
			task.Sleep(ctx, retryMost)
		}
	}
}

// pass tells the target a batch. One that breaks the program would do so again: it counts as refused.
func (t *Target) pass(ctx context.Context, wire Wire, from Source, b *event.Batch) error {
	var messages [][]byte
	var refused uint64
	err := task.Catch(func() (err error) {
		messages = t.messages(b)
		refused, err = t.deliver(ctx, wire, messages)
		return err
	})
	if p := (*task.Panic)(nil); errors.As(err, &p) {
		t.cfg.Logger.Error("sharing panicked on some events, which are left out: this is a bug, please report it", "target", t.cfg.Name, "panic", p.Value, "stack", string(p.Stack))
		refused = uint64(b.Len())
		t.count(func(s *Stats) { s.Refused += refused })
		return from.Settle(0, refused)
	}
	if err != nil {
		return err
	}
	t.count(func(s *Stats) {
		s.Sent += uint64(len(messages)) - refused
		s.Refused += refused
		s.Left += uint64(b.Len() - len(messages))
	})
	return from.Settle(uint64(b.Len())-refused, refused)
}

// messages writes what the target is to know.
func (t *Target) messages(b *event.Batch) (list [][]byte) {
	var e event.Event
	var row logsql.Row
	var cover *privacy.Masker
	if t.cfg.Ways != nil {
		cover = privacy.NewMasker(t.cfg.Ways())
	}
	for i := range b.Len() {
		b.Event(i, &e)
		if t.cfg.Filter != nil {
			if row.Set(&e, t.cfg.Node); !t.cfg.Filter.Match(&row) {
				continue
			}
		}
		out := e.Clone()
		if out.Find(event.Node) == nil {
			out.Str(event.Node, t.cfg.Node)
		}
		if cover != nil {
			cover.Event(out)
		}
		list = append(list, t.cfg.Form(nil, out))
	}
	return list
}

// deliver sends until everything has arrived or was refused. Where a request is refused, it is halved until the message is found that is to blame.
func (t *Target) deliver(ctx context.Context, wire Wire, messages [][]byte) (refused uint64, err error) {
	if len(messages) == 0 {
		return 0, nil
	}
	retry := task.Backoff{First: retryFirst, Max: retryMost}
	for {
		within, cancel := context.WithTimeout(ctx, sendMost)
		left, err := wire.Send(within, messages)
		cancel()
		messages = left
		switch {
		case err == nil:
			t.count(func(s *Stats) { s.Fault = nil })
			return 0, nil
		case errors.Is(err, ErrRefused) && len(messages) == 1:
			t.cfg.Logger.Warn("an event was refused by who it is shared with", "target", t.cfg.Name, "error", err)
			return 1, nil
		case errors.Is(err, ErrRefused):
			half := len(messages) / 2
			first, err := t.deliver(ctx, wire, messages[:half])
			if err != nil {
				return 0, err
			}
			second, err := t.deliver(ctx, wire, messages[half:])
			return first + second, err
		}
		t.fault(err)
		if !retry.Wait(ctx) {
			return 0, fmt.Errorf("send to %s: %w", t.cfg.Name, ctx.Err())
		}
	}
}

func (t *Target) count(change func(*Stats)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(&t.stats)
}

func (t *Target) fault(err error) {
	t.count(func(s *Stats) {
		if s.Fault == nil {
			t.cfg.Logger.Warn("events wait for who they are shared with", "target", t.cfg.Name, "error", err)
		}
		s.Fault = err
	})
}
