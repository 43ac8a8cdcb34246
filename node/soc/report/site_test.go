package report

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/cascadetest"
	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/link/linktest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/user/signature"
	"fengsui/node/auth/user/signature/signaturetest"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore/docstoretest"
)

const city, county, silent = "440100", "440106", "440111"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func staff(name string) Caller {
	return Caller{
		Caller: cases.Caller{Person: cases.Person{Name: name}, Staff: true, CanSign: true},
		Leader: name == "leader",
	}
}

func spec() fsm.Spec { return fsm.Spec{Name: "reports", Kinds: Kinds(), Table: NewTable()} }

// counter counts the given cases, and alerts of which one county tells nothing.
func counter(code identity.Site, rows *[]cases.Row) *stats.Counter {
	return &stats.Counter{
		Site: code, RetentionDays: func() int { return 200 },
		EachOpenVulnerability: func(func(identity.Site, string, int)) error { return nil },
		Score:                 func(context.Context, string) (*int, error) { return nil, nil },
		Sites: func() ([]stats.Site, error) {
			return []stats.Site{
				{Code: city, Name: "广州市"},
				{Code: county, Parent: city, Name: "天河区"},
				{Code: silent, Parent: city, Name: "白云区"},
			}, nil
		},
		Query: func(_ context.Context, q *wire.Query) (*query.Answer, error) {
			return &query.Answer{Matched: 1234, Sites: []*wire.SiteAnswer{
				{Site: city, Matched: 34, Completeness: wire.Answered},
				{Site: county, Matched: 1200, Completeness: wire.Answered},
				{Site: silent, Completeness: wire.Offline},
			}}, q.Check()
		},
		Cases: func(_ context.Context, _ cases.Caller, _ cases.Filter, each func(*cases.Row) bool) error {
			for _, r := range *rows {
				each(&r)
			}
			return nil
		},
	}
}

type site struct {
	*Service
	t    *testing.T
	rows []cases.Row
}

func newSite(t *testing.T, code identity.Site, ca, root *linktest.CA) *site {
	s, sealer := &site{t: t}, must(gmcrypto.NewSealer(fmt.Appendf(nil, "%16s", code)))
	post := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	s.Service = &Service{
		Counter: counter(code, &s.rows),
		Ledger:  fsmtest.OpenTable(t, spec()).Handle,
		Sealer:  sealer,
		Trust:   identity.NewTrust(root.Chain[0]),
		ActLog: &acts.Log{
			Site:    code,
			Ledger:  post.Handle,
			Sealer:  sealer,
			Logger:  slog.New(slog.DiscardHandler),
			Lasting: true,
		},
		Registers:   &registers{},
		Staff:       func() ([]Caller, error) { return []Caller{staff("chen"), staff("luo"), staff("leader")}, nil },
		WaitApplied: func(context.Context) {},
		OnIssued:    func(context.Context, Caller, Head) {},
		Mask:        strings.NewReplacer("13800138000", "138****8000").Replace,
		Units: func() []cases.Unit {
			return []cases.Unit{{ID: "health", Name: "卫健局"}, {ID: "education", Name: "教育局"}}
		},
		Sign: func(_ context.Context, what signature.Statement) (*signature.Signature, error) {
			return signaturetest.Site{CA: ca}.SignAsPerson(what)
		},
	}
	s.Documents = docstoretest.New(t)
	s.IndicatorSettings = OpenIndicatorSettings(s.Documents)
	s.Correlate = func([]*triage.Group) ([]triage.Attack, error) { return nil, nil }
	s.ListVulnerabilities = func(string) ([]Vulnerability, error) { return nil, nil }
	return s
}

// inTree runs a test with a city and a county below it.
func inTree(t *testing.T, f func(t *testing.T, above, below *site)) {
	must(gmcrypto.GenerateKey()) // the library makes a channel at its first use, which must not belong to one bubble
	synctest.Test(t, func(t *testing.T) {
		root := linktest.Root(t, city)
		above, below := newSite(t, city, root, root), newSite(t, county, root.Child(t, county), root)
		line := cascadetest.NewLink(func(ctx context.Context, c net.Conn) error {
			return above.ActLog.Serve(ctx, c, identity.Peer{Site: county})
		})
		var running sync.WaitGroup
		running.Go(func() { _ = below.ActLog.Uplink(t.Context(), city, line.Open) })
		t.Cleanup(func() { line.Close(); running.Wait() })
		f(t, above, below)
	})
}

func settle() { <-time.After(10 * time.Second) }

func (s *site) draft() View {
	id := must(s.Begin(s.t.Context(), staff("chen"), stats.Month)).ID
	return must(s.Write(s.t.Context(), staff("chen"), id, "next", Edit{Body: "复盘 {事件} 起事件，联系 13800138000。"}))
}

// act takes an action on a report as it was seen, and wants it refused with some words, or not at all.
func (s *site) act(who Caller, seen View, action, refused string) View {
	s.t.Helper()
	v, err := s.Act(s.t.Context(), who, seen.ID, Request{
		Action:  action,
		Digest:  seen.Digest,
		Reason:  "数字有误",
		ToUnits: true,
	})
	if (err == nil) != (refused == "") || !strings.Contains(fmt.Sprint(err), refused) {
		s.t.Fatalf("%s by %s: %v, want %q", action, who.Name, err, refused)
	}
	return v
}

func (s *site) issue() View {
	return s.act(staff("leader"), s.act(staff("luo"), s.act(staff("chen"), s.draft(), Submit, ""), Review, ""), Issue,
		"")
}

// many returns incidents and open tickets of 300 units.
func many(n int) (rows []cases.Row) {
	for i := range n {
		rows = append(rows, cases.Row{
			Number: fmt.Sprintf("440106-2026-%04d", i),
			Kind:   []cases.Kind{cases.KindIncident, cases.KindTicket}[i%2],
			Site:   county,
			Title:  fmt.Sprintf("服务器被植入网页后门 %x", gmcrypto.SM3(fmt.Append(nil, i))),
			Unit:   cases.Unit{Name: fmt.Sprintf("第%d局", i%300)},
		})
	}
	return rows
}
