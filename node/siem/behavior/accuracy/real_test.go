package accuracy

import (
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature"
	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/siem/behavior"
	files "fengsui/node/siem/offline/sigma"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rulefile"
)

// recordings are attacks that others recorded, each with the scenario that is meant for it.
var recordings = []struct{ file, scenario string }{
	{"pcaps/zeek-ftp-bruteforce.pcap", "password-guessing"},
	{"pcaps/malcolm-proto-MySQL.pcap", "password-guessing"},
	{"pcaps/slips-test19-malicious-ssh-malicious-ssh-bruteforce.pcap", "short-sessions"},
	{"pcaps/zeek-ssh-sshguess.pcap", "short-sessions"},
	{"logs/crowdsec/ssh-bf/ssh-bf.log", "password-burst"},
	{"logs/crowdsec/vsftpd-bf/vsftpd-bf.log", "password-burst"},
	{"pcaps/malcolm-proto-Telnet.pcap", "weak-password"},
	{"pcaps/ndpi-synscan.pcap", "port-scan"},
	{"pcaps/malcolm-zeek-EternalSafety-wannacry.pcap", "smb-worm"},
	{"pcaps/zeek-nmap-vsn.pcap", "host-sweep"},
	{"pcaps/slips-test12-icmp-portscan.pcap", "ping-sweep"},
	{"pcaps/slips-test7-malicious.pcap", "outbound-scan"},
	{"pcaps/malcolm-CVE-2021-41773-apache_exploit_success.pcap", "exploit-answered"},
	{"pcaps/ndpi-WebattackSQLinj.pcap", "exploit-answered"},
	{"logs/crowdsec/apache-cve-2021-41773/apache-cve-2021-41773.log", "exploit-answered"},
	{"pcaps/malcolm-cve-2021-44228-log4j-user_agent.pcap", "exploit-called-back"},
	{"pcaps/malcolm-cve-2021-44228-log4j-webapp.pcap", "exploit-called-back"},
	{"pcaps/malcolm-zeek-quasarrat-detector-046fd385.pcap", "calling-home"},
	{"pcaps/malcolm-zeek-asyncrat-detector-ae32d843.pcap", "calling-home"},
	{"pcaps/ndpi-dns-tunnel-iodine.pcap", "dns-tunnel"},
	{"pcaps/malcolm-proto-DNS.pcap", "dns-tunnel"},
	{"pcaps/malcolm-SIGred-sigxploit.pcap", "dns-exploit-answer"},
}

// foundBefore is how many of them scenarios are known to find.
const foundBefore = 20

var harmless = []string{
	"ndpi-1kxun.pcap",
	"ndpi-wechat.pcap",
	"ndpi-alexa-app.pcapng",
	"zeek-postgresql-greenhouse-app.pcap",
	"zeek-redis-django-cloud.pcapng",
}

type sink func(*event.Event)

func (s sink) Event(e *event.Event) { s(e) }

func etOpen(t *testing.T) string {
	archive := must(rulefile.ReadPath(policy.KindRuleset, testenv.Data(t, "rules/etopen-suricata5-2025-08.tar.gz")))
	return string(must(rulefile.Join(policy.KindRuleset, []rulefile.Input{archive})))
}

// others are the public rules; the short form leaves out the signatures, which take long to compile.
func others(t *testing.T) *engine.Engine {
	rules, _ := sigma.Compile(must(files.ReadRules([]string{testenv.Data(t, "sigma")})), rule.Options{})
	all := []engine.Detector{sigma.NewDetector(rules), publicIndicators(t)}
	if !testing.Short() {
		set, _ := signature.Compile([]signature.Source{{Name: "ET Open", Text: etOpen(t)}}, signature.Options{})
		all = append(all, signature.NewDetector(set, &signature.Shared{}))
	}
	return engine.New(&engine.Ruleset{Detectors: all})
}

// outcome is what one recording has raised.
type outcome struct {
	scenarios map[string]int
	groups    map[string]int // by detector: alerts from medium up, like ones once
	hostDays  float64        // the minutes in which each inside host began something
}

func replay(t *testing.T, list []*scenario.Scenario, rules *engine.Engine, file string) outcome {
	t.Helper()
	judge, raised := counter(list, &scenario.Memory{})
	out, seen := outcome{scenarios: raised, groups: map[string]int{}}, map[string]bool{}
	emit := func(a *alert.Alert) {
		if like := fmt.Sprint(a.SID, a.Rule, a.Src.Addr(), a.Dst.Addr()); a.Level() <= alert.Medium && !seen[like] {
			seen[like] = true
			out.groups[a.Detector]++
		}
	}
	type hostMinute struct {
		host   netip.Addr
		minute int64
	}
	active, beside := map[hostMinute]bool{}, rules.NewEvaluator(emit)
	if err := behavior.Play(t.Context(), testenv.Data(t, file), sink(func(e *event.Event) {
		judge.Event(e)
		beside.Event(e)
		if f := e.Find(event.SourceIP); f != nil && e.Address(f).IsPrivate() {
			active[hostMinute{e.Address(f), e.When().Unix() / 60}] = true
		}
	}), rules.NewWorker(emit)); err != nil {
		t.Fatal(err)
	}
	out.hostDays = float64(len(active)) / (24 * 60)
	return out
}

func TestRealRecordings(t *testing.T) {
	begin(t)
	list, rules := scenario.Enabled(must(behavior.Load(nil, rule.Options{}))), others(t)
	found, vain, hostDays := map[string]int{}, map[string]int{}, 0.0
	head("recording", "meant for", "result", "other detectors and scenarios that fired")
	for _, r := range recordings {
		out, result := replay(t, list, rules, r.file), "**missed**"
		if out.scenarios[r.scenario] > 0 {
			result = "found"
			found[scenario.Name]++
		}
		for detector := range out.groups {
			found[detector]++
		}
		delete(out.scenarios, r.scenario)
		maps.Copy(out.scenarios, out.groups)
		row(filepath.Base(r.file), r.scenario, result, strings.Join(slices.Sorted(maps.Keys(out.scenarios)), ", "))
	}
	for _, file := range harmless {
		out := replay(t, list, rules, "pcaps/"+file)
		hostDays += out.hostDays
		for detector, n := range out.groups {
			vain[detector] += n
		}
		for name, n := range out.scenarios {
			vain[scenario.Name] += n
			t.Errorf("%s fires on %s", name, file)
		}
	}
	fmt.Printf("\n%d harmless recordings: %.2f host-days.\n", len(harmless), hostDays)
	head("detector", "found", "missed", "false alarms", "a day for 1000 hosts")
	for _, detector := range []string{scenario.Name, alert.Sigma, alert.Signature, alert.Intel} {
		if detector != alert.Signature || !testing.Short() {
			row(detector, found[detector], len(recordings)-found[detector], vain[detector],
				rate(vain[detector], hostDays))
		}
	}
	if vain[alert.Intel] > 0 {
		t.Errorf("indicators raise %d false alarms", vain[alert.Intel])
	}
	if found[scenario.Name] < foundBefore {
		t.Errorf("scenarios found %d recordings, and once found %d", found[scenario.Name], foundBefore)
	}
}
