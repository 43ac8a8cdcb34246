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
	// ErrDone says that the command was carried out before, and that the answer to it is lost.
	ErrDone = errors.New("this was carried out before, and its answer is lost")
	// ErrOutcomeUnknown says that the site lost its leader over a command, and found no other in time to say what became of it.
	ErrOutcomeUnknown = errors.New("the site lost its leader while this was being committed")
)

const (
	resolveTimeout = 15 * time.Second // several elections
	retryDelay     = 100 * time.Millisecond
)

// call numbers the commands of one request, each kind for itself: a second attempt need not propose quite the same others.
type call struct {
	key string

	mu    sync.Mutex
	count map[uint16]int
}

type callKey struct{}

// Call returns a context whose proposals take effect once. key is the same at every attempt at one request, and that of no other.
func Call(ctx context.Context, key string) context.Context {
	return context.WithValue(ctx, callKey{}, &call{key: key, count: map[uint16]int{}})
}

func (c *call) next(kind uint16) (id [idSize]byte, number int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count[kind]++
	sum := gmcrypto.SM3(fmt.Appendf(nil, "fengsui once v1 %d %d %s", kind, c.count[kind], c.key))
	return [idSize]byte(sum[:idSize]), c.count[kind]
}

// releaseNumber frees the number of a command that was refused: another attempt may meet no refusal, and must give the one that counts the same number.
func (c *call) releaseNumber(kind uint16, number int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.count[kind] == number {
		c.count[kind]--
	}
}

// Proposer sees the commands of a Call through a change of leader, and hands all others on as they are.
type Proposer struct {
	Site ledger.Proposer
	// Preparing lists kinds that only lead up to the command that counts. Another attempt at the call makes its own.
	Preparing []uint16
}

// Propose implements ledger.Proposer.
func (p Proposer) Propose(ctx context.Context, cmds ...ledger.Command) ([]ledger.Result, error) {
	request, ok := ctx.Value(callKey{}).(*call)
	if !ok || len(cmds) != 1 || cmds[0].ID != [idSize]byte{} { // who stamps an ID does its own retrying
		return p.Site.Propose(ctx, cmds...)
	}
	c := cmds[0]
	id, number := request.next(c.Kind)
	c.ID, c.Flags = id, c.Flags|flagOnce
	if slices.Contains(p.Preparing, c.Kind) {
		_, _ = rand.Read(c.ID[:]) // never fails
	}
	results, err := p.Site.Propose(ctx, c)
	if errors.Is(err, cluster.ErrUnknownOutcome) {
		results, err = p.resolveOutcome(ctx, c)
	}
	switch {
	case err != nil:
	case isDuplicate(results[0]):
		return nil, ErrDone
	case results[0].Err != nil:
		request.releaseNumber(c.Kind, number)
	}
	return results, err
}

// resolveOutcome brings a command whose outcome is unknown to a known one.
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
	value, ours := bytes.CutPrefix(results[0].Value, bodyFingerprint(&c))
	if !ours {
		return nil, ErrDone
	}
	return []ledger.Result{{Value: value}}, nil
}

// proposeWithRetry proposes until a leader answers. It does not pass on errors that promise "no effect": that is true of the last try alone.
func (p Proposer) proposeWithRetry(ctx context.Context, c ledger.Command) ([]ledger.Result, error) {
	for ctx.Err() == nil {
		results, err := p.Site.Propose(ctx, c)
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
