package handback

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/restores"
)

// sameRollBackWindow is how long after the parent's answer a fork still belongs to the same roll-back. Each class of
// records finds its own fork.
const sameRollBackWindow = 10 * time.Second

// Prepare notes which audit records the parent had at this start. Call it before the link to the parent opens.
func (s *Service) Prepare() error {
	streams, _, err := s.Ledger.Reader.StreamsOf(s.Site)
	s.deliveredAtStart = map[uint32]journal.Ends{}
	for _, stream := range streams {
		if stream.Class == wire.ClassAudit {
			s.deliveredAtStart[stream.Epoch] = stream.Above
		}
	}
	return err
}

// NoticeFork records a roll-back, because the parent holds records of this site that the site does not know.
func (s *Service) NoticeFork(ctx context.Context) error {
	return s.recordRollBack(ctx, time.Now(), func(r *restores.Record) bool {
		isOpen := r.ParentAnsweredAt.IsZero() || time.Since(r.ParentAnsweredAt) < sameRollBackWindow
		return r.IsRollBack && isOpen && !r.At.Before(s.Started)
	})
}

// NoticeLostPolicy records a roll-back, unless a known one explains why the site has lost a policy that it signed.
func (s *Service) NoticeLostPolicy(ctx context.Context, complete, signed time.Time) error {
	return s.recordRollBack(ctx, complete, func(r *restores.Record) bool { return !r.At.Before(signed) })
}

// recordRollBack starts the hand-back that follows a restore, and raises an alert.
func (s *Service) recordRollBack(ctx context.Context, complete time.Time, explains func(*restores.Record) bool) error {
	return docstore.Retry(func() error {
		all, err := s.Restores.List()
		if err != nil || slices.ContainsFunc(all, explains) {
			return err
		}
		if s.Parent() != "" {
			complete, err = s.findLastDelivery(ctx)
			if err != nil {
				return err
			}
		}
		// What an earlier hand-back has covered must not be repeated over later decisions.
		if len(all) > 0 {
			complete = timeutil.Later(complete, all[len(all)-1].At)
		}
		record := &restores.Record{
			// Of two callers that notice the same roll-back, only one can add this ID.
			Head:              docstore.Head{ID: fmt.Sprint("roll-back-", len(all))},
			At:                time.Now(),
			CompleteThrough:   complete,
			Keys:              [][]byte{s.SiteKey().Bytes()},
			Node:              s.Node,
			IsRollBack:        true,
			LacksObservations: true,
		}
		err = s.Docs.Commit(ctx, "site", "has gone back in time", s.Restores.Put(record))
		// A full log must not stop the uploads, which wait for this call.
		if err != nil && !errors.Is(err, docstore.ErrFull) {
			return err
		}
		s.Raise(&alert.Alert{
			Detector: alert.Collection,
			Rule:     "site-rolled-back",
			Class:    "Site went back in time",
			Severity: 2,
			Entity:   "site:" + s.Site.String(),
			Msg:      fmt.Sprintf("site %s went back in time: an old or second copy of its data was started", s.Site),
			Metadata: map[string][]string{"title_zh": {"站点 " + s.Site.String() + " 的数据发生回退：有旧副本或第二份副本被启动"}},
		})
		return nil
	})
}

// findLastDelivery returns the time of the newest audit batch that the parent had at this start. The two histories
// share that batch.
func (s *Service) findLastDelivery(ctx context.Context) (time.Time, error) {
	at := s.Started
	err := s.Ledger.Reader.BatchesOf(ctx, s.Site, wire.ClassAudit, time.Time{}, func(e *journal.Entry) error {
		at = e.IngestTime()
		if s.deliveredAtStart[e.Epoch].Spans(journal.Link{First: e.First, Last: e.First}) {
			return fs.SkipAll
		}
		return nil
	})
	if errors.Is(err, fs.SkipAll) {
		return at, nil
	}
	return at, err
}
