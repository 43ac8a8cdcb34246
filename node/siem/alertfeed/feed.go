package alertfeed

import (
	"context"
	"slices"
	"sync"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/node/api/alertview"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
)

// Alert is an alert of the ledger. It is valid only during the call that receives it. Its texts and its metadata may
// be kept, but are shared with other followers and must not be changed.
type Alert struct {
	alertview.Alert
	Number uint64 // identifies the alert in this ledger; see [records.NumberOf]

	batch   *journal.Entry
	decoded *alertcodec.Decoded
}

// FillEvent fills e with the alert, in the form in which the event store keeps it.
func (a *Alert) FillEvent(e *event.Event) { a.decoded.FillEvent(e, a.Origin, a.batch.Class) }

// Feed is the one reader of a node's alerts.
type Feed struct {
	reader *records.Reader
	window window

	mu        sync.Mutex
	followers []*Follower
}

// New returns the feed of a ledger.
func New(reader *records.Reader) *Feed {
	return &Feed{reader: reader, window: window{maxBytes: maxWindowBytes}}
}

// Follow adds a follower. Its lag is a fault while isDue returns true, such as on the leader. A follower that reads
// only when it is asked for something passes nil.
func (f *Feed) Follow(name string, isDue func() bool) *Follower {
	follower := &Follower{name: name, isDue: isDue, feed: f, hurry: make(chan struct{}, 1)}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.followers = append(f.followers, follower)
	return follower
}

// Always is the argument of [Feed.Follow] for a follower that runs on every node.
func Always() bool { return true }

// ListLags returns the lag of each follower that is due.
func (f *Feed) ListLags() (lags []Lag) {
	f.mu.Lock()
	followers := slices.Clone(f.followers)
	f.mu.Unlock()
	end, err := f.reader.EndPosition()
	if err != nil { // the ledger's own health check reports that
		return nil
	}
	for _, follower := range followers {
		if lag, isDue := follower.measureLag(end); isDue {
			lags = append(lags, lag)
		}
	}
	return lags
}

func (f *Feed) read(ctx context.Context, span records.Span, visit func(*Alert)) (records.Portion, error) {
	var a Alert
	return f.reader.ReadBatches(ctx, span, func(e *journal.Entry, first, end int) error {
		alerts, err := f.window.load(e, f.reader.DecodeBatch)
		if alerts == nil {
			return err
		}
		a.batch = e
		for step := range end - first {
			i := first + step
			if span.Backward {
				i = end - 1 - step
			}
			a.decoded = &alerts[i]
			if a.decoded.IsZero() {
				continue
			}
			a.Number = records.NumberOf(e, i)
			records.FillView(&a.Alert, a.decoded, e, e.First+uint64(i))
			visit(&a)
		}
		return nil
	})
}
