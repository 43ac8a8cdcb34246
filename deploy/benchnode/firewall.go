//go:build linux

package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"fengsui/federation/task"
)

const (
	firewallEntries = 1 << 16
	// maxChangeCost is the share of the earlier release's CPU time that a change to another table may cost.
	maxChangeCost = 1.0 / 20
	// changeInterval is longer than the second between a node's checks, so that no check covers two changes.
	changeInterval = 1100 * time.Millisecond
	changeCount    = 10
)

// compareFirewallChanges prints what another program's change to the firewall costs a node whose kernel is full.
func compareFirewallChanges(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("firewall", flag.ExitOnError)
	program := flags.String("program", "bin/fengsui", "the built program")
	earlier := flags.String("earlier", "", "the program of release 0.7.0")
	_ = flags.Parse(args) // it exits on an error
	before, err := measureInNamespace(ctx, *earlier, measureOneDump)
	if err != nil {
		return err
	}
	now, err := measureInNamespace(ctx, *program, measureChanges)
	if err != nil {
		return err
	}
	fmt.Printf("CPU time of a node with %d entries for one change to another table, on %d cores.\n\n",
		firewallEntries, runtime.NumCPU())
	fmt.Printf("| earlier, without its idle work | now, with its idle work | ratio |\n|--:|--:|--:|\n")
	fmt.Printf("| %.0f ms | %.0f ms | %.4f |\n", before*1000, now*1000, now/before)
	if now > maxChangeCost*before {
		return fmt.Errorf("a change costs more than %.2f of what it costs the earlier release", maxChangeCost)
	}
	return nil
}

// measureInNamespace fills a node's firewall and returns the CPU seconds that measure finds. The programs that it starts
// inherit a new network namespace from its thread, so they never touch the machine's firewall.
func measureInNamespace(
	ctx context.Context, program string, measure func(context.Context, *tree) (float64, error),
) (float64, error) {
	runtime.LockOSThread() // for good, because the thread stays in the namespace
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return 0, fmt.Errorf("make a network namespace: %w", err)
	}
	if err := runIPCommand(ctx, "link", "set", "lo", "up"); err != nil {
		return 0, err
	}
	if err := runNft(ctx, "add table inet other; add set inet other s { type ipv4_addr; }"); err != nil {
		return 0, err
	}
	dir, err := os.MkdirTemp("", "firewall")
	if err != nil {
		return 0, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	site := &tree{program: program, dir: dir, extraConfig: "\nenforce:\n  mode: nftables\n  namespace: host\n"}
	defer site.close()
	progress("filling the firewall of %s", program)
	if err := site.addSite(ctx, countyCode); err != nil {
		return 0, err
	}
	if err := fillFirewall(ctx, site); err != nil {
		return 0, err
	}
	return measure(ctx, site)
}

func fillFirewall(ctx context.Context, site *tree) error {
	var list []byte
	for i := range firewallEntries {
		list = fmt.Appendf(list, "198.%d.%d.%d\n", 18+i>>15, i>>7%256, i%128*2) // no two adjoin
	}
	path := filepath.Join(site.dir, "blocks.txt")
	if err := os.WriteFile(path, list, 0o600); err != nil {
		return err
	}
	n := site.bottom()
	if err := n.call(ctx, nil, "policy", "issue", "blocklist", "full", path); err != nil {
		return err
	}
	err := n.waitUntil(ctx, "the kernel had every entry", time.Second, func() bool {
		var status struct{ Entries []string }
		return n.call(ctx, &status, "enforce", "show") == nil && len(status.Entries) == firewallEntries
	})
	if err != nil {
		return err
	}
	return awaitQuiet(ctx, site)
}

func awaitQuiet(ctx context.Context, site *tree) error {
	return treeMeter{tree: site, peakMegabytes: map[*node]float64{}}.waitUntilQuiet(ctx, 0)
}

func runNft(ctx context.Context, script string) error {
	_, err := output(exec.CommandContext(ctx, "nft", script))
	return err
}

func changeOtherTable(ctx context.Context, number int) error {
	return runNft(ctx, fmt.Sprintf("add element inet other s { 192.0.2.%d }", number))
}

// measureChanges returns the mean for several changes, with all that the node does in between.
func measureChanges(ctx context.Context, site *tree) (float64, error) {
	before, _ := site.bottom().cpu()
	for i := range changeCount {
		if err := changeOtherTable(ctx, i); err != nil {
			return 0, err
		}
		task.Sleep(ctx, changeInterval)
	}
	after, _ := site.bottom().cpu()
	return (after - before) / changeCount, nil
}

// measureOneDump is for release 0.7.0, which pauses for long after slow work and so may notice a change late.
func measureOneDump(ctx context.Context, site *tree) (float64, error) {
	const idlePeriod, minDumpSeconds = 4 * time.Second, 0.5
	n := site.bottom()
	idleFrom, _ := n.cpu()
	task.Sleep(ctx, idlePeriod)
	before, _ := n.cpu()
	idleRate := (before - idleFrom) / idlePeriod.Seconds()
	began := time.Now()
	readCost := func() float64 {
		used, _ := n.cpu()
		return used - before - idleRate*time.Since(began).Seconds()
	}
	if err := changeOtherTable(ctx, 0); err != nil {
		return 0, err
	}
	if err := n.waitUntil(ctx, "it read its sets", time.Second, func() bool { return readCost() > minDumpSeconds }); err != nil {
		return 0, err
	}
	err := awaitQuiet(ctx, site)
	return readCost(), err
}
