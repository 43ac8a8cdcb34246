package dashboard

import (
	"context"
	"maps"
	"sync"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/api"
)

const (
	days       = 30
	originsMax = 4096    // sites that are told apart
	valuesMax  = 2048    // of one aspect in one minute: a scan from a million addresses must not take the node's memory
	valueBytes = 256     // of one value
	perCall    = 100_000 // alerts that one caller waits for; the next goes on
	clockAhead = 10 * time.Minute
)

// Source hands over about most alerts that it has not handed over before and that are not older than since. whole says that there are no more now.
type Source func(ctx context.Context, since time.Time, most int, take func(*api.Alert)) (whole bool, err error)

// Service holds the counts.
type Service struct {
	source Source

	mu      sync.Mutex
	hours   map[string]map[int64]api.Levels // by origin, then by hours since 1970
	minutes map[int64]*minute               // of the last hour, by minutes since 1970
	crowded bool                            // an origin found no room
}

// What alerts can have in common.
const (
	byKind = iota
	bySource
	byTarget
	byZone
	byAttacker
	byVictim
	aspects
)

type value struct{ origin, text string }

type minute struct {
	sites   map[string]api.Levels
	values  [aspects]map[value]uint64
	crowded bool // a value found no room
}

// New returns a Service over a site's alerts.
func New(source Source) *Service {
	return &Service{source: source, hours: map[string]map[int64]api.Levels{}, minutes: map[int64]*minute{}}
}

// Situation counts what has come since the last call, and sums up the origins for which within holds.
func (b *Service) Situation(ctx context.Context, now time.Time, within func(origin string) bool) (api.Situation, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	w := windowAt(now)
	b.forget(w)
	whole, err := b.source(ctx, w.month, perCall, func(a *api.Alert) { b.count(a, w) })
	if err != nil {
		return api.Situation{}, err
	}
	out := api.Situation{Since: w.hour, Counting: !whole, Rough: b.crowded}
	b.sumHours(&out, w, within)
	b.sumMinutes(&out, within)
	return out, nil
}

// window is where the three spans begin that end now.
type window struct{ now, hour, day, month time.Time }

func windowAt(now time.Time) window {
	midnight := now.Add(chinatime.Offset).Truncate(24 * time.Hour).Add(-chinatime.Offset)
	return window{
		now:   now,
		hour:  now.Truncate(time.Minute).Add(-time.Hour),
		day:   now.Truncate(time.Hour).Add(-23 * time.Hour),
		month: midnight.Add(-(days - 1) * 24 * time.Hour),
	}
}

func (b *Service) forget(w window) {
	maps.DeleteFunc(b.minutes, func(at int64, _ *minute) bool { return at*60 < w.hour.Unix() })
	for origin, hours := range b.hours {
		maps.DeleteFunc(hours, func(at int64, _ api.Levels) bool { return at*3600 < w.month.Unix() })
		if len(hours) == 0 {
			delete(b.hours, origin)
		}
	}
}

func (b *Service) count(a *api.Alert, w window) {
	at := a.When()
	if at.After(a.Received) { // a sensor whose clock is ahead must not hide its alerts in the future
		at = a.Received
	}
	if at.Before(w.month) || at.After(w.now.Add(clockAhead)) {
		return
	}
	if b.hours[a.Origin] == nil {
		if len(b.hours) == originsMax {
			b.crowded = true
			return
		}
		b.hours[a.Origin] = map[int64]api.Levels{}
	}
	var one api.Levels
	one[min(max(a.Level, 1), len(one))-1] = 1
	hours := b.hours[a.Origin]
	hours[at.Unix()/3600] = plus(hours[at.Unix()/3600], one)
	if at.Before(w.hour) {
		return
	}
	m := b.minutes[at.Unix()/60]
	if m == nil {
		m = &minute{sites: map[string]api.Levels{}, values: [aspects]map[value]uint64{{}, {}, {}, {}, {}, {}}}
		b.minutes[at.Unix()/60] = m
	}
	m.sites[a.Origin] = plus(m.sites[a.Origin], one)
	for aspect, text := range [aspects]string{byKind: a.Category, bySource: a.SrcIP, byTarget: a.DestIP, byZone: a.Zone, byAttacker: a.Attacker, byVictim: a.Victim} {
		v, known := value{a.Origin, text}, m.values[aspect]
		switch {
		case text == "":
		case len(text) > valueBytes, known[v] == 0 && len(known) == valuesMax:
			m.crowded = true
		default:
			known[v]++
		}
	}
}

func plus(a, b api.Levels) api.Levels {
	for i := range a {
		a[i] += b[i]
	}
	return a
}
