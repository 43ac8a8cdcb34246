package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/soc/cases"
	"fengsui/node/storage/lwwstore"
)

// backupCopy is a backup in a directory, with its recovery key.
type backupCopy struct{ dir, key string }

// backupNow backs a running site of one node up. A site without a recovery key is stopped and given one first; key is
// that of an earlier backup, or "".
func (n *simNode) backupNow(key string) backupCopy {
	s := n.s
	s.t.Helper()
	if key == "" {
		n.off()
		_ = os.Remove(filepath.Join(n.cfg.Data, "recovery.pub")) // most have none
		if err := node.Init(s.t.Context(), n.cfg, node.InitOptions{
			NoBuiltin: true,
			Logger:    s.log,
			Recovery:  func(k string) { key = k },
		}); err != nil {
			s.t.Fatal(err)
		}
		n.on()
	}
	n.ready()
	c := backupCopy{n.cfg.Data + ".backups", key}
	if _, err := n.node.backups().Backup(s.t.Context(), api.BackupRequest{To: c.dir}); err != nil {
		s.t.Fatal(err)
	}
	return c
}

// backupRestore destroys the node and starts another, with a new name, from a backup. n is that node from then on, at
// the same address.
func (n *simNode) backupRestore(c backupCopy) {
	s := n.s
	s.t.Helper()
	n.off()
	if err := os.RemoveAll(n.cfg.Data); err != nil {
		s.t.Fatal(err)
	}
	n.cfg.Node += "r"
	if _, err := node.Restore(s.t.Context(), n.cfg, node.RestoreOptions{
		From:     c.dir,
		Key:      c.key,
		Logger:   s.log,
		Progress: func(string) {},
	}); err != nil {
		s.t.Fatal(err)
	}
	n.on()
	n.ready()
}

// backupAndRestore backs a running site of one node up, destroys it and restores it, with no alert raised in between.
// So every alert that was raised is still held exactly once, here and above. A restore changes the site's key, and the
// parent lets a second change within a day wait for a person.
func (n *simNode) backupAndRestore() {
	n.s.t.Helper()
	key := n.backupNow("").key
	n.s.until("the alerts of "+n.cfg.Site+" in its ledger", func() error { return n.holds(n.cfg.Site) })
	n.s.pass(time.Second) // backups are named by the second
	n.backupRestore(n.backupNow(key))
}

func TestARestoredCountyLosesAndDoublesNoAlert(t *testing.T) {
	bubble(t, func(s *sim) {
		county := s.add("440100", "n1", "").child("440106")
		county.ready()
		county.detect(20)
		county.backupAndRestore()
		county.detect(5)
		s.settled()
		s.until("books that balance", s.balanced)
	})
}

func TestChildrenShareHalfOfTheParentsDiskForBackups(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		city.child("440106").ready()
		city.child("440111").ready()
		var volume syscall.Statfs_t
		sure(0, syscall.Statfs(city.cfg.Data, &volume))
		want := max(10<<30, int64(volume.Blocks)*volume.Bsize/4)
		if got := city.node.backups().ComputeChildQuota(); got != want {
			s.t.Errorf("ComputeChildQuota() = %d, want %d", got, want)
		}
		city.off()
		city.cfg.Backup.Quota = 1 << 30
		city.on()
		if got := city.node.backups().ComputeChildQuota(); got != 1<<30 {
			s.t.Errorf("ComputeChildQuota() = %d, want the quota that is set", got)
		}
	})
}

func TestNumbersDoNotClashAfterTwoRestoresWhileCutOff(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx, city := s.t.Context(), s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		add := func(name string, roles ...user.Role) user.Account {
			a, _, err := county.node.Users.Add(ctx, user.Profile{Name: name}, roles, time.Time{})
			if err != nil {
				s.t.Fatal(err)
			}
			return a
		}
		chen, li := add("chen", user.RoleDuty), add("li", user.RoleDuty, user.RoleAnalyst)
		s.pass(5 * time.Second)
		copied := county.backupNow("")
		var numbers []string
		var accounts []uint32
		work := func(title string) {
			numbers = append(numbers,
				county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: title, Text: title}))
			accounts = append(accounts, add(title, user.RoleDuty).Number)
			s.pass(15 * time.Second)
		}
		sure(county.node.Users.Update(ctx, chen.Number, user.Change{DisabledReason: new("dismissed")}))
		sure(county.node.Users.Update(ctx, li.Number, user.Change{Roles: []user.Role{user.RoleDuty}}))
		work("first")
		city.awaitCase(numbers[0], "first")
		city.off()
		county.backupRestore(copied)
		work("second")
		county.backupRestore(copied)
		work("third")
		if len(slices.Compact(slices.Sorted(slices.Values(numbers)))) != 3 ||
			len(slices.Compact(slices.Sorted(slices.Values(accounts)))) != 3 {
			s.t.Errorf("cases %v, accounts %v", numbers, accounts)
		}
		if report := fmt.Sprint(county.node.Health.Report(ctx)); !strings.Contains(report,
			"are let in until 440100 is reached") {
			s.t.Errorf("health: %s", report)
		}
		city.on()
		for _, n := range []*simNode{city, county} {
			n.awaitCase(numbers[0], "first")
			n.awaitCase(numbers[2], "third")
		}
		s.until("the stop and the lost role", func() error {
			if c, l := sure(county.node.Users.AccountByName("chen")),
				sure(county.node.Users.AccountByName("li")); c.Stopped != "dismissed" || len(l.Roles) != 1 {
				return fmt.Errorf("%+v, %+v", c, l)
			}
			return nil
		})
	})
}

func TestANewObservationFileIsFilledFromTheParent(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		of := func(n *simNode) *lwwstore.Collection[string] {
			return lwwstore.NewCollection[string](n.node.Observations,
				lwwstore.Options{Name: "trial", ReplicateUp: true})
		}
		holds := func(n *simNode) {
			s.until("the observation at "+n.cfg.Site, func() error {
				if v, _, err := of(n).Get(identity.Site("440106"), "key"); v != "value" {
					return errors.Join(err, errors.New("it is not there"))
				}
				return nil
			})
		}
		if err := of(county).Put("key", "value"); err != nil {
			s.t.Fatal(err)
		}
		holds(city)
		county.off()
		if err := os.Remove(filepath.Join(county.cfg.Data, "shelves.db")); err != nil {
			s.t.Fatal(err)
		}
		county.on()
		holds(county)
	})
}
