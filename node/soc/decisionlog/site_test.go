package decisionlog

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/acts/actlog"
	"fengsui/cascade/cascadetest"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	province, city, county = "440000", "440100", "440106"

	smallQuota = 32 << 10
	hostTopic  = "host"
)

var host = acts.Case{Topic: hostTopic, Home: county, Key: "pc5"}

// testSite is a site with both logs. Using only expiring makes it a site of an earlier release.
type testSite struct {
	*Log
	t          *testing.T
	expiring   *acts.Log
	neighbours []identity.Site
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// advance moves the simulated clock.
func advance(d time.Duration) { <-time.After(d) }

func newTestSite(t *testing.T, code identity.Site, historyBytes uint64) *testSite {
	open := func(kinds []uint16, table fsm.Table) *acts.Log {
		return &acts.Log{
			Site:   code,
			Ledger: fsmtest.OpenTable(t, fsm.Spec{Name: "acts", Kinds: kinds, Table: table}).Handle,
			Sealer: must(gmcrypto.NewSealer(fmt.Appendf(nil, "%16s", code))),
			Logger: slog.New(slog.DiscardHandler),
		}
	}
	s := &testSite{t: t, expiring: open(acts.Kinds(), acts.NewTableWithQuota(historyBytes))}
	s.expiring.QuotaBytes = historyBytes
	s.Log = &Log{
		Lasting:    open(acts.LastingKinds(), acts.NewLastingTable()),
		Neighbours: func() ([]identity.Site, error) { return s.neighbours, nil },
	}
	s.Lasting.Lasting = true
	s.History = &History{Expiring: s.expiring}
	return s
}

// joinParent links both logs to those of a parent, and returns a function that ends the links.
func (s *testSite) joinParent(parent *testSite) (leave func()) {
	s.neighbours = append(s.neighbours, parent.Lasting.Site)
	parent.neighbours = append(parent.neighbours, s.Lasting.Site)
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	for below, above := range map[*acts.Log]*acts.Log{s.expiring: parent.expiring, s.Lasting: parent.Lasting} {
		link := cascadetest.NewLink(func(ctx context.Context, c net.Conn) error {
			return above.Serve(ctx, c, identity.Peer{Site: below.Site})
		})
		running.Go(func() {
			defer link.Close()
			below.Uplink(ctx, above.Site, link.Open)
		})
	}
	leave = func() {
		cancel()
		running.Wait()
	}
	s.t.Cleanup(leave)
	return leave
}

func draftDecision(log actlog.Log, text string) acts.Draft {
	return acts.Draft{
		Case: host, Seen: must(log.Read(host))[0], Body: []byte(text), Expires: time.Now().Add(time.Hour), Stands: true,
	}
}

func decideOnHost(t *testing.T, log actlog.Log, text string) {
	must(log.Append(t.Context(), text, draftDecision(log, text)))
	advance(time.Second)
}

// draftClosings returns drafts like those with which triage closes groups of one day.
func draftClosings(first, count int) (drafts []acts.Draft) {
	expires := time.Now().Add(400 * 24 * time.Hour)
	for i := first; i < first+count; i++ {
		digest := gmcrypto.SM3(fmt.Append(nil, i))
		lastAlert := time.Now().Add(time.Duration(i) * 1234567 * time.Microsecond).Format(time.RFC3339Nano)
		drafts = append(drafts, acts.Draft{
			Case:      acts.Case{Topic: "triage", Home: county, Key: fmt.Sprintf("20270101-%x", digest[:10])},
			Body:      fmt.Appendf(nil, `{"verb":"close","by":{"site":"440106","name":"chen"},"up_to":%q,"count":1}`, lastAlert),
			Expires:   expires,
			MayBundle: true,
		})
	}
	return drafts
}

func (s *testSite) overflowHistory() {
	drafts := draftClosings(0, 200)
	for i := range drafts {
		drafts[i].Unjudged = true
	}
	must(s.expiring.Append(s.t.Context(), "close", drafts...))
	advance(time.Second)
}

func expectDecisions(t *testing.T, log actlog.Log, want string) {
	t.Helper()
	var texts []string
	for _, a := range must(log.Read(host))[0] {
		texts = append(texts, fmt.Sprintf("%s@%s", a.Body, a.Origin))
	}
	if got := strings.Join(texts, " "); got != want {
		t.Errorf("the decisions are %q, want %q", got, want)
	}
}
