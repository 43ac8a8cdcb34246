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

// Retry delays and timeouts.
const (
	minRetryDelay = time.Second
	maxRetryDelay = time.Minute
	sendTimeout   = time.Minute // for one request
)

// ErrRefused is wrapped by errors for messages that the receiver rejects permanently.
var ErrRefused = errors.New("permanently rejected")

// Source provides events in order.
type Source interface {
	// Next waits for the next events, and puts them into b. That may leave b empty, if they turn out to be gone.
	Next(ctx context.Context, b *event.Batch) error
	// Ack acknowledges the batch that Next last returned, with the numbers of events delivered and refused. After a
	// restart, reading resumes after that batch.
	Ack(delivered, refused uint64) error
	// Missed returns the number of events that were deleted before they could be read.
	Missed() uint64
}

// Transport is a connection to the receiving system.
type Transport interface {
	// Send sends messages. It returns those that were not delivered, as far as the protocol can tell, and the reason.
	Send(ctx context.Context, messages [][]byte) (undelivered [][]byte, err error)
	Close()
}

// Config configures a Target.
type Config struct {
	Name      string
	Node      string // the sending node, as site/node
	Sources   []Source
	Open      func() Transport // the Transport connects on its first Send
	Formatter Formatter
	Filter    *logsql.Filter             // nil: forward all events
	Masking   func() *privacy.Transforms // returns the current masking rules; nil: no masking
	Logger    *slog.Logger
}

// Target forwards events to one external system.
type Target struct {
	cfg Config

	mu    sync.Mutex
	stats Stats
}

// Stats holds a Target's cumulative counters.
type Stats struct {
	Sent, Refused uint64
	Filtered      uint64 // dropped by the filter
	Missed        uint64 // deleted before they could be forwarded
	Err           error  // why sending currently fails; nil if it works
}

// New returns a Target.
func New(cfg Config) *Target {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return &Target{cfg: cfg}
}

// Stats returns the current statistics.
func (t *Target) Stats() Stats {
	t.mu.Lock()
	defer t.mu.Unlock()
	st := t.stats
	for _, s := range t.cfg.Sources {
		st.Missed += s.Missed()
	}
	return st
}

// Run forwards events from all sources until ctx ends.
func (t *Target) Run(ctx context.Context) error {
	task.Each(ctx, t.cfg.Sources, t.serve)
	return nil
}

func (t *Target) serve(ctx context.Context, from Source) {
	transport := t.cfg.Open()
	defer transport.Close()
	var b event.Batch
	for ctx.Err() == nil {
		err := from.Next(ctx, &b)
		if err == nil {
			err = t.forwardBatch(ctx, transport, from, &b)
		}
		if err != nil && ctx.Err() == nil {
			t.recordError(err)
			task.Sleep(ctx, maxRetryDelay)
		}
	}
}

// forwardBatch sends one batch. A batch that causes a panic would do so again, so it counts as refused.
func (t *Target) forwardBatch(ctx context.Context, transport Transport, from Source, b *event.Batch) error {
	var messages [][]byte
	var refused uint64
	err := task.Catch(func() (err error) {
		messages = t.encodeBatch(b)
		refused, err = t.deliver(ctx, transport, messages)
		return err
	})
	var p *task.Panic
	if errors.As(err, &p) {
		t.cfg.Logger.Error("sharing panicked on some events, which are left out: this is a bug, please report it",
			"target", t.cfg.Name, "panic", p.Value, "stack", string(p.Stack))
		refused = uint64(b.Len())
		t.updateStats(func(s *Stats) { s.Refused += refused })
		return from.Ack(0, refused)
	}
	if err != nil {
		return err
	}
	t.updateStats(func(s *Stats) {
		s.Sent += uint64(len(messages)) - refused
		s.Refused += refused
		s.Filtered += uint64(b.Len() - len(messages))
	})
	// For the source, the events that the filter dropped count as delivered.
	return from.Ack(uint64(b.Len())-refused, refused)
}

// encodeBatch filters, masks and formats the events of a batch.
func (t *Target) encodeBatch(b *event.Batch) (list [][]byte) {
	var e event.Event
	var row logsql.Row
	var masker *privacy.Masker
	if t.cfg.Masking != nil {
		masker = privacy.NewMasker(t.cfg.Masking())
	}
	for i := range b.Len() {
		b.Event(i, &e)
		if t.cfg.Filter != nil {
			row.Set(&e, t.cfg.Node)
			if !t.cfg.Filter.Match(&row) {
				continue
			}
		}
		out := e.Clone()
		if out.Find(event.Node) == nil {
			out.Str(event.Node, t.cfg.Node)
		}
		if masker != nil {
			masker.Event(out)
		}
		list = append(list, t.cfg.Formatter(nil /* dst */, out))
	}
	return list
}

// deliver retries until every message is delivered or refused. A refused request is bisected to find the offending
// messages.
func (t *Target) deliver(ctx context.Context, transport Transport, messages [][]byte) (refused uint64, err error) {
	if len(messages) == 0 {
		return 0, nil
	}
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	for {
		sendCtx, cancel := context.WithTimeout(ctx, sendTimeout)
		undelivered, err := transport.Send(sendCtx, messages)
		cancel()
		messages = undelivered
		switch {
		case err == nil:
			t.updateStats(func(s *Stats) { s.Err = nil })
			return 0, nil
		case errors.Is(err, ErrRefused) && len(messages) == 1:
			t.cfg.Logger.Warn("an event was rejected by the forwarding target", "target", t.cfg.Name, "error", err)
			return 1, nil
		case errors.Is(err, ErrRefused):
			half := len(messages) / 2
			refusedInFirstHalf, err := t.deliver(ctx, transport, messages[:half])
			if err != nil {
				return 0, err
			}
			refusedInSecondHalf, err := t.deliver(ctx, transport, messages[half:])
			return refusedInFirstHalf + refusedInSecondHalf, err
		}
		// Any other error is temporary, so wait and then resend the undelivered messages.
		t.recordError(err)
		if !retry.Wait(ctx) {
			return 0, fmt.Errorf("send to %s: %w", t.cfg.Name, ctx.Err())
		}
	}
}

func (t *Target) updateStats(change func(*Stats)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(&t.stats)
}

// recordError stores err as the current failure. It logs only the first error of a series.
func (t *Target) recordError(err error) {
	t.updateStats(func(s *Stats) {
		if s.Err == nil {
			t.cfg.Logger.Warn("events are waiting for the forwarding target", "target", t.cfg.Name, "error", err)
		}
		s.Err = err
	})
}
