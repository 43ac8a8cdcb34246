package integration

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/triagemod"
)

// outboundRules match connections that the victim opens.
const outboundRules = `
alert tcp $HOME_NET any -> $EXTERNAL_NET any (msg:"Host logs in to a mining pool"; flow:established,to_server; \
  content:"mining.authorize"; classtype:trojan-activity; metadata:signature_severity Major, title_zh 主机登录矿池; sid:9100008; rev:1;)
alert tcp $HOME_NET any -> $EXTERNAL_NET any (msg:"Reverse shell with the rights of root"; flow:established,to_server; \
  content:"uid=0(root) gid=0(root)"; classtype:successful-admin; \
  metadata:signature_severity Critical, mitre_technique_id T1059, title_zh 服务器反弹 Shell（root）; sid:9100009; rev:1;)
`

// webRules have the form of those of Emerging Threats: no target, and a class that says little.
const webRules = `
alert http $HTTP_SERVERS any -> $EXTERNAL_NET any (msg:"ET WEB_SERVER a database error goes out"; flow:from_server,established; file.data; content:"near quote"; classtype:bad-unknown; sid:1;)
alert http $EXTERNAL_NET any -> $HTTP_SERVERS any (msg:"a query in an address"; flow:to_server,established; http.uri; content:"union"; classtype:web-application-attack; sid:2;)
`

func rolesCapture(now time.Time) []byte {
	c, port := packettest.NewCapture(), uint16(40000)
	c.Now = now
	talk := func(from, to, sent, status, page string) {
		port++
		tcp := c.TCP(netip.AddrPortFrom(netip.MustParseAddr(from), port), netip.MustParseAddrPort(to)).Handshake()
		tcp.Send(packet.ToServer, []byte(sent))
		if status != "" {
			tcp.Send(packet.ToClient,
				fmt.Appendf(nil, "HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s", status, len(page), page))
		}
		tcp.Close()
	}
	const query = "GET /?id=union HTTP/1.1\r\nHost: a\r\n\r\n"
	talk("10.106.8.11", "198.51.100.88:9001", "uid=0(root) gid=0(root)\n", "", "")
	talk("10.106.16.40", "198.51.100.240:3333", `{"method":"mining.authorize"}`+"\n", "", "")
	talk("172.16.0.1", "10.106.8.11:80", query, "200 OK", "an error near quote")
	talk("203.0.113.1", "10.106.8.11:80", query, "403 Forbidden", "no")
	talk("203.0.113.2", "10.106.8.11:80", query, "200 OK", "nothing found")
	talk("203.0.113.3", "10.106.8.11:80", query, "", "")
	return c.Pcap(binary.LittleEndian, false)
}

func TestBlocksNameTheAttackerAndIncidentsTheVictim(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	city := w.add("440100", "n1", "").start()
	county := w.add("440106", "n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}))
	county.cfg.ExternalNet, county.cfg.Assets, w.pcap = "any", filepath.Join(w.dir, "assets"),
		filepath.Join(w.dir, "roles.pcap")
	for path, body := range map[string][]byte{
		county.cfg.Assets: []byte("10.106.8.11 name=portal\n172.16.0.1 name=gateway\n"),
		w.pcap:            rolesCapture(time.Now()),
	} {
		if err := os.WriteFile(path, body, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	county.start()
	sure(city.IssuePolicy(ctx, api.PolicyRequest{
		Kind: policy.KindRuleset,
		Name: "base",
		Body: []byte(outboundRules + webRules),
	}))
	county.applied(policy.KindRuleset, "base", 1, "applied", "440106/n1")
	county.replay()
	w.same("440106", county, city)

	for _, c := range []struct{ words, attacker, victim, asset, inside string }{
		{"服务器反弹 Shell（root）", "198.51.100.88", "10.106.8.11", "portal", ""},
		{"主机登录矿池", "198.51.100.240", "10.106.16.40", "", ""},
		{"a database error goes out", "172.16.0.1", "10.106.8.11", "portal", "gateway"},
	} {
		g := city.group(c.words)
		if g.Attacker != c.attacker || g.Victim != c.victim || g.Source != c.victim || g.Asset != c.asset ||
			g.Outcome != alert.OutcomeSucceeded {
			t.Fatalf("%s: %+v", c.words, g)
		}
		if d := sure(triagemod.GetAlertGroup.Call(ctx, city.Client,
			triagemod.IDInput{ID: string(g.ID)})).Builtin; d != nil {
			t.Errorf("%s: an issued rule is taken for the built-in one with its sid, %s", c.words, d.Title.EN)
		}
		block := triage.Decision{Verb: triage.Block, Groups: []triage.ID{g.ID}}
		if c.inside != "" {
			if out := sure(triagemod.Decide(ctx, city.Client, block)); len(out.Done) != 0 ||
				out.Refused[0].Code != "confirm" || out.Refused[0].Asset != c.inside {
				t.Errorf("%s, without a confirmation: %+v", c.words, out)
			}
			block.Confirm = []string{c.attacker}
		}
		if out := sure(triagemod.Decide(ctx, city.Client,
			block)); len(out.Done) != 1 || out.Done[0].Address != c.attacker {
			t.Errorf("%s: %+v", c.words, out)
		}
		v := sure(casesmod.OpenCase.Call(ctx, county.Client, api.BodyOf(cases.OpenRequest{
			Kind:   cases.KindIncident,
			Groups: []string{string(g.ID)},
		})))
		if hop := v.Path[0]; v.Address != c.victim || hop.Source != c.attacker || hop.Target != c.victim ||
			hop.Asset != c.asset {
			t.Errorf("%s: the incident is about %s, by %+v", c.words, v.Address, v.Path)
		}
		if forms := fmt.Sprint(v.Forms); !regexp.MustCompile(
			"事发原因 [^。]*"+c.victim+"[^。]*。(入侵途径：|(入侵途径：[^。]*。)?攻击来自[^。]*)"+c.attacker).MatchString(forms) ||
			!strings.Contains(forms, "地点 site 440106") {
			t.Errorf("%s: the report says %s", c.words, forms)
		}
	}

	for words, want := range map[string]string{
		"query 172.16.0.1":  "likely_succeeded 200 true",
		"query 203.0.113.1": "failed 403 false",
		"query 203.0.113.2": "attempt 200 false",
		"query 203.0.113.3": "attempt 0 false",
	} {
		listed := city.group("in an address " + words)
		for _, g := range []triage.Group{
			listed,
			sure(triagemod.GetAlertGroup.Call(ctx, city.Client, triagemod.IDInput{ID: string(listed.ID)})).Group,
		} {
			if got := fmt.Sprint(g.Outcome, " ", g.HTTPStatus, " ", g.OutcomeFrom != ""); got != want {
				t.Errorf("%s: %s, want %s", words, got, want)
			}
		}
	}
	found := sure(city.Alerts(ctx,
		api.AlertFilter{
			Expr: `fengsui.alert.attacker:="198.51.100.240" fengsui.alert.outcome:=likely_succeeded rule.id:=9100008`,
		})).Alerts
	if len(found) != 1 || found[0].Victim != "10.106.16.40" {
		t.Errorf("searched by roles: %+v", found)
	}
}
