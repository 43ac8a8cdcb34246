package feed

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
	"fengsui/analyze/document/table/tabletest"
	"fengsui/analyze/intel/flat"
	"fengsui/analyze/intel/threat"
)

const digest = "00112233445566778899aabbccddeeff"

func values(c *threat.Collection) string {
	var all []string
	for _, o := range c.Objects {
		found, _ := o.Observables()
		for _, x := range found {
			all = append(all, x.Value)
		}
	}
	return strings.Join(all, " ")
}

// reads checks the values of a file, and the places of its faults.
func reads(t *testing.T, text, want string, faults ...string) Reading {
	t.Helper()
	c := threat.NewCollection(now)
	reading, err := ReadFile(strings.NewReader(text), c, nil)
	var places []string
	for _, f := range reading.Faults {
		places = append(places, f.Place)
	}
	if got := values(c); err != nil || got != want || !slices.Equal(slices.Compact(places), faults) {
		t.Errorf("%q\n gives %q, %v, %v\n want  %q, %v", text, got, reading.Faults, err, want, faults)
	}
	return reading
}

func TestValuesAreRepaired(t *testing.T) {
	for line, want := range map[string]string{
		"bad-one【.】top":                       "bad-one.top",
		"bad。top":                             "bad.top",
		"bad{.}top":                           "bad.top",
		"bad(dot)top":                         "bad.top",
		"bad [.] top":                         "bad.top",
		"ｂａｄ．ｔｏｐ":                             "bad.top",
		"\u200bbad.top\u00a0":                 "bad.top",
		"“bad.top”。":                          "bad.top",
		"【45.33.10.7】":                        "45.33.10.7",
		"钓鱼.com":                              "xn--c74au9m.com",
		"http://bad.top/a.exe，":               "http://bad.top/a.exe",
		"http://bad.top/a.exe,":               "http://bad.top/a.exe",
		"hXXps[:]//bad[.]top/a.exe（木马）":       "https://bad.top/a.exe",
		"http://bad.top/a.exe(木马)":            "http://bad.top/a.exe",
		"http://bad.top/a.exe下载木马":            "http://bad.top/a.exe",
		"http：//bad.top/票（1）.exe":             "http://bad.top/%E7%A5%A8%EF%BC%881%EF%BC%89.exe",
		"http://a.top/x,http://b.top/y":       "http://a.top/x http://b.top/y",
		"http://a.top/x；http://b.top/y":       "http://a.top/x http://b.top/y",
		"45.33.11.0/255.255.255.0":            "45.33.11.0/24",
		"45.33.11.0 255.255.255.0":            "45.33.11.0/24",
		"45.33.11.*":                          "45.33.11.0/24",
		"045.033.011.001":                     "45.33.11.1",
		"45.33.11.0 - 45.33.11.255":           "45.33.11.0/24",
		"45.33.11.1-3":                        "45.33.11.1 45.33.11.2/31",
		"45.33.11.4至45.33.11.7":               "45.33.11.4/30",
		"45.33.11.4～7":                        "45.33.11.4/30",
		"45.33.10.7：8080":                     "45.33.10.7:8080",
		"45.33.10.7:443/tcp":                  "45.33.10.7:443",
		"45.33.10.7:80、443":                   "45.33.10.7:80 45.33.10.7:443",
		"45.33.10.7:80,443":                   "45.33.10.7:80 45.33.10.7:443",
		"[2001:db8::1]:443（控制端）":              "[2001:db8::1]:443",
		"IP:2001:db8::1":                      "2001:db8::1",
		"45.33.10.7（美国，扫描）":                   "45.33.10.7",
		"45.33.10.7（美国）、45.33.10.8（荷兰）":       "45.33.10.7 45.33.10.8",
		"45.33.10.7,45.33.10.8,45.33.10.9":    "45.33.10.7 45.33.10.8 45.33.10.9",
		"45.33.10.7 45.33.10.8":               "45.33.10.7 45.33.10.8",
		"a.top和b.top":                         "a.top b.top",
		"1. 45.33.10.7":                       "45.33.10.7",
		"1.45.33.10.7":                        "45.33.10.7",
		"1、bad.top":                           "bad.top",
		"（1）bad.top":                          "bad.top",
		"①bad.top":                            "bad.top",
		"3.hxxp://bad.top/a":                  "http://bad.top/a",
		"2.IP：45.33.10.7":                     "45.33.10.7",
		"1.恶意域名：bad.top":                      "bad.top",
		"恶意域名bad.top":                         "bad.top",
		"C2:45.33.10.7:443":                   "45.33.10.7:443",
		"样本MD5：" + strings.ToUpper(digest):    digest,
		digest + "  invoice.exe":              digest,
		"45.33.10.7 Trojan.Agent":             "45.33.10.7",
		"请各单位立即封禁45.33.10.7及45.33.10.8。":      "45.33.10.7 45.33.10.8",
		"攻击IP：45.33.10.7，回连域名：bad.top":        "45.33.10.7 bad.top",
		"Malicious IPs: 45.33.10.7, 45.9.1.1": "45.33.10.7 45.9.1.1",
		"0.0.0.0 a.top b.top":                 "a.top b.top",
	} {
		reads(t, line+"\n", want)
	}
	reads(t, "1.a.top\n2.b.top\n3.45.33.10.7\n", "a.top b.top 45.33.10.7")
	reads(t, "1.pool.top\n2.pool.top\n", "1.pool.top 2.pool.top")
	reads(t, "a.top\rb.top\r", "a.top b.top")
	reads(t, "恶意IP\n45.33.10.7\n恶意域名\nbad.top\n", "45.33.10.7 bad.top")
}

func TestWhatCanNeverMatchOrIsNoAttackerIsReported(t *testing.T) {
	for line, want := range map[string]string{
		"45.33.10.256": "", "45.33.10": "", "45,33,10,7": "",
		"bad,top": "", "invoice.exe": "", digest[1:]: "", "45.33.11.0/255.0.255.0": "",
		"45.33.11.9-3": "", "45.33.10.7-59.41.1.7": "", "45.33.10.7:80/443": "",
		"45.33.10.7:99999": "", "sha256 " + digest: "", "恶意IP：45.33.10": "",
		"受害IP：59.41.1.7": "", "59.41.1.7（受害主机）": "", "详情见 https://cert.example/1": "", "联系邮箱：duty@cert.example": "",
		"45.33.10.7、45.33.10":           "45.33.10.7",
		"45.33.10.7 攻击了 59.41.1.7":      "45.33.10.7",
		"45.33.10.7 -> 59.41.1.7":       "45.33.10.7",
		"45.33.10.7\t59.41.1.7":         "45.33.10.7",
		"被攻击IP：59.41.1.7，攻击IP：45.9.1.1": "45.9.1.1",
		"bad.top（解析到 59.41.1.7）":        "bad.top",
	} {
		reads(t, "good.top\n"+line, strings.TrimSpace("good.top "+want), "line 2")
	}
}

const notice = `关于防范一批境外恶意地址的通报
各单位：
近期发现一批境外恶意网址和恶意IP，请做好排查。
一、恶意地址信息
（一）恶意地址：bad-one[.]top
关联IP地址：45.33.10.7
归属地：美国/加利福尼亚州
病毒家族：Mirai
（二）恶意地址：hxxp://bad-two[.]top/a.sh
二、受影响的系统
59.41.1.7
三、攻击源IP（共3个）
1. 45.33.10.8、45.33.10.9（扫描）
2. 45.33.12.0-45.33.12.127
联系人：值班室
网址：www.cert.example
2026年1月5日
`

func TestANotice(t *testing.T) {
	if r := reads(t, notice, "bad-one.top 45.33.10.7 http://bad-two.top/a.sh 45.33.10.8 45.33.10.9 45.33.12.0/25",
		"line 11", "line 16"); r.Incomplete {
		t.Errorf("%+v", r)
	}
}

func TestTheRightColumnIsTaken(t *testing.T) {
	reads(t, "序号,IP地址,攻击源IP\n1,59.41.1.7,45.33.10.7\n", "45.33.10.7")
	reads(t, "序号,IP地址,攻击源IP\n1,59.41.1.7,\n2,59.41.1.8,45.33.10.7\n", "45.33.10.7", "row 2")
	reads(t, "URL,被攻击IP,攻击者IP（必填）\nhttp://gov.example/a,59.41.1.7,45.33.10.7\n", "45.33.10.7")
	reads(t, "恶意IP清单,,\n单位,域名,恶意地址\n某局,gov.example,45.33.10.7\n", "45.33.10.7")
	reads(t,
		"# most attacks\nStart\tEnd\tNetmask\tAttacks\tName\tCountry\temail\n45.33.10.0\t45.33.10.255\t24\t3000\tHost\tUS\tabuse@example.com\n",
		"45.33.10.0/24")
	reads(t, "email,domain\nabuse@example.com,bad.top\n", "bad.top")
	reads(t, "IP地址,子网掩码\n45.33.10.0,255.255.255.0\n", "45.33.10.0/24")
	reads(t, "类型,情报值\n恶意IP,45.33.30.2\n恶意域名,bad.top\nC2地址,45.33.30.3:443\n木马,b.top\n文件MD5,"+digest+"\n",
		"45.33.30.2 bad.top 45.33.30.3:443 b.top "+digest)
	reads(t, "类型,情报值\n受害IP,59.41.1.7\n文件名,a.zip\nIP,45.33.30.2\n", "45.33.30.2", "row 2", "row 3")
	reads(t, "Indicator,Data,Note\nsha256,"+digest+"x,loader\ndomain,bad.top,server\nip,45.33.31.1,server\n",
		"bad.top 45.33.31.1", "row 2")
	reads(t, "type,data,note\ndomain,bad.top,server\n", "bad.top")
	reads(t, "Type,Artifact,Comment\ndomain,bad.top,server\n", "bad.top")
	reads(t, "恶意IP,备注\n\"45.33.10.7\n45.33.10.8\",a\n45.33.10.9、bad.top（已失效）,b\n",
		"45.33.10.7 45.33.10.8 45.33.10.9 bad.top")
	reads(t, "type,value\rip,45.33.10.7\r", "45.33.10.7")

	const unknown = "单位,对端\n某局,45.33.10.7\n"
	c := threat.NewCollection(now)
	for _, text := range []string{
		unknown,
		"src_ip,dst_ip\n59.41.1.7,45.33.10.7\n",
		"net,owner,email\n45.33.10.0/24,Host,abuse@example.com\n",
	} {
		if r, err := ReadFile(strings.NewReader(text), c,
			nil); !errors.Is(err, ErrUnknown) || r.Table == nil || len(c.Objects) > 0 {
			t.Errorf("%q: %+v, %v", text, r, err)
		}
	}
	r, err := ReadFile(strings.NewReader(unknown), c, table.Mapping{"对端": "value", "单位": "source"})
	if err != nil || values(c) != "45.33.10.7" || c.SourceOf(c.Objects[0]) != "某局" ||
		r.Table.Columns[1].Field != "value" {
		t.Errorf("%+v, %v", r, err)
	}
	for _, text := range []string{"type,value\nip,45.33\n", `{"objects":[{"type":"indicator"}]}`} {
		if _, err := ReadFile(strings.NewReader(text), threat.NewCollection(now),
			nil); !errors.Is(err, ErrNothingRead) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestDatesWithoutAZoneAreChinas(t *testing.T) {
	midnight := time.Date(2026, 1, 4, 16, 0, 0, 0, time.UTC)
	for _, date := range []string{
		"2026-01-05", "2026.1.5", "2026-1-5", "46027", "2026年1月5日",
		"2026/1/5 0:00", "20260105", "2026-01-05T00:00:00", "2026-01-04T16:00:00Z", "1767542400",
	} {
		if c, _ := mustRead(t,
			[]byte("情报值,失效时间\n45.33.40.1,"+date)); len(c.Objects) != 1 ||
			!c.Objects[0].Time("valid_until").Equal(midnight) {
			t.Errorf("%s: %v", date, c.Objects)
		}
	}
	if c, _ := mustRead(t,
		[]byte("ioc,first_seen_utc\n45.33.40.1,2026-01-04 16:00:00")); !c.Objects[0].Time(
		"valid_from").Equal(midnight) {
		t.Error(c.Objects)
	}
	reads(t, "情报值,有效期\na.top,01/02/2026\nb.top,长期\n", "b.top", "row 2")
}

func stixWith(property, definition string) string {
	const marking = `"marking-definition--00000000-0000-4000-8000-000000000002"`
	if definition != "" {
		definition = `,{"type":"marking-definition","id":` + marking + `,` + definition + `}`
	}
	return `{"objects":[{"type":"indicator","id":"indicator--00000000-0000-4000-8000-000000000001","pattern":"[domain-name:value = 'bad.top']",` +
		strings.Replace(property, "REF", `"object_marking_refs":[`+marking+`]`, 1) + `}` + definition + `]}`
}

func TestSharingMarksHoldValuesBack(t *testing.T) {
	f := func(text string, held bool) {
		t.Helper()
		c, _ := mustRead(t, []byte(text))
		if got := sought(t, c); slices.Contains(got, "bad.top") == held || !strings.Contains(values(c), "bad.top") {
			t.Errorf("%q: sensors get %v of %s", text, got, values(c))
		}
		for _, format := range []string{STIX, MISP, GBT, GBTLegacy, CSV} { // other programs know only the standard mark
			if data, _ := mustWrite(t, format, c); held && !bytes.Contains(data, []byte("tlp:red")) &&
				!bytes.Contains(data, []byte("5e57c739-391a")) {
				t.Errorf("%q as %s: %s", text, format, data)
			}
		}
	}
	misp := func(tag string) string {
		return `{"Event":{"info":"a","Tag":[{"name":"` + tag +
			`"}],"Attribute":[{"type":"domain","value":"bad.top","to_ids":true,"Tag":[{"name":"tlp:green"}]}]}}`
	}
	for _, mark := range []string{
		"TLP:RED", "TLP：RED", "TLP RED", "tlp-red", "ＴＬＰ：ＲＥＤ", "TLP2.0:RED",
		"TLP:红", "TLP:PURPLE", "红色", "内部", "不得共享", "禁止外传", "机密",
	} {
		for _, text := range []string{
			"value,tlp\nbad.top," + mark,
			"情报值,密级\nbad.top," + mark,
			"value,tags\nbad.top,apt;" + mark,
			"情报值,备注\nbad.top," + mark,
			"value,tlp\nbad.top," + mark + "\na.top,\nbad.top,green",
			"bad.top（" + mark + "）",
			"bad.top," + mark + "\na.top,x",
			stixWith(`"labels":["`+mark+`"]`, ""),
			stixWith("REF", `"definition":{"tlp":"`+mark+`"}`),
			stixWith("REF", `"definition":{"statement":"`+mark+`"}`),
			misp(mark),
			`{"indicators":[{"id":"indicator-01","value":"bad.top","handling":"` + mark + `"}]}`,
		} {
			f(text, true)
		}
	}
	for _, text := range []string{
		"value,tlp\nbad.top,ask first", "value,TLP等级\nbad.top,4", "value,是否共享\nbad.top,否",
		"value,是否涉密\nbad.top,是", "# TLP:RED\nbad.top", "内部资料，不得外传\nbad.top",
		"恶意地址（TLP：RED）,\n情报值,备注\nbad.top,a",
		"情报值,名称\nbad.top,a\n注：本表不得外传",
		stixWith("REF", ""),
		stixWith("REF", `"definition_type":"iep"`),
	} {
		f(text, true)
	}
	for _, text := range []string{
		"value,tlp\nbad.top,TLP：GREEN", "value,tlp\nbad.top,绿色", "value,tlp\nbad.top,公开",
		"value,tlp\nbad.top,-", "value,是否共享\nbad.top,是", "value,是否涉密\nbad.top,否",
		"value,tags\nbad.top,内部扫描;RedLine;TLPLoader",
		"value,tlp\nbad.top,\n45.33,TLP:RED",
		"# TLP:CLEAR\nbad.top",
		"bad.top（TLP: green）",
		misp("tlp:amber"),
		stixWith("REF", `"definition":{"statement":"Copyright 2026"}`), stixWith("REF", `"name":"TLP:GREEN"`),
	} {
		f(text, false)
	}
}

func TestAReadingSaysWhetherItIsComplete(t *testing.T) {
	for text, incomplete := range map[string]bool{
		"a.top\n# note\n\n127.0.0.1 localhost\n::1 ip6-localhost\n": false,
		"序号,情报值,经办人\n1,a.top,王\n2,,\n合计：1\n":                        false,
		"a.top\nb top.\n45.33.1":                                    true,
		"value,name,tags\na.top,\"x,y\nb.top,x,y\n":                 true,
		"value,name\na.top,x\n,b.top\n":                             true,
		"b.top\nvalue,name\na.top,x\n":                              true,
		"a.top,x\nb..top,y\n":                                       true,
		`{"more":true,` + stixWith(`"a":1`, "")[1:]:                 true,
	} {
		if _, r := mustRead(t, []byte(text)); r.Incomplete != incomplete || incomplete && r.FirstFault() == "" {
			t.Errorf("%q: %+v", text, r)
		}
	}
}

func TestTheTemplateIsRead(t *testing.T) {
	for _, zh := range []bool{true, false} {
		rows := table.Template(flat.Fields(), zh)
		if r := reads(t, strings.Join(rows[0], ",")+"\n"+strings.Join(rows[1], ","),
			"bad.example"); len(r.Losses)+len(r.Table.Ignored()) > 0 {
			t.Errorf("%+v", r)
		}
	}
}

func TestOfficeFormsGiveTheSameResult(t *testing.T) {
	rows := [][]string{
		{"value", "type", "name", "tlp", "valid_until"},
		{"45.33.10.7", "ip", "扫描", "TLP:GREEN", "2027-01-05"},
		{"bad.top", "domain", "远控", "TLP:RED", "2027-01-05"},
		{"http://bad.top/a.exe", "url", "远控", "TLP:GREEN", "2025-03-01"},
		{digest, "md5", "木马", "TLP:AMBER", "2027-02-01"},
	}
	result := func(file []byte) (string, error) {
		c := threat.NewCollection(now)
		r, err := ReadFile(bytes.NewReader(file), c, nil)
		got := fmt.Sprint(r.Incomplete)
		for _, o := range c.Objects {
			got += fmt.Sprintln(o["pattern"], o["name"], c.TLP(o), o["valid_until"])
		}
		return got, err
	}
	var clean string
	for _, row := range rows {
		clean += strings.Join(row, ",") + "\n"
	}
	const seeds = 300
	for sample, vary := range map[string]func(uint64) ([]byte, string){
		clean: func(seed uint64) ([]byte, string) {
			return tabletest.Table(seed, rows, tabletest.Options{
				Fields: flat.Fields(),
				Folded: []int{0, 3},
				Dates:  []int{4},
			})
		},
		notice: func(seed uint64) ([]byte, string) { return tabletest.Text(seed, notice) },
	} {
		want, _ := result([]byte(sample))
		refused := 0
		for seed := range uint64(seeds) {
			file, form := vary(seed)
			if got, err := result(file); err != nil {
				refused++
				t.Logf("seed %d (%s): %v", seed, form, err)
			} else if got != want {
				t.Fatalf("seed %d (%s):\n%s\nwant\n%s", seed, form, got, want)
			}
		}
		if t.Logf("%d forms, %d refused", seeds, refused); refused > seeds/20 {
			t.Error("too many are refused")
		}
	}
}

func addresses(header, suffix string, n int) []byte {
	text := []byte(header)
	for i := range n {
		text = fmt.Appendf(text, "45.%d.%d.%d%s\n", i>>16, i>>8&255, i&255, suffix)
	}
	return text
}

func TestTooManyRowsAreRefusedBeforeAnyIsBuilt(t *testing.T) {
	for _, header := range []string{"", "title\nvalue\n"} {
		text, c := addresses(header, "", threat.ObjectsMax+1), threat.NewCollection(now)
		if _, err := Read(bytes.NewReader(text), c); !errors.Is(err, document.ErrTooLarge) || len(c.Objects) > 0 {
			t.Errorf("%d objects, %v", len(c.Objects), err)
		}
		if flat.TooLong(text[:bytes.LastIndexByte(text[:len(text)-1], '\n')+1]) {
			t.Error("a file at the limit is refused")
		}
	}
}

func BenchmarkImportIndicators(b *testing.B) {
	for _, n := range []int{10_000, 100_000} {
		for format, text := range map[string][]byte{
			List: addresses("", "", n),
			CSV:  addresses("恶意IP,名称,失效时间\n", ",扫描,2027/1/5", n),
		} {
			b.Run(fmt.Sprint(format, "-", n), func(b *testing.B) {
				for b.Loop() {
					if r, err := Read(bytes.NewReader(text), threat.NewCollection(now)); err != nil || r.Objects != n {
						b.Fatal(r.Objects, err)
					}
				}
			})
		}
	}
}
