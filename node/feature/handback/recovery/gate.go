package recovery

import (
	"context"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
)

const (
	// startWait is how long a node that has started waits for its neighbours before it signs. One that is online
	// connects within a second or two.
	startWait = 4 * time.Second
	// lossWait replaces startWait when the site is known to have gone back in time.
	lossWait = 15 * time.Second
	// restoreStartDelay is how soon after a restore a start counts as its first.
	restoreStartDelay = time.Hour
	gatePollInterval  = 25 * time.Millisecond
)

// Done implements [issue.Collector].
func (s *Service) Done(child identity.Site) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.heard[child] = true
}

// MarkParentHeard notes that the parent's records of this site have been compared with the site's own.
func (s *Service) MarkParentHeard() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parentHeard = true
}

// Await implements [issue.Gate].
func (s *Service) Await(ctx context.Context, key issue.Key) error {
	if s.cfg.IsExempt(key) {
		return nil
	}
	before, err := s.readReceipt(key)
	if err != nil {
		return err
	}
	if _, err := s.awaitLastDowntime(ctx); err != nil {
		return wire.Refuse(wire.CodeUnavailable, "the site cannot commit now: %w", err)
	}
	deadline := time.Now().Add(lossWait)
	for time.Now().Before(deadline) {
		waits, err := s.isWaitingForNeighbours()
		if err != nil {
			return err
		}
		if !waits && len(s.busy) == 0 {
			break
		}
		if !task.Sleep(ctx, gatePollInterval) {
			return ctx.Err()
		}
	}
	after, err := s.readReceipt(key)
	if err == nil && after.Version != before.Version {
		return wire.Refuse(wire.CodeConflict,
			"a later version of %s, which this site had lost, has just come back: look at it, and try again", key)
	}
	if err != nil || s.cfg.Rebuilders[key.Kind] == nil {
		return err
	}
	return s.recordOverwrite(ctx, after)
}

func (s *Service) isWaitingForNeighbours() (bool, error) {
	all, err := s.restores.List()
	if err != nil {
		return false, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	deadline := s.readyAt.Add(startWait)
	if s.expectsLost {
		deadline = s.readyAt.Add(lossWait)
	}
	hasParentAnswered := s.parentHeard
	if n := len(all); n > 0 && s.cfg.Started.Sub(all[n-1].At) < restoreStartDelay {
		deadline = timeutil.Later(s.readyAt, all[n-1].At).Add(lossWait)
		hasParentAnswered = s.parentHeard && !all[n-1].LacksObservations
	} else if s.cfg.IsFollower() {
		return false, nil // The leader has the link to the parent, and usually has been running all along.
	}
	if !time.Now().Before(deadline) {
		return false, nil
	}
	if !hasParentAnswered && s.cfg.Parent() != "" && !s.cfg.SendsFiles() {
		return true, nil
	}
	children, err := s.cfg.Children()
	isUnheard := func(child identity.Site) bool { return !s.heard[child] }
	return slices.ContainsFunc(children, isUnheard), err
}
