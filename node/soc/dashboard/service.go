package dashboard

import (
	"context"
	"maps"
	"time"

	"fengsui/federation/task"
	"fengsui/internal/ctxsync"
	"fengsui/node/api"
	"fengsui/node/soc/stats/daily"
)

const (
	historyDays = 30
	originsMax  = 4096 // distinct sites per minute
	// distinct values per minute and aspect (such as source address), so that a wide scan cannot exhaust memory
	valuesMax     = 2048
	valueBytesMax = 256
	alertsPerCall = 10_000 // alerts read while one caller waits; Run reads the rest
	maxClockAhead = 10 * time.Minute

	secondsPerMinute = 60
)

// Source calls onAlert for alerts that it has not delivered before and that are not older than since, and stops after
// about limit alerts. complete reports that no more remain.
type Source func(ctx context.Context, since time.Time, limit int, onAlert func(*api.Alert)) (complete bool, err error)

// Service keeps running counts of alerts for the dashboard. An alert's origin is the site that raised it, and
// api.Levels holds one count for each severity level.
type Service struct {
	source     Source
	totals     *daily.Service
	hasBacklog chan struct{} // wakes Run

	mu      ctxsync.Mutex
	minutes map[int64]*minuteCounts // of the last hour, by minutes since 1970
}

// The aspects by which the last hour's alerts are counted.
const (
	byKind = iota
	bySource
	byTarget
	byZone
	byAttacker
	byVictim
	numAspects
)

type originValue struct{ origin, text string }

type minuteCounts struct {
	byOrigin   map[string]api.Levels
	values     [numAspects]map[originValue]uint64
	overflowed bool // a value was left out because of originsMax, valuesMax or valueBytesMax
}

// New returns a Service over a site's alerts.
func New(source Source, totals *daily.Service) *Service {
	return &Service{
		source:     source,
		totals:     totals,
		hasBacklog: make(chan struct{}, 1),
		minutes:    map[int64]*minuteCounts{},
	}
}

// Run counts the alerts that a call of Situation has left unread, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-s.hasBacklog:
			s.countBacklog(ctx)
		}
	}
}

func (s *Service) countBacklog(ctx context.Context) {
	if s.mu.Lock(ctx) != nil {
		return
	}
	defer s.mu.Unlock()
	_, _ = s.countPortion(ctx, windowAt(time.Now())) // the next caller gets the same error
}

// countPortion counts some unread alerts, and wakes Run if more are left. The caller holds mu.
func (s *Service) countPortion(ctx context.Context, w window) (complete bool, err error) {
	complete, err = s.source(ctx, w.hourStart, alertsPerCall, func(a *api.Alert) { s.count(a, w) })
	if err == nil && !complete {
		task.Signal(s.hasBacklog)
	}
	return complete, err
}

// Situation returns the dashboard's totals for the origins for which include returns true. It first adds the alerts
// that have arrived since the last call to the running counts.
func (s *Service) Situation(
	ctx context.Context, now time.Time, include func(origin string) bool,
) (api.Situation, error) {
	if err := s.mu.Lock(ctx); err != nil {
		return api.Situation{}, err
	}
	defer s.mu.Unlock()
	w := windowAt(now)
	s.dropExpired(w)
	complete, err := s.countPortion(ctx, w)
	if err != nil {
		return api.Situation{}, err
	}
	// Counting tells the caller to ask again, because some alerts have not been read yet.
	out := api.Situation{Since: w.hourStart, Counting: !complete, Sites: map[string]api.SiteAlerts{}}
	s.sumMinutes(&out, include)
	err = s.sumTotals(ctx, &out, w, include)
	return out, err
}

// window holds the current time and the starts of the last hour, the last 24 hours and the last historyDays days.
type window struct{ now, hourStart, dayStart, monthStart time.Time }

func windowAt(now time.Time) window {
	return window{
		now:        now,
		hourStart:  now.Truncate(time.Minute).Add(-time.Hour),
		dayStart:   now.Truncate(time.Hour).Add(-23 * time.Hour),
		monthStart: (daily.DayOf(now) - (historyDays - 1)).Start().In(now.Location()),
	}
}

func (s *Service) dropExpired(w window) {
	maps.DeleteFunc(s.minutes, func(minute int64, _ *minuteCounts) bool {
		return minute*secondsPerMinute < w.hourStart.Unix()
	})
}

func (s *Service) count(a *api.Alert, w window) {
	at := a.When()
	if at.After(a.Received) { // a sensor whose clock is ahead must not hide its alerts in the future
		at = a.Received
	}
	if at.Before(w.hourStart) || at.After(w.now.Add(maxClockAhead)) {
		return
	}
	minute := at.Unix() / secondsPerMinute
	m := s.minutes[minute]
	if m == nil {
		m = &minuteCounts{
			byOrigin: map[string]api.Levels{},
			values:   [numAspects]map[originValue]uint64{{}, {}, {}, {}, {}, {}},
		}
		s.minutes[minute] = m
	}
	levels, isKnown := m.byOrigin[a.Origin]
	if !isKnown && len(m.byOrigin) == originsMax {
		m.overflowed = true
		return
	}
	levels[min(max(a.Level, 1), len(levels))-1]++
	m.byOrigin[a.Origin] = levels
	for aspect, text := range [numAspects]string{
		byKind:     a.Category,
		bySource:   a.SrcIP,
		byTarget:   a.DestIP,
		byZone:     a.Zone,
		byAttacker: a.Attacker,
		byVictim:   a.Victim,
	} {
		v := originValue{origin: a.Origin, text: text}
		counts := m.values[aspect]
		if text == "" {
			continue
		}
		tooLong := len(text) > valueBytesMax
		tooManyValues := counts[v] == 0 && len(counts) == valuesMax
		if tooLong || tooManyValues {
			m.overflowed = true
		} else {
			counts[v]++
		}
	}
}

func addLevels(a, b api.Levels) api.Levels {
	for i := range a {
		a[i] += b[i]
	}
	return a
}
