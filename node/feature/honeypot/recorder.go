package honeypot

import (
	"errors"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/internal/timeutil"
	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/storage/lwwstore"
)

const (
	flushInterval = 500 * time.Millisecond
	pendingMax    = 2000
	// transcriptsMax limits the transcripts that are stored per source and day, so that a flood cannot evict those of
	// other sources. A connection is stored anyway if the client attempted a more severe action (such as a command
	// instead of a login) than in its earlier connections.
	transcriptsMax = 100
)

// recorder collects updates of sessions and writes them in batches. A session is a connection that is still being
// recorded. The recorder stores a transcript (a Connection) for each connection, and a tally (a Source) for each source
// address and day. The embedded Service keeps the transcripts in connections, and the tallies in dailySummaries.
type recorder struct {
	*Service
	lastFlushFailed bool

	mu      sync.Mutex
	pending map[*session]bool
}

func (r *recorder) begin(se *session) { r.update(se, func() {}) }

func (r *recorder) add(se *session, l emulator.Line) { r.update(se, func() { se.add(l) }) }

func (r *recorder) end(se *session) {
	r.ConnectionCount.Add(1)
	r.update(se, func() { se.Ended = time.Now() })
}

// update applies change to a session under the lock, and marks the session for the next flush.
//
// Once pendingMax sessions are pending, new sessions are not stored, and only raise their alert when they end. A
// session that is already pending, or was counted in a tally by an earlier flush, is still updated.
func (r *recorder) update(se *session, change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
	if r.pending == nil {
		r.pending = map[*session]bool{}
	}
	if len(r.pending) < pendingMax || se.counted || r.pending[se] {
		r.pending[se] = true
	} else if !se.Ended.IsZero() {
		r.DroppedCount.Add(1)
		r.cfg.Raise(se.alert())
	}
}

// flush stores the pending transcripts and tallies. It then raises an alert for each session that is new or has reached
// a more severe action, without waiting for the session to end.
func (r *recorder) flush() {
	connections, tallies, alerts := r.takePending()
	// Every pending session contributes to a tally, so no tallies means that nothing was pending.
	if len(tallies) == 0 {
		return
	}
	err := r.connections.PutAll(connections)
	if errors.Is(err, lwwstore.ErrFull) {
		err = errors.Join(r.evictOldest(), r.connections.PutAll(connections))
	}
	if err = errors.Join(err, r.dailySummaries.PutAll(tallies)); err != nil {
		// Count each connection that raises an alert below as not stored. Only the first failure of a series is logged.
		r.DroppedCount.Add(uint64(len(alerts)))
		if !r.lastFlushFailed {
			r.cfg.Logger.Warn("honeypot connections raise alerts, but not all of them are stored", "error", err)
		}
	}
	r.lastFlushFailed = err != nil
	for _, a := range alerts {
		r.cfg.Raise(a)
	}
}

// takePending empties the pending set. It returns the transcripts and tallies to store, and the alerts to raise.
func (r *recorder) takePending() (connections map[string]Connection, tallies map[string]Source, alerts []*alert.Alert) {
	r.mu.Lock()
	defer r.mu.Unlock()
	connections = map[string]Connection{}
	tallies = map[string]Source{}
	for se := range r.pending {
		key, tally := r.findTally(se, tallies)
		if !se.keepTranscript {
			se.keepTranscript = tally.Connections < transcriptsMax || se.Action.Rank() > tally.Action.Rank()
		}
		if se.keepTranscript {
			connections[se.ID] = se.Connection
		} else if !se.counted {
			r.DroppedCount.Add(1)
		}
		tally.merge(se.tally())
		tallies[key] = tally
		se.counted = true
		if se.lastAlertedAction != se.Action {
			alerts = append(alerts, se.alert())
			se.lastAlertedAction = se.Action
		}
	}
	clear(r.pending)
	return connections, tallies, alerts
}

// tally returns the session's contribution to the tally of its source. The connection itself is counted only the first
// time.
func (se *session) tally() Source {
	s := Source{
		Address:   se.Source,
		First:     se.Began,
		Last:      se.Began,
		Action:    se.Action,
		Summary:   se.Summary,
		Honeypots: []string{se.Honeypot},
	}
	if !se.counted {
		s.Connections = 1
	}
	for _, l := range se.Lines {
		if l.Action == emulator.Login {
			s.Logins = append(s.Logins, summarize(l.Text))
		}
	}
	return s
}

// evictOldest deletes the oldest quarter of the transcripts.
func (r *recorder) evictOldest() error {
	var keys []string
	err := r.connections.Each(r.cfg.Site, "", func(it lwwstore.Item[Connection]) bool {
		keys = append(keys, it.Key)
		return true
	})
	// The keys sort newest first.
	return errors.Join(err, r.connections.Delete(keys[len(keys)*3/4:]...))
}

// Source is the tally of one source address's activity.
type Source struct {
	Address string `json:"address"`
	Asset   string `json:"asset,omitempty"`
	// Inside is set if the address belongs to the site, so its host may be compromised.
	Inside      bool      `json:"inside,omitempty" doc:"one of the site's own: it may have been taken over"`
	Connections int       `json:"touches"`
	First       time.Time `json:"first"`
	Last        time.Time `json:"last"`
	// Action is the most severe action that the source has attempted, and Summary describes it.
	Action    emulator.Action `json:"deed" enum:"connect,login,command,exploit,bridge"`
	Summary   string          `json:"gist,omitempty"`
	Honeypots []string        `json:"decoys"`
	// Logins is a sample of the logins that the source has tried.
	Logins []string `json:"logins,omitempty" doc:"some that it has tried"`
}

func (s *Source) merge(other Source) {
	if s.Connections == 0 || other.First.Before(s.First) {
		s.Address = other.Address
		s.First = other.First
	}
	s.Last = timeutil.Later(s.Last, other.Last)
	moreSevere := other.Action.Rank() > s.Action.Rank()
	fillsSummary := other.Action == s.Action && s.Summary == ""
	if moreSevere || fillsSummary {
		s.Action = other.Action
		s.Summary = other.Summary
	}
	s.Connections += other.Connections
	s.Honeypots = mergeSamples(s.Honeypots, other.Honeypots)
	s.Logins = mergeSamples(s.Logins, other.Logins)
}

// mergeSamples returns the first five distinct values of a and b, in sorted order.
func mergeSamples(a, b []string) []string {
	const limit = 5
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
	return all[:min(len(all), limit)]
}
