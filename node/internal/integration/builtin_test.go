package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/builtin/catalog"
	"fengsui/capture/logs/tail"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/soc/triage/triagemod"
)

// fresh makes a site as `node init` does, with a log that it reads.
func (w *world) fresh(site, token string, via ...string) (n *testNode, log string) {
	w.t.Helper()
	n, log = w.plan(site, "n1", via...), filepath.Join(w.dir, site+".log")
	in := tail.New()
	in.Paths = []string{log}
	n.cfg.Inputs = []config.Input{{Name: "auth", Type: "file", Run: in}}
	if err := node.Init(w.t.Context(), n.cfg, node.InitOptions{Token: token, Logger: w.log}); err != nil {
		w.t.Fatal(err)
	}
	return n, log
}

func (n *testNode) detection() api.Detection {
	n.w.t.Helper()
	s, err := n.Status(n.w.t.Context())
	if err != nil {
		n.w.t.Fatal(err)
	}
	return s.Detection
}

func (n *testNode) switchBuiltin(r api.BuiltinSwitch) (b api.Builtin) {
	n.w.t.Helper()
	n.w.until("the switch", func() (err error) {
		b, err = detectionmod.SwitchBuiltin.Call(n.w.t.Context(), n.Client, api.BodyOf(r))
		return err
	})
	return b
}

func TestANewSiteDetectsWithoutAnyPolicyIssued(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	n, log := w.fresh("440106", "")
	n.start()
	if d := n.detection(); d.Builtin != api.BuiltinOn || d.Scenarios == 0 || d.Sigma == 0 || d.Signatures == 0 ||
		!d.Web {
		t.Fatalf("at the first start: %+v", d)
	}
	line := time.Now().UTC().Format(time.RFC3339) +
		" gw sshd[7]: Failed password for admin from 192.0.2.8 port 4711 ssh2\n"
	if err := os.WriteFile(log, []byte(strings.Repeat(line, 6)), 0o600); err != nil {
		t.Fatal(err)
	}
	var raised api.Alert
	w.until("the alert", func() error {
		page, err := n.Alerts(t.Context(), api.AlertFilter{Expr: "rule.id:=password-burst", Limit: 1})
		if err != nil || len(page.Alerts) == 0 {
			return fmt.Errorf("%+v, %w", page, err)
		}
		raised = page.Alerts[0]
		return nil
	})
	if d, err := detectionmod.BuiltinDetection.Call(t.Context(), n.Client,
		detectionmod.BuiltinDetectionInput{ID: raised.Rule}); err != nil || !d.On ||
		d.Title.ZH != raised.Metadata["title_zh"][0] || d.Advice.ZH == "" {
		t.Errorf("%+v, %v", d, err)
	}
	if g, err := triagemod.GetAlertGroup.Call(t.Context(), n.Client,
		triagemod.IDInput{ID: raised.ID}); err != nil || g.Builtin == nil || g.Builtin.ID != raised.Rule {
		t.Errorf("the alert comes without its meaning: %+v, %v", g, err)
	}
	n.applied(policy.KindBuiltin, "site", 1, "applied", "440106/n1")

	// What is switched off stays off, also when init is run again.
	n.switchBuiltin(api.BuiltinSwitch{Select: []string{"all"}})
	n.stop()
	if err := node.Init(t.Context(), n.cfg, node.InitOptions{}); err != nil {
		t.Fatal(err)
	}
	if d := n.start().detection(); d.Builtin != api.BuiltinOff || d.Scenarios+d.Sigma+d.Signatures != 0 || d.Web {
		t.Errorf("after a restart: %+v", d)
	}
}

func TestEveryPlaceCountsTheSameRules(t *testing.T) {
	t.Parallel()
	n, _ := newWorld(t).fresh("440106", "")
	status := n.start().detection()
	if got, want := status.CountRules(), len(catalog.Detections()); got != want {
		t.Errorf("got %d rules in force (%+v), want the %d of the catalog", got, status, want)
	}
	list := sure(api.Get[api.RuleList](t.Context(), n.Client, policymod.RouteRules, nil))
	if want := status.CountSignatures(); list.Total != want || list.On != want {
		t.Errorf("got %d and %d signatures in the list, want %d", list.Total, list.On, want)
	}
	if first := list.Rules[0]; strings.Contains(first.Text, "noalert") {
		t.Errorf("got %q first, want a rule that raises alerts", first.Text)
	}
}

func TestASiteWithoutBuiltinDetectionIsOfferedItAndItsParentHasAVeto(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	city, _ := w.fresh("440100", "")
	city.start().applied(policy.KindBuiltin, "site", 1, "applied", "440100/n1")
	county := w.add("440106", "n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}),
		city.cfg.Listen).start()

	city.switchBuiltin(api.BuiltinSwitch{Select: []string{"scenarios/scan"}, Subtree: true})
	county.applied(policy.KindBuiltin, "subtree", 1, "applied", "440106/n1")
	if d := county.detection(); d.Builtin != api.BuiltinOffered || d.Scenarios+d.Sigma+d.Signatures != 0 {
		t.Fatalf("nobody has switched it on at the county: %+v", d)
	}

	b := county.switchBuiltin(api.BuiltinSwitch{On: true, Select: []string{"all"}})
	for _, d := range b.Detections {
		if vetoed := d.Part == "scenarios" &&
			d.Category == "scan"; d.On == vetoed || vetoed != (d.OffBy == "440100/builtin/subtree") {
			t.Errorf("%s/%s %s: on %t, off by %q", d.Part, d.Category, d.ID, d.On, d.OffBy)
		}
	}
	if got, want := county.detection(),
		city.detection(); got.Builtin != api.BuiltinOn || got.Scenarios != want.Scenarios || got.Scenarios == 0 {
		t.Errorf("the county runs %+v, the city %+v", got, want)
	}

	if _, err := detectionmod.SwitchBuiltin.Call(t.Context(), county.Client, api.BodyOf(api.BuiltinSwitch{
		Select: []string{"port-scans"},
	})); err == nil || !strings.Contains(err.Error(), `"port-scans" is not a part`) {
		t.Errorf("a mistyped id: %v", err)
	}
	if _, err := city.IssuePolicy(t.Context(), api.PolicyRequest{
		Kind: policy.KindBuiltin,
		Name: "x",
		Body: []byte("\noff sigmas"),
	}); err == nil || !strings.Contains(err.Error(), "line 2") {
		t.Errorf("a mistyped document: %v", err)
	}
}

func TestIssuedRulesRunBesideBuiltinOnes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	n, _ := w.fresh("440106", "")
	before := n.start().detection()
	for kind, body := range map[string]string{
		policy.KindRuleset:  `alert udp any any -> any 9999 (msg:"own"; content:"own"; sid:1000001;)`,
		policy.KindSigma:    "{title: own, logsource: {product: linux}, detection: {k: [own], condition: k}}",
		policy.KindScenario: "{scenario: port-scan, title: own, off: we scan all day, by: source.ip, steps: {match: {dns.type: query}}}",
	} {
		w.until("the "+kind, func() error {
			_, err := n.IssuePolicy(t.Context(), api.PolicyRequest{Kind: kind, Name: "own", Body: []byte(body)})
			return err
		})
		n.applied(kind, "own", 1, "applied", "440106/n1")
	}
	counts := func(d api.Detection) []int { return []int{d.Signatures, d.Sigma, d.Scenarios} }
	if got, want := counts(n.detection()),
		[]int{before.Signatures + 1, before.Sigma + 1, before.Scenarios - 1}; !slices.Equal(got, want) {
		t.Errorf("in force: %v, want %v", got, want)
	}
	n.switchBuiltin(api.BuiltinSwitch{Select: []string{"all"}})
	if got := counts(n.detection()); !slices.Equal(got, []int{1, 1, 0}) {
		t.Errorf("without built-in detection: %v", got)
	}
}
