package integration

import (
	"slices"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

func TestARuleIsChangedSeenSiteBySiteAndTakenBack(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		city := s.add("440100", "n1", "")
		city.child("440106")
		city.child("440111").off()
		port, editor := city.node.policy, city.node.policy.Editor
		first := sure(port.Issue(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: sampledata.Rules()}))
		s.until("every site's state", func() error {
			st, err := port.PolicyStatus(ctx, "", "ruleset", "base")
			return sameText(whoApplied(st), "[440100 applied 440106 applied 440111 unknown]", err)
		})

		found := sure(editor.Rules(ctx, api.RuleFilter{Words: "union SQL"})).Rules
		if len(found) != 1 || found[0].SID != 9000003 || found[0].Level == 0 {
			t.Fatalf("found %+v", found)
		}
		edit := api.RuleEdit{
			Name:      "base",
			SID:       9000003,
			Replaces:  1,
			RuleDraft: api.RuleDraft{Text: strings.Replace(found[0].Text, "within:20;", "\n within:40;", 1)},
		}
		sure(editor.PutRule(ctx, edit))
		for what, e := range map[string]api.RuleEdit{
			"from a stale version":     edit,
			"with a sid that is taken": {Name: "other", RuleDraft: edit.RuleDraft},
		} {
			if _, err := editor.PutRule(ctx, e); api.CodeOf(err) != api.CodeConflict {
				t.Errorf("a rule %s: %v", what, err)
			}
		}
		second := sure(port.Policy(ctx, "", "ruleset", "base"))
		// as after a change of keys
		sure(port.Issue(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: second.Body}))
		if d := sure(editor.Changes(ctx, "", "ruleset", "base", 0,
			0)); d.From != 1 || d.To != 3 || d.Changed != 1 || len(d.Changes) != 1 {
			t.Errorf("changes: %+v", d)
		}
		if back := sure(editor.Rollback(ctx, "ruleset",
			"base", api.RollbackRequest{})); back.Version != 4 || back.Digest != first.Digest {
			t.Errorf("after the rollback: %+v", back)
		}
	})
}

func TestTheDoctorAsksEveryNodeAndNamesTheLinkThatIsDown(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		n1 := s.add("440100", "n1", "")
		n1.peer("n2").ready()
		n1.child("440106").off()
		s.until("the findings", func() error {
			d := sure(n1.node.doctor.Service.Diagnose(t.Context()))
			links := d.Findings[slices.IndexFunc(d.Findings, func(f api.Finding) bool { return f.ID == "links" })]
			return sameText([]any{len(d.Nodes), links.State, links.Evidence.EN},
				"[2 missing children offline: 440106]", nil)
		})
	})
}
