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

// ErrInvalid means that a proposal is invalid and had no effect. Retrying it will never succeed.
var ErrInvalid = errors.New("refused")

// ErrEncoding means that a command's body could not be encoded, so nothing was proposed.
var ErrEncoding = errors.New("cannot encode command")

// ReadOnly is the error returned while the ledger temporarily accepts no commands. The proposal had no effect, and
// reads still work.
type ReadOnly struct {
	Why   string // the reason, as a human-readable sentence without its full stop
	Since time.Time
	Err   error // the underlying error, if any
}

// Error returns the reason and the time since which the ledger is read-only.
func (r *ReadOnly) Error() string {
	return fmt.Sprintf("the ledger is read-only since %s: %s", r.Since.In(chinatime.Zone()).Format(time.DateTime),
		r.Why)
}

// Unwrap returns the cause.
func (r *ReadOnly) Unwrap() error { return r.Err }

// State is this node's copy of the site's tables (*fsm.FSM).
type State interface {
	View(f func(tx *bbolt.Tx) error) error
	Watch(table, topic string) <-chan struct{}
}

// Proposer commits commands through the site's Raft group (*cluster.Cluster).
type Proposer interface {
	Propose(ctx context.Context, cmds ...Command) ([]Result, error)
}

// Ledger is a site's replicated state as one of its nodes sees it.
type Ledger struct {
	state    State
	proposer Proposer
}

// New returns a Ledger that reads from state and writes through proposer.
func New(state State, proposer Proposer) *Ledger { return &Ledger{state, proposer} }

// Table returns the handle of one table.
func (l *Ledger) Table(name string) *Handle { return &Handle{ledger: l, name: name} }

// Handle gives access to one table of the ledger.
type Handle struct {
	ledger *Ledger
	name   string
}

// View runs f on the table's bucket in a consistent, read-only state. Data that f reads is valid only during the call
// and must be copied to be kept.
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

// WatchTopic is like Watch, for one topic of the table. The table's package defines its topics.
func (h *Handle) WatchTopic(topic string) <-chan struct{} { return h.ledger.state.Watch(h.name, topic) }

// Propose commits one command, and returns the value with which the table answered it. If the command has no actor, it
// gets the actor of ctx (see WithActor).
//
// A *Refusal or an error that wraps ErrInvalid is permanent, and a *ReadOnly is temporary. In these cases the command
// had no effect. After any other error the outcome is unknown, so retry with the same command ID, or make the command
// idempotent in its table.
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
func ProposeEncoded[T any](
	ctx context.Context, h *Handle, kind uint16, encode func(T) ([]byte, error), v T,
) ([]byte, error) {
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

// WithActor returns a context whose proposals are attributed to an actor. sealedDetail is already encrypted and becomes
// the commands' Detail. The code that admits a caller (the local API, a session of another site) calls it once.
func WithActor(ctx context.Context, a Actor, sealedDetail []byte) context.Context {
	return context.WithValue(ctx, actorKey{}, actorValue{a, sealedDetail})
}

func actorOf(ctx context.Context) (Actor, []byte) {
	a, _ := ctx.Value(actorKey{}).(actorValue) // the zero Actor is a service of the node, acting on its own
	return a.actor, a.detail
}
