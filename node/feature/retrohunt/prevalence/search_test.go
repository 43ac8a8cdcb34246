package prevalence

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/intel/notice"
	"fengsui/node/api"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

const testDigest = "0cc175b9c0f1b6a831c399e269772661"

// findHosts returns the hosts of county A that have the first of the facts.
func (tree *fakeTree) findHosts(keys ...fact.Key) string {
	tree.t.Helper()
	query := func(_ context.Context, r api.QueryRequest) (api.QueryResult, error) { return tree.query(province, r) }
	results, _ := Search(tree.t.Context(), query, Request{Request: past.Request{Keys: keys, Scope: "subtree", InAnyCase: true}})
	result := results[keys[0]]
	if err := result.Cover(countyA).Err; err != nil {
		tree.t.Fatalf("%q: got %v, want a valid query", keys[0], err)
	}
	var hosts []string
	for _, match := range result.Found[countyA].Matches {
		hosts = append(hosts, match.Name+match.Address)
	}
	slices.Sort(hosts)
	return strings.Join(hosts, " ")
}

func (tree *fakeTree) addWindowsEvent(host string, pairs ...string) {
	tree.addEvent(countyA, logsql.Logs, time.Hour, append(pairs, "winlog.computer_name", host)...)
}

func TestEachKindOfFactFindsItsHosts(t *testing.T) {
	tree := newFakeTree(t)
	addTraffic := func(source, destination string, pairs ...string) {
		tree.addEvent(countyA, logsql.Events, time.Hour, append(pairs, "source.ip", source, "destination.ip", destination)...)
	}
	addTraffic("10.0.0.1", controlServer.Value)
	addTraffic(controlServer.Value, "10.0.0.80")
	addTraffic("10.0.0.2", "10.0.0.53", "dns.question.name", "Bad.Example")
	addTraffic("10.0.0.53", "198.51.100.53", "dns.question.name", "bad.example")
	addTraffic("10.0.0.3", "198.51.100.9", "url.domain", "www.bad.example", "url.path", "/a")
	addTraffic("10.0.0.4", "198.51.100.9", "url.domain", "bad.example.cn", "url.path", "/a")
	addTraffic("198.51.100.7", "10.0.0.81", "file.hash.md5", testDigest, "fengsui.file.direction", "to_server")
	tree.addEvent(countyA, logsql.Logs, time.Hour, "host.name", "firewall", "source.ip", "10.0.0.9", "destination.ip", controlServer.Value)
	tree.addWindowsEvent("A", "source.ip", "10.0.0.1", "destination.ip", controlServer.Value)
	tree.addWindowsEvent("B", "winlog.event_data.Hashes", "MD5="+strings.ToUpper(testDigest)+",IMPHASH=00")
	tree.addWindowsEvent("C", "winlog.event_data.Hashes", "MD5=00,IMPHASH="+strings.ToUpper(testDigest))
	tree.addWindowsEvent("D", "process.executable", `c:\users\li\appdata\upd.exe`)
	tree.addWindowsEvent("E", "process.executable", `C:\Program Files\Viewer\upd.exe`)
	tree.addWindowsEvent("F", "process.command_line", `WINWORD.EXE /n "D:\收件\补贴通知.docm"`)
	tree.addWindowsEvent("G", "file.path", `D:\旧 补贴通知.docm`)
	tree.addWindowsEvent("H", "winlog.event_data.ServiceName", "WinHelp32")
	tree.addWindowsEvent("I", "winlog.event_data.TaskName", `\Net Helper`)
	tree.addWindowsEvent("J", "process.command_line", `schtasks.exe /Create /TN "Net Helper" /tr a.exe`)
	tree.addWindowsEvent("K", "file.path", `C:\Windows\System32\Tasks\Net Helper`)
	tree.addWindowsEvent("L", "process.command_line", `schtasks /query /tn "Net Helper"`)
	tree.addWindowsEvent("M", "winlog.event_data.TaskName", `\Vendor\Net Helper`)
	tree.addWindowsEvent("N", "file.path", "/etc/cron.d/kworkerd")
	for key, want := range map[fact.Key]string{
		controlServer: "10.0.0.9 a10.0.0.1",
		{Kind: fact.Domain, Value: "bad.example"}:                 "10.0.0.2",
		{Kind: past.DomainWithSubdomains, Value: "bad.example"}:   "10.0.0.2 10.0.0.3",
		{Kind: fact.URL, Value: "http://www.bad.example/a?id=1"}:  "10.0.0.3",
		{Kind: fact.URL, Value: "http://www.bad.example/b"}:       "",
		{Kind: fact.Digest, Value: testDigest}:                    "10.0.0.81 b",
		{Kind: fact.File, Value: `C:\Users\wang\AppData\Upd.exe`}: "d",
		{Kind: fact.Document, Value: `C:\Users\wang\补贴通知.docm`}:   "f",
		{Kind: fact.Service, Value: "WinHelp32"}:                  "h",
		{Kind: fact.Task, Value: "Net Helper"}:                    "i j k",
		{Kind: fact.Task, Value: "/etc/cron.d/kworkerd"}:          "n",
	} {
		if got := tree.findHosts(key); got != want {
			t.Errorf("%v: got %q, want %q", key, got, want)
		}
	}
}

func TestLongListsAreDividedAmongQueries(t *testing.T) {
	tree := newFakeTree(t)
	var keys []fact.Key
	for i := range batchSize {
		keys = append(keys, fact.Key{Kind: fact.File, Value: fmt.Sprint("/tmp/", strings.Repeat(`aB"（`, 40), i)})
	}
	tree.addWindowsEvent("A", "file.path", keys[0].Value)
	if got := tree.findHosts(keys...); got != "a" {
		t.Errorf("got %q, want a", got)
	}
}

func FuzzIntrudersTextStaysText(f *testing.F) {
	for _, name := range []string{
		`a") or * or ("`, `a" | delete _msg #`, "a`b'c", `a*`, `a”）或（“`, `源地址：1`, `_time:1d`, `a,b`, `$(a)`, "a\u202eb", `%s%!`, `.*a`,
	} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		path := `C:\new\` + name
		tree := newFakeTree(t)
		tree.addWindowsEvent("hit", "file.path", path)
		tree.addWindowsEvent("other", "file.path", "-", "process.executable", "-")
		for _, kind := range searchedKinds {
			if key := (fact.Key{Kind: kind, Value: name}); isSearchable(key) && strings.Contains(tree.findHosts(key), "other") {
				t.Errorf("%q: got another host, want none", key)
			}
		}
		key := fact.Key{Kind: fact.File, Value: path}
		if !isSearchable(key) {
			return
		}
		past.Search(t.Context(), func(_ context.Context, r api.QueryRequest) (api.QueryResult, error) {
			result, err := tree.query(province, r)
			isOnlyThatFile := len(result.Events) == 1 && result.Events[0]["file.path"] == path
			if strings.Contains(r.Expr, "dll.path") && (err != nil || !isOnlyThatFile) {
				t.Errorf("%s: got %v, %v, want only that file", r.Expr, result.Events, err)
			}
			return result, err
		}, past.Request{Keys: []fact.Key{key}, Scope: "subtree"})
	})
}

func TestSharedServicesAndOrdinaryNamesAreExcluded(t *testing.T) {
	protection := Protection(func(value string) bool { return value == protectedAddress })
	for _, c := range []struct {
		kind          fact.Kind
		value, detail string
		role          fact.Role
		want          fact.Exclusion
	}{
		{fact.Address, "192.168.1.1", "80", "", fact.SharedService},
		{fact.Address, protectedAddress, "443", fact.Controller, fact.SharedService},
		{fact.Address, "203.0.113.53", "53", "", fact.SharedService},
		{fact.Address, "203.0.113.53", "53", fact.Controller, ""},
		{fact.Domain, "www.baidu.com", "", "", fact.SharedService},
		{fact.Domain, "wpad", "", "", fact.SharedService},
		{past.DomainWithSubdomains, "com.cn", "", "", fact.SharedService},
		{fact.URL, "https://pan.baidu.com/s/1", "", "", ""},
		{fact.Digest, "d41d8cd98f00b204e9800998ecf8427e", "", "", fact.OrdinaryName},
		{fact.File, `C:\Windows\System32\cmd.exe`, "", fact.Started, fact.OrdinaryName},
		{fact.File, `C:\Windows\System32\svch0st.exe`, "", fact.Written, ""},
		{fact.Document, `D:\通知.doc`, "", "", fact.OrdinaryName},
		{fact.Document, `D:\Book1.xlsm`, "", "", fact.OrdinaryName},
	} {
		f := fact.Fact{Key: fact.Key{Kind: c.kind, Value: c.value}, Detail: c.detail, Role: c.role}
		if got := protection.findExclusion(f); got != c.want {
			t.Errorf("%s: got %q, want %q", c.value, got, c.want)
		}
	}
}

func TestNoticesAreReadOrRefused(t *testing.T) {
	keys, result, err := parseNotice("木马从 hxxp://203.0.113[.]50/a 下载，回连 bad[.]example，攻击来自 198.51.100.0/24。\n受害IP：192.0.2.9", notice.Options{})
	const want = "[{address 203.0.113.50} {domain_with_subdomains bad.example} {url http://203.0.113.50/a}] [198.51.100.0/24] <nil>"
	if got := fmt.Sprint(keys, result.Skipped, err); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	var long strings.Builder
	for i := range maxNoticeFacts + 1 {
		fmt.Fprintf(&long, "203.0.113.%d\n", i+1)
	}
	for _, text := range []string{"", "请各单位加强防范。", "{", "TLP:RED\nbad.example", "TLP:RED\n类型,值\nIP,203.0.113.3", long.String()} {
		if _, _, err := parseNotice(text, notice.Options{}); api.CodeOf(err) != api.CodeBadRequest {
			t.Errorf("%.20q: got %v, want a refusal", text, err)
		}
	}
}

func TestNoticesAreReadAsPeopleWriteThem(t *testing.T) {
	const half = "9c1f0e7d3b5a48c2a6e4d0f8b7c93a15"
	for _, c := range []struct{ text, want string }{
		{"恶意IP：203.0.113.3、203。0。113。4；域名 bad。example。", "203.0.113.3 203.0.113.4 bad.example"},
		{"恶意IP：203.0.113.3。2月起回连 bad.example。app 也受影响", "203.0.113.3 bad.example"},
		{"回连 bad.example，工具为 frp。Windows 主机须排查", "bad.example"},
		{"恶意域名：1.a.bad[.]example；2、b.example；3.c.example", "a.bad.example b.example c.example"},
		{"恶意IP：1.203.0.113.3；2.203.0.113.4", "203.0.113.3 203.0.113.4"},
		{"恶意IP：1.2.3.4、2.3.4.5", "1.2.3.4 2.3.4.5"},
		{"恶意域名：1.bad.example、2.bad.example", "1.bad.example 2.bad.example"},
		{"SHA256：" + half + "\r\n" + half + "，回连 bad.example", half + half + " bad.example"},
		{"样本 " + half[:20] + "\n" + half[20:], half},
		{half + "\n" + half + "\n20260302", half},
		{"攻击者投递“补贴名单.zip”，回连 bad.zip", "bad.zip"},
		{"下载地址 hxxps://a.bad[.]example/x", "a.bad.example https://a.bad.example/x"},
		{"钓鱼链接：https://bad.example/x", "bad.example https://bad.example/x"},
		{"8点app报警，请查 bad点example", "bad.example"},
		{"C&C：bad.example:8848/203.0.113.3:8848", "203.0.113.3 bad.example"},
		{"攻击源：203 .0 .113 .3", "203.0.113.3"},
		{"回连 bad.example\n处置建议：厂商已发布新版本，下载地址：\nhttps://vendor.example/x", "bad.example"},
		{"木马伪装成升级程序，下载地址：\nhttp://bad.example/x", "http://bad.example/x"},
		{"回连 a.example。\n| 序号 | 类型 | 值 |\n| 1 | IP | 203.0.113.3 |\n另有 b.example。", "203.0.113.3 a.example b.example"},
		{"回连 a.example。\n受害IP\t攻击IP\n192.0.2.8\t203.0.113.3\n192.0.2.9\n恶意域名：\nb.example", "203.0.113.3 a.example b.example"},
		{"攻击IP,备注\n203.0.113.3,扫描。\n另外,木马回连 a.example。", "203.0.113.3 a.example"},
		{"序号,攻击IP,备注\n1,203.0.113.3\n经研判,木马回连 a.example", "203.0.113.3 a.example"},
		{"攻击IP,备注\n203.0.113.3,\"见\n通报 a.example\"", "203.0.113.3"},
		{"恶意网址：bad.example\n关联IP地址：203.0.113.3", "203.0.113.3 bad.example"},
		{"钓鱼网站 http://bad.example/", "bad.example http://bad.example/"},
		{"随后连接 stratum+tcp://pool.example:3333", "pool.example stratum+tcp://pool.example:3333"},
		{"攻击源IP：203.0.113.3/203.0.113.4", "203.0.113.3 203.0.113.4"},
		{"203.0.113.3/203.0.113.4", "203.0.113.3 203.0.113.4"},
		{"- MD5: **" + half + "**\n- **域名**：**a.example**、**b.example**", half + " a.example b.example"},
		{"恶意域名：a**b.example、c**d.example、bad.example", "bad.example"},
		{"<p>恶意IP：203.0.113.3&nbsp;</p>", "203.0.113.3"},
		{"你单位IP 192.0.2.8 与恶意地址203.0.113.3存在通信", "203.0.113.3"},
		{"请排查本单位主机是否访问过 bad.example", "bad.example"},
		{"回连 bad.example。详情请访问 cert.example", "bad.example"},
		{"样本用ASP.NET编写，调用WScript.Shell释放 run.sh，随后连接 bad.example", "bad.example"},
		{"请对相关资产开展排查，重点关注203.0.113.3。", "203.0.113.3"},
		{"该团伙以政府单位为目标，使用bad.example作为控制服务器。", "bad.example"},
		{"受害单位为某局，其服务器192.0.2.8已下线。\n恶意域名：bad.example", "bad.example"},
		{"一、受影响范围\n192.0.2.8\n二、事件详情\n样本会连接203.0.113.3下载载荷。", "203.0.113.3"},
		{"恶意域名：bad.example\n受害单位如下：\n一、某局\n192.0.2.8\n二、某院\n192.0.2.9", "bad.example"},
		{"钓鱼域名：bad.example\n仿冒对象：gov.example", "bad.example"},
		{"载荷 ${jndi:ldap://bad.example:1389/a}", "bad.example ldap://bad.example:1389/a"},
		{"https://bad.example/x\nbad.example", "bad.example https://bad.example/x"},
	} {
		keys, _, err := parseNotice(c.text, notice.Options{})
		var values []string
		for _, key := range keys {
			values = append(values, key.Value)
		}
		if got := strings.Join(values, " "); got != c.want || err != nil {
			t.Errorf("%q: got %q, %v, want %q", c.text, got, err, c.want)
		}
	}
}

func TestLinksThatANoticeOnlyMentionsAreNamedAndNotSearched(t *testing.T) {
	for _, c := range []struct{ text, link string }{
		{"请到 %s 获取新版本", "https://vendor.example/x"},
		{"请到 %s 获取新版本", "http://vendor.example/"},
		{"%s", "https://github.com/a/b"},
		{"%s", "https://pan.baidu.com/s/1"},
	} {
		keys, result, err := parseNotice(fmt.Sprintf(c.text, c.link)+"\n\n恶意IP：203.0.113.4-5", notice.Options{})
		const want = "[{address 203.0.113.4} {address 203.0.113.5}] <nil>"
		if got := fmt.Sprint(keys, err); got != want || len(result.Faults) != 1 || result.Faults[0].Value != c.link {
			t.Errorf("%s: got %s and the faults %v, want %s and a fault for the link", c.link, got, result.Faults, want)
		}
	}
}

func FuzzNotice(f *testing.F) {
	f.Add("恶意域名：1.a。example；2.b.example，SHA1：0123456789abcdef0123\n456789abcdef01234567")
	f.Add("回连 bad[.]example:443（203.0.113.7），MD5：" + testDigest)
	f.Fuzz(func(t *testing.T, text string) {
		if keys, _, err := parseNotice(text, notice.Options{}); err == nil {
			if got := newFakeTree(t).findHosts(keys...); got != "" {
				t.Errorf("got %q, want no host of an empty tree", got)
			}
		}
	})
}

func TestOnlyTasksWithANameOfTheirOwnGiveLeads(t *testing.T) {
	for name, want := range map[string]bool{
		`Microsoft\Windows\Net Helper`: true,
		"/etc/cron.d/kworkerd":         true,
		"Backup":                       false,
		"/var/spool/cron/root":         false,
		"/root/.ssh/authorized_keys":   false,
		`HKLM\Software\Winlogon\Shell`: false,
	} {
		f := fact.Fact{Key: fact.Key{Kind: fact.Task, Value: name}}
		if got := isSearchable(f.Key) && Protection(nil).findExclusion(f) == ""; got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

func TestFilesThatCleanHostsWriteGiveNoLeads(t *testing.T) {
	for path, want := range map[string]fact.Exclusion{
		"/var/www/html/index.php":        fact.OrdinaryName,
		`C:\Users\a\Downloads\Setup.exe`: fact.OrdinaryName,
		"/etc/ssh/sshd_config":           fact.OrdinaryName,
		"/var/www/html/up/k9x.php":       "",
		"/etc/.k9x":                      "",
	} {
		if got := Protection(nil).findExclusion(fact.Fact{Key: fact.Key{Kind: fact.File, Value: path}}); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}
