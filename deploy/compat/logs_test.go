package compat

import (
	"encoding/json"
	"fmt"
	"net"
	"testing"
	"time"

	"fengsui/internal/intrusiontest"
)

// sendLogs sends lines to a new syslog input of the node.
func (n *node) sendLogs(lines string) {
	n.Helper()
	port, err := net.Listen("tcp", "127.0.0.1:0")
	n.check(err)
	n.check(port.Close())
	n.run("input", "add", "syslog", "name=hosts", "protocol=tcp", "listen="+port.Addr().String())
	n.shows(`"builtin":"on"`, "node", "status", "--json")
	var connection net.Conn
	n.until(func() string {
		if connection, err = net.Dial("tcp", port.Addr().String()); err != nil {
			return err.Error()
		}
		return ""
	})
	_, err = connection.Write([]byte(lines))
	n.check(err)
	n.check(connection.Close())
}

// awaitVerdict waits until the node shows a host as "CERTAINTY STATE", followed by "outdated" if it marks the verdict so.
func (n *node) awaitVerdict(host, want string) {
	n.Helper()
	n.until(func() string {
		out, err := n.try("compromised", "show", host, "--json")
		var story struct {
			Host struct {
				Certainty, State string
				Outdated         bool
			}
		}
		if err != nil || json.Unmarshal([]byte(out), &story) != nil {
			return fmt.Sprintf("%s does not show %s: %v", n.name, host, err)
		}
		got := story.Host.Certainty + " " + story.Host.State
		if story.Host.Outdated {
			got += " outdated"
		}
		if got != want {
			return fmt.Sprintf("%s shows %s as %q, want %q", n.name, host, got, want)
		}
		return ""
	})
}

func TestMixedReleasesAgreeOnChains(t *testing.T) {
	t.Parallel()
	province := newTree(t).top(program(t, "COMPAT_LAST"), "province", "440000")
	city := province.child(program(t, "COMPAT_CURRENT"), "city", "440100")
	chain, _ := intrusiontest.Ransomware().Write(time.Now(), "" /* without */)
	city.sendLogs(string(chain))
	for _, n := range []*node{city, province} {
		n.awaitVerdict("fs01", "compromised open")
		n.checkNothingRefused()
	}
}
