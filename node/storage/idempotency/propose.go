package idempotency

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

var (
	// ErrDone means that the command was already executed and its result is lost.
	ErrDone = errors.New("this was carried out before, and its answer is lost")
	// ErrOutcomeUnknown means that the site lost its leader while committing a command, and no new leader could report
	// the outcome in time.
	ErrOutcomeUnknown = errors.New("the site lost its leader while this was being committed")
)

const (
	resolveTimeout = 15 * time.Second // long enough for several elections
	retryDelay     = 100 * time.Millisecond
)

// requestState numbers the ledger commands that one request proposes. A command's ID is derived from its number, so a
// second attempt at the request produces the same IDs, and the ledger recognizes them as duplicates. Each kind of
// command has its own counter, because the second attempt may not propose exactly the same commands of other kinds.
type requestState struct {
	key string

	mu    sync.Mutex
	count map[uint16]int
}

type requestStateKey struct{}

// WithRequestKey returns a context for one request, whose proposals take effect only once even if the request is
// repeated. key must be unique to the request and the same for every attempt at it.
func WithRequestKey(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, requestStateKey{}, &requestState{key: key, count: map[uint16]int{}})
}

// next returns the ID and the number of the request's next command of the given kind.
func (s *requestState) next(kind uint16) (id [idSize]byte, number int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.count[kind]++
	sum := gmcrypto.SM3(fmt.Appendf(nil, "fengsui once v1 %d %d %s", kind, s.count[kind], s.key))
	return [idSize]byte(sum[:idSize]), s.count[kind]
}

// releaseNumber frees the number of a command that the ledger has refused, so that the next command reuses it. In
// another attempt at the request the refusal may not occur, and the command that succeeds must get the same number in
// both attempts. The number is freed only if no later one has been handed out.
func (s *requestState) releaseNumber(kind uint16, number int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.count[kind] == number {
		s.count[kind]--
	}
}

// Proposer retries the commands of a request that has a key (see WithRequestKey) across a change of leader. It passes
// all other commands to Next unchanged.
type Proposer struct {
	Next ledger.Proposer
	// PreparatoryKinds lists the kinds of command that only prepare for a request's main command. They get random IDs,
	// so they are executed again in every attempt at the request.
	PreparatoryKinds []uint16
}

// Propose implements ledger.Proposer.
func (p Proposer) Propose(ctx context.Context, cmds ...ledger.Command) ([]ledger.Result, error) {
	state, ok := ctx.Value(requestStateKey{}).(*requestState)
	if !ok || len(cmds) != 1 || cmds[0].ID != [idSize]byte{} { // a caller that sets an ID does its own retries
		return p.Next.Propose(ctx, cmds...)
	}
	c := cmds[0]
	id, number := state.next(c.Kind)
	c.ID = id
	c.Flags |= flagOnce // makes the ledger refuse a later command with the same ID as a duplicate
	if slices.Contains(p.PreparatoryKinds, c.Kind) {
		_, _ = rand.Read(c.ID[:]) // never fails
	}
	results, err := p.Next.Propose(ctx, c)
	if errors.Is(err, cluster.ErrUnknownOutcome) {
		results, err = p.resolveOutcome(ctx, c)
	}
	if err != nil {
		return results, err
	}
	if isDuplicate(results[0]) {
		return nil, ErrDone
	}
	if refused := results[0].Err != nil; refused {
		state.releaseNumber(c.Kind, number)
	}
	return results, nil
}

// resolveOutcome finds out what happened to a command whose outcome is unknown, by proposing it again. If the ledger
// refuses it as a duplicate, the first proposal was executed. resolveOutcome then fetches the stored result of that
// proposal with a KindRecall command.
func (p Proposer) resolveOutcome(ctx context.Context, c ledger.Command) ([]ledger.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	results, err := p.proposeWithRetry(ctx, c)
	if err != nil || !isDuplicate(results[0]) {
		return results, err
	}
	results, err = p.proposeWithRetry(ctx, ledger.Command{Kind: KindRecall, Body: c.ID[:]})
	if err != nil {
		return nil, ErrDone
	}
	// The stored result is ours only if it starts with the fingerprint of our command's body. Otherwise it belongs to
	// another attempt, or was too large to store.
	value, ours := bytes.CutPrefix(results[0].Value, bodyFingerprint(&c))
	if !ours {
		return nil, ErrDone
	}
	return []ledger.Result{{Value: value}}, nil
}

// proposeWithRetry proposes c until a leader answers. If none does, it reports an unknown outcome instead of the last
// error. That error may say that the command had no effect, but an earlier attempt may have had one.
func (p Proposer) proposeWithRetry(ctx context.Context, c ledger.Command) ([]ledger.Result, error) {
	for ctx.Err() == nil {
		results, err := p.Next.Propose(ctx, c)
		if err == nil {
			return results, nil
		}
		if errors.Is(err, cluster.ErrClosed) {
			break
		}
		time.Sleep(retryDelay)
	}
	return nil, fmt.Errorf("%w: %w", ErrOutcomeUnknown, cluster.ErrUnknownOutcome)
}
