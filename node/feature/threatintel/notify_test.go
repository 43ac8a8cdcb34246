package threatintel

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
	"fengsui/node/soc/directory"
)

// emptySurroundings gives the cases engine a directory and an archive that hold nothing.
type emptySurroundings struct{}

func (emptySurroundings) Units(identity.Site, ...string) []cases.Unit { return nil }
func (emptySurroundings) Asset(identity.Site, string) cases.Asset     { return cases.Asset{} }
func (emptySurroundings) HasHolder(string) bool                       { return false }
func (emptySurroundings) Append(context.Context, [][]byte) error      { return nil }

func (emptySurroundings) Read(_ context.Context, from uint64, _ func(uint64, []byte) bool) (uint64, error) {
	return from, nil
}

// newSiteWithCases returns a site with the default plan, whose directory has the given assets.
func newSiteWithCases(t *testing.T, assets ...*directory.Asset) *site {
	s := newSite(t)
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	sealer := s.cfg.Docs.Sealer
	s.cfg.Directory = func() (*directory.View, error) { return &directory.View{Assets: assets}, nil }
	s.cfg.Cases = cases.New(cases.Config{
		Log:         &acts.Log{Site: s.cfg.Site, Ledger: table.Handle, Sealer: sealer, Logger: s.cfg.Logger, Lasting: true},
		Vault:       archive.New(filepath.Join(t.TempDir(), "cases.db"), emptySurroundings{}, sealer),
		Plans:       must(activeplan.Open("")),
		Directory:   emptySurroundings{},
		Jobs:        s.cfg.Jobs,
		WaitApplied: s.cfg.Docs.WaitApplied,
		ClockOffset: func() time.Duration { return 0 },
		Mask:        strings.Clone,
		Tree:        func() (cases.Tree, error) { return cases.Tree{Sites: []identity.Site{s.cfg.Site}}, nil },
	})
	t.Cleanup(func() { check(s.cfg.Cases.Vault.Close()) })
	return s
}

// draftAndList drafts the tickets that are due, and returns all tickets.
func (s *site) draftAndList() []cases.Row {
	must(s.draftTickets(s.t.Context(), s.view.Load()))
	return must(s.cfg.Cases.List(s.t.Context(), systemCaller, cases.Filter{Limit: 100})).Rows
}

func TestOnlyWhoRunsTheProductIsTold(t *testing.T) {
	s := newSiteWithCases(t,
		&directory.Asset{Name: "OA", IP: "10.0.0.8", Unit: "schools", Tags: []string{"WebLogic 12"}},
		&directory.Asset{Unit: "health", Tags: []string{"Linux", "Tomcat"}})
	s.decide(Add, "bad.example", claim.Profile{Platform: "Linux, WebLogic", Description: "反序列化"})
	s.decide(Add, "secret.example", claim.Profile{Platform: "WebLogic", TLP: claim.Red})
	s.take("cert", "ioc,platform\nfeed.example,WebLogic\nharmless.example,Tomcat", false)
	s.decide(Dismiss, "harmless.example", claim.Profile{Description: "ours"})
	s.draftAndList()
	tickets := s.draftAndList()
	if len(tickets) != 1 || tickets[0].Unit.ID != "schools" {
		t.Fatalf("got %+v, want one ticket, to the schools", tickets)
	}
	text := must(s.cfg.Cases.View(t.Context(), systemCaller, tickets[0].Number)).Text
	for word, want := range map[string]bool{
		"OA": true, "反序列化": true, "bad.example": true, "feed.example": true, "secret.example": false,
	} {
		if got := strings.Contains(text, word); got != want {
			t.Errorf("%q contains %q: got %t, want %t", text, word, got, want)
		}
	}
}

func TestIntelligenceReachesAUnitOnlyAfterAVerdict(t *testing.T) {
	s := newSiteWithCases(t, &directory.Asset{Name: "WebLogic", IP: "10.0.0.8", Unit: "schools"})
	s.decide(Add, "bad.example", claim.Profile{Platform: "WebLogic"})
	ctx, engine, number := t.Context(), s.cfg.Cases, s.draftAndList()[0].Number
	analyst, unit := systemCaller, cases.Caller{Units: []string{"schools"}}
	analyst.Name = "analyst"

	const form = "incident notice"
	fields := map[string]string{}
	for _, name := range must(engine.View(ctx, analyst, number)).Forms[0].Missing {
		fields[name] = "无"
	}
	for i := range must(engine.Edit(ctx, analyst, number, form, cases.Edit{Fields: fields})).Forms[0].Approvals {
		approval := must(engine.View(ctx, analyst, number)).Forms[0].Approvals[i]
		must(engine.Enter(ctx, analyst, number, approval.Offer.Entry))
	}
	send := cases.Entry{What: "notice sent"}
	if _, err := engine.Enter(ctx, analyst, number, send); !strings.Contains(fmt.Sprint(err), "not verified") {
		t.Errorf("sending without a verdict: got %v, want a refusal", err)
	}
	if _, err := engine.View(ctx, unit, number); err == nil {
		t.Error("got the draft as its unit, want an error")
	}

	verdict := cases.Entry{What: "assessed", Text: "属实", Attrs: map[string]string{"result": "passed"}}
	must(engine.Enter(ctx, analyst, number, verdict))
	must(engine.Enter(ctx, analyst, number, send))
	if got := must(engine.View(ctx, unit, number)).Text; !strings.Contains(got, "bad.example") {
		t.Errorf("the unit got %q, want the indicator", got)
	}
}

func TestTicketsAboutIntelligenceAreLimited(t *testing.T) {
	var assets []*directory.Asset
	for i := range maxUnsentTickets + 1 {
		assets = append(assets, &directory.Asset{Name: "WebLogic", Unit: fmt.Sprint("unit", i)})
	}
	s := newSiteWithCases(t, assets...)
	s.decide(Add, "bad.example", claim.Profile{Platform: "WebLogic"})
	s.draftAndList()
	if got := len(s.draftAndList()); got != maxUnsentTickets {
		t.Errorf("got %d tickets, want %d", got, maxUnsentTickets)
	}
}
