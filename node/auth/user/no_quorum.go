package user

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"fengsui/federation/ledger"
	"fengsui/federation/task"
)

// A site without a quorum cannot commit commands, but users must be able to log in at exactly such times. A node
// therefore authenticates them against its local copy of the accounts, and queues in memory the commands that it could
// not commit.

const (
	proposeTimeout     = 5 * time.Second // after this, a login continues without the ledger
	retryInterval      = 2 * time.Second
	maxPendingCommands = 1 << 14
)

// pendingCommand is an uncommitted command that revokes something: it uses up a one-time code, ends a session or locks
// an account. It takes effect on this node immediately, and on the others once it is committed. key identifies the
// revoked thing, so that duplicates are detected.
type pendingCommand struct {
	key  string
	kind uint16
	body any
}

type pendingQueue struct {
	mu   sync.Mutex
	list []pendingCommand
	// added wakes Service.Run when a command has been queued.
	added chan struct{}
}

func (q *pendingQueue) has(key string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.hasLocked(key)
}

func (q *pendingQueue) hasLocked(key string) bool {
	return slices.ContainsFunc(q.list, func(cmd pendingCommand) bool { return cmd.key == key })
}

// add queues a command. It refuses a duplicate, as the ledger would.
func (q *pendingQueue) add(cmd pendingCommand) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.hasLocked(cmd.key):
		return errAlreadyUsed
	case len(q.list) >= maxPendingCommands:
		return fmt.Errorf("%w: %d changes are waiting for the site to regain quorum", ErrBusy, maxPendingCommands)
	}
	q.list = append(q.list, cmd)
	task.Signal(q.added)
	return nil
}

var errAlreadyUsed = refuse(codeAlreadyUsed, "the code was used before")

// tryPropose proposes a command. answered is false if the ledger neither committed nor refused it. Cancellation of ctx
// is ignored, because a client could otherwise avoid a lockout by disconnecting.
func (svc *Service) tryPropose(ctx context.Context, kind uint16, body any) (answered bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), proposeTimeout)
	defer cancel()
	if _, err = svc.propose(ctx, kind, body); !isDefinitive(err) {
		svc.log.Warn("the ledger is not accepting writes: continuing without it", "kind", kind, "error", err)
		return false, nil
	}
	return true, err
}

// isDefinitive reports whether err is the ledger's final answer, so that a retry would not help. That is a success, a
// refusal, an unknown account (ErrUnknown) or an invalid command.
func isDefinitive(err error) bool {
	var refusal *ledger.Refusal
	return err == nil || errors.As(err, &refusal) || errors.Is(err, ErrUnknown) || errors.Is(err, ledger.ErrInvalid)
}

// proposeOrQueue commits a command, or queues it if the ledger does not answer.
func (svc *Service) proposeOrQueue(ctx context.Context, cmd pendingCommand) (queued bool, err error) {
	if svc.pending.has(cmd.key) {
		return false, errAlreadyUsed
	}
	if answered, err := svc.tryPropose(ctx, cmd.kind, cmd.body); answered {
		return false, err
	}
	return true, svc.pending.add(cmd)
}

// Run retries the commands that were queued while the ledger was unavailable, until ctx ends.
func (svc *Service) Run(ctx context.Context) error {
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-svc.pending.added:
		case <-retry:
		}
		if !svc.flushPending(ctx) {
			retry = time.After(retryInterval)
		}
	}
}

// flushPending proposes the queued commands in order, and reports whether the ledger answered all of them.
func (svc *Service) flushPending(ctx context.Context) bool {
	svc.pending.mu.Lock()
	pending := slices.Clone(svc.pending.list)
	svc.pending.mu.Unlock()
	for _, cmd := range pending {
		if _, err := svc.propose(ctx, cmd.kind, cmd.body); !isDefinitive(err) {
			return false
		}
		svc.pending.mu.Lock()
		// Other goroutines only append to the list, so cmd is still its first element.
		svc.pending.list = svc.pending.list[1:]
		svc.pending.mu.Unlock()
	}
	return true
}
