package integration

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"

	"fengsui/cascade/issue"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/rollingupgrade"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/schema"
)

func (n *simNode) signedScores() *lwwstore.Collection[string] {
	return lwwstore.NewCollection[string](n.node.Observations, lwwstore.Options{Name: "simulated", ReplicateUp: true})
}

// signedObserve writes an observation of n's site; the value "" deletes it.
func (n *simNode) signedObserve(key, value string) error {
	if value == "" {
		return n.signedScores().Delete(key)
	}
	return n.signedScores().Put(key, value)
}

// signedHolds checks that n holds exactly these observations of origin, and has refused nothing for its signature since
// it started.
func (n *simNode) signedHolds(origin string, want map[string]string) error {
	if refusal := n.node.tree.Signatures.LastRefusal(); refusal != "" {
		return fmt.Errorf("%s/%s: %s", n.cfg.Site, n.cfg.Node, refusal)
	}
	return n.signedHas(origin, want)
}

func (n *simNode) signedHas(origin string, want map[string]string) error {
	have := map[string]string{}
	err := n.signedScores().Each(identity.Site(origin), "", func(it lwwstore.Item[string]) bool {
		have[it.Key] = it.Value
		return true
	})
	if err == nil && !maps.Equal(have, want) {
		err = fmt.Errorf("%s/%s holds %v of %s, want %v", n.cfg.Site, n.cfg.Node, have, origin, want)
	}
	return err
}

// signedReplayAct has n fetch a signed act of the county from its parent, and send it back changed.
func (n *simNode) signedReplayAct(kind link.Kind, change func(*wire.Act)) {
	n.signedReplayTopic(kind, func(string) bool { return true }, change)
}

// signedReplayTopic is like signedReplayAct, for an act whose topic is wanted.
func (n *simNode) signedReplayTopic(kind link.Kind, isWanted func(topic string) bool, change func(*wire.Act)) {
	conn := wire.NewConn(sure(n.node.tree.Up.Open(n.s.t.Context(), kind)))
	err := conn.Write(&wire.ActsFrame{Body: &wire.ActsFrame_Hello{Hello: &wire.ActsHello{Version: wire.Version}}})
	var f wire.ActsFrame
	for err == nil && len(f.GetPage().GetActs()) == 0 {
		err = conn.ReadWithin(time.Minute, &f)
		if page := f.GetPage(); page != nil {
			page.Acts = slices.DeleteFunc(page.Acts, func(a *wire.Act) bool { return a.GetOrigin() != "440106" || !isWanted(a.GetTopic()) })
		}
	}
	if err != nil || len(f.GetPage().Acts[0].Proof) == 0 {
		n.s.t.Fatalf("no signed act: %v", err)
	}
	change(f.GetPage().Acts[0])
	err = conn.Write(&f)
	n.s.pass(time.Second)
	sure(0, errors.Join(err, conn.Close()))
}

// signedForgeObservation has n send its parent an observation in the county's name, with a proof or without one.
func (n *simNode) signedForgeObservation(proof []byte) {
	order, place, packed, at := binary.BigEndian, "simulated\x00440106\x00score", s2.Encode(nil, []byte(`"forged"`)),
		uint64(time.Now().UnixNano())
	b := order.AppendUint64(order.AppendUint64(nil, 0), 0)
	b = order.AppendUint16(order.AppendUint64(b, math.MaxUint64), 0)
	b = append(order.AppendUint64(order.AppendUint16(order.AppendUint64(b, 1), 1), at), 1)
	b = append(append(order.AppendUint32(order.AppendUint32(b, uint32(len(place))), uint32(len(packed))), place...),
		packed...)
	b = append(b, 0, 0, byte(len(proof)))
	if proof != nil {
		b = append(order.AppendUint64(b, at), proof...)
	}
	conn := sure(n.node.tree.Up.Open(n.s.t.Context(), link.KindObservations))
	sure(conn.Write(b))
	n.s.pass(time.Second)
	sure(0, conn.Close())
}

func TestSignedNothingUnsignedIsAcceptedInTheFirstMinute(t *testing.T) {
	bubble(t, func(s *sim) {
		founded := time.Now()
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		county.ready()
		county.wantOutput("enforce method", "machine")
		county.wantOutput("response block", "203.0.113.9 --reason notice", "203.0.113.9")
		province.awaitOutput("enforce list", "--site 440106", "203.0.113.9")
		province.awaitCase(county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"}))

		isOrder := func(topic string) bool { return strings.HasSuffix(topic, "order") }
		isCaseEvent := func(topic string) bool { return strings.HasSuffix(topic, "case") }
		// An act that the province holds already would be passed over, so the relay also changes it.
		strip := func(a *wire.Act) { a.Body, a.Proof = append(a.Body, ' '), nil }
		signatures := province.node.tree.Signatures
		for i, c := range []struct {
			name  string
			forge func()
		}{
			{"an order", func() { city.signedReplayTopic(link.KindCases, isOrder, strip) }},
			{"an observation", func() { city.signedForgeObservation(nil) }},
			{"a case event", func() { city.signedReplayTopic(link.KindCases, isCaseEvent, strip) }},
		} {
			c.forge()
			refusal := signatures.LastRefusal()
			if want := uint64(i + 1); signatures.Refused() != want || signatures.Unsigned() != want ||
				!strings.Contains(refusal, "of 440106 from 440100 was refused: it is unsigned") {
				t.Errorf("after %s: %d refused, %d unsigned, %q, want %d of each", c.name, signatures.Refused(),
					signatures.Unsigned(), refusal, want)
			}
		}
		if err := province.signedHas("440106", map[string]string{}); err != nil {
			t.Error(err)
		}
		if age := time.Since(founded); age > time.Minute {
			t.Errorf("the tree is %v old, want at most a minute", age)
		}
	})
}

// TestSignedALyingRelayIsCaught has a city lie about each kind of data. Altered records are caught in
// upload.TestADisputedLaneIsHalted, and altered policies, of which an upgrade order is one, in issue.TestVerifyRefuses.
func TestSignedALyingRelayIsCaught(t *testing.T) {
	bubble(t, func(s *sim) {
		d, ctx := newDelta(s), s.t.Context()
		d.delivers(d.province)
		ids, _ := d.county.courses()
		d.notes(d.county, ids["1"], triage.Note)
		d.agreeOn(ids["1"], "440106", d.province)
		d.province.awaitCase(d.county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"}))
		observe := func(value string) {
			sure(0, d.county.signedObserve("score", value))
			s.until("the observation", func() error {
				return d.province.signedHas("440106", map[string]string{"score": value})
			})
		}
		observe("61")
		signatures := d.province.node.tree.Signatures
		if err := d.province.signedHolds("440106",
			map[string]string{"score": "61"}); err != nil || signatures.Unsigned() > 0 {
			s.t.Fatalf("before any lie: %v, %d unsigned", err, signatures.Unsigned())
		}
		d.order(topology.Order{Verb: topology.BackUp, Site: "440100", Children: true, To: "440300"})
		d.province.shows("440300", "to know", func(s api.TopologySite) bool { return s.TopologyVersion == d.chartVersion() })

		var genuine []byte
		alter := func(a *wire.Act) { a.Body, genuine = append(a.Body, ' '), a.Proof }
		strip := func(a *wire.Act) { a.Body, a.Proof = append(a.Body, ' '), nil }
		for _, c := range []struct {
			name, says string
			lie        func()
		}{
			{"an altered act", "changed on the way", func() { d.home.signedReplayAct(link.KindActs, alter) }},
			{"a stripped act", "it is unsigned", func() { d.home.signedReplayAct(link.KindActs, strip) }},
			{"an altered case event", "changed on the way", func() { d.home.signedReplayAct(link.KindCases, alter) }},
			{"a stripped case event", "it is unsigned", func() { d.home.signedReplayAct(link.KindCases, strip) }},
			{"an altered observation", "changed on the way", func() { d.home.signedForgeObservation(genuine) }},
			{"a stripped observation", "it is unsigned", func() { d.home.signedForgeObservation(nil) }},
			{"an idle backup parent", "it is unsigned", func() { d.other.signedForgeObservation(nil) }},
		} {
			before := signatures.Refused()
			c.lie()
			findings := d.province.node.Health.Report(ctx).Findings
			f := findings[slices.IndexFunc(findings, func(f telemetry.Finding) bool { return f.Name == "signatures" })]
			if err := d.province.signedHas("440106", map[string]string{"score": "61"}); err != nil ||
				signatures.Refused() != before+1 || f.State != telemetry.Degraded ||
				!strings.Contains(f.Detail, c.says) {
				s.t.Errorf("%s: %d refused, health %+v, %v", c.name, signatures.Refused()-before, f, err)
			}
		}
		observe("62")
		d.notes(d.province, ids["1"], triage.Note)
		d.agreeOn(ids["1"], "440106 440000", d.province, d.county)

		chart := &topology.Document{Version: 9, Top: "440000"}
		d.refused(d.county.node.tree.Register.CommitTopology(ctx,
			sure(register.SignTopology(chart, d.home.node.Signer()))),
			"not by the topmost site")

		county := d.county.node
		orders := &rollingupgrade.Service{
			Site:   county.Site,
			Tree:   &county.Lineage,
			Ledger: county.Table(schema.TableIssue),
			Sealer: county.Cred.Sealer,
		}
		for i, n := range []*simNode{d.home, d.province} { // the city's is dated a day ahead
			s.pass(time.Second)
			body := fmt.Appendf(nil, `{"below":true,"id":%d}`, time.Now().AddDate(0, 0, 1-i).UnixNano())
			sure(n.node.tree.Publisher.Issue(ctx, issue.Draft{Kind: "upgrade", Name: "program", Body: body}))
			s.until("the upgrade order of "+n.cfg.Site, func() error {
				if o := sure(orders.StoredOrder()); o == nil || o.Issuer != n.cfg.Site {
					return errors.New("another counts")
				}
				return nil
			})
		}

		since := time.Now()
		draft := api.PolicyRequest{Kind: "ruleset", Name: "base", Body: []byte(noisyRule)}
		sure(d.home.node.policy.Rollouts().Check(ctx, api.PolicyCheckRequest{PolicyRequest: draft, DryRun: true}))
		s.until("the dry run in the county's audit", func() error {
			if lines := d.county.auditOf("440106",
				since); !strings.Contains(strings.Join(lines, "\n"), "440100/ruleset/base") {
				return fmt.Errorf("%q", lines)
			}
			return nil
		})
	})
}
