package integration

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/capture/logs/tail"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/site/policy"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// sigmaRules look at lines of sshd, count them, and look at the sensor's own DNS.
const sigmaRules = `title: root came in
id: r1
logsource: {product: linux, service: sshd}
detection:
  keywords: ['Accepted * for root']
  condition: keywords
level: critical
tags: [attack.t1078]
---
title: failed
name: failed
logsource: {product: linux, service: auth}
detection:
  keywords: ['Failed password']
  condition: keywords
---
title: many failed
id: r2
correlation: {type: event_count, rules: [failed], timespan: 1h, condition: {gte: 3}}
level: high
---
title: a name was asked for
id: r3
logsource: {category: dns}
detection:
  sel: {query: '*'}
  condition: sel
level: low
`

// TestSigmaRulesJudgeEvents issues Sigma rules at the top; they judge lines of a log and traffic one site below.
func TestSigmaRulesJudgeEvents(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	top := w.add("440000", "n1", "").start()
	log := filepath.Join(w.dir, "auth.log")
	token := top.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true})
	below := w.plan("440100", "n1", top.cfg.Listen)
	in := tail.New()
	in.Paths = []string{log}
	below.cfg.Inputs = []config.Input{{Name: "auth", Type: "file", Run: in}}
	if err := node.Init(t.Context(), below.cfg, node.InitOptions{Token: token, Logger: w.log}); err != nil {
		t.Fatal(err)
	}
	below.start()

	issue := func(text string) error {
		_, err := top.IssuePolicy(t.Context(), api.PolicyRequest{
			Kind: policy.KindSigma,
			Name: "local",
			Body: sigma.Bundle([]sigma.File{{Name: "ssh.yml", Text: []byte(text)}}),
		})
		return err
	}
	if err := issue(strings.Replace(sigmaRules, "query:", "query|asked:", 1)); err == nil ||
		!strings.Contains(err.Error(), `ssh.yml:26:9: modifier "asked" is not known`) {
		t.Errorf("a set with a refused rule was signed: %v", err)
	}
	w.until("the rules", func() error { return issue(sigmaRules) })
	below.applied(policy.KindSigma, "local", 1, "applied", "440100/n1")

	lines := "Jan  1 10:00:00 gw sshd[7]: Accepted publickey for root from 192.0.2.7 port 4711 ssh2\n"
	for i := range 4 {
		lines += fmt.Sprintf("Jan  1 10:00:0%d gw sshd[%d]: Failed password for admin from 192.0.2.8 port 4711 ssh2\n",
			i, i)
	}
	if err := os.WriteFile(log, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	below.replay()
	found := map[string]api.Alert{}
	w.until("the alerts at the top", func() error {
		page, err := top.Alerts(t.Context(), api.AlertFilter{
			Origin: "440100",
			Expr:   "rule.ruleset:=sigma",
			Limit:  1000,
		})
		for _, a := range page.Alerts {
			found[a.Rule] = a
		}
		if err == nil && len(found) < 3 {
			err = errors.New("some are missing")
		}
		return err
	})
	if a := found["r1"]; a.Msg != "root came in" || a.Entity != "host:gw" || a.SrcIP != "192.0.2.7" ||
		len(a.Events) != 1 || !strings.Contains(a.Line, "Accepted publickey") ||
		a.Class != "alarm" || strings.Join(a.Metadata["mitre_technique_id"], "") != "T1078" {
		t.Errorf("%+v", a)
	}
	if a := found["r2"]; len(a.Events) != 3 || !strings.Contains(a.Line, "sshd[2]") {
		t.Errorf("%+v", a)
	}
	if a := found["r3"]; a.SrcIP == "" || len(a.Events) != 1 {
		t.Errorf("%+v", a)
	}
}

// TestScenariosBecomeAnAttack issues scenarios and a model at the top. A log and traffic one site below raise alerts,
// which the top shows as one attack.
func TestScenariosBecomeAnAttack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	top := w.add("440000", "n1", "").start()
	log := filepath.Join(w.dir, "auth.log")
	token := top.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true})
	below := w.plan("440100", "n1", top.cfg.Listen)
	in := tail.New()
	in.Paths = []string{log}
	below.cfg.Inputs = []config.Input{{Name: "auth", Type: "file", Run: in}}
	if err := node.Init(t.Context(), below.cfg, node.InitOptions{Token: token, Logger: w.log}); err != nil {
		t.Fatal(err)
	}
	below.start()
	model, err := os.ReadFile("../../../analyze/dnswatch/names.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	const asks = "---\n{scenario: asks, title: asks, by: source.ip, steps: {match: {dns.type: query}}}\n"
	for kind, body := range map[string][]byte{
		policy.KindScenario: []byte(scenario.Shipped + asks),
		policy.KindModel:    model,
	} {
		w.until("the "+kind, func() error {
			_, err := top.IssuePolicy(t.Context(), api.PolicyRequest{Kind: kind, Name: "base", Body: body})
			return err
		})
		below.applied(kind, "base", 1, "applied", "440100/n1")
	}

	line := time.Now().UTC().Format(time.RFC3339) + " gw sshd[7]: %s password for admin from 192.0.2.8 port 4711 ssh2\n"
	if err := os.WriteFile(log, []byte(strings.Repeat(fmt.Sprintf(line, "Failed"), 15)+fmt.Sprintf(line, "Accepted")),
		0o600); err != nil {
		t.Fatal(err)
	}
	below.replay()
	w.until("the attack at the top", func() error {
		const want = "[192.0.2.8] [gw] [access execution] [T1110.001 T1110 T1078]"
		all, err := triagemod.Attacks.Call(t.Context(), top.Client, triage.Filter{Limit: 100})
		if !slices.ContainsFunc(all.Attacks, func(a triage.Attack) bool {
			return fmt.Sprint(a.Attackers, a.Victims, a.Stages, a.Techniques) == want
		}) {
			return errors.Join(err, fmt.Errorf("there are %+v", all))
		}
		return nil
	})
	w.until("an alert of traffic", func() error {
		page, err := top.Alerts(t.Context(), api.AlertFilter{Origin: "440100", Expr: "rule.id:=asks", Limit: 1})
		if err == nil && len(page.Alerts) == 0 {
			err = errors.New("there is none")
		}
		return err
	})
}
