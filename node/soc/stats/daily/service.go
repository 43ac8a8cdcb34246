package daily

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"fengsui/node/infra/clockguard"
	"fengsui/node/infra/limits"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
)

const (
	defaultAlertsPerPass = 100_000
	// New alerts are stored after saveInterval, and a View adds them until then. Once they are manyAlerts, they are
	// stored as soon as no more arrive, or after floodSaveInterval, because each save writes the whole day.
	saveInterval      = 5 * time.Minute
	floodSaveInterval = 30 * time.Second
	manyAlerts        = 5000
)

// The lists may take these parts of Config.MaxBytes.
const (
	attacksDivisor = 4
	groupsDivisor  = 16
)

// Ledger provides the alerts of a site and of those below it. The portion is valid after an error too.
type Ledger interface {
	EndPosition() (records.Position, error)
	ReadPortion(ctx context.Context, from records.Position, backward bool, limit int, yield func(Alert)) (records.Portion, error)
}

// Decisions provides the analysts' handling of alert groups. [triage.Service] implements it.
type Decisions interface {
	ReadHandling(groups []triage.Version) ([]triage.Handling, error)
	FollowHandling(after uint64, visit func(id triage.ID, day time.Time)) (next uint64, err error)
	FindHandlingEnd() (uint64, error)
}

// Config holds the dependencies of a Service.
type Config struct {
	Ledger        Ledger
	Decisions     Decisions
	Observations  *lwwstore.Store
	Clock         *clockguard.Guard
	IsLeader      func() bool // may be nil
	MaxBytes      int64       // of all observations of the site
	AlertsPerPass int         // 0: the default
}

// Service keeps the daily totals. OpenView is safe for concurrent use; Begin and Update belong to the leader's job.
type Service struct {
	cfg     Config
	store   store
	unsaved unsavedAlerts

	attackBytes atomic.Int64
	droppedDays atomic.Uint64 // that have lost their attacks

	hasRewound bool
	isBehind   bool
	saved      position
	lastEnd    records.Position // at the last call of Update
	savedAt    time.Time
}

// New returns the service. Call it before the observation store runs.
func New(cfg Config) *Service {
	cfg.AlertsPerPass = cmp.Or(cfg.AlertsPerPass, defaultAlertsPerPass)
	return &Service{cfg: cfg, store: newStore(cfg.Observations)}
}

// Begin tells the service that its node has become the leader.
func (s *Service) Begin(ctx context.Context) {
	s.hasRewound = false
	s.unsaved.release(ctx, 0)
}

// Update reads the new alerts. If they are due, it stores them with the new decisions and a portion of the past. It
// reports whether more wait.
func (s *Service) Update(ctx context.Context) (hasMore bool, err error) {
	end, err := s.findEnd()
	switch {
	case err != nil:
	case s.isDue(end):
		err = s.storePortion(ctx, end)
	case end.Alerts != s.lastEnd:
		_, err = s.unsaved.readFrom(ctx, s.cfg.Ledger, s.saved.Alerts, s.cfg.AlertsPerPass)
	}
	s.lastEnd = end.Alerts
	if err != nil {
		return false, fmt.Errorf("update the daily totals: %w", err)
	}
	return s.isBehind, nil
}

func (s *Service) findEnd() (end position, err error) {
	end.Alerts, err = s.cfg.Ledger.EndPosition()
	if err != nil {
		return end, err
	}
	end.Alerts = end.Alerts.Later(records.Start())
	end.Decisions, err = s.cfg.Decisions.FindHandlingEnd()
	return end, err
}

func (s *Service) isDue(end position) bool {
	unsaved := s.saved.Alerts.CountUntil(end.Alerts)
	sinceSave := time.Since(s.savedAt).Abs()
	switch {
	case !s.hasRewound, s.isBehind:
		return true
	case unsaved >= manyAlerts:
		return end.Alerts == s.lastEnd || sinceSave >= floodSaveInterval || unsaved >= uint64(s.cfg.AlertsPerPass)*3/4
	}
	return end != s.saved && sinceSave >= saveInterval
}

func (s *Service) storePortion(ctx context.Context, end position) error {
	v, err := s.loadView(end)
	if err != nil {
		return err
	}
	p := &v.progress
	// Days are dropped only between backlogs, because the next portion of a backlog needs the groups of the last.
	if !p.HasBacklog {
		if err := s.dropOldLists(p); err != nil {
			return err
		}
	}
	if !s.hasRewound {
		p.rewind(end)
	}
	if err := v.catchUp(ctx, p.CountedFrom != 0); err != nil {
		return err
	}
	p.updateCheckpoints()
	if err := s.store.save(v.tallies, p); err != nil {
		return err
	}
	s.unsaved.release(ctx, 0)
	s.hasRewound = true
	s.isBehind = p.HasBacklog || p.CountedFrom != 0
	s.saved = p.Next
	s.savedAt = time.Now().Round(0) // the wall clock decides, as it does for the expiry of alerts
	return nil
}

func (s *Service) dropOldLists(p *progress) error {
	now := s.cfg.Clock.Now()
	if _, err := s.store.dropOldest(groupsValue, p.GroupBytes, s.cfg.MaxBytes/groupsDivisor, p, now); err != nil {
		return err
	}
	dropped, err := s.store.dropOldest(attacksValue, p.AttackBytes, s.cfg.MaxBytes/attacksDivisor, p, now)
	s.droppedDays.Add(dropped)
	var total int64
	for _, size := range p.AttackBytes {
		total += size
	}
	s.attackBytes.Store(total)
	return err
}

// ListLimits returns the bytes of the lists of attacks, and how many days have lost theirs. Dropping the groups of a
// day changes none of its counts, and so is no loss. It is safe for concurrent use.
func (s *Service) ListLimits() []limits.Fixed {
	return []limits.Fixed{{
		Name: "daily lists of attackers", Used: s.attackBytes.Load(), Max: s.cfg.MaxBytes / attacksDivisor, Lost: s.droppedDays.Load(),
	}}
}

func (s *Service) loadView(end position) (*View, error) {
	p, found, err := s.store.progress.Get(s.store.site, progressKey)
	if !found {
		p = newProgress(end)
	}
	return &View{
		cfg: &s.cfg, store: &s.store, unsaved: &s.unsaved, progress: p,
		tallies: map[SiteDay]*tally{}, attacks: map[dayPart][]byte{},
	}, err
}

// OpenView returns the current totals, for a caller that needs the days from a time on.
func (s *Service) OpenView(ctx context.Context, from time.Time) (*View, error) {
	end, err := s.findEnd()
	if err != nil {
		return nil, err
	}
	v, err := s.loadView(end)
	if err != nil {
		return nil, err
	}
	if s.cfg.IsLeader == nil || !s.cfg.IsLeader() { // no save would release them
		defer s.unsaved.release(ctx, 2*manyAlerts)
	}
	// Reading back is left to the leader's job, unless one portion completes it.
	unread := v.progress.Oldest[0] + v.progress.Oldest[1]
	return v, v.catchUp(ctx, DayOf(from) < v.progress.CountedFrom && unread < uint64(s.cfg.AlertsPerPass))
}
