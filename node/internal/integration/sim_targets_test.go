package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/node/infra/beijing"
)

func (n *simNode) writeList(lines ...string) string {
	path := filepath.Join(n.s.t.TempDir(), "notice.txt")
	sure(0, os.WriteFile(path, []byte(strings.Join(lines, "\r\n")), 0o600))
	return path
}

func TestOneOrderTakesAddressesNetworksRangesAndAFile(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		file := city.writeList("请封禁以下地址", "203.0.113[.]50", "203.0.113.300", "203.0.113.9")
		targets := "203.0.113.9,198.51.100.0/24 2001:db8:1::/64 203.0.113.20-22 10.1.0.5 203.0.113.7:443 --file " + file
		refused := []string{
			"entry 5: blocking 10.1.0.5 would affect", `entry 6: "203.0.113.7:443" has a port`,
			`notice.txt: line 3: "203.0.113.300"`, "refused and left out: 3",
		}
		city.awaitOutput("response block", "203.0.113.9 --site all --dry", "440106 takes 1 of 1")
		city.wantRefusal("response block", targets+" --site all --dry",
			append(refused, "440100 takes 0 of 6", "has chosen not to block", "440106 takes 6 of 6")...)
		city.wantOutput("enforce list", "--all", "orders: 0 of 0")

		until := beijing.Format(time.Now().Add(72*time.Hour), time.DateOnly)
		city.wantRefusal("response block", targets+" --tier county --reason notice --until "+until, refused...)
		county.awaitBlocks("198.51.100.0/24", "203.0.113.9", "203.0.113.20/31", "203.0.113.22", "203.0.113.50", "2001:db8:1::/64")
		city.awaitOutput("enforce list", "--json", `"wanted":1,"in_force":1`)
		city.wantOutput("enforce list", "", "orders: 1 of 1", "at 440106 until")
		city.s.pass(time.Minute)
		city.wantOutput("policy show", "blocklist triage-440106", "198.51.100.0/24 at 440106")
	})
}

func TestOneAddressOfAnOrderIsLiftedOrExtendedAlone(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		other := city.child("440111")
		other.ready()
		other.wantOutput("enforce method", "machine")
		city.wantOutput("response block", "198.51.100.0/30 203.0.113.1 203.0.113.3 203.0.113.5 --site all --reason notice --duration 10m")
		city.wantOutput("response block", "198.51.100.1 --site 440106 --reason proven --duration 1h")
		county.wantRefusal("enforce lift", "203.0.113.1", "was given at 440100: ask there")
		city.wantRefusal("enforce lift", "203.0.113.0/24", "there is no active order")

		city.wantOutput("enforce lift", "203.0.113.1", "lifted for 203.0.113.1")
		city.wantOutput("enforce lift", "198.51.100.2-3")
		city.wantOutput("enforce lift", "203.0.113.3 --site 440111")
		county.awaitBlocks("198.51.100.0/31", "198.51.100.1", "203.0.113.3", "203.0.113.5")
		other.awaitBlocks("198.51.100.0/31", "203.0.113.5")

		// The order on one address within the network is another decision.
		city.wantOutput("enforce lift", "198.51.100.0/31")
		city.wantOutput("response block", "203.0.113.7 203.0.113.9 --site all --reason notice --duration 10m")
		city.wantOutput("enforce extend", "203.0.113.9 --duration 1h", "has moved from order")
		city.s.pass(11 * time.Minute)
		county.awaitBlocks("198.51.100.1", "203.0.113.9")
		other.awaitBlocks("203.0.113.9")
	})
}

func TestAPreviewSaysWhatADeviceCannotTake(t *testing.T) {
	runWithBlockingCounty(t, func(city, county *simNode) {
		county.addScriptDevice()
		county.wantOutput("enforce method", "device border")
		lines := []string{"198.51.100.0/24"}
		for i := range 1100 {
			lines = append(lines, fmt.Sprintf("198.18.%d.%d", i/200, i%200+1))
		}
		args := "--site 440106 --dry --file " + city.writeList(lines...)
		city.awaitOutput("response block", args, "440106 takes 500 of 1101")
		city.wantOutput("response block", args, "has no room for 600 of these",
			"takes no networks, and leaves out 1, such as 198.51.100.0/24")

		city.wantRefusal("response block", "198.51.100.0/24 --site 440106 --reason notice", "takes no networks", "not in force")
		city.s.pass(time.Minute)
		city.wantOutput("enforce list", "--json", `"state":"failed"`, `"in_force":0`)
	})
}
