package blocking

import (
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/blocking/orders"
)

func TestAnIsolationFollowsItsHost(t *testing.T) {
	for _, target := range []string{"10.0.0.8", "pc1"} {
		synctest.Test(t, func(t *testing.T) {
			hosts := hostmap.NewTable(hostmap.Config{MaxLinks: 100})
			lease := func(address string, pc int) {
				<-time.After(12 * time.Hour)
				claim := hostmap.Claim{
					Address: netip.MustParseAddr(address), Name: fmt.Sprint("pc", pc), Mark: fmt.Sprint("mac:00:11:22:33:44:0", pc),
					Source: hostmap.SourceDHCP, At: time.Now(),
				}
				if err := hosts.Observe(claim, map[string]*hostmap.Link{}); err != nil {
					t.Fatal(err)
				}
			}
			lease("10.0.0.8", 1)
			order := &orders.Order{Terms: orders.Terms{Action: blockstate.Isolate, Target: target}, At: time.Now()}
			for _, step := range []struct {
				address string
				pc      int
				want    string
			}{{"10.0.0.9", 2, "[10.0.0.8]"}, {"10.0.0.8", 3, "[]"}, {"10.0.0.20", 1, "[10.0.0.20]"}} {
				lease(step.address, step.pc)
				if got := fmt.Sprint(followHost(hosts, order)); got != step.want {
					t.Errorf("order on %s, after pc%d got %s: got %s, want %s", target, step.pc, step.address, got, step.want)
				}
			}
		})
	}
}
