package integration

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/internal/netrange"
	"fengsui/internal/timeutil"
	"fengsui/node/config"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
)

// simFirewall stands for the kernel of a simulated machine. Its table outlives the node, and ends blocks on time.
type simFirewall struct {
	capacity int

	mu     sync.Mutex
	isOn   bool
	blocks []policy.Block
	fault  error
	past   []pastBlocks
}

// pastBlocks is what a firewall held until a time.
type pastBlocks struct {
	blocks     []policy.Block
	replacedAt time.Time
}

func (f *simFirewall) replaceBlocks(blocks []policy.Block) {
	f.past = append(f.past, pastBlocks{f.blocks, time.Now()})
	f.blocks = blocks
}

// listEnds returns the end that an address has had in each state of the firewall since a time. The end is zero for a
// state without the address.
func (f *simFirewall) listEnds(address string, since time.Time) (ends []time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, state := range append(slices.Clip(f.past), pastBlocks{f.blocks, time.Now()}) {
		if state.replacedAt.Before(since) {
			continue
		}
		var end time.Time
		for _, block := range state.blocks {
			if block.Prefix.Contains(netip.MustParseAddr(address)) {
				end = timeutil.Later(end, cmp.Or(block.Until, time.Now().AddDate(100, 0, 0)))
			}
		}
		ends = append(ends, end)
	}
	return ends
}

// reboot empties the kernel's table.
func (f *simFirewall) reboot() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.replaceBlocks(nil)
}

func (f *simFirewall) Apply(_ context.Context, blocks []policy.Block) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case !f.isOn:
		return enforce.ErrOff
	case len(blocks) > f.capacity+policy.IsolationsMax:
		return enforce.ErrUnsafeList
	case f.fault == nil:
		f.replaceBlocks(blocks)
	}
	return f.fault
}

func (f *simFirewall) Status() enforce.Status {
	f.mu.Lock()
	defer f.mu.Unlock()
	status := enforce.Status{Mode: config.EnforceNftables, State: enforce.StateInForce}
	switch {
	case !f.isOn:
		status = enforce.Status{Mode: config.EnforceOff, State: enforce.StateOff, Reason: enforce.ErrOff.Error()}
	case f.fault != nil:
		status.State, status.Reason = enforce.StateRefused, f.fault.Error()
	}
	for _, block := range f.blocks {
		if block.Until.IsZero() || block.Until.After(time.Now()) {
			status.Entries = append(status.Entries, block.Prefix)
		}
	}
	slices.SortFunc(status.Entries, netip.Prefix.Compare)
	return status
}

func (f *simFirewall) TurnOn() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.isOn = true
}

func (f *simFirewall) TurnOff() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.isOn = false
	f.replaceBlocks(nil)
	return nil
}

func (f *simFirewall) ListInherited() []netip.Prefix { return f.Status().Entries }

func (f *simFirewall) Capacity() int { return f.capacity }

func (*simFirewall) SelfTest(context.Context) error { return nil }

func (f *simFirewall) setFault(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fault = err
}

func (f *simFirewall) listEntries() (list []string) {
	for _, entry := range f.Status().Entries {
		list = append(list, netrange.Format(entry))
	}
	return list
}

// awaitBlocks waits until the machine blocks exactly these entries, in ascending order.
func (n *simNode) awaitBlocks(want ...string) {
	n.s.t.Helper()
	n.s.until(n.cfg.Site+" to block "+strings.Join(want, " "), func() error {
		if got := n.firewall.listEntries(); !slices.Equal(got, want) {
			return fmt.Errorf("it blocks %v", got)
		}
		return nil
	})
}
