package integration

import (
	"fmt"
	"testing"

	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

// TestWhoHasLeftIsNotAskedAfterPolicies: a removed node and a revoked county do not stand in policy status for ever.
func TestWhoHasLeftIsNotAskedAfterPolicies(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county, other := city.child("440106"), city.child("440111")
		n2 := county.peer("n2")
		s.until("two voters", func() error { return county.has(2) })
		s.settled()
		if _, err := city.node.policy.Issue(s.t.Context(), api.PolicyRequest{
			Kind: "ruleset",
			Name: "base",
			Body: sampledata.Rules(),
		}); err != nil {
			s.t.Fatal(err)
		}
		places := func(want ...string) func() error {
			return func() error {
				st, err := city.node.policy.PolicyStatus(s.t.Context(), "", "ruleset", "base")
				var got []string
				for _, n := range st.Nodes {
					got = append(got, n.Site+"/"+n.Node)
				}
				if err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
					return fmt.Errorf("%v, %w", got, err)
				}
				return nil
			}
		}
		s.until("the rules everywhere", places("440100/n1", "440106/n1", "440106/n2", "440111/n1"))
		if _, err := county.node.tree.RemoveNode(s.t.Context(), "n2", "broken"); err != nil {
			s.t.Fatal(err)
		}
		n2.crash()
		s.until("no word of the removed node", places("440100/n1", "440106/n1", "440111/n1"))
		if _, err := city.node.tree.Decide(s.t.Context(), "440111", "revoked", "closed"); err != nil {
			s.t.Fatal(err)
		}
		other.crash()
		s.until("no word of the revoked county", places("440100/n1", "440106/n1"))
	})
}
