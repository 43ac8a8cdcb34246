package integration

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"fengsui/internal/testenv"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/blocking/blockstate"
)

func TestANodeStartsOnAFullDisk(t *testing.T) {
	const inNamespace = "TEST_HAS_OWN_MOUNTS"
	testenv.Root(t)
	if os.Getenv(inNamespace) != "" {
		t.Run("no bytes", func(t *testing.T) { startOnFullDisk(t, useUpBytes, "MiB free: the ledger takes nothing more") })
		t.Run("no inodes", func(t *testing.T) { startOnFullDisk(t, useUpInodes, "no inodes left") })
		return
	}
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), sure(os.Executable()), "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), inNamespace+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
}

// useUpBytes shrinks a tmpfs to its content, which unlike filling it takes no memory.
func useUpBytes(disk *syscall.Statfs_t) string {
	return "nr_blocks=" + strconv.FormatUint(disk.Blocks-disk.Bfree, 10)
}

func useUpInodes(disk *syscall.Statfs_t) string {
	return "nr_inodes=" + strconv.FormatUint(disk.Files-disk.Ffree, 10)
}

// startOnFullDisk restarts a node on a tmpfs that has the mount option from useUp, and then enlarges the disk.
func startOnFullDisk(t *testing.T, useUp func(*syscall.Statfs_t) string, wantDetail string) {
	const attacker, ample = "203.0.113.9", "size=8g,nr_inodes=100000"
	w := newWorld(t)
	dir := filepath.Join(w.dir, "440106n1")
	sure(0, os.Mkdir(dir, 0o700))
	sure(0, syscall.Mount("tmpfs", dir, "tmpfs", 0, ample+",mode=700"))
	defer func() { sure(0, syscall.Unmount(dir, syscall.MNT_DETACH)) }()
	n := w.add("440106", "n1", "")
	var running *Node
	var firewall *simFirewall
	start := func() {
		firewall = &simFirewall{capacity: 100} // empty, as after a reboot
		var err error
		running, err = open(&n.cfg, node.Options{
			Version: "test", Logger: w.log, Raft: patientLeaders, LedgerRetry: 200 * time.Millisecond,
			Firewall: firewall, Engine: []string{sure(os.Executable()), engineWord}, Process: &node.Process{},
		})
		if err != nil {
			t.Fatalf("open() = %v, want a node", err)
		}
		running.Start()
	}
	awaitBlock := func() {
		w.until("the block", func() error {
			if got := firewall.listEntries(); !slices.Contains(got, attacker) {
				return fmt.Errorf("got %q, want %s", got, attacker)
			}
			return nil
		})
	}
	start()
	defer func() { sure(0, running.Stop()) }()
	n.issueSampleRules()
	blocks := moduleOf[*blockingmod.Module](running).Service
	sure(blocks.Choose(t.Context(), blocking.Choice{Method: blocking.Machine}))
	sure(blocks.Give(t.Context(), blockstate.Person{Name: "officer"}, blocking.OrderRequest{
		Action: blockstate.Block, Target: attacker, Duration: time.Hour, Reason: "scan",
	}))
	awaitBlock()
	alertsPerReplay := n.replay()
	w.until("the event store", n.storeListens)

	// The first start uses up the ledger's reserve, and the later ones find none.
	for range 3 {
		if err := running.Stop(); err != nil && !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("Stop() = %v, want nil or a full disk", err)
		}
		var disk syscall.Statfs_t
		sure(0, syscall.Statfs(dir, &disk))
		sure(0, syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_REMOUNT, useUp(&disk)))
		start()
		n.awaitCheck("disk", "failing", wantDetail)
		awaitBlock()
	}
	sure(n.StartReplay(t.Context(), api.ReplayRequest{Path: w.pcap, Rebase: true}))
	w.until("detection on the full disk", func() error {
		if got := sure(n.Status(t.Context())).Pipeline.Alerts; got < alertsPerReplay {
			return fmt.Errorf("got %d alerts, want %d", got, alertsPerReplay)
		}
		return nil
	})

	sure(0, syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_REMOUNT, ample))
	for _, check := range []string{"disk", "ledger", "parts", "events"} {
		n.awaitCheck(check, "ok", "")
	}
	w.until("the alerts of both replays", func() error {
		if got := uint64(len(n.ids("440106"))); got < 2*alertsPerReplay {
			return fmt.Errorf("got %d alerts, want %d", got, 2*alertsPerReplay)
		}
		return nil
	})
	awaitBlock()
	if damage := sure(n.Status(t.Context())).Damage; len(damage) > 0 || len(running.Lifecycle.Failed) > 0 {
		t.Errorf("got the damage %+v and %d fatal errors, want none", damage, len(running.Lifecycle.Failed))
	}
}
