package ledger

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/internal/chinatime"
)

// ErrInvalid says that a proposal was refused as wrong in itself, without effect: it will
// be refused for ever.
var ErrInvalid = errors.New("refused")

// ErrEncoding says that a command's body could not be encoded, so nothing was proposed.
var ErrEncoding = errors.New("cannot encode command")

// ReadOnly is why the ledger takes no commands at present. What was proposed has had no
// effect; reading goes on.
type ReadOnly struct {
	Why   string // a sentence for people, without its full stop
	Since time.Time
	Err   error // the cause, if it was one
}

// Error says why and since when.
func (r *ReadOnly) Error() string {
	return fmt.Sprintf("the ledger is read-only since %s: %s", r.Since.In(chinatime.Zone()).Format(time.DateTime), r.Why)
}

// Unwrap returns the cause.
func (r *ReadOnly) Unwrap() error { return r.Err }

// State is this node's copy of the site's tables (*fsm.FSM).
type State interface {
	View(f func(tx *bbolt.Tx) error) error
	Watch(table, topic string) <-chan struct{}
}

// Proposer has commands committed by the site (*cluster.Cluster).
type Proposer interface {
	Propose(ctx context.Context, cmds ...Command) ([]Result, error)
}

// Ledger is a site's replicated state as one of its nodes sees it.
type Ledger struct {
	state    State
	proposer Proposer
}

// New joins the copy that is read with the way in which it is changed.
func New(state State, proposer Proposer) *Ledger { return &Ledger{state, proposer} }

// Table returns the handle of one table.
func (l *Ledger) Table(name string) *Handle { return &Handle{ledger: l, name: name} }

// Handle is one table of the ledger for those who use it.
type Handle struct {
	ledger *Ledger
	name   string
}

// View runs f on the table's bucket in a consistent, read-only state. What f reads dies
// with the call: it copies what it keeps.
func (h *Handle) View(f func(b *bbolt.Bucket) error) error {
	return h.ledger.state.View(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte(h.name))
		if b == nil {
			return fmt.Errorf("the ledger has no table %q", h.name)
		}
		return f(b)
	})
}

// Watch returns a channel that is closed when the table has changed. Call it again for
// the next change; to miss nothing, call it before reading.
func (h *Handle) Watch() <-chan struct{} { return h.ledger.state.Watch(h.name, "") }

// WatchTopic is Watch for changes that concern one topic of the table: see its package.
func (h *Handle) WatchTopic(topic string) <-chan struct{} { return h.ledger.state.Watch(h.name, topic) }

// Propose has one command committed by the site and returns the table's value. The
// command's actor is that of ctx (see WithActor) unless it names one. An error that is a
// *Refusal or wraps ErrInvalid is an answer for ever and means "no effect", a *ReadOnly
// means "no effect" for now. After any other the command may or may not take effect: retry
// it with the same ID, or let the table recognise what it says.
func (h *Handle) Propose(ctx context.Context, c Command) ([]byte, error) {
	if c.Actor == (Actor{}) && c.Detail == nil {
		c.Actor, c.Detail = actorOf(ctx)
	}
	results, err := h.ledger.proposer.Propose(ctx, c)
	if err != nil {
		return nil, err
	}
	return results[0].Value, results[0].Err
}

// ProposeEncoded proposes a command whose body is encode(v). Its errors are those of
// [Handle.Propose], or wrap ErrEncoding.
func ProposeEncoded[T any](ctx context.Context, h *Handle, kind uint16, encode func(T) ([]byte, error), v T) ([]byte, error) {
	body, err := encode(v)
	if err != nil {
		return nil, fmt.Errorf("%w %d: %w", ErrEncoding, kind, err)
	}
	return h.Propose(ctx, Command{Kind: kind, Body: body})
}

// ProposeJSON is [ProposeEncoded] with json.Marshal.
func (h *Handle) ProposeJSON(ctx context.Context, kind uint16, v any) ([]byte, error) {
	return ProposeEncoded(ctx, h, kind, json.Marshal, v)
}

type actorKey struct{}

type actorValue struct {
	actor  Actor
	detail []byte
}

// WithActor returns a context whose proposals are made in the name of an actor. Whoever lets
// somebody in (the local API, a session of another site) calls it once.
func WithActor(ctx context.Context, a Actor, sealedDetail []byte) context.Context {
	return context.WithValue(ctx, actorKey{}, actorValue{a, sealedDetail})
}

func actorOf(ctx context.Context) (Actor, []byte) {
	a, _ := ctx.Value(actorKey{}).(actorValue) // nobody: a part of the program
	return a.actor, a.detail
}
