package alertfeed

import (
	"context"
	"time"

	"fengsui/node/api/alertview"
	"fengsui/node/siem/records"
)

// Sweep serves a follower that stores nothing, and starts afresh with its node. It delivers the new alerts first, and
// then the past from the newest on, so that the last hour is there long before the last month. A Sweep is not safe for
// concurrent use.
type Sweep struct {
	Follower *Follower
	OnlyOwn  bool // alerts of other sites are passed over

	hasBegun, hasPast bool
	oldest            records.Position
	damaged           uint64
}

// CountDamaged returns the alerts that the sweep has passed because they cannot be read.
func (s *Sweep) CountDamaged() uint64 { return s.damaged }

// Next delivers about limit alerts that arrived since a time, each for the first time. isDone reports that there are
// no more for now.
func (s *Sweep) Next(
	ctx context.Context, since time.Time, limit int, visit func(*alertview.Alert),
) (isDone bool, _ error) {
	if !s.hasBegun {
		end, err := s.Follower.EndPosition()
		if err != nil {
			return false, err
		}
		s.hasBegun, s.hasPast = true, true
		s.oldest = end
		s.Follower.SetCheckpoint(end)
	}
	span := records.Span{From: s.Follower.Checkpoint(), Limit: limit, Since: since, OnlyOwn: s.OnlyOwn}
	portion, err := s.read(ctx, span, visit)
	s.Follower.SetCheckpoint(portion.Next)
	if !portion.IsLast || !s.hasPast {
		return portion.IsLast, err
	}
	span.From = s.oldest
	span.Backward = true
	portion, err = s.read(ctx, span, visit)
	s.oldest = portion.Next
	s.hasPast = !portion.IsLast
	return portion.IsLast, err
}

func (s *Sweep) read(ctx context.Context, span records.Span, visit func(*alertview.Alert)) (records.Portion, error) {
	portion, err := s.Follower.Read(ctx, span, func(a *Alert) { visit(&a.Alert) })
	for _, gap := range portion.Gaps {
		if gap.Cause == records.Damaged {
			s.damaged += gap.Count
		}
	}
	return portion, err
}
