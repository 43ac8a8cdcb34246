package accuracy

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/password"
	"fengsui/node/siem/behavior"
)

const (
	tries     = 10
	learnDays = 14
	// bearable is how many false alarms a day a scenario that is on may raise for a thousand hosts.
	bearable = 10
)

// attack makes try n of what a scenario is for. The later the try, the slower, smaller or better hidden.
func (o *office) attack(name string, n int) {
	me, user, foe, slow := desk(n), person(n), o.anywhere(), float64(int(1)<<n)
	pick := func(list ...string) string { return list[n%len(list)] }
	switch o.at(11); name {
	case "password-guessing":
		o.every(slow/2, 60, func(int) { o.login(foe, "root", "failure") })
	case "password-burst":
		o.every(slow/100, 20, func(int) { o.login(foe, "root", "failure") })
	case "short-sessions":
		o.every(slow/4, 60, func(int) { o.ssh(foe, 3300) })
	case "web-login-guessing":
		o.every(slow/20, 200, func(int) {
			o.http(foe, "POST", pick("/login.jsp", "/api/signin", "/wp-login.php", "/sys/loginCheck.do"), "", 200)
		})
	case "password-spraying":
		o.every(slow*5, 40, func(i int) { o.login(foe, person(i), "failure") })
	case "password-guessed":
		o.every(slow/2, 60, func(int) { o.login(foe, "root", "failure") })
		o.login(foe, "root", "success")
	case "account-guessing":
		o.every(slow/2, 60, func(int) { o.windowsLogin("", me, "admin", "failure") })
	case "account-burst":
		o.every(slow/100, 20, func(int) { o.windowsLogin("", me, "guest", "failure") })
	case "account-guessed":
		o.every(slow/2, 60, func(int) { o.windowsLogin("", me, "backup", "failure") })
		o.windowsLogin("", me, "backup", "success")
	case "workstation-spraying":
		o.every(slow*2, 40, func(i int) { o.windowsLogin(fmt.Sprint("PC", n), me, person(i), "failure") })
	case "host-spraying":
		o.every(slow/2, 40, func(i int) { o.windowsLogin("", desk(tries+n), person(i), "failure") })
	case "first-remote-execution":
		const week, day = 7, 86400
		host := desk(2*tries + n)
		logOn := func(from string) {
			o.add("windows", from, host, 0, event.WinlogEventID, 4624, "winlog.event_data.LogonType", "3")
		}
		o.wait(-week * day)
		for range week {
			logOn(desk(3 * tries))
			o.wait(day)
		}
		logOn(me)
		o.wait(slow / 4)
		o.add("windows", "", host, 0, event.WinlogEventID, 7045)
	case "login-elsewhere":
		o.login(foe, user, "success")
	case "login-odd-hour":
		o.at(24 + 0.7*float64(n))
		o.login(me, user, "success")
	case "login-many-addresses":
		o.every(slow*2, 8, func(int) { o.login(o.anywhere(), user, "success") })
	case "weak-password":
		var e event.Event
		password.Mark(&e, []byte(user),
			[]byte(pick("123456", "Admin@123", "1qaz2wsx", user, "P@ssw0rd", "88888888", "abcd1234", "woaini1314",
				"Gdzw@2026", "Summer2026")))
		o.add("ftp", foe, portal, 21, event.Tags, e.Text(event.Tags), event.EventOutcome, "success")
	case "illegal-outbound":
		o.add(pick("rdp", "rfb", "smb", "telnet", "irc", "tls"), me, foe, 443, event.DestinationPackets, 400)
	case "port-scan":
		o.every(slow/4, 100, func(i int) { o.flow(foe, portal, 1+i, 60) })
	case "host-sweep":
		o.every(slow/20, 30, func(i int) { o.probe(me, desk(20+i), 6379) })
	case "ping-sweep":
		o.every(slow/100, 100, func(i int) { o.ping(me, desk(20+i)) })
	case "outbound-scan":
		o.every(slow/10, 100, func(int) { o.probe(me, o.anywhere(), 23) })
	case "web-scan":
		o.every(slow/20, 200, func(int) { o.http(foe, "GET", "/"+o.text(letters, 6), "", 404) })
	case "smb-worm":
		o.every(slow*2, 8, func(i int) {
			o.add("smb", me, desk(20+i), 445, event.SMBCommand, "SMB1_COMMAND_TREE_CONNECT_ANDX")
		})
	case "spreading":
		o.every(slow/4, 100, func(i int) { o.flow(me, desk(20+i), 445, 60) })
	case "exploit-answered":
		o.http(foe, "GET",
			"/get.jsp",
			pick("?f=../../etc/passwd", "?id=1+UNION+SELECT+2", "?f=../WEB-INF/web.xml",
				`?s=index/\think\app/invokefunction&function=phpinfo`, "?id=1+or+1=1"),
			200)
	case "exploit-called-back":
		o.add("http", foe, me, 80, event.UserAgentOriginal, "${jndi:ldap://"+foe+"/a}")
		o.wait(1)
		o.flow(me, foe, []int{1389, 1099, 1389, 1099, 443}[n%5], 900)
	case "web-shell":
		file := o.text(letters, 6) + pick(".jsp", ".php", ".aspx")
		o.upload(foe, file)
		o.wait(slow * 60)
		o.http(o.anywhere(), "POST", "/files/"+pick(file, file, file, file, "renamed.jsp"), "", 200)
	case "web-shell-renamed":
		o.upload(foe, pick("a.php", "a.jsp", "a.php.jpg", "a.aspx;.png"))
		o.wait(slow * 5)
		o.http(foe, "POST", pick("/uploads/20260301110502.php", "/upload/5f4dcc3b5aa765d6.jsp", "/attachment/1772334000.php"), "", 200)
	case "web-shell-commands", "web-shell-answers":
		queries := []string{"c=d2hvYW1p", "c=aWQ=", "c=Y2F0IC9ldGMvcGFzc3dk", "cmd=ls+-l"}
		o.every(slow*5, len(queries), func(i int) {
			o.add("http", foe, portal, 80, event.HTTPRequestMethod, "GET", event.URLPath, "/uploads/a.php",
				event.URLQuery, queries[i], event.HTTPResponseStatusCode, 200, event.HTTPResponseBodyBytes, 10+70*i)
		})
	case "web-lone-script":
		request := func(from, method, path string) {
			o.add("apache", from, desk(300+n), 80, "fengsui.logsource.category", "webserver", event.HTTPRequestMethod, method,
				event.URLPath, path, event.HTTPResponseStatusCode, 200)
		}
		o.every(1, 40, func(int) { request(o.anywhere(), "GET", "/news/1.html") })
		o.every(slow*5, 3, func(int) { request(foe, "POST", "/css/a.php") })
	case "calling-home", "calling-home-named":
		o.beacon(name == "calling-home-named", n)
	case "database-sensitive":
		operation, rest, _ := strings.Cut(pick("DROP DATABASE permits", "SELECT 1 INTO OUTFILE '/www/a.php'",
			"EXEC xp_cmdshell 'id'", "DELETE FROM permits",
			"CREATE FUNCTION run RETURNS INT SONAME 'a.so'"), " ")
		o.sql(me, operation, rest, 20_000)
	case "database-bulk-read":
		o.every(20, int(slow), func(int) { o.sql(me, "SELECT", "* FROM citizens LIMIT ?", 120_000/int(slow)) })
	case "upload-surge":
		o.every(60, int(slow), func(int) { o.flow(me, foe, 443, 2e9/int(slow)) })
	case "dns-generated":
		family := o.corpus.LeftOut[pick(o.corpus.LeftOut.Sources()...)]
		order := o.Perm(len(family))
		o.every(5, min(40, len(family)), func(i int) { o.unknown(me, family[order[i]]) })
	case "dns-tunnel":
		o.every(slow/2, 300, func(int) {
			o.resolve(me, o.text(pick(hex, letters+"234567"), 60-5*n)+".t.example.org", "127.0.0.1")
		})
	case "reverse-tunnel", "protocol-tunnel", "web-tunnel", "multiplexed-tunnel", "encrypted-socks", "shell-commands",
		"remote-driven", "remote-driven-inside", "remote-driven-named", "remote-driven-unfamiliar",
		"opaque-connection", "tunnel-pivot", "icmp-tunnel":
		o.attackByTunnel(name, n)
	case "dns-fast-flux":
		o.every(300, 30-3*n, func(int) { o.resolve(me, user+".example.org", o.anywhere(), o.anywhere(), o.anywhere()) })
	case "dns-forged-answer":
		o.every(slow/500, 2, func(int) { o.answer(1, me, "mail.example.org", o.anywhere()) })
	case "dns-hijack":
		o.resolve(me, agency(n), foe)
	case "dns-flaw":
		o.every(slow*2, 10, func(int) { o.add("dns", foe, resolver, 53, event.TXAnomalies, "malformed_data") })
	case "dns-exploit-answer":
		o.add("dns", me, foe, 53, event.DNSType, "answer", event.TXAnomalies,
			pick("oversized_signature", "name_over_255", "invalid_pointer", "record_overrun"))
	case "dns-exploit-query":
		o.add("dns", foe, resolver, 53, event.DNSType, "query", event.TXAnomalies,
			pick("tkey_missing", "name_over_255", "record_overrun"))
	case "dns-zone-transfer":
		o.add("dns", foe, resolver, 53, event.DNSQuestionType, "AXFR", event.DNSResponseCode, "NOERROR")
	default:
		o.attackDomain(name, n)
	}
}

// counter runs scenarios and counts their alerts by name.
func counter(list []*scenario.Scenario, m *scenario.Memory) (engine.EventEvaluator, map[string]int) {
	raised := map[string]int{}
	d := scenario.NewDetector(list, scenario.Site{Inside: netip.Addr.IsPrivate}, must(dnswatch.Shipped()), m)
	return d.NewJudge(func(a *alert.Alert) { raised[a.Rule]++ }), raised
}

// rate is alarms a day for a thousand hosts. Where there were none it is the limit below which the truth lies with 95 %
// confidence.
func rate(alarms int, hostDays float64) string {
	if alarms == 0 {
		return fmt.Sprintf("< %.0f", 3000/hostDays)
	}
	return fmt.Sprintf("%.0f", 1000*float64(alarms)/hostDays)
}

func TestMadeDay(t *testing.T) {
	c, hosts := begin(t), 1000
	if testing.Short() {
		hosts = 300
	}
	shipped, plain := must(behavior.Load(nil, rule.Options{})),
		must(behavior.Load([]string{"testdata"}, rule.Options{}))
	all, memory := append(plain, shipped...), &scenario.Memory{}
	o := &office{
		Rand:     rand.New(rand.NewPCG(1, 1)),
		corpus:   c,
		names:    c.Test.All(),
		midnight: time.Date(2026, 3, 1, 16, 0, 0, 0, time.UTC),
	}
	judge, vain := counter(all, memory)
	events := 0
	for day := range learnDays + 1 {
		for n := range hosts {
			o.useDomain(n)
			if o.routine(n); day == learnDays {
				o.work(n)
			}
			o.pollers(n, day == learnDays)
		}
		for n := 0; n < hosts && day == learnDays; n++ {
			o.chores(n)
		}
		clear(vain)
		events, o.midnight = o.play(judge), o.midnight.AddDate(0, 0, 1)
	}
	fmt.Printf("\nThe synthetic day: %d events, %d host-days, after %d days of learning.\n", events, hosts, learnDays)
	head("scenario", "found", "missed", "false alarms a day for 1000 hosts", "the plain rule: found, false alarms")
	checkFalseBeacons(t, vain, hosts)
	judge, raised := counter(all, memory)
	for _, s := range shipped {
		found, rival := map[string]int{}, "plain "+s.Name
		for n := range tries {
			clear(raised)
			o.attack(s.Name, n)
			o.attackLogin(s.Name, n)
			o.attackMail(s.Name, n)
			o.attackNetwork(s.Name, n)
			o.play(judge)
			for name := range raised {
				found[name]++
			}
		}
		checkBeaconsFound(t, s.Name, found[s.Name])
		title, beside := s.Name, ""
		for _, p := range plain {
			if p.Name == rival {
				beside = fmt.Sprintf("%s: %d, %s", p.Title, found[rival], rate(vain[rival], float64(hosts)))
			}
		}
		switch {
		case s.Off != "":
			title += " (**off**)"
		case found[s.Name] <= tries/2 || vain[s.Name]*1000 > bearable*hosts:
			t.Errorf("%s cries more than it helps: mend it, or switch it off", s.Name)
		case beside != "" && found[s.Name]-vain[s.Name] <= found[rival]-vain[rival]:
			t.Errorf("%s makes no fewer mistakes than the plain rule", s.Name)
		}
		row(title, found[s.Name], tries-found[s.Name], rate(vain[s.Name], float64(hosts)), beside)
	}
}
