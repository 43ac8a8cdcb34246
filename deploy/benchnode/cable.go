//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// checkLinkDown ends the soak test by taking the capture link down. It checks that status, health and alerts report
// this, and that they recover when the link is back.
func (n *node) checkLinkDown(ctx context.Context) error {
	state := func(want string) func() bool {
		return func() bool {
			s, err := n.status(ctx)
			return err == nil && len(s.Capture) == 1 && s.Capture[0].State == want
		}
	}
	// The capture link is a veth pair. The node captures on soakIn, and soakOut is the far end. Each step sets the far
	// end up or down, and then waits for one effect.
	for _, step := range []struct {
		farEnd, what string
		happened     func() bool
	}{
		{"down", "the status showed the pulled cable", state("waiting")},
		{"down", "the health check of capture showed it", func() bool { return n.isCaptureUnhealthy(ctx) }},
		{"down", "the site reported it", func() bool { return n.reportsNoTraffic(ctx) }},
		{"down", "it raised one alert", func() bool { return n.countCableAlerts(ctx) == 1 }},
		{"up", "capture ran again", state("running")},
		{"up", "the site reported no more of it", func() bool { return !n.reportsNoTraffic(ctx) }},
	} {
		if err := runIPCommand(ctx, "link", "set", soakOut, step.farEnd); err != nil {
			return err
		}
		if err := n.waitUntil(ctx, step.what, 2*time.Second, step.happened); err != nil {
			return err
		}
	}
	fmt.Println("A pulled cable showed in the status, in health and in the site's report, and raised one alert.")
	return nil
}

func (n *node) isCaptureUnhealthy(ctx context.Context) bool {
	type finding struct{ Evidence struct{ EN string } }
	var report struct{ Findings []finding }
	// the command fails whenever it has a finding
	out, _ := exec.CommandContext(ctx, n.program, "--data", n.data, "node", "doctor", "--json").Output()
	return json.Unmarshal(out, &report) == nil && slices.ContainsFunc(report.Findings, func(f finding) bool {
		return strings.Contains(f.Evidence.EN, "capture: "+soakIn) && strings.Contains(f.Evidence.EN, "no carrier")
	})
}

func (n *node) reportsNoTraffic(ctx context.Context) bool {
	type problem struct{ ID, Level, Detail string }
	var site struct{ Health struct{ Problems []problem } }
	return n.call(ctx, &site, "topology", "show") == nil &&
		slices.Contains(site.Health.Problems, problem{ID: "no_traffic", Level: "blind", Detail: soakIn})
}

func (n *node) countCableAlerts(ctx context.Context) int {
	alerts, _ := n.alerts(ctx, `rule.id:"capture-no-traffic"`) // the caller retries
	return len(alerts)
}
