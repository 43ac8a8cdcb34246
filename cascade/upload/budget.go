package upload

import (
	"golang.org/x/sync/semaphore"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// These limits apply to one child together with all sites below it, however many sessions it opens. One child's load
// never uses up another's budget.
const (
	sessionsMax         = 64        // concurrent sessions
	proposalsMax        = 4         // proposals in flight
	proposalBytesMax    = 256 << 10 // per proposal, unless a single batch is larger
	uncommittedBytesMax = 4 << 20   // read but not yet committed
)

// budget tracks one child's use of the limits above.
type budget struct {
	sessions    int // guarded by Server.mu
	proposals   *semaphore.Weighted
	uncommitted *semaphore.Weighted
}

// acquireBudget registers a new session of child and returns the child's budget. It fails if the child has too many
// sessions.
func (s *Server) acquireBudget(child identity.Site) (*budget, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.children[child]
	if b == nil {
		b = &budget{
			proposals:   semaphore.NewWeighted(proposalsMax),
			uncommitted: semaphore.NewWeighted(uncommittedBytesMax),
		}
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
	b.sessions--
	if b.sessions == 0 {
		delete(s.children, child)
	}
}
