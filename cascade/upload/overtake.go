package upload

import (
	"cmp"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// usageDecayBytes is when what the children have sent begins to be forgotten.
const usageDecayBytes = 16 << 20

// chargeChild charges a child for what goes up.
func (s *session) chargeChild(child identity.Site, bytes int) {
	if s.usage == nil {
		s.usage = map[identity.Site]int{}
	}
	s.usage[child] += bytes
	if s.usage[child] > usageDecayBytes {
		for c := range s.usage {
			s.usage[c] /= 2
		}
	}
}

// sendFairShare sends what would wait behind the bulk of another child: the sweeps go by position, and whoever filled the journal before a record would
// keep it waiting. While more waits than the window takes, the children that have sent least go on with their own lanes. The sweeps find these
// batches delivered when they come by.
func (s *session) sendFairShare() (progressed bool, err error) {
	s.mu.Lock()
	windowFull := s.windowFull
	s.windowFull = false
	s.mu.Unlock()
	if !windowFull {
		return false, nil
	}
	if err := s.startNewestCursor(); err != nil {
		return false, err
	}
	states, err := readStreamStates(s.cfg.Ledger, s.class)
	if err != nil {
		return false, err
	}
	var p sendPlan
	for _, l := range s.starvedStreams(&p, states) {
		if err := s.continueStream(&p, l); err != nil {
			return false, err
		}
	}
	return p.progressed, s.writePlan(p)
}

// starvedStreams lists the lanes with something to send, of all children but the one that has sent most: those that have sent least first. Lanes that
// the parent has not heard of are to be named to it.
func (s *session) starvedStreams(p *sendPlan, states []*journal.LaneState) (list []*streamState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maxUsage := 0
	for _, n := range s.usage {
		maxUsage = max(maxUsage, n)
	}
	for _, state := range states {
		l := s.streams[state.Lane]
		if l == nil {
			p.newStreams = append(p.newStreams, s.addStream(state.Lane))
			continue
		}
		if l.phase == phaseReady && state.Ends.Last() > l.parentEnds.Last() && s.usage[l.child] < maxUsage {
			list = append(list, l)
		}
	}
	slices.SortStableFunc(list, func(a, b *streamState) int { return cmp.Compare(s.usage[a.child], s.usage[b.child]) })
	return list
}

// continueStream sends what follows on the end that the parent has of a lane, as far as the window goes and its child has not sent most.
func (s *session) continueStream(p *sendPlan, l *streamState) error {
	for {
		s.mu.Lock()
		end, ok := l.resumePoint()
		maxUsage := 0
		for _, n := range s.usage {
			maxUsage = max(maxUsage, n)
		}
		ok = ok && l.phase == phaseReady && s.windowHasSpace(sourceFairShare) && s.usage[l.child] < maxUsage
		s.mu.Unlock()
		if !ok {
			return nil
		}
		e, err := readFollowing(s.cfg.Ledger, l.Lane, end)
		if err != nil || e == nil {
			return err
		}
		s.mu.Lock()
		if now, ok := l.resumePoint(); !ok || now != end || l.phase != phaseReady { // receive has changed it meanwhile
			s.mu.Unlock()
			return nil
		}
		full, err := s.planEntry(p, e, sourceFairShare, map[journal.Lane]journal.Ends{})
		after, _ := l.resumePoint()
		advanced := err == nil && !full && after != end
		p.progressed = p.progressed || advanced
		s.mu.Unlock()
		if !advanced {
			return err
		}
	}
}

// resumePoint is the newest place of our own chain at which the parent will go on; sequence 0 while it has nothing.
func (s *streamState) resumePoint() (p chainPoint, ok bool) {
	for _, t := range s.parentEnds {
		if s.ownHeads[t.After] && t.Last > p.seq {
			p = chainPoint{t.Last, t.After}
		}
	}
	return p, len(s.parentEnds) == 0 || p.seq == s.parentEnds.Last()
}

// How much is under way: about what the line carries in maxQueueDelay. What is committed meanwhile waits no longer than that, however slow the line.
const (
	initialWindowBytes = 64 << 10
	maxQueueDelay      = time.Second
)

// pacer finds out what the line carries.
type pacer struct {
	window      int           // bytes that may be under way
	helloSentAt time.Time     // the session's first question
	baseRTT     time.Duration // until it was answered: what the line takes when nothing waits on it
	shrunkAt    uint64        // number of the last batch planned when the window was made smaller
}

// onAck learns from a batch. last is the number of the last one sent.
func (p *pacer) onAck(f *sentBatch, last uint64) {
	switch waited := time.Since(f.at) - p.baseRTT; {
	case waited > maxQueueDelay && f.number > p.shrunkAt:
		p.window, p.shrunkAt = max(p.window/2, yieldBytes), last
	case waited < maxQueueDelay/2:
		p.window = min(p.window+f.bytes, wire.WindowBytes)
	}
}
