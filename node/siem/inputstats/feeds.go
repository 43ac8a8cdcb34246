package inputstats

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"fengsui/capture/asset"
	"fengsui/capture/zone"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/siem/collector"
)

const (
	sampleInterval = 10 * time.Second
	samplesMax     = 60 // samples kept for each feed; inputs limit their senders, so the feeds are bounded too
	// silentAfter is how long a capture source may go without packets before it counts as silent. For a sender of logs,
	// the collector decides that from the sender's usual interval.
	silentAfter = 5 * time.Minute
)

// Watch keeps the recent history of a node's feeds. A feed is a capture source, a sender of logs, or a log input that
// has no senders.
type Watch struct {
	Sources   func() []api.CaptureStatus
	Inputs    func() []api.InputStatus
	Zones     *zone.Table     // may be nil
	ZoneNames []string        // zone names, in display order
	Assets    asset.Directory // may be nil
	// SilentSources names the capture sources that the node reports as being without traffic. It may be nil.
	SilentSources func() []string

	mu        sync.Mutex
	histories map[string]history
}

type history struct {
	totals    []api.FeedSample // samples of the feed's cumulative counters, oldest first
	changedAt time.Time        // when the totals last changed, or were first seen
}

// Run takes samples until ctx ends.
func (w *Watch) Run(ctx context.Context) error {
	w.sample()
	for task.Tick(ctx, sampleInterval) {
		w.sample()
	}
	return nil
}

// sample appends the current counters of each feed to its history, and forgets the feeds that no longer exist.
func (w *Watch) sample() {
	list, _ := w.currentFeeds()
	w.mu.Lock()
	defer w.mu.Unlock()
	next := make(map[string]history, len(list))
	for _, f := range list {
		h := w.histories[f.ID]
		if n := len(h.totals); n == 0 || totalItems(f.Total) != totalItems(h.totals[n-1]) {
			h.changedAt = f.Total.At
		}
		h.totals = append(h.totals[max(0, len(h.totals)-samplesMax):], f.Total)
		next[f.ID] = h
	}
	w.histories = next
}

// currentFeeds lists the feeds with their current counters. omitted is the number of senders that the inputs count but
// do not list.
func (w *Watch) currentFeeds() (list []api.Feed, omitted int) {
	now := time.Now()
	// feedStates maps the state of a source or input to the state of a feed. The feed state "well" means healthy.
	feedStates := map[string]string{"running": "well", "done": "done", "standby": "waiting"}
	for _, s := range w.Sources() {
		list = append(list, api.Feed{
			ID:    "capture:" + s.Name,
			Kind:  "capture",
			Name:  s.Name,
			State: cmp.Or(feedStates[s.State], "failed"),
			Error: s.Error,
			Total: api.FeedSample{At: now, Read: s.Packets, Lost: s.Dropped},
		})
	}
	for _, in := range w.Inputs() {
		omitted += max(0, in.SenderCount-len(in.Senders))
		inputFeed := api.Feed{
			ID:    "input:" + in.Name,
			Kind:  in.Type,
			Name:  in.Name,
			Input: in.Name,
			State: cmp.Or(feedStates[in.State], in.State),
			Error: in.Error,
		}
		inputFeed.Total.At = now
		lenBeforeSenders := len(list)
		for _, s := range in.Senders {
			// Skip the pseudo-sender that holds the totals of the senders that the input has forgotten.
			if s.Name != collector.Gone {
				list = append(list, w.senderFeed(inputFeed, s))
			}
		}
		for _, s := range in.Silent {
			f := w.senderFeed(inputFeed, s)
			f.State = "silent"
			list = append(list, f)
		}
		// An input is listed itself only if it has no senders, and it is then waiting for one.
		if inputFeed.State == "well" {
			inputFeed.State = "waiting"
		}
		if len(list) == lenBeforeSenders {
			list = append(list, inputFeed)
		}
	}
	return list, omitted
}

// senderFeed returns the feed of sender s. f is the feed of the sender's input, and serves as a template.
func (w *Watch) senderFeed(f api.Feed, s api.SenderStatus) api.Feed {
	f.ID = f.ID + ":" + s.Name
	f.Name = cmp.Or(s.Name, f.Name)
	f.Last = s.Last
	// Lines counts all lines received. It includes the lines that could not be parsed (Unparsed) and the lines that
	// were dropped (Shed).
	f.Total.Read = saturatingSub(s.Lines, s.Unparsed+s.Shed)
	f.Total.Unparsed = s.Unparsed
	f.Total.Lost = s.Shed
	for _, m := range s.Malformed {
		m.Sample = "" // omit the raw input, because viewing it requires a separate permission
		f.Malformed = append(f.Malformed, m)
	}
	addr, err := netip.ParseAddr(s.Name)
	if err != nil { // the sender is a file, a topic or a host name
		return f
	}
	if z := w.Zones.Find(addr, 0 /* no VLAN */, 0 /* no VNI */); z != nil {
		f.Zone = z.Name
	}
	if w.Assets != nil {
		a, _ := w.Assets.Find(addr)
		f.Asset = a.Name
	}
	return f
}

// Feeds returns the current state of all feeds. The feed with the given id includes its samples.
func (w *Watch) Feeds(id string) api.Feeds {
	var silent []string
	if w.SilentSources != nil {
		silent = w.SilentSources()
	}
	list, omitted := w.currentFeeds()
	out := api.Feeds{
		Zones:           append([]string{}, w.ZoneNames...),
		Step:            sampleInterval,
		Feeds:           []api.Feed{},
		UnlistedSenders: omitted,
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, f := range list {
		h := w.histories[f.ID]
		h.setRateAndState(&f)
		switch isRunningCapture := f.Input == "" && f.State == "well"; {
		case isRunningCapture && slices.Contains(silent, f.Name):
			f.State = "silent"
		case isRunningCapture && totalItems(f.Total) == 0:
			f.State = "waiting"
		}
		if f.ID == id {
			for i := 1; i < len(h.totals); i++ {
				f.Samples = append(f.Samples, sampleDelta(h.totals[i-1], h.totals[i]))
			}
		}
		out.Feeds = append(out.Feeds, f)
	}
	slices.SortFunc(out.Feeds, func(a, b api.Feed) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

// setRateAndState sets the feed's rate over the last minute. It changes a healthy state to "losing" if data was lost in
// that time, or to "silent" for a capture source without recent packets.
func (h history) setRateAndState(f *api.Feed) {
	if len(h.totals) == 0 {
		return
	}
	const samplesPerMinute = int(time.Minute / sampleInterval)
	newest := len(h.totals) - 1
	minuteAgo := h.totals[max(0, newest-samplesPerMinute)]
	recent := sampleDelta(minuteAgo, f.Total)
	f.Rate = float64(totalItems(recent)) / max(1, f.Total.At.Sub(minuteAgo.At).Seconds())
	if f.State != "well" {
		return
	}
	// Last is when data last arrived. A capture source does not report it, so use the last change of the counters.
	if f.Last.IsZero() {
		f.Last = h.changedAt
	}
	switch {
	case recent.Lost > 0:
		f.State = "losing"
	// Only capture sources have no Input.
	case f.Input == "" && totalItems(recent) == 0 && time.Since(f.Last) > silentAfter:
		f.State = "silent"
	}
}

func sampleDelta(a, b api.FeedSample) api.FeedSample {
	return api.FeedSample{
		At:       b.At,
		Read:     saturatingSub(b.Read, a.Read),
		Unparsed: saturatingSub(b.Unparsed, a.Unparsed),
		Lost:     saturatingSub(b.Lost, a.Lost),
	}
}

// saturatingSub returns a-b, or zero if b is larger, because a reopened source restarts its counters.
func saturatingSub(a, b uint64) uint64 { return a - min(a, b) }

func totalItems(s api.FeedSample) uint64 { return s.Read + s.Unparsed + s.Lost }
