package feed

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/chinatime"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/storage/victorialogs"
	"fengsui/node/storage/victorialogs/child"
)

const engineArgument = "be-an-engine"

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == engineArgument {
		if err := child.Serve(os.Args[2:], os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// newFeedWithStore returns a feed whose event store holds a batch of alerts.
func newFeedWithStore(t *testing.T, alerts *event.Batch) *Feed {
	t.Helper()
	const node = "440100/n1"
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	self, err := os.Executable()
	check(err)
	store, err := victorialogs.New(victorialogs.Config{
		Node:    node,
		Dir:     t.TempDir(),
		Command: []string{self, engineArgument},
		MinFree: 1 << 20,
		Logger:  slog.New(slog.DiscardHandler),
	})
	check(err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- store.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		<-ended
	})
	check(store.Ready(t.Context()))
	check(store.Insert(t.Context(), event.ClassAlert, alerts))
	check(store.Flush(t.Context(), event.ClassAlert))
	return &Feed{Store: store, Node: node}
}

func TestTheStoreCountsEachGroupOnceADay(t *testing.T) {
	const rules = 200
	const day = 24 * time.Hour
	midnight := time.Now().Add(chinatime.Offset).Truncate(day).Add(-chinatime.Offset - day)
	var alerts event.Batch
	var e event.Event
	for _, site := range []string{"440106", "440111"} {
		for _, hour := range []time.Duration{-2, -1, 1, 2, 3} {
			for rule := range rules {
				e.Reset(alertcodec.KindAlert, midnight.Add(hour*time.Hour))
				e.Str(event.Site, site)
				e.Str(event.RuleID, strconv.Itoa(rule/2))
				e.Str(event.AlertEntity, []string{"", "pc1"}[rule%2])
				alerts.Add(&e)
			}
		}
	}
	f := newFeedWithStore(t, &alerts)

	for _, maxAlerts := range []uint64{maxAlertsPerCount, 170} {
		got, err := f.countInShares(t.Context(), "", midnight.Add(-day), time.Time{}, maxAlerts)
		if got != 4*rules || err != nil {
			t.Errorf("two sites on two days, in shares of %d: got %d, %v; want %d", maxAlerts, got, err, 4*rules)
		}
		got, err = f.countInShares(t.Context(), "440106!", midnight.Add(-time.Hour), midnight.Add(time.Hour), maxAlerts)
		if got != rules || err != nil {
			t.Errorf("one site's last hour of a day, in shares of %d: got %d, %v; want %d", maxAlerts, got, err, rules)
		}
	}
}
