// Package availability computes how much of each month a site was in service.
//
// A site is in service while at least one of its nodes runs and reaches a leader with a quorum. Each node records the
// spans of time in which it did so. It writes them to the observation store, a key-value store that is copied to the
// other nodes and needs no quorum. Any time that no span covers is downtime, so a node does not need to record its own
// failure. Downtime counts as planned if it falls inside a maintenance window that was announced in advance.
package availability

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/chinatime"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	sampleInterval = 10 * time.Second
	// gapMax is the longest gap between two good samples of one span. A longer gap means that the machine was suspended
	// or that its clock was changed.
	gapMax       = 3 * sampleInterval
	saveInterval = time.Minute // a crash adds at most this to the downtime
	spansMax     = 1000        // per node and month; beyond that, the shortest spans count as downtime
	// monthsMax is how many months are kept and reported.
	monthsMax      = 36
	maxWindowCount = 1000
	monthLayout    = "2006-01"
)

// Config configures a Service.
type Config struct {
	Site         identity.Site
	Node         string
	Docs         *docstore.Store
	Observations *lwwstore.Store
	Serving      func(ctx context.Context) bool // whether this node reaches a leader with a quorum
	Logger       *slog.Logger
}

// span is a start and an end time, in Unix seconds.
type span [2]int64

func (s span) start() int64  { return s[0] }
func (s span) end() int64    { return s[1] }
func (s span) length() int64 { return s.end() - s.start() }

// Service records uptime and reports availability.
type Service struct {
	cfg     Config
	uptime  *lwwstore.Collection[[]span] // by month and node
	windows *docstore.Collection[*MaintenanceWindow]

	mu      sync.Mutex
	current span // zero while this node is not in service
}

// New returns the service. Call it before the observation store starts running.
func New(cfg Config) *Service {
	return &Service{
		cfg: cfg, windows: docstore.Open[*MaintenanceWindow](cfg.Docs, "maintenance windows", maxWindowCount),
		uptime: lwwstore.NewCollection[[]span](cfg.Observations, lwwstore.Options{
			Name: "uptime",
			TTL:  (monthsMax + 1) * 31 * 24 * time.Hour,
		}),
	}
}

// Run samples until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	var lastSave time.Time
	for {
		began := time.Now()
		checkCtx, cancel := context.WithTimeout(ctx, sampleInterval)
		serving := s.cfg.Serving(checkCtx)
		cancel()
		if ctx.Err() != nil {
			break
		}
		// Save a span as soon as it ends, and the current span once per saveInterval. If no span has ended, sample
		// returns the zero span, which save ignores.
		s.save(s.sample(serving))
		if time.Since(lastSave) >= saveInterval && serving {
			s.save(s.currentSpan())
			lastSave = time.Now()
		}
		// Sample more often while the node is out of service, so that its recovery is recorded promptly.
		pause := sampleInterval
		if !serving {
			pause = time.Second
		}
		if !task.Sleep(ctx, pause-time.Since(began)) {
			break
		}
	}
	s.save(s.currentSpan())
	s.sample(false) // a node that stops is no longer in service, so end the span
	return nil
}

// sample records whether this node is in service now. If the service has been continuous, it extends the current span
// and returns the zero span. Otherwise it returns the current span as ended and, if the node is in service, begins a
// new one.
func (s *Service) sample(serving bool) (ended span) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now().Unix()
	if serving && s.continuesSpan(now) {
		s.current[1] = now
		return span{}
	}
	ended = s.current
	s.current = (span{})
	if serving {
		s.current = span{now, now}
	}
	return ended
}

// continuesSpan reports whether now follows the end of the current span by at most gapMax.
func (s *Service) continuesSpan(now int64) bool {
	gap := now - s.current.end()
	return gap >= 0 && gap <= int64(gapMax/time.Second)
}

// currentSpan returns the current span, extended to the present.
func (s *Service) currentSpan() span {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := time.Now().Unix(); s.continuesSpan(now) {
		return span{s.current.start(), now}
	}
	return s.current
}

// save stores a span in this node's lists for two months: the month in which the span ends, and the month before. Each
// list gets the part of the span that lies in its month. Any parts in earlier months were stored by earlier calls.
func (s *Service) save(served span) {
	if served == (span{}) {
		return
	}
	endMonth := monthOf(time.Unix(served.end(), 0))
	for _, month := range []time.Time{endMonth.AddDate(0, -1, 0), endMonth} {
		part := span{max(served.start(), month.Unix()), min(served.end(), month.AddDate(0, 1, 0).Unix())}
		if part.length() < 0 {
			continue
		}
		key := month.Format(monthLayout) + "/" + s.cfg.Node
		stored, _, err := s.uptime.Get(s.cfg.Site, key)
		list := union(append(slices.Clone(stored), part))
		// Drop the shortest span other than the first and the last.
		if len(list) > spansMax {
			byLength := func(a, b span) int { return cmp.Compare(a.length(), b.length()) }
			shortest := slices.MinFunc(list[1:len(list)-1], byLength)
			i := slices.Index(list, shortest)
			list = slices.Delete(list, i, i+1)
		}
		if err == nil && !slices.Equal(list, stored) {
			err = s.uptime.Put(key, list)
		}
		if err != nil {
			s.cfg.Logger.Error("the time in service cannot be recorded, and will count as downtime", "error", err)
		}
	}
}

// spans returns the periods in which any node was in service.
func (s *Service) spans() (all []span, err error) {
	if current := s.currentSpan(); current != (span{}) {
		all = append(all, current)
	}
	err = s.uptime.Each(s.cfg.Site, "", func(it lwwstore.Item[[]span]) bool {
		all = append(all, it.Value...)
		return true
	})
	return union(all), err
}

// EachTimeInService visits the periods in which any node was in service.
func (s *Service) EachTimeInService(visit func(from, to time.Time)) error {
	all, err := s.spans()
	for _, served := range all {
		visit(time.Unix(served.start(), 0), time.Unix(served.end(), 0))
	}
	return err
}

// monthOf returns the start of t's month in Beijing time.
func monthOf(t time.Time) time.Time {
	year, month, _ := t.In(chinatime.Zone()).Date()
	return time.Date(year, month, 1, 0, 0, 0, 0, chinatime.Zone())
}

// union sorts spans and merges those that overlap or touch.
func union(list []span) (out []span) {
	slices.SortFunc(list, func(a, b span) int { return cmp.Compare(a.start(), b.start()) })
	for _, s := range list {
		if n := len(out); n > 0 && s.start() <= out[n-1].end() {
			previous := out[n-1]
			out[n-1] = span{previous.start(), max(previous.end(), s.end())}
		} else {
			out = append(out, s)
		}
	}
	return out
}

// MaintenanceWindow is a time in which downtime counts as planned.
type MaintenanceWindow struct {
	docstore.Head
	From   time.Time `json:"from" format:"future-time"`
	To     time.Time `json:"to" format:"expiry"`
	Reason string    `json:"reason" minLength:"1" maxLength:"200"`
}

// maxWindowDuration is the length of the longest maintenance window.
const maxWindowDuration = 7 * 24 * time.Hour

// Announce adds a maintenance window. A window cannot start in the past, so an outage cannot be declared planned
// afterwards.
func (s *Service) Announce(ctx context.Context, w MaintenanceWindow) (MaintenanceWindow, error) {
	now := time.Now().Truncate(time.Second)
	switch {
	case w.From.Before(now.Add(-time.Minute)):
		return w, docstore.Invalidf("maintenance must be announced before it begins")
	case !w.To.After(w.From) || !w.To.After(now) || w.To.Sub(w.From) > maxWindowDuration:
		return w, docstore.Invalidf("maintenance must end after it begins, and within 7 days")
	case strings.TrimSpace(w.Reason) == "":
		return w, docstore.Invalidf("maintenance needs a reason")
	// A start within the last minute is tolerated, and moved to the present.
	case w.From.Before(now):
		w.From = now
	}
	all, err := s.windows.All()
	if err != nil {
		return w, err
	}
	w.Head = docstore.Head{ID: docstore.NewID()}
	// The same commit removes a few windows that are too old to appear in any report.
	changes := []docstore.Change{s.windows.Put(&w)}
	const maxChanges = 10
	for _, old := range all {
		oldestMonth := monthOf(s.cfg.Docs.Clock.Now()).AddDate(0, -monthsMax, 0)
		if old.To.Before(oldestMonth) && len(changes) < maxChanges {
			changes = append(changes, s.windows.Remove(old))
		}
	}
	return w, s.cfg.Docs.Commit(ctx, "maintenance "+w.ID,
		"announced from "+w.From.Format(time.RFC3339)+" to "+w.To.Format(time.RFC3339), changes...)
}

// Cancel removes a window that has not begun.
func (s *Service) Cancel(ctx context.Context, id string) error {
	w, err := s.windows.Get(id)
	if err != nil {
		return err
	}
	if !w.From.After(time.Now()) {
		return docstore.Invalidf("maintenance that has begun cannot be cancelled")
	}
	return s.cfg.Docs.Commit(ctx, "maintenance "+id, "cancelled", s.windows.Remove(w))
}
