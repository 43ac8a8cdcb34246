package sharing

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/intel/claim"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel"
	"fengsui/node/storage/docstore/docstoretest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// signer is a site's key and certificates.
type signer struct {
	*gmcrypto.PrivateKey
	chain []*identity.Certificate
}

func (s signer) Chain() (list [][]byte) {
	for _, c := range s.chain {
		list = append(list, c.Raw())
	}
	return list
}

func (s signer) child(site identity.Site) signer {
	key := must(gmcrypto.GenerateKey())
	cert := must(identity.IssueSite(s.PrivateKey, s.chain[0], site, "site", key.Public(), time.Now(), claim.Day))
	return signer{key, append([]*identity.Certificate{cert}, s.chain...)}
}

func (s signer) record(items ...item) []byte { return must(pack(s.chain[0].Site(), s, items))[0] }

func address(n int, version int64) item {
	c := must(claim.Parse("", fmt.Sprintf("203.0.113.%d", n)))
	c.Confidence, c.Seen = 90, time.Now()
	return item{
		ID:        indicatorKind.id(c.Key()),
		Version:   version,
		Indicator: &c,
		Evidence:  threatintel.Evidence{Basis: BasisManual},
	}
}

// province has two cities, an empty library, and a ledger into which tests put what has arrived.
type province struct {
	*leader
	Intel
	Ledger
	t       testing.TB
	root    signer
	origins []identity.Site
	records [][]byte
	alerts  int
}

func (*province) GuardFunc() func(*claim.Claim) string {
	return func(*claim.Claim) string { return "" }
}
func (*province) Sightings(string) []threatintel.Sighting { return nil }
func (*province) Changed() <-chan struct{}                { return nil }

func (p *province) Read(
	_ context.Context, _ wire.Class, from uint64, _ int, show func(identity.Site, []byte),
) (uint64, error) {
	for i := int(from) - 1; i < len(p.records); i++ {
		show(p.origins[i], p.records[i])
	}
	return uint64(len(p.records) + 1), nil
}

func newProvince(t testing.TB) *province {
	key, docs := must(gmcrypto.GenerateKey()), docstoretest.New(t)
	p := &province{
		t: t,
		root: signer{
			key,
			[]*identity.Certificate{
				must(identity.NewRoot(key, "440000", "top", time.Now().Add(-time.Hour), 365*claim.Day)),
			},
		},
	}
	p.leader = &leader{positions: map[string]uint64{}, lastInputs: map[string]any{}, Service: New(Config{
		Site:      "440000",
		Tree:      &topology.Lineage{},
		Docs:      docs,
		Decisions: OpenDecisions(docs),
		Intel:     p,
		Ledger:    p,
		Trust:     identity.NewTrust(p.root.chain[0]),
		Logger:    slog.New(slog.DiscardHandler),
		Raise:     func(*alert.Alert) { p.alerts++ },
		Children:  func() ([]identity.Site, error) { return []identity.Site{"440100", "440300"}, nil },
		Revoked:   func() ([]identity.Site, error) { return nil, nil },
	})}
	return p
}

// gets takes in a record, applies the rules, and returns the candidates.
func (p *province) gets(origin identity.Site, record []byte) CandidatePage {
	p.origins, p.records = append(p.origins, origin), append(p.records, record)
	must(0, p.collect(p.t.Context(), indicatorKind))
	must(0, p.applyRules(p.t.Context()))
	return must(p.Candidates(CandidateFilter{}))
}

func TestARelayThatAltersOrInventsIsCaught(t *testing.T) {
	p := newProvince(t)
	city := p.root.child("440100")
	genuine := city.child("440106").record(address(1, 1))
	var altered envelope
	must(0, json.Unmarshal(genuine, &altered))
	altered.Body = bytes.Replace(altered.Body, []byte(`"confidence":90`), []byte(`"confidence":99`), 1)
	forgeries := [][]byte{
		must(json.Marshal(altered)),
		must(pack("440106", city, []item{address(2, 1)}))[0],
		city.child("440111").record(address(3, 1)),
		newProvince(t).root.child("440106").record(address(4, 1)),
		[]byte("{}"),
	}
	for i, record := range forgeries {
		if got := p.gets("440106", record); got.Total != 0 ||
			got.Refused[0] != (RefusedReports{Child: "440100", Forged: i + 1}) || p.alerts != i+1 {
			t.Errorf("forgery %d: %+v, %d alerts", i, got, p.alerts)
		}
	}
	if got := p.gets("440106", genuine); got.Total != 1 {
		t.Errorf("the genuine record: %+v", got)
	}
}

func TestRepeatsAndReplaysChangeNothing(t *testing.T) {
	p := newProvince(t)
	city := p.root.child("440100")
	first := city.record(address(1, 1))
	p.gets("440100", first)
	if got := p.gets("440100", first); got.Total != 1 || len(got.Rows[0].Reports) != 1 {
		t.Errorf("sent twice: %+v", got)
	}
	p.gets("440100", city.record(item{ID: address(1, 0).ID, Version: 2, Withdrawn: true}))
	if got := p.gets("440100", first); got.Total != 0 {
		t.Errorf("replayed after its withdrawal: %+v", got)
	}
}

func TestACityIsOneWitnessAlsoForACountyThatHasMovedAway(t *testing.T) {
	p := newProvince(t)
	must(0, p.SetRules(t.Context(), SharingRules{Sites: 2}))
	p.cfg.Tree.Set(&topology.Document{
		Top:    "440000",
		Places: map[identity.Site]topology.Place{"440106": {Parent: "440300"}},
	})
	city, loud := p.root.child("440100"), address(1, 1)
	loud.Indicator.Severity, loud.Indicator.Confidence = 1, 100
	for _, invented := range []identity.Site{"440106", "440198", "440199"} {
		if c := p.gets(invented,
			city.child(invented).record(loud)).Rows[0]; c.State != StateNew || c.IndependentReporters != 1 {
			t.Errorf("%s: %+v", invented, c)
		}
	}
	p.gets("440300", p.root.child("440300").record(address(1, 1)))
	if list, _, _ := p.cfg.Decisions.Indicators(); len(list) != 1 || list[0].AlertOnly || list[0].Severity != 2 ||
		list[0].Confidence != 90 {
		t.Errorf("adopted: %+v", list)
	}
}

func TestAFloodCostsOnlyTheFlooder(t *testing.T) {
	small := indicatorKind
	small.perCounty, small.perChild = 3, 8
	p := newProvince(t)
	in, n := must(p.newIntake(small, nil)), 0
	send := func(origin identity.Site, count int) (taken int) {
		for range count {
			if n++; in.addItem(origin, address(n, 1)) {
				taken++
			}
		}
		return taken
	}
	got := fmt.Sprint(send("440106", 9), send("44010601", 9), send("440111", 2), send("440198", 9), send("440199", 9),
		send("440305", 3))
	if got != "3 0 2 3 0 3" {
		t.Errorf("taken of a county, a site below it, its sister, two invented ones and a county of another city: %s",
			got)
	}
	in.addItem("440106", item{ID: address(1, 0).ID, Version: 2, Withdrawn: true})
	must(0, p.commit(t.Context(), "", "", in.changes()))
	if in = must(p.newIntake(small, nil)); send("440106", 2) != 1 {
		t.Error("a withdrawal makes room for one")
	}
}

func FuzzItem(f *testing.F) {
	f.Add(must(json.Marshal(address(1, 1))))
	f.Add(must(json.Marshal(item{
		ID:      lessonKind.id("440106-1"),
		Version: 1,
		Lesson:  &Lesson{Case: "440106-1", Advice: "备份"},
	})))
	f.Fuzz(func(t *testing.T, text []byte) {
		if _, err := unpack("440106", identity.NewTrust(), text); err == nil {
			t.Error("believed without a root of trust")
		}
		for _, k := range []kind{indicatorKind, lessonKind} {
			var it item
			if json.Unmarshal(text, &it) == nil && it.check(k, "440106") == nil && !it.Withdrawn &&
				(it.ID != k.id(it.key()) || it.Indicator != nil && it.Indicator.TLP == claim.Red) {
				t.Errorf("accepted: %s", text)
			}
		}
	})
}
