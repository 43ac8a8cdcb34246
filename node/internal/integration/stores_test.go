package integration

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/logs/push"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/feature/storecatalog/storecatalogmod"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/infra/sampledata"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

const scanReport = "Plugin ID,CVE,Risk,Host,Port,Name,Plugin Output\n1,CVE-2021-44228,Critical,10.1.0.8,443,Log4Shell,seen\n"

// hostEvents holds four events that are telemetry, and then two that are ordinary logs.
const hostEvents = `{"Channel":"Microsoft-Windows-Sysmon/Operational","EventID":3,"Computer":"pc1"}
{"Channel":"Security","EventID":4688,"Computer":"pc1","CommandLine":"whoami"}
{"Channel":"Security","EventID":4663,"Computer":"pc1","ObjectName":"hosts"}
{"event":{"category":["process"]},"process":{"command_line":"id"}}
{"Channel":"Security","EventID":4624,"Computer":"pc1"}
{"event":{"category":"network"},"message":"a firewall has passed a connection"}`

// send posts to the node's only input.
func (n *testNode) send(path, kind, body string) {
	n.w.t.Helper()
	n.w.until("the input to take "+path, func() error {
		listens := sure(n.Status(n.w.t.Context())).Inputs[0].Listens
		if len(listens) == 0 {
			return errors.New("it does not listen")
		}
		r := sure(http.NewRequestWithContext(n.w.t.Context(), "POST", "http://"+listens[0]+path,
			strings.NewReader(body)))
		r.Header.Set("Content-Type", kind)
		client := http.Client{Timeout: time.Minute}
		defer client.CloseIdleConnections()
		a, err := client.Do(r)
		if err != nil {
			return err
		}
		defer a.Body.Close()
		return sameText(a.StatusCode, "200", nil)
	})
}

func (n *testNode) sendReading(host string) {
	n.send("/v1/metrics",
		"application/json",
		`{"resourceMetrics":[{"resource":{"attributes":[{"key":"host.name","value":{"stringValue":"`+host+
			`"}}]},"scopeMetrics":[{"metrics":[{"name":"system.cpu.utilization","gauge":{"dataPoints":[{"asDouble":0.97}]}}]}]}]}`)
}

// fillStores gives a site one sample of every class of data.
func (n *testNode) fillStores() {
	ctx := n.w.t.Context()
	sure(n.IssuePolicy(ctx, api.PolicyRequest{Kind: "ruleset", Name: "base", Body: sampledata.Rules()}))
	n.applied("ruleset", "base", 1, "applied", "440100/n1")
	n.replay()
	n.sendReading("oa")
	n.send("/",
		"application/json",
		`{"message":"backup of the portal is done"}`+"\n"+`{"event":{"kind":"alert"},"rule":{"name":"SQL injection"}}`)
	sure(vulnmgmtmod.ImportVulnerabilities.Call(ctx, n.Client,
		api.BodyOf(vulnmgmt.Upload{Content: []byte(scanReport)})))
	sure(threatintelmod.DecideIntel.Call(ctx, n.Client, api.BodyOf(threatintel.Decision{
		Act:   threatintel.Add,
		Claim: claim.Claim{Value: "c2.bad-mirror.example"},
	})))
	sure(casesmod.OpenCase.Call(ctx, n.Client, api.BodyOf(cases.OpenRequest{Kind: cases.KindIncident, Title: "worm"})))
	closed := sure(casesmod.OpenCase.Call(ctx, n.Client,
		api.BodyOf(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"}))).Number
	sure(casesmod.EnterCase.Call(ctx, n.Client, casesmod.ChangeInput[cases.Entry]{Number: closed, Body: cases.Entry{
		What:  cases.Dismissed,
		Attrs: map[string]string{"outcome": "false alarm", "reason": "a test"},
	}}))
	sure(api.Post[any](ctx, n.Client, api.Prefix+"/lessons", sharing.Lesson{Case: closed, Advice: "announce tests"}))
}

func TestEveryClassOfDataIsCountedByStoreAndNodeAndFound(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two nodes with six engines")
	}
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	w.engine = []string{sure(os.Executable()), engineWord}
	withInput := func(n *testNode) *testNode {
		n.cfg.Inputs = []config.Input{{Name: "push", Type: "http", Run: &push.Config{Listen: "127.0.0.1:0"}}}
		n.cfg.Evidence.Dir = filepath.Join(w.dir, "evidence-"+n.cfg.Node)
		return n.start()
	}
	n1 := withInput(w.add("440100", "n1", ""))
	n2 := withInput(w.add("440100", "n2", n1.invite(api.InviteRequest{Purpose: "node", Name: "n2"})))
	n2.sendReading("db")
	n2.send("/", "application/json", hostEvents)
	n1.fillStores()

	w.until("all classes, as the other node lists them", func() error {
		list, err := storecatalogmod.Stores(ctx, n2.Client)
		var got []string
		for _, d := range list {
			line := fmt.Sprint(d.Class, " ", d.Store, " ", d.Placement)
			for _, n := range d.Nodes {
				if d.Store == "logs" {
					line += fmt.Sprint(" ", n.Node, "=", n.Count)
				} else if n.Count > 0 {
					line += " " + n.Node
				}
			}
			if got = append(got, line); d.Count == 0 || d.Partial {
				err = errors.Join(err, fmt.Errorf("%+v", d))
			}
		}
		return sameText(strings.Join(got, "; "),
			"traffic events sharded n1; logs logs sharded n1=1 n2=2; telemetry logs sharded n1=1 n2=5; "+
				"device_alerts logs sharded n1=1; "+
				"packets files sharded n1; alerts ledger replicated n2; incidents ledger replicated n2; knowledge ledger replicated n2; intel files replicated n2; "+
				"assets observations replicated n2; vulnerabilities observations replicated n2", err)
	})

	for _, q := range []struct{ store, expr, field, want string }{
		{"logs", "backup portal", "event.original", "backup of the portal is done"},
		{"logs", "metric.name:=system.cpu.utilization metric.value:>0.9 host.name:=db", "metric.value", "0.97"},
		{"events", "event.dataset:=flow", "event.dataset", "flow"},
		{"events", "tcp event.dataset:=flow", "event.dataset", "flow"}, // a word without a field
	} {
		w.until(q.expr+" in "+q.store, func() error {
			r, err := n1.Query(ctx, api.QueryRequest{Store: q.store, Expr: q.expr, Deadline: 20 * time.Second})
			return sameText(append(r.Events, nil)[0][q.field], q.want, err)
		})
	}
	if l := sure(vulnmgmtmod.Vulnerabilities.Call(ctx, n1.Client,
		vulnmgmt.Filter{Text: "CVE-2021-44228", Limit: 10})); l.Total != 1 {
		t.Errorf("the vulnerability: %+v", l)
	}
	// The newest alert of all may be one that the node raised by itself, such as a lead. Those have no packets.
	fromPackets := triage.Filter{Detectors: []string{alert.Signature}, Limit: 1}
	threat := sure(triagemod.AlertGroups.Call(ctx, n1.Client, triage.Query{Filter: fromPackets})).Groups[0]
	found := sure(n1.Query(ctx, api.QueryRequest{Expr: "rule.id:=" + threat.Rule, Deadline: 20 * time.Second})).Rows
	if len(found) == 0 {
		t.Fatalf("no alert of rule %s", threat.Rule)
	}
	w.until(fmt.Sprintf("the packets of %+v", found[0]), func() error {
		x, err := triagemod.FetchEvidence.Call(ctx, n1.Client, triagemod.EvidenceInput{
			ID:   found[0].ID,
			Body: triagemod.EvidenceRequest{Why: "a test"},
		})
		return sameText(bytes.HasPrefix(x.Capture, []byte{0x0a, 0x0d, 0x0d, 0x0a}), "true", err)
	})
}
