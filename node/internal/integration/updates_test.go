package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/signature"
	"fengsui/deploy/bundle"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/feature/updates"
)

// vendorRules is an edition of a vendor's rule set.
func vendorRules(rev int, sids ...int) (text string) {
	for _, sid := range sids {
		text += fmt.Sprintf("alert tcp any any -> any any (msg:\"vendor\"; content:\"attack%d\"; classtype:misc-attack; sid:%[1]d; rev:%d;)\n",
			sid, rev)
	}
	return text
}

// runs waits until a node's engine has these signatures, each as sid:rev/priority.
func (n *simNode) runs(want string) {
	n.s.t.Helper()
	n.s.until(n.cfg.Site+" to run "+want, func() error {
		book := n.node.detection.Rules
		book.Mu.Lock()
		defer book.Mu.Unlock()
		var have []string
		if book.Rules != nil {
			book.Rules.Rules(func(m *signature.Meta) {
				have = append(have, fmt.Sprintf("%d:%d/%d", m.SID, m.Rev, m.Priority))
			})
		}
		slices.Sort(have)
		return sameText(strings.Join(have, " "), want, nil)
	})
}

func TestAnUpdateKeepsADisabledRuleDisabled(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		key := sure(gmcrypto.GenerateKey())
		if err := city.node.updates().Service.Trust(ctx,
			updates.UpdateKey{Fingerprint: key.Public().Fingerprint().String()}, true); err != nil {
			t.Fatal(err)
		}
		update := func(rules string) updates.UpdateResult {
			s.pass(time.Second)
			data := sure(bundle.MakeUpdate([]bundle.UpdateFile{{Name: "ruleset/et-open", Content: []byte(rules)}},
				time.Now(), key))
			return sure(city.node.updates().Service.Import(ctx, updates.UpdatePackage{Content: data}))[0]
		}
		plan := &api.RolloutPlan{
			Canaries:          []string{"440106"},
			ObservationPeriod: 2 * time.Second,
			Limits:            map[string]float64{"cpu": 1e6},
		}
		s.until("the county in the tree", func() error {
			return city.node.updates().Service.Set(ctx, "et-open", updates.UpdateSettings{Rollout: plan}, false)
		})
		if r := update(vendorRules(1, 1, 2, 3)); r.State != "updated" || !r.Staged {
			t.Fatalf("%+v", r)
		}
		county.runs("1:1/2 2:1/2 3:1/2")
		city.runs("1:1/2 2:1/2 3:1/2")

		sure(city.node.policy.Editor.ChangeOverrides(ctx, api.OverrideRequest{Add: []string{"disable 1", "disable 2"}}))
		county.runs("3:1/2")
		own := sure(county.node.policy.Editor.ChangeOverrides(ctx,
			api.OverrideRequest{Add: []string{"enable 2", "level 3 low"}}))
		if len(own.Added) != 2 || own.Added[1].Matched != 1 {
			t.Errorf("%+v", own)
		}
		county.runs("2:1/2 3:1/3")

		r := update(vendorRules(2, 1, 2, 3, 4) + "alert tcp any any -> any any (no_such_keyword; sid:5;)\n")
		if r.State != "updated" || r.Entries != 4 || r.Skipped == nil || r.Skipped.Count != 1 {
			t.Fatalf("%+v", r)
		}
		county.runs("2:2/2 3:2/3 4:2/2")
		city.runs("3:2/2 4:2/2")
		if found := sure(county.node.policy.Editor.Rules(ctx, api.RuleFilter{SID: 1})).Rules[0]; !found.Off ||
			found.Commented || found.Overrides[0].Issuer != "440100" {
			t.Errorf("%+v", found)
		}

		// What a site above makes mandatory wins, also after a restart.
		sure(city.node.policy.Issue(ctx, api.PolicyRequest{
			Kind:  "overrides",
			Name:  "order",
			Body:  []byte("level 3 high\n"),
			Terms: api.PolicyTerms{Binding: "mandatory"},
		}))
		county.runs("2:2/2 3:2/1 4:2/2")
		county.off()
		county.on()
		county.runs("2:2/2 3:2/1 4:2/2")

		if r := update(vendorRules(3, 1, 2)); r.Failure != "shrunk" {
			t.Errorf("%+v", r)
		}
		s.until("the alert", func() error {
			page, err := city.node.records.Reader.Alerts(ctx, api.AlertFilter{Limit: 10})
			return sameText(slices.ContainsFunc(page.Alerts, func(a api.Alert) bool {
				return a.Rule == "update-failed"
			}), "true", err)
		})
		city.runs("3:2/1 4:2/2")
	})
}

func TestOverridesApplyToBuiltinRules(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx, n := s.t.Context(), s.add("440100", "n1", "")
		n.ready()
		sure(n.node.detection.Builtin.Switch(ctx, api.BuiltinSwitch{On: true, Select: []string{"sigma"}}))
		n.node.detection.Rules.SignatureSet.SetBuiltin([]signature.Source{
			{Name: "built-in", Text: vendorRules(1, 9100001, 9100002)},
		})
		_, before, _ := n.node.detection.Rules.InForce()
		added := sure(n.node.policy.Editor.ChangeOverrides(ctx,
			api.OverrideRequest{Add: []string{"disable 9100001", "disable sigma:product:windows"}})).Added
		n.runs("9100002:1/2")
		s.until("fewer Sigma rules", func() error {
			_, now, _ := n.node.detection.Rules.InForce()
			return sameText(now < before && added[0].Matched == 1 && added[1].Matched > 0, "true", nil)
		})
	})
}
