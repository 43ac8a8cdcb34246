package integration

import (
	"bytes"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/builtin/signatures"
	"fengsui/analyze/evidence"
	"fengsui/node/api"
	"fengsui/node/module/command"
)

func formatTrojanRule(sid int, content string) string {
	return fmt.Sprintf(`alert tcp any any -> any any (msg:"LOCAL Trojan check-in"; content:%q; sid:%d;)`+"\n", content, sid)
}

// runAtTerminal runs a command at which somebody types the replies, and returns all that it prints.
func (n *simNode) runAtTerminal(name, args, replies string) string {
	n.s.t.Helper()
	var output bytes.Buffer
	env := command.Env{Terminal: true, Stdin: strings.NewReader(replies), Stdout: &output, Stderr: &output}
	if err := n.runCommandInEnv(n.s.t.Context(), env, name, strings.Fields(args)); err != nil {
		n.s.t.Fatalf("%s %s failed: %v\n%s", name, args, err, &output)
	}
	return output.String()
}

func (s *sim) writeRuleFile(rules string) string {
	path := filepath.Join(s.dir, "new.rules")
	sure(0, os.WriteFile(path, []byte(rules), 0o600))
	return path
}

func TestRefusedVersionsLeaveThePolicyInForceAndNeedAction(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		city.rollOut(quietRule, nil)
		city.seesBase("applied:1 applied:1")
		issueRefusedVersions := func() {
			for range 10 {
				body := quietRule + `alert tcp $UNDEFINED any -> any any (msg:"x"; content:"abcd"; sid:77;)`
				sure(city.node.policy.Issue(s.t.Context(), api.PolicyRequest{Kind: "ruleset", Name: "base", Body: []byte(body), Force: true}))
				city.seesBase("refused:1 refused:1")
			}
		}
		issueRefusedVersions()
		second := county.peer("n2")
		third := county.peer("n3")
		s.until("three voters", func() error { return county.has(3) })
		third.healthSays("policies", "degraded", "version 1 runs in place of version 11")
		s.pass(5 * time.Second)

		// The nodes that restart never hear the third one.
		third.off()
		second.off()
		county.off()
		county.on()
		second.on()
		issueRefusedVersions()
		third.on()
		for _, n := range []*simNode{county, second, third} {
			n.healthSays("policies", "degraded", "version 1 runs in place of version 21")
		}
		city.wantOutput("topology actions", "440106", "a policy or setting is refused", "440106")
		city.wantOutput("policy status", "ruleset base", "2 wanted = 0 in force + 0 on its way + 0 declined + 2 refused")
		sure(0, city.actOnBase("withdraw"))
		county.healthSays("policies", "ok", "")
	})
}

func TestRefusedSettingsNeedActionAtEveryTier(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		request := api.PolicyRequest{Kind: "settings", Name: "mirror", Targets: []string{"440106"}, Body: []byte("capture absent0")}
		sure(city.node.policy.Issue(s.t.Context(), request))
		county.healthSays("policies", "degraded", "440100/settings/mirror: version 1 is not in force")
		for _, n := range []*simNode{county, city, province} {
			n.awaitOutput("topology actions", "", "a policy or setting is refused")
		}
		province.wantOutput("topology actions", "--lang zh", "策略或设置被拒绝")
	})
}

func TestRulesForManySitesAreOfferedWavesAtATerminal(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		city.child("440106")
		city.child("440111")
		city.wantOutput("policy issue", "ruleset base "+s.writeRuleFile(quietRule))
		city.seesBase("applied:1 applied:1 applied:1")
		for i, tc := range []struct {
			flags, reply          string
			wantsOffer, wantWaves bool
		}{
			{reply: "\n", wantsOffer: true, wantWaves: true},
			{reply: "n\n", wantsOffer: true},
			{flags: "--yes"},
			{flags: "--site 440106"},
			{flags: "--canary 440106", wantWaves: true},
		} {
			name := fmt.Sprint("set", i)
			file := s.writeRuleFile(formatTrojanRule(1000100+i, "abcd"))
			output := city.runAtTerminal("policy issue", "ruleset "+name+" "+file+" "+tc.flags, tc.reply)
			rollout := sure(city.node.policy.PolicyStatus(s.t.Context(), "", "ruleset", name)).Policy.Rollout
			if strings.Contains(output, "3 sites at once") != tc.wantsOffer || (rollout != nil) != tc.wantWaves {
				s.t.Errorf("%+v: got the roll-out %+v and %q", tc, rollout, output)
			}
		}
	})
}

func (n *simNode) raiseCheckIn(sid uint32, host string) {
	a := newCheckIn(netip.MustParseAddr(host), evidence.Conclusive)
	a.SID = sid
	n.node.Alerts.Raise(a)
}

func (n *simNode) awaitHostStates(want string) {
	n.s.t.Helper()
	n.s.until("the states of the hosts", func() error {
		var states []string
		for _, h := range n.listHosts() {
			states = append(states, h.Address+" "+string(h.State))
		}
		slices.Sort(states)
		return sameText(strings.Join(states, ", "), want, nil)
	})
}

func TestWithdrawingARuleOffersToRetractItsVerdicts(t *testing.T) {
	const badSID, otherSID = 1000102, 1000103
	for name, tc := range map[string]struct{ firstVersion, command, args, replies string }{
		"withdrawal":  {quietRule, "policy withdraw", "ruleset base", "y\ny\n"},
		"rollback":    {quietRule, "policy rollback", "ruleset base --shrink", "y\ny\n"},
		"edit undone": {quietRule + formatTrojanRule(badSID, "narrow"), "policy rollback", "ruleset base", "y\ny\n"},
		"new version": {quietRule, "policy issue", "ruleset base FILE --shrink", "y\n"},
		"override":    {quietRule, "override add", "disable 1000102", "y\n"},
		"script":      {quietRule, "policy withdraw", "ruleset base --yes", ""},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(s *sim) {
				city := s.add("440100", "n1", "")
				county := city.child("440106")
				city.rollOut(tc.firstVersion, nil)
				city.rollOut(quietRule+formatTrojanRule(badSID, "Mozilla"), nil)
				city.seesBase("applied:2 applied:2")
				county.raiseCheckIn(otherSID, "10.0.0.2")
				for _, host := range []string{"10.0.0.2", "10.0.0.1", "10.0.0.3"} {
					county.raiseCheckIn(badSID, host)
				}
				city.awaitHostStates("10.0.0.1 open, 10.0.0.2 open, 10.0.0.3 open")
				city.wantOutput("compromised act", "confirm 10.0.0.3")

				output := city.runAtTerminal(tc.command, strings.Replace(tc.args, "FILE", s.writeRuleFile(quietRule), 1), tc.replies)
				healthWants(s.t, tc.command, output, "only on withdrawn rules: 1", "or are confirmed: 2")
				if tc.replies == "" {
					city.wantOutput("policy retract", "ruleset base --dry-run", "only on withdrawn rules: 1")
					city.wantOutput("policy retract", "ruleset base", "verdicts retracted: 1")
				}
				county.awaitHostStates("10.0.0.1 false, 10.0.0.2 open, 10.0.0.3 open")
			})
		})
	}
}

func TestSwitchingABuiltinOffOffersToRetractItsVerdicts(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		sid := signatures.Detections()[0].ID
		county.raiseCheckIn(uint32(sure(strconv.ParseUint(sid, 10, 32))), "10.0.0.1")
		county.raiseCheckIn(1000103, "10.0.0.2")
		city.awaitHostStates("10.0.0.1 open, 10.0.0.2 open")

		// Without --subtree, the detection goes on running at the county.
		city.wantOutput("builtin off", sid)
		city.wantOutput("policy retract", "builtin site --dry-run", "only on withdrawn rules: 0")
		healthWants(s.t, "builtin off", city.runAtTerminal("builtin off", sid+" --subtree", "y\ny\n"), "verdicts retracted: 1")
		county.awaitHostStates("10.0.0.1 false, 10.0.0.2 open")
	})
}

func TestWithdrawnRulesOfEachKindAreFound(t *testing.T) {
	const sigmaRule = "title: Whoami\nid: local-whoami\nlogsource: {product: linux}\n" +
		"detection:\n  words: [whoami]\n  condition: words\nlevel: high\n"
	bubble(t, func(s *sim) {
		policies := s.add("440100", "n1", "").node.policy
		for _, step := range []struct{ kind, name, body, want string }{
			{"sigma", "a", sigmaRule, ""},
			{"overrides", "a", "disable sigma:local-whoami", "sigma local-whoami"},
			{"overrides", "b", "disable alert:scenario:port-scan", "scenario port-scan"},
			{"sigma", "a", "", "sigma local-whoami"},
			{"indicators", "a", "ip 91.200.13.1\nip 91.200.13.2", ""},
			{"indicators", "b", "ip 91.200.13.2", ""},
			{"indicators", "a", "", "intel ip:91.200.13.1"},
		} {
			sure(policies.Issue(s.t.Context(), api.PolicyRequest{Kind: step.kind, Name: step.name, Body: []byte(step.body), Empty: true}))
			var names []string
			for id := range sure(policies.Editor.FindWithdrawnRules(s.t.Context(), step.kind, step.name, 0)).Periods {
				names = append(names, id.Detector+" "+id.Name)
			}
			if got := strings.Join(names, ", "); got != step.want {
				s.t.Errorf("%s %q withdraws %q, want %q", step.kind, step.body, got, step.want)
			}
		}
	})
}
