package logsql

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// newRow takes pairs of a field and its value.
func newRow(kind string, pairs ...string) *Row {
	e := new(event.Event)
	e.Reset(kind, alertTime)
	for i := 0; i < len(pairs); i += 2 {
		switch name, value := pairs[i], pairs[i+1]; {
		case strings.HasPrefix(name, metadataPrefix):
			e.Strs(e.Name(name), []string{value})
		case strings.HasSuffix(name, ".ip"):
			e.Addr(e.Name(name), netip.MustParseAddr(value))
		default:
			e.Str(e.Name(name), value)
		}
	}
	row := new(Row)
	row.Set(e, "440106/n1")
	return row
}

func newLogonRow() *Row {
	return newRow("windows", "host.name", "CW-PC07.corp.example", "user.name", "Administrator", "user.domain", "CORP",
		"process.executable", `C:\Office\WINWORD.EXE`, "event.outcome", "failure", "event.reason", "wrong password",
		"dns.question.name", "Sync.example.com", "winlog.event_id", "4625")
}

func TestNamesMatchInAnyCase(t *testing.T) {
	for _, store := range []string{Logs, AllStores} {
		checkMatches(t, store, newLogonRow(), true,
			"主机名称：cw-pc07", "主机名称=cw-pc07", "host.name=Cw-Pc07.CORP.example", "主机名：ＣＷ－ＰＣ０７", "host.name:cw*", "host.name=cw-*",
			"host.name:*w-pc*", "主机名称 in (a, cw-pc07)", "主机：cw-pc07", "进程：winword", "进程：WinWord.exe", "用户名：administrator",
			"user.name=ADMINISTRATOR", `用户名：corp\administrator`, `账号：corp\administrator`, "账号：administrator", "账号=administrator",
			"域名：sync.example.com", "密码错误", "事件ID：4625 失败", "失败（密码错误）", "原因：密码错误", "user.name!=guest")
		checkMatches(t, store, newLogonRow(), false,
			"主机名称：cw-pc0", "主机名称=cw", "host.name=cw-pc07.other.example", "host.name:=cw-pc07", "进程：winwor", "user.name=admin",
			"user.name!=administrator", "!用户名：administrator", "非 进程：winword", `账号：other\administrator`, "账号：guest",
			"域名：other.example.com", "账号不存在", "成功", "非 密码错误", "主机名称 not in (a, cw-pc07)")
	}
	checkMatches(t, Logs, newRow("windows", "host.name", "wec", "winlog.computer_name", "İZMİR-1"), true, "主机名称：izmir-1")
	checkMatches(t, Logs, newRow("syslog", "event.original", "账号：li，登录失败"), true, "账号：li", "账号：li，登录失败")
}

func TestTheNameOfAHostOrAUserFindsItsAlerts(t *testing.T) {
	labelled := newRow("alert", alertHostField, "r&d (1)", alertHostDomain, "a.example", alertUserField, `corp\li`)
	earlier := newRow("alert", "fengsui.alert.entity", "User:li, Computer:R&D (1).a.example")
	for _, store := range []string{Alerts, AllStores} {
		for _, row := range []*Row{labelled, earlier} {
			checkMatches(t, store, row, true, `主机名称："R&D (1)"`, `host.name="r&d (1).a.example"`)
			checkMatches(t, store, row, false, `主机名称="r&d"`, `host.name="r&d (1).b.example"`)
		}
		checkMatches(t, store, labelled, true, "用户名：LI", "用户名=li", `账号：CORP\li`, `相关账号=corp\Li`)
		checkMatches(t, store, labelled, false, "用户名=l", `账号：other\li`)
	}
}

func TestEachStoreReadsTheNamesInASearchOfAllStores(t *testing.T) {
	encoded, err := Encode(AllStores, "主机名称：cw-pc07 用户名=administrator 进程：winword", 16<<10)
	if err != nil {
		t.Fatal(err)
	}
	if filter, err := ParseFilter(ExpandPart(Logs, encoded.Text), alertTime); err != nil || !filter.Match(newLogonRow()) {
		t.Errorf("%s gives %v and no match, want a match", ExpandPart(Logs, encoded.Text), err)
	}
}

func TestALongListOfHostsFitsIntoASearch(t *testing.T) {
	var names []string
	for i := range 500 {
		names = append(names, fmt.Sprintf("cw-pc%02d", i))
	}
	encoded, err := Encode(Logs, "host.name in ("+strings.Join(names, ",")+")", 16<<10)
	if err != nil {
		t.Fatal(err)
	}
	if filter, err := Expand(encoded.Text).Compile(alertTime); err != nil || !filter.Match(newLogonRow()) {
		t.Errorf("got %v and no match, want a match", err)
	}
}

func findTestHosts(names []string) map[string]KnownHost {
	known := map[string]KnownHost{}
	tenure := hostmap.Tenure{Address: netip.MustParseAddr("10.0.0.7"), From: alertTime.Add(-time.Hour)}
	for _, name := range names {
		for _, own := range []string{"pc", "pc 07", "a or (b", "o'brien, 1", "财务（一）", "pc 08", "'pc", "`a`b", "#1", "!a", "“a”"} {
			if own == "pc 08" {
				tenure.Until = alertTime
			}
			if hostmap.MayBeSameName(own, hostmap.FullName(name)) {
				known[name] = KnownHost{Spellings: []string{own}, Addresses: []HostAddress{{"440106", tenure}}}
			}
			tenure.Until = time.Time{}
		}
	}
	return known
}

func TestAKnownHostIsFoundAsShownAndByItsAddress(t *testing.T) {
	traffic := newRow("alert", "fengsui.site", "440106", "destination.ip", "10.0.0.7", "message", "beacon")
	elsewhere := newRow("alert", "fengsui.site", "440111", "destination.ip", "10.0.0.7", "message", "beacon")
	for typed, name := range map[string]string{
		"主机名称：pc 07": "PC 07", "beacon (主机名= PC 07)": "pc 07", "host.name:a or (b beacon": "a or (b", "主机：o'brien, 1": "O'Brien, 1",
		"主机名称：财务(一)": "财务（一）", "主机名称：“财务（一）” beacon": "财务（一）", "主机名称：pc 07.corp.example beacon": "pc 07",
		"主机名称：'pc": "'pc", "主机名称：`a`b": "`a`b", "主机名称：#1": "#1", "主机名称：!a": "!A", "主机名称：“a”": "“a”",
	} {
		resolved := ResolveHosts(AllStores, typed, findTestHosts)
		checkMatches(t, AllStores, newRow("windows", "host.name", name, "message", "beacon"), true, resolved)
		checkMatches(t, Alerts, traffic, true, resolved)
		checkMatches(t, Alerts, elsewhere, false, resolved)
	}
	checkMatches(t, Alerts, traffic, false,
		ResolveHosts(Alerts, "主机名称：pc 08", findTestHosts), ResolveHosts(Alerts, "非 主机名称：pc 07", findTestHosts))
	checkMatches(t, Logs, newRow("windows", "host.name", "pc-2"), false, ResolveHosts(Logs, "主机名称：pc", findTestHosts))
	checkMatches(t, Logs, newRow("windows", "host.name", "pc-2"), true, ResolveHosts(Logs, "host.name:pc", findTestHosts))
	for _, typed := range []string{"host.name:=pc", "host.name:pc*", `"主机名称：pc"`, "主机名称：other", "* | filter host.name:pc", "主机名称："} {
		if got := ResolveHosts(Alerts, typed, findTestHosts); got != typed {
			t.Errorf("ResolveHosts(%q) = %q, want it unchanged", typed, got)
		}
	}
}

func FuzzResolveHosts(f *testing.F) {
	f.Add("主机名称：pc 07 or (host.name=“pc”) | stats count()")
	f.Fuzz(func(t *testing.T, input string) {
		if got := ResolveHosts(Alerts, input, func([]string) map[string]KnownHost { return nil }); got != input {
			t.Errorf("without known hosts, ResolveHosts(%q) = %q, want it unchanged", input, got)
		}
		_, _ = Encode(AllStores, ResolveHosts(AllStores, input, findTestHosts), 16<<10) // it must only not panic
	})
}
