package integration

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/enrol"
	"fengsui/node/site/mesh"
	"fengsui/node/site/tree"
)

// under checks that the whole path of a node leads to a root, and how many are believed.
func (n *simNode) under(root *identity.Certificate, believed int) error {
	c := n.node.Cred
	if have := len(tree.RootsStatus(c.Roots())); !c.Root().Equal(root) || have != believed {
		return fmt.Errorf("%s/%s: its chain ends in the root of %v, and it believes %d", n.cfg.Site, n.cfg.Node,
			c.Root().NotBefore(), have)
	}
	return nil
}

// arrives waits until all are under a root.
func (s *sim) arrives(root *identity.Certificate, believed int, nodes ...*simNode) {
	s.t.Helper()
	s.until("the new root everywhere", func() error {
		var faults []error
		for _, n := range nodes {
			faults = append(faults, n.under(root, believed))
		}
		return errors.Join(faults...)
	})
}

// sleep switches nodes off for a while.
func (s *sim) sleep(d time.Duration, nodes ...*simNode) {
	for _, n := range nodes {
		n.off()
	}
	s.pass(d)
	for _, n := range nodes {
		n.on()
	}
}

// forged are chains of the province, the city, and the province with another root, as who has a root's key makes them.
func forged(
	t *testing.T, key *gmcrypto.PrivateKey, root *identity.Certificate, from time.Time,
) [][]*identity.Certificate {
	t.Helper()
	own, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	city, err1 := identity.IssueSite(key, root, "440100", "", own.Public(), from, 900*day)
	heir, err2 := identity.Succeed(key, root, own.Public(), from, 900*day)
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	var list [][]*identity.Certificate
	for _, by := range []struct {
		key   *gmcrypto.PrivateKey
		above []*identity.Certificate
	}{
		{key, []*identity.Certificate{root}},
		{own, []*identity.Certificate{city, root}},
		{own, []*identity.Certificate{heir, root}},
	} {
		node, err := identity.IssueNode(by.key, by.above[0], "n9", own.Public(), from, 900*day)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, append([]*identity.Certificate{node}, by.above...))
	}
	return list
}

// refuses checks that a node lets nobody in with a chain.
func (n *simNode) refuses(chain []*identity.Certificate) {
	n.s.t.Helper()
	p, err := mesh.Verifier(n.node.Cred.Trust)(chain)
	if err != nil {
		return
	}
	for _, k := range []link.Kind{
		link.KindLink, link.KindRaft, link.KindGossip, link.KindForward,
		link.KindMember, link.KindSegment, link.KindUpload, link.KindIssue, link.KindQuery,
		link.KindHeartbeat, link.KindRenew,
	} {
		if n.node.mesh.Auth.Admit(p, k) == nil {
			n.s.t.Errorf("%s lets %s open %s with a certificate of %v by the old root", n.cfg.Site, p, k,
				chain[0].NotBefore())
		}
	}
}

const day = 24 * time.Hour

// TestAnotherRoot: a whole tree changes its root without a touch, with one county in the dark for half a year and one
// for two. Nothing is lost, and a year later the old root's key opens no door any more.
func TestAnotherRoot(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		second := province.peer("n2")
		s.until("two voters", func() error { return province.has(2) })
		city := province.child("440100")
		near, months, years := city.child("440106"), city.child("440111"), city.child("440112")
		for _, n := range []*simNode{near, months, years} {
			n.detect(20)
		}
		s.settled()
		oldKey, old := province.node.Cred.SiteKey(), province.node.Cred.Root()
		for _, n := range []*simNode{months, years} {
			s.net.SetCut(n.cfg.Listen, city.cfg.Listen, true)
			n.detect(20)
			s.pass(5 * time.Second)
			n.off()
		}
		invite := province.invite(api.InviteRequest{Purpose: "site", Site: "440200", Approve: true})
		if _, err := second.node.tree.RenewRoot(t.Context()); err != nil {
			t.Fatal(err)
		}
		s.until("the new root", func() error {
			if second.node.Cred.Root().Equal(old) {
				return errors.New("not yet")
			}
			return nil
		})
		root := second.node.Cred.Root()
		up := []*simNode{province, second, city, near, s.add("440200", "n1", invite)} // which names the old root
		s.arrives(root, 2, up...)
		near.detect(20)
		s.sleep(180*day, up...)
		s.lines()
		months.on()
		up = append(up, months)
		s.arrives(root, 2, up...)
		months.detect(20)
		s.until("what was kept in the dark", func() error { return province.holds("440111") })

		s.sleep(550*day, up...)
		for _, from := range []time.Time{
			old.NotBefore(), root.NotBefore().Add(-time.Hour), time.Now().Add(-time.Hour),
		} {
			for _, chain := range forged(t, oldKey, old, from) {
				for _, n := range up {
					n.refuses(chain)
				}
			}
		}
		years.on()
		up = append(up, years)
		s.arrives(root, 1, up...)
		years.detect(20)
		s.settled()
	})
}

// appliesAnew waits until a county applies the second version of a rule set.
func (n *simNode) appliesAnew(issuer string) {
	n.s.t.Helper()
	n.s.until("the rules of "+issuer+" signed with the new key", func() error {
		st, err := n.node.policy.PolicyStatus(n.s.t.Context(), issuer, "ruleset", "base")
		for _, p := range st.Nodes {
			if p.Site == n.cfg.Site && p.Node == n.cfg.Node && p.Version == 2 && p.State == "applied" {
				return nil
			}
		}
		return fmt.Errorf("%+v, %w", st.Nodes, err)
	})
}

// TestWhatANodeKnewAboveIsReplacedBelow: a node leaves the city, later one leaves the province. The sites below change
// over to the new keys at once, take no document signed with the old ones, get those that stand signed anew, and
// nothing is lost.
func TestWhatANodeKnewAboveIsReplacedBelow(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		province.peer("n2")
		s.until("two voters", func() error { return province.has(2) })
		province.peer("n3")
		city := province.child("440100")
		city.peer("n2")
		s.until("two voters", func() error { return city.has(2) })
		city.peer("n3")
		county := city.child("440106")
		s.until("three voters in both", func() error { return errors.Join(province.has(3), city.has(3)) })
		county.detect(20)
		s.settled()
		for _, left := range []*simNode{city, province} {
			rules := []byte("alert tcp any any -> any any (msg:\"" + left.cfg.Site + "\"; sid:" + left.cfg.Site +
				";)\n")
			if _, err := left.node.policy.Issue(t.Context(), api.PolicyRequest{
				Kind: "ruleset",
				Name: "base",
				Body: rules,
			}); err != nil {
				t.Fatal(err)
			}
			key, root, chain := left.node.Cred.SiteKey().Public(), province.node.Cred.Root(), left.node.Cred.SiteChain()
			signatures := enrol.Signatures{Credentials: county.node.Cred}
			if _, err := signatures.Verify(chain, time.Now()); err != nil {
				t.Error(err)
			}
			began := time.Now()
			if _, err := left.node.tree.RemoveNode(t.Context(), "n3", "stolen"); err != nil {
				t.Fatal(err)
			}
			for _, n := range s.nodes {
				if n.cfg.Site == left.cfg.Site && n.cfg.Node == "n3" {
					n.crash()
				}
			}
			county.detect(20)
			s.until("new certificates below "+left.cfg.Site, func() error {
				for _, c := range county.node.Cred.Chain() {
					if c.Site() == left.node.Site && c.PublicKey().Equal(key) && !c.Equal(root) {
						return errors.New("the old key is still in the chain")
					}
				}
				if left == province && county.node.Cred.Root().Equal(root) {
					return errors.New("the old root is still the root")
				}
				return nil
			})
			if took := time.Since(began); took > time.Minute {
				t.Errorf("%s: certified anew after %v", left.cfg.Site, took)
			}
			if _, err := signatures.Verify(chain, time.Now()); !errors.Is(err, enrol.ErrReplaced) {
				t.Errorf("a document signed with the key that %s has replaced: %v", left.cfg.Site, err)
			}
			county.appliesAnew(left.cfg.Site)
			s.settled()
		}
	})
}
