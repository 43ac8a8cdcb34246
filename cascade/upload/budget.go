package upload

import (
	"golang.org/x/sync/semaphore"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// What one child with all below it may use, however many sessions it opens. Others are never asked to pay for it.
const (
	sessionsMax         = 64        // at once
	proposalsMax        = 4         // proposals under way
	proposalBytesMax    = 256 << 10 // of one proposal, unless a single batch is larger
	uncommittedBytesMax = 4 << 20   // read and not committed yet
)

// budget is one child's.
type budget struct {
	sessions    int // guarded by Server.mu
	proposals   *semaphore.Weighted
	uncommitted *semaphore.Weighted
}

// acquireBudget gives a session of a child its share, or refuses it.
func (s *Server) acquireBudget(child identity.Site) (*budget, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.children[child]
	if b == nil {
		b = &budget{proposals: semaphore.NewWeighted(proposalsMax), uncommitted: semaphore.NewWeighted(uncommittedBytesMax)}
		s.children[child] = b
	}
	if b.sessions == sessionsMax {
		s.stats.busy.Add(1)
		return nil, wire.Refuse(wire.CodeBusy, "%d upload sessions of %s are open", sessionsMax, child)
	}
	b.sessions++
	return b, nil
}

func (s *Server) releaseBudget(child identity.Site, b *budget) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if b.sessions--; b.sessions == 0 {
		delete(s.children, child)
	}
}
