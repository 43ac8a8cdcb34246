package cases

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"fengsui/analyze/correlate"
	"fengsui/analyze/evidence"
)

func loggedOn(host, description string, found HopEvidence) Hop {
	return Hop{Target: host, Description: description, Evidence: found}
}

// readAccount returns the account of events in an incident's report, without its times.
func (s *site) readAccount(number string) string {
	field := find(s.view(number).form(reportForm).Fields, func(f FormItem) bool { return f.Name == "事发原因" })
	return regexp.MustCompile(`\d+ 月 \d+ 日 \d\d:\d\d`).ReplaceAllString(field.Value, "某时")
}

func TestAHostCountsOnceUnderAllItsNames(t *testing.T) {
	workstation := Host{Address: "10.0.0.5", Name: "pc5"}
	trojan := attackOn("10.0.0.5", "Covenant 默认配置的心跳", proofOf(evidence.Trojan, "Covenant", evidence.Conclusive))
	discovery := loggedOn("PC5", "查询域管理员", HopEvidence{Stage: correlate.Discovery})
	inTree(t, func(t *testing.T, _, home *site) {
		groups := home.withAlerts(
			loggedOn("PC5.corp.example", "查询本机账号", HopEvidence{Stage: correlate.Discovery}),
			trojan.WithHosts(Host{}, workstation),
			discovery.WithHosts(Host{}, workstation),
			loggedOn("PC6", "转储 LSASS 内存", proofOf(evidence.CredentialTheft, "", evidence.Suspicious)),
			loggedOn("pc6.corp.example", "导出注册表中的口令", proofOf(evidence.CredentialTheft, "", evidence.Conclusive)),
		)
		number := home.incidentOf(groups)
		v := home.view(number)
		is(t, "pc5（10.0.0.5）感染 Covenant 远控木马，共涉及 2 台主机 [10.0.0.5 PC6]", v.Title, addressesOf(v.Assets))
		want := "某时 起，pc5（10.0.0.5）感染 Covenant 远控木马，并出现内网探测的迹象。攻击来自 198.51.100.88。" +
			"依据是“Covenant 默认配置的心跳”等 3 组告警。某时 起，PC6 发生凭据窃取。依据是“导出注册表中的口令”等 2 组告警。"
		is(t, want, home.readAccount(number))
	})
}

func TestTheAccountOfALargeIncidentFitsItsField(t *testing.T) {
	var hops []Hop
	for i := range 50 {
		hop := attackOn(fmt.Sprint("10.0.1.", i), strings.Repeat("长", 150), HopEvidence{Stage: correlate.Access})
		hops = append(hops, hop)
	}
	inTree(t, func(t *testing.T, _, home *site) {
		got := home.readAccount(home.incidentOf(home.withAlerts(hops...)))
		if want := "另有 40 台主机也出现了相关告警。"; !strings.HasSuffix(got, want) {
			t.Errorf("the account is %q, want it to end in %q", got, want)
		}
	})
}

func TestAnOfferInChineseTermsHasTheSameEffect(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		number := home.incidentOf(home.withAlerts(attackOn("10.0.0.9", "SQL 注入攻击", HopEvidence{})))
		v := home.view(number)
		offers := v.Offers
		for _, clock := range v.Clocks {
			offers = appendOffer(offers, clock.Offer)
		}
		for _, form := range v.Forms {
			for _, step := range form.Approvals {
				offers = appendOffer(offers, step.Offer)
			}
		}
		c := must(home.load(t.Context(), officer, number))
		for _, o := range offers {
			zh := o.EntryZH
			terms := fmt.Sprint(zh.What, zh.By, zh.To, zh.Attrs["via"], zh.Attrs["form"], zh.Attrs["subject"])
			if regexp.MustCompile(`[a-z]`).MatchString(terms) {
				t.Errorf("the offer %q has the terms %q, want Chinese", o.Name.EN, terms)
			}
			attrs := must(normalizeAttrs(c.plan, zh.Attrs, c.now))
			want := fmt.Sprint(o.Entry.What, " ", o.Entry.By, " ", must(normalizeAttrs(c.plan, o.Entry.Attrs, c.now)))
			is(t, want, c.storedEventName(zh.What), c.storedRoleName(zh.By), attrs)
		}
		if len(offers) < 5 {
			t.Errorf("got %d offers, want at least 5", len(offers))
		}
	})
}

func TestTheAccountAgreesWithTheVerdictAndDoesNotRepeatItself(t *testing.T) {
	const host = "10.0.0.9"
	proving := func(kind evidence.Kind, family string, strength evidence.Strength) Hop {
		return attackOn(host, "告警", proofOf(kind, family, strength))
	}
	attempt := func(title string) Hop { return attackOn(host, title, HopEvidence{Stage: correlate.Access}) }
	phished := HostVerdict{Compromised: true, FindWayIn: func(context.Context) (string, error) { return "用户打开了文档", nil }}
	beacon := proving(evidence.Beacon, "", evidence.Conclusive)
	insideBeacon := beacon
	insideBeacon.Source = "10.10.10.5"
	inTree(t, func(t *testing.T, _, home *site) {
		for want, hops := range map[string][]Hop{
			"遭到漏洞利用入侵，并遭到跨站脚本攻击、SQL 注入攻击。": {
				attempt("跨站脚本攻击"), attempt("目录穿越"), attempt("SQL 注入攻击"), proving(evidence.Exploit, "", evidence.Conclusive),
			},
			"感染 Covenant 远控木马。": {
				proving(evidence.Trojan, "", evidence.Conclusive), proving(evidence.Trojan, "Covenant", evidence.Conclusive),
			},
			"被入侵。入侵途径：用户打开了文档。": {proving(evidence.Intrusion, "", evidence.Suspicious).WithVerdict(phished)},
			"已失陷，疑似发生凭据窃取。":     {proving(evidence.CredentialTheft, "", evidence.Suspicious).WithVerdict(phished)},
			"疑似持续回连外部地址。":       {beacon.WithVerdict(HostVerdict{FalsePositive: true})},
			"持续回连内网地址。":         {insideBeacon},
			"异常访问内网地址。":         {{Source: host, Target: "19.1.0.5", OwnAddress: host, Evidence: HopEvidence{Internal: true}}},
		} {
			groups := home.withAlerts(hops...)
			if got := home.readAccount(home.incidentOf(groups)); !strings.Contains(got, host+" "+want) {
				t.Errorf("the account is %q, want %q in it", got, want)
			}
		}
	})
}

func TestTheFormFollowsALaterVerdict(t *testing.T) {
	hop := attackOn("10.0.0.9", "告警", proofOf(evidence.Intrusion, "", evidence.Suspicious))
	inTree(t, func(t *testing.T, _, home *site) {
		number := home.incidentOf(home.withAlerts(hop))
		home.withAlerts(hop.WithVerdict(HostVerdict{Compromised: true}))
		if err := home.followAlerts(t.Context()); err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(home.readAccount(number), must(home.Suggest(t.Context(), officer, number)).Forms)
		if strings.Contains(got, suspected) || !strings.Contains(got, "已有主机失陷") {
			t.Errorf("the form has %q, want a compromised host and no suspicion", got)
		}
	})
}

func attackWithTraces(host string, traces *string) Hop {
	return attackOn(host, "告警", proofOf(evidence.Intrusion, "", evidence.Conclusive)).WithVerdict(HostVerdict{
		Compromised: true,
		FindWayIn:   func(context.Context) (string, error) { return "", nil },
		FindTraces:  func() (string, error) { return *traces, nil },
	})
}

func TestTheFormNamesTheCurrentTracesOnce(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		traces := "文档 补贴通知.docm"
		hop := attackWithTraces("10.0.0.9", &traces)
		number := home.incidentOf(home.withAlerts(hop, hop))
		for _, want := range []string{traces, traces + "；外联地址 203.0.113.51", "文件 upd.exe"} {
			traces = want
			if err := home.followAlerts(t.Context()); err != nil {
				t.Fatal(err)
			}
			if _, got, _ := strings.Cut(home.readAccount(number), "入侵痕迹："); got != want+"。" {
				t.Errorf("the form has the traces %q, want %q", got, want)
			}
		}
		if got := len(must(home.load(t.Context(), officer, number)).all(AlertsAdded)); got != 4 {
			t.Errorf("got %d events, want one for each of two groups and two changes", got)
		}
	})
}

func TestLongTracesLeaveTheAccountInWholeSentences(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		traces := strings.Repeat("长", 5000)
		var hops []Hop
		for i := range 6 {
			hops = append(hops, attackWithTraces(fmt.Sprint("10.0.1.", i+1), &traces))
		}
		const want = "长。另有 4 台主机也出现了相关告警。"
		if got := home.readAccount(home.incidentOf(home.withAlerts(hops...))); !strings.HasSuffix(got, want) {
			t.Errorf("the account is %q, want it to end with %q", got, want)
		}
	})
}
