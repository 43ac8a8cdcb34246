package integration

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	logs "fengsui/capture/logs/agent"
	"fengsui/capture/logs/tail"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/feature/agent"
	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/hosts/hostsmod"
	"fengsui/node/siem/collector"
	"fengsui/node/site/policy"
)

// L-4.2-e: through the real link, a host's log meets the site's rules, and its changed file becomes an alert in the
// ledger.
func TestAnEnrolledHostIsWatched(t *testing.T) {
	t.Parallel()
	w, root, data := newWorld(t), t.TempDir(), t.TempDir()
	n := w.add("440106", "n1", "")
	n.cfg.Inputs = []config.Input{{Name: "agent", Type: "agent", Run: logs.New()}}
	n.start()
	w.until("the host is enrolled", func() error {
		in, err := hostsmod.InviteHosts.Call(t.Context(), n.Client,
			api.BodyOf(hostsmod.HostInvite{Hosts: 1, Valid: time.Hour}))
		token, wrong := protocol.ParseToken(in.Token)
		return errors.Join(err, wrong, agent.Enrol(t.Context(), agent.NewDial(nil), data, "web01", token))
	})
	if _, err := n.IssuePolicy(t.Context(), api.PolicyRequest{
		Kind: policy.KindSigma,
		Name: "local",
		Body: sigma.Bundle([]sigma.File{{Name: "ssh.yml", Text: []byte(sigmaRules)}}),
	}); err != nil {
		t.Fatal(err)
	}
	n.applied(policy.KindSigma, "local", 1, "applied", "440106/n1")

	agenttest.Write(t, root, 0o644,
		map[string]string{
			"auth.log": "<38>1 - web01 sshd 7 - - Accepted password for root from 203.0.113.9 port 4444 ssh2\n",
		})
	log := tail.New()
	log.Paths = []string{filepath.Join(root, "auth.log")}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		ended <- agent.RunEnrolled(ctx, agent.Options{
			Data:           data,
			RootDir:        root,
			Watch:          []string{"/etc"},
			ActivitySource: "off",
			Dial:           agent.NewDial(nil),
			Logger:         w.log,
			Inputs:         []collector.Input{{Name: "files", Kind: "file", Run: log}},
		})
	}()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	w.until("it has a score", func() error {
		if h, err := hostsmod.Host.Call(t.Context(), n.Client,
			hostsmod.HostInput{Host: "web01"}); err != nil || !h.Scored || h.From != "127.0.0.1" {
			return errors.Join(err, fmt.Errorf("%+v", h))
		}
		return nil
	})
	agenttest.Write(t, root, 0o644, map[string]string{"etc/ld.so.preload": "/tmp/x.so"})
	for _, want := range []string{"root came in", "web01: /etc/ld.so.preload has changed (added)"} {
		w.until(want, func() error {
			page, err := n.Alerts(t.Context(), api.AlertFilter{})
			if err == nil && !slices.ContainsFunc(page.Alerts, func(a api.Alert) bool { return a.Msg == want }) {
				err = fmt.Errorf("alerts: %+v", page.Alerts)
			}
			return err
		})
	}
}
