package integration

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/proof"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/auth/user/signature"
	"fengsui/node/soc/cases"
)

// joinLone makes a running site without a parent.
func (s *sim) joinLone(site string) *simNode {
	s.t.Helper()
	n := s.add(site, "n1", "")
	n.ready()
	return n
}

// joinParent stops all nodes of n's site, enrols them below parent, and starts them. The parent must commit and be
// reachable.
func (n *simNode) joinParent(parent *simNode) {
	n.s.t.Helper()
	token := parent.joinToken(n.cfg.Site)
	for _, m := range n.s.nodes {
		if m.cfg.Site == n.cfg.Site && (m == n || m.node != nil) {
			m.off()
			m.joinWants(token, "")
			m.on()
		}
	}
}

func (n *simNode) joinToken(site string) string {
	return n.invite(api.InviteRequest{Purpose: "site", Site: site, Approve: true})
}

// joinInit is `node init --invite` on a stopped node.
func (n *simNode) joinInit(token string, wait time.Duration) error {
	ctx, cancel := context.WithTimeout(n.s.t.Context(), wait)
	defer cancel()
	n.listen()
	defer n.silence()
	return node.Init(ctx, n.cfg, node.InitOptions{Token: token, NoBuiltin: true, Logger: n.s.log, Socket: n.socket})
}

// joinWants ends the test unless joinInit fails with these words; "" is success.
func (n *simNode) joinWants(token, words string) {
	n.s.t.Helper()
	if err := n.joinInit(token,
		5*time.Minute); (err == nil) != (words == "") || err != nil && !strings.Contains(err.Error(), words) {
		n.s.t.Fatalf("%s/%s joins: %v, want %q", n.cfg.Site, n.cfg.Node, err, words)
	}
}

// joinExports checks that an export at each node verifies under the present root.
func joinExports(nodes ...*simNode) {
	for _, n := range nodes {
		t := n.s.t
		to, root := filepath.Join(t.TempDir(), "export"), n.node.Cred.Root().Fingerprint()
		sure(n.node.records.Reader.Export(t.Context(), api.ExportRequest{To: to}))
		report, err := proof.Verify(strings.NewReader(string(sure(os.ReadFile(to)))), &root)
		if err != nil || report.Records == 0 {
			t.Fatalf("the export of %s: %+v, %v", n.cfg.Site, report, err)
		}
	}
}

func (n *simNode) joinSigns() *signature.Signature {
	return sure(signature.Sign(signature.Claim{Site: n.node.Site, Name: "zhou", At: time.Now()},
		sure(gmcrypto.GenerateKey()), n.node.Signer()))
}

// joinAgent reports whether an agent that pins a root gets a link within two tries.
func (n *simNode) joinAgent(root gmcrypto.Fingerprint) (err error) {
	key, socket := sure(gmcrypto.GenerateKey()), sure(n.s.net.Listen("10.0.9.9:7430"))
	defer socket.Close()
	guest := sure(identity.NewEnrolmentCertificate(key, n.node.Site, "agent", time.Now()))
	transport := sure(link.Open(link.Config{
		PacketConn: socket,
		Key:        key,
		Chain:      func() []*identity.Certificate { return []*identity.Certificate{guest} },
		Logger:     slog.New(slog.DiscardHandler),
		Verify:     register.VerifyParent(&wire.Token{Parent: n.cfg.Site, RootFingerprint: root[:]}, time.Now),
	}))
	defer transport.Close()
	for range 2 {
		if _, err = transport.OpenStream(n.s.t.Context(), link.Target{Addr: n.cfg.Listen, Site: n.node.Site},
			link.KindHost); err == nil {
			break
		}
		n.s.pass(5 * time.Second)
	}
	return err
}

func TestJoinALoneCountyKeepsEverything(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		city, county := province.child("440100"), s.joinLone("440106")
		zhou := county.operatorDesk().hire("zhou", user.RoleAnalyst)
		incident := county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"})
		county.detect(30)
		signed, former, signer := county.joinSigns(), county.node.Cred.Root().Fingerprint(), county.node.Signer()
		s.pass(48 * time.Second)
		nodeToken, token := county.invite(api.InviteRequest{Purpose: "node"}),
			city.invite(api.InviteRequest{Purpose: "site", Site: "440106"})
		county.off()
		county.joinWants(nodeToken, "empty data directory")
		county.joinWants(city.joinToken("440111"), "cannot be changed")
		if err := county.joinInit(token, 5*time.Second); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("before the approval: %v", err)
		}
		sure(city.node.tree.Decide(t.Context(), "440106", "approved", ""))
		county.joinWants(token, "")
		county.joinWants(token, "")
		county.on()
		county.ready()
		county.detect(10)
		s.settled()
		s.until("books that balance", s.balanced)
		zhou.n, zhou.api = county, county.operatorDesk().api
		zhou.login()
		province.awaitCase(incident)
		joinExports(county, city, province)
		late := sure(signature.Sign(signature.Claim{Site: "440106", Name: "zhou", At: time.Now()},
			sure(gmcrypto.GenerateKey()), signer))
		for _, n := range s.nodes {
			s.until("the earlier signature at "+n.cfg.Site, func() error { return signed.Verify(n.node.Cred.Trust) })
			if late.Verify(n.node.Cred.Trust) == nil {
				t.Errorf("%s accepts the former root for a time after the join", n.cfg.Site)
			}
		}
		if err := errors.Join(county.joinAgent(former),
			county.joinAgent(county.node.Cred.Root().Fingerprint())); err != nil {
			t.Errorf("agents: %v", err)
		}
	})
}

func TestJoinACityBringsWhatItsCountySignedUnderAFormerRoot(t *testing.T) {
	bubble(t, func(s *sim) {
		province, city := s.add("440000", "n1", ""), s.joinLone("440100")
		county := city.child("440106")
		incident := county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"})
		sure(0, county.signedObserve("score", "61"))
		city.awaitCase(incident)
		s.until("the observation", func() error { return city.signedHas("440106", map[string]string{"score": "61"}) })
		county.off()
		sure(city.node.tree.RenewRoot(s.t.Context())) // the county's key was certified by the key before this one
		s.pass(2 * time.Second)
		city.joinParent(province)
		province.awaitCase(incident)
		s.until("the observation above", func() error { return province.signedHolds("440106", map[string]string{"score": "61"}) })
	})
}

func TestJoinACityOfThreeNodesWithACounty(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		city, _, _ := s.threeNodes()
		sure(city.node.tree.RenewRoot(t.Context())) // its ledger then holds a chain and a policy of its own roots
		s.pass(2 * time.Second)
		county := city.child("440106")
		sure(city.node.policy.Issue(t.Context(), api.PolicyRequest{
			Kind: "ruleset",
			Name: "base",
			Body: []byte("alert tcp any any -> any any (msg:\"x\"; sid:7;)\n"),
		}))
		county.detect(20)
		city.detect(20)
		s.until("the county's alerts", func() error { return city.holds("440106") })
		s.pass(5 * time.Second)
		city.joinParent(province)
		county.detect(20)
		s.until("the city's alerts above", func() error { return province.holds("440100") })
		joinExports(city, province)
		county.joinParent(city)
		s.settled()
		s.until("books that balance", s.balanced)
		county.appliesAnew("440100")
		joinExports(county, city, province)
		for _, n := range s.nodes {
			if fault := n.node.tree.Keys.LastError(); fault != "" {
				t.Errorf("%s/%s: %s", n.cfg.Site, n.cfg.Node, fault)
			}
		}
	})
}

func TestJoinAfterARestoreFromBeforeAKeyChange(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county, key := s.root("440106")
		county.ready()
		county.joinParent(city)
		county.detect(20)
		s.settled()
		to, old := filepath.Join(s.dir, "copies"), county.node.Cred.SiteKey().Public()
		sure(county.node.backups().Backup(t.Context(), api.BackupRequest{To: to}))
		spare := county.peer("n2")
		s.until("two voters", func() error { return county.has(2) })
		sure(county.node.tree.RemoveNode(t.Context(), "n2", "stolen"))
		spare.crash()
		newKey := func() error {
			if fault := county.node.tree.Keys.LastError(); fault != "" ||
				county.node.Cred.SiteKey().Public().Equal(old) {
				return fmt.Errorf("not yet: %q", fault)
			}
			return nil
		}
		s.until("another key", newKey)
		county.off()

		county = s.machine("440106", "n4")
		sure(node.Restore(t.Context(), county.cfg, node.RestoreOptions{
			From:     to,
			Key:      key,
			Logger:   s.log,
			Progress: func(string) {},
		}))
		county.on()
		county.ready()
		county.detect(10)
		s.pass(10 * time.Second)
		county.off()
		token := city.joinToken("440106")
		county.joinWants(token, "fengsui site revoke 440106")
		sure(city.node.tree.Decide(t.Context(), "440106", "revoked", "restored"))
		county.joinWants(token, "")
		county.on()
		s.settled()
		s.until("a key that the removed node does not know", newKey)

		// Another parent takes it only when the present one has let it go.
		county.off()
		s.pass(15 * time.Second)
		token = province.joinToken("440106")
		county.joinWants(token, "still has it as a child")
		sure(city.node.tree.Decide(t.Context(), "440106", "revoked", "it goes to the province"))
		county.joinWants(token, "")
		county.on()
		county.ready()
		county.detect(10)
		s.until("all alerts at the new parent", func() error { return errors.Join(province.holds("440106"), newKey()) })
		joinExports(county, province)
	})
}
