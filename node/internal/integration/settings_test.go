package integration

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/sensor/sensormod"
)

func TestRulesAndEvidenceFollowTheSettings(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	ctx := t.Context()
	n := w.add("440100", "n1", "").start()
	w.until("the home network", func() error {
		// the capture has no such address
		_, err := collectormod.SetHomeNetworks.Call(ctx, n.Client,
			api.BodyOf(collectormod.HomeNetworksRequest{Networks: []string{"198.18.7.0/24"}}))
		return err
	})
	rule := `alert http any any -> $HOME_NET any (msg:"inbound"; http.uri; content:"union"; nocase; sid:1;)`
	if _, err := n.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: []byte(rule)}); err != nil {
		t.Fatal(err)
	}
	n.applied("ruleset", "base", 1, "applied", "440100/n1")
	alerts := func(want bool) error {
		r, err := n.StartReplay(ctx, api.ReplayRequest{Path: w.pcap, Rebase: true, Wait: true})
		if err == nil && (r.Alerts > 0) != want {
			err = fmt.Errorf("%d alerts", r.Alerts)
		}
		return err
	}
	if err := alerts(false); err != nil {
		t.Fatal(err)
	}
	n.stop()
	n.start()
	w.until("no alert after a restart", func() error { return alerts(false) })

	if _, err := collectormod.KeepEvidence.Call(ctx, n.Client,
		api.BodyOf(collectormod.KeepEvidenceRequest{Keep: true})); err != nil {
		t.Fatal(err)
	}
	if _, err := collectormod.SetHomeNetworks.Call(ctx, n.Client,
		api.BodyOf(collectormod.HomeNetworksRequest{Networks: []string{}})); err != nil {
		t.Fatal(err)
	}
	w.until("alerts with the default home network", func() error { return alerts(true) })
	w.until("evidence in the data directory", func() error {
		if files, _ := filepath.Glob(filepath.Join(n.cfg.Data, sensormod.EvidenceDir, "*.sealed")); len(files) == 0 {
			return os.ErrNotExist
		}
		return nil
	})
}

func TestTheConsoleIsNotTheOperator(t *testing.T) {
	t.Parallel()
	p := newPortal(newWorld(t))
	admin := p.enter(p.browser(), "liu", user.RoleSystem)
	for route, body := range map[string]string{
		collectormod.RouteInputs: fmt.Sprintf(`{"settings":{"type":"file","paths":[%q]}}`,
			filepath.Join(p.cfg.Data, "*")),
		api.RouteUsers: `{"name":"both","sole":true}`,
	} {
		r, err := http.NewRequestWithContext(t.Context(), "POST", p.url+route, strings.NewReader(body))
		p.check(err)
		res, err := admin.Do(r)
		p.check(err)
		if p.check(res.Body.Close()); res.StatusCode != http.StatusForbidden {
			t.Errorf("%s: %s", route, res.Status)
		}
	}
	lines, err := recordsmod.Audit.Call(t.Context(), p.Client, api.AuditFilter{Text: "add-input", Limit: 100})
	if p.check(err); len(lines) != 1 || lines[0].Name != "liu" || lines[0].Refused != string(api.CodeNotAllowed) ||
		!strings.Contains(lines[0].Object, p.cfg.Data) {
		t.Errorf("%+v", lines)
	}
}
