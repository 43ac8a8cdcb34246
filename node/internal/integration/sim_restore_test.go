package integration

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"fengsui/node"
	"fengsui/node/api"
)

// root makes a site without a parent whose recovery key is known.
func (s *sim) root(site string) (n *simNode, key string) {
	s.t.Helper()
	n = s.machine(site, "n1")
	n.listen()
	if err := node.Init(s.t.Context(), n.cfg, node.InitOptions{
		NoBuiltin: true,
		Logger:    s.log,
		Recovery:  func(k string) { key = k },
		Socket:    n.socket,
	}); err != nil {
		s.t.Fatal(err)
	}
	n.silence()
	n.on()
	return n, key
}

// TestARestoredSiteIssuesWhatOthersTake: a province issues after its backup, loses its machines and begins anew. It
// takes back the versions that it has forgotten, and what it issues then follows them.
func TestARestoredSiteIssuesWhatOthersTake(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province, key := s.root("440000")
		city := province.child("440100")
		issue := func(name string, want uint64) {
			t.Helper()
			body := fmt.Appendf(nil, "ip 192.0.2.%d\n", want)
			p, err := province.node.policy.Issue(t.Context(), api.PolicyRequest{
				Kind: "indicators",
				Name: name,
				Body: body,
			})
			if err != nil || p.Version != want {
				t.Fatalf("%s: issued version %d, want %d: %v", name, p.Version, want, err)
			}
		}
		applied := func(name string, version uint64) {
			t.Helper()
			s.until(fmt.Sprintf("the city to apply %s version %d", name, version), func() error {
				st, err := province.node.policy.PolicyStatus(t.Context(), "", "indicators", name)
				for _, n := range st.Nodes {
					if n.Site == city.cfg.Site && n.State == "applied" && n.Version == version {
						return nil
					}
				}
				return fmt.Errorf("%+v, %w", st, err)
			})
		}
		issue("feed", 1)
		applied("feed", 1)
		to := filepath.Join(s.dir, "copies")
		if _, err := province.node.backups().Backup(t.Context(), api.BackupRequest{To: to}); err != nil {
			t.Fatal(err)
		}
		issue("feed", 2)
		issue("feed", 3)
		issue("late", 1)
		applied("feed", 3)
		applied("late", 1)
		province.off()

		anew := s.machine("440000", "n2")
		anew.cfg.Listen = province.cfg.Listen
		if _, err := node.Restore(t.Context(), anew.cfg, node.RestoreOptions{
			From:     to,
			Key:      key,
			Logger:   s.log,
			Progress: func(string) {},
		}); err != nil {
			t.Fatal(err)
		}
		anew.on()
		province = anew
		province.ready()
		applied("feed", 3)
		province.awaitPolicyText(province, "indicators", "feed", "ip 192.0.2.3")
		province.awaitPolicyText(province, "indicators", "late", "ip 192.0.2.1")
		// The site signs both again with its new key.
		applied("feed", 4)
		applied("late", 2)
		issue("feed", 5)
		issue("late", 3)
		applied("feed", 5)
		applied("late", 3)
	})
}

// TestAStateFromBeforeANewKeyComesBackIntoTheTree restores the older of two backups, between which the site's key has
// changed.
func TestAStateFromBeforeANewKeyComesBackIntoTheTree(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		province, key := s.root("440000")
		city := province.child("440100")
		backUp := func() string {
			made, err := province.node.backups().Backup(t.Context(),
				api.BackupRequest{To: filepath.Join(s.dir, "copies")})
			if err != nil {
				t.Fatal(err)
			}
			return made.ManifestPath
		}
		was := province.node.Cred.Root()
		follows := func() {
			s.until("the city to be certified under another root", func() error {
				if root := province.node.Cred.Root(); root.Equal(was) || !city.node.Cred.SiteChain()[1].Equal(root) {
					return fmt.Errorf("its line: %+v", city.node.tree.ParentStatus())
				}
				return nil
			})
			was = province.node.Cred.Root()
		}
		old := backUp()
		<-time.After(2 * time.Second) // backups and certificates are dated by the second
		if _, err := province.node.tree.RenewRoot(t.Context()); err != nil {
			t.Fatal(err)
		}
		follows()
		<-time.After(5 * time.Second)
		backUp()
		province.off()

		anew := s.machine("440000", "n2")
		anew.cfg.Listen = province.cfg.Listen
		if _, err := node.Restore(t.Context(), anew.cfg, node.RestoreOptions{
			From:     old,
			Key:      key,
			Logger:   s.log,
			Progress: func(string) {},
		}); err != nil {
			t.Fatal(err)
		}
		anew.on()
		province = anew
		follows()
	})
}
