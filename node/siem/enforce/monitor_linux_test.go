package enforce

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/internal/testenv"
	"fengsui/node/site/policy"
)

// listScattered returns sorted IPv6 blocks, which are the largest, and of which no two adjoin.
func listScattered(count int) (list []policy.Block) {
	until := time.Now().Add(time.Hour)
	for i := range count {
		address := netip.AddrFrom16([16]byte{0x20, 0x01, 0x0d, 0xb8, 12: byte(i >> 16), 13: byte(i >> 8), 14: byte(i), 15: 1})
		list = append(list, policy.Block{Prefix: netip.PrefixFrom(address, address.BitLen()), Until: until})
	}
	return list
}

func TestOnlyAChangeToOurTableHasItsSetsRead(t *testing.T) {
	testenv.Programs(t, "nft")
	r := newRig(t)
	e := r.enforcer(Config{})
	connection := e.kernel.(*withBridges)
	counter := &countingKernel{kernel: connection}
	e.kernel = counter
	told := record(e)
	want := func(step string, isRead bool, gaps int) {
		t.Helper()
		e.check()
		status := e.Status()
		if counter.reads > 0 != isRead || len(told.gaps) != gaps || status.State != StateInForce {
			t.Fatalf("%s: got %d readings, %d gaps and the state %q, want read = %t, %d gaps and in force",
				step, counter.reads, len(told.gaps), status.State, isRead, gaps)
		}
		counter.reads = 0
	}
	list := listScattered(5000)
	r.nft("add table inet other; add set inet other s { type ipv4_addr; }")
	mustApply(t, e, list[:2000]...)
	want("a long first list", false, 0)
	r.nft("add element inet other s { 192.0.2.1 }; add chain inet other fengsui")
	mustApply(t, e, list[:4000]...)
	r.nft("delete element inet other s { 192.0.2.1 }")
	mustApply(t, e, list[:4001]...)
	r.nft("add table inet fengsui2")
	want("our own changes and those to other tables", false, 0)

	r.nft("delete element bridge fengsui v6 { 2001:db8::1 }")
	want("a deleted element", true, 1)

	r.must(connection.monitor.socket.SetReadBuffer(1))
	var flood strings.Builder
	for i := range 2000 {
		fmt.Fprintf(&flood, "add element inet other s { 198.18.%d.%d }\n", i/256, i%256)
	}
	r.nft(flood.String())
	r.nft("delete element inet fengsui v6 { 2001:db8::1 }")
	want("a deletion whose notification is lost", true, 2)
	r.must(connection.monitor.socket.SetReadBuffer(socketBytes))
	mustApply(t, e, list[:4002]...)
	want("a block after that", false, 2)

	r.must(connection.monitor.commit(func() error {
		r.nft("add table inet own")
		r.nft("flush set inet fengsui v6")
		return nil
	}))
	want("a change during our own", true, 3)
	r.nft("flush ruleset")
	want("a flushed rule set", true, 4)
}

func TestAFullKernelTakesEveryIsolation(t *testing.T) {
	e := newRig(t).enforcer(Config{})
	list := listScattered(e.Capacity() + policy.IsolationsMax + 1)
	mustApply(t, e, list[1:]...)
	if err := e.Apply(t.Context(), list); err == nil {
		t.Error("Apply took more entries than the kernel has room for")
	}
	if got := len(e.Status().Entries); got != len(list)-1 {
		t.Errorf("%d entries stand, want %d", got, len(list)-1)
	}
}
