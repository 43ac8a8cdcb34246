package honeypot

import (
	"errors"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/storage/lwwstore"
)

const (
	flushInterval = 500 * time.Millisecond
	pendingMax    = 2000
	// per source and day, except for more severe actions, so that a flood cannot evict other sources
	transcriptsMax = 100
)

// recorder collects updates of sessions and writes them in batches.
type recorder struct {
	*Service
	failing bool

	mu      sync.Mutex
	pending map[*session]bool
}

func (r *recorder) begin(v *session) { r.change(v, func() {}) }

func (r *recorder) add(v *session, l emulator.Line) { r.change(v, func() { v.add(l) }) }

func (r *recorder) end(v *session) {
	r.ConnectionCount.Add(1)
	r.change(v, func() { v.Ended = time.Now() })
}

func (r *recorder) change(v *session, change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
	if r.pending == nil {
		r.pending = map[*session]bool{}
	}
	if len(r.pending) < pendingMax || v.counted || r.pending[v] {
		r.pending[v] = true
	} else if !v.Ended.IsZero() {
		r.Shed.Add(1)
		r.cfg.Raise(v.alert())
	}
}

// flush stores the pending transcripts and tallies. It then raises an alert for each session that is new or has reached
// a more severe action, without waiting for the session to end.
func (r *recorder) flush() {
	connections, tallies, alerts := r.takePending()
	if len(tallies) == 0 {
		return
	}
	err := r.connections.PutAll(connections)
	if errors.Is(err, lwwstore.ErrFull) {
		err = errors.Join(r.evictOldest(), r.connections.PutAll(connections))
	}
	if err = errors.Join(err, r.tallies.PutAll(tallies)); err != nil {
		r.Shed.Add(uint64(len(alerts)))
		if !r.failing {
			r.cfg.Logger.Warn("honeypot connections raise alerts, but not all of them are stored", "error", err)
		}
	}
	r.failing = err != nil
	for _, a := range alerts {
		r.cfg.Raise(a)
	}
}

func (r *recorder) takePending() (connections map[string]Connection, tallies map[string]Source, alerts []*alert.Alert) {
	r.mu.Lock()
	defer r.mu.Unlock()
	connections = map[string]Connection{}
	tallies = map[string]Source{}
	for v := range r.pending {
		key := dateOf(v.Began) + "/" + r.cfg.Node + "/" + v.Source // includes the node, so that each key has one writer
		tally, known := tallies[key]
		if !known {
			tally, _, _ = r.tallies.Get(r.cfg.Site, key) // a failing store is reported by the write
		}
		v.stored = v.stored || tally.Connections < transcriptsMax || v.Action.Rank() > tally.Action.Rank()
		if v.stored {
			connections[v.ID] = v.Connection
		} else if !v.counted {
			r.Shed.Add(1)
		}
		tally.merge(v.tally())
		tallies[key], v.counted = tally, true
		if v.alerted != v.Action {
			alerts = append(alerts, v.alert())
			v.alerted = v.Action
		}
	}
	clear(r.pending)
	return connections, tallies, alerts
}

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
	return errors.Join(err, r.connections.Delete(keys[len(keys)*3/4:]...))
}

// Source is the tally of one source address's activity.
type Source struct {
	Address     string          `json:"address"`
	Asset       string          `json:"asset,omitempty"`
	Inside      bool            `json:"inside,omitempty" doc:"one of the site's own: it may have been taken over"`
	Connections int             `json:"touches"`
	First       time.Time       `json:"first"`
	Last        time.Time       `json:"last"`
	Action      emulator.Action `json:"deed" enum:"connect,login,command,exploit,bridge"`
	Summary     string          `json:"gist,omitempty"`
	Honeypots   []string        `json:"decoys"`
	Logins      []string        `json:"logins,omitempty" doc:"some that it has tried"`
}

func (s *Source) merge(o Source) {
	if s.Connections == 0 || o.First.Before(s.First) {
		s.Address, s.First = o.Address, o.First
	}
	if o.Last.After(s.Last) {
		s.Last = o.Last
	}
	if o.Action.Rank() > s.Action.Rank() || o.Action == s.Action && s.Summary == "" {
		s.Action, s.Summary = o.Action, o.Summary
	}
	s.Connections, s.Honeypots, s.Logins = s.Connections+o.Connections, mergeSamples(s.Honeypots, o.Honeypots),
		mergeSamples(s.Logins, o.Logins)
}

func mergeSamples(a, b []string) []string {
	const limit = 5
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
	return all[:min(len(all), limit)]
}
