package dashboard

import (
	"context"
	"maps"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/internal/chinatime"
	"fengsui/node/api"
)

const (
	historyDays = 30
	originsMax  = 4096 // distinct sites
	// distinct values per minute and aspect (such as source address), so that a wide scan cannot exhaust memory
	valuesMax     = 2048
	valueBytesMax = 256
	alertsPerCall = 10_000 // alerts read while one caller waits; Run reads the rest
	maxClockAhead = 10 * time.Minute

	secondsPerMinute = 60
	secondsPerHour   = 3600
)

// Source calls onAlert for alerts that it has not delivered before and that are not older than since, and stops after
// about limit alerts. complete reports that no more remain.
type Source func(ctx context.Context, since time.Time, limit int, onAlert func(*api.Alert)) (complete bool, err error)

// Service keeps running counts of alerts for the dashboard. An alert's origin is the site that raised it, and
// api.Levels holds one count for each severity level.
type Service struct {
	source     Source
	hasBacklog chan struct{} // wakes Run

	mu         sync.Mutex
	hours      map[string]map[int64]api.Levels // by origin, then by hours since 1970
	minutes    map[int64]*minuteCounts         // of the last hour, by minutes since 1970
	overflowed bool                            // alerts were left out because there were more than originsMax origins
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
	overflowed bool // a value was left out because of valuesMax or valueBytesMax
}

// New returns a Service over a site's alerts.
func New(source Source) *Service {
	return &Service{
		source:     source,
		hasBacklog: make(chan struct{}, 1),
		hours:      map[string]map[int64]api.Levels{},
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
	s.mu.Lock()
	defer s.mu.Unlock()
	_, _ = s.countPortion(ctx, windowAt(time.Now())) // the next caller gets the same error
}

// countPortion counts some unread alerts, and wakes Run if more are left. The caller holds mu.
func (s *Service) countPortion(ctx context.Context, w window) (complete bool, err error) {
	complete, err = s.source(ctx, w.monthStart, alertsPerCall, func(a *api.Alert) { s.count(a, w) })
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
	s.mu.Lock()
	defer s.mu.Unlock()
	w := windowAt(now)
	s.dropExpired(w)
	complete, err := s.countPortion(ctx, w)
	if err != nil {
		return api.Situation{}, err
	}
	// Counting tells the caller to ask again, because some alerts have not been read yet. LowerBounds means that a
	// limit was exceeded, so the true counts may be higher.
	out := api.Situation{Since: w.hourStart, Counting: !complete, LowerBounds: s.overflowed}
	s.sumHours(&out, w, include)
	s.sumMinutes(&out, include)
	return out, nil
}

// window holds the current time and the starts of the last hour, the last 24 hours and the last historyDays days.
type window struct{ now, hourStart, dayStart, monthStart time.Time }

func windowAt(now time.Time) window {
	// Days begin at midnight in China. Truncate works in UTC, so shift the time there and back.
	midnight := now.Add(chinatime.Offset).Truncate(24 * time.Hour).Add(-chinatime.Offset)
	return window{
		now:        now,
		hourStart:  now.Truncate(time.Minute).Add(-time.Hour),
		dayStart:   now.Truncate(time.Hour).Add(-23 * time.Hour),
		monthStart: midnight.Add(-(historyDays - 1) * 24 * time.Hour),
	}
}

func (s *Service) dropExpired(w window) {
	maps.DeleteFunc(s.minutes, func(minute int64, _ *minuteCounts) bool {
		return minute*secondsPerMinute < w.hourStart.Unix()
	})
	for origin, hours := range s.hours {
		maps.DeleteFunc(hours, func(hour int64, _ api.Levels) bool { return hour*secondsPerHour < w.monthStart.Unix() })
		if len(hours) == 0 {
			delete(s.hours, origin)
		}
	}
}

func (s *Service) count(a *api.Alert, w window) {
	at := a.When()
	if at.After(a.Received) { // a sensor whose clock is ahead must not hide its alerts in the future
		at = a.Received
	}
	if at.Before(w.monthStart) || at.After(w.now.Add(maxClockAhead)) {
		return
	}
	if s.hours[a.Origin] == nil {
		if len(s.hours) == originsMax {
			s.overflowed = true
			return
		}
		s.hours[a.Origin] = map[int64]api.Levels{}
	}
	// singleAlert counts this alert at its level, which is clamped to the valid range.
	var singleAlert api.Levels
	level := min(max(a.Level, 1), len(singleAlert))
	singleAlert[level-1] = 1
	hours := s.hours[a.Origin]
	hour := at.Unix() / secondsPerHour
	hours[hour] = addLevels(hours[hour], singleAlert)
	if at.Before(w.hourStart) {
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
	m.byOrigin[a.Origin] = addLevels(m.byOrigin[a.Origin], singleAlert)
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
