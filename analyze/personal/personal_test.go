package personal_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/analyze/personal"
	"fengsui/analyze/personal/personaltest"
)

func tally(text string) string {
	return personal.Count(personal.Find(personal.Plain([]byte(text)))).String()
}

// The identity card is the example of GB 11643, the bank card a well-known one for tests.
var numbers = strings.NewReplacer("$I", "11010519491231002X", "$P", "13922174605", "$C", "4111111111111111")

var cases = []struct{ text, want string }{
	{"申请人身份证号码为$I，手机$P。", "identity 1, phone 1"},
	{"身份证编号：$I", "identity 1"},
	{"张伟（$I）", "identity 1"},
	{"李*明 $P", "phone 1"},
	{`{"userIDCard":"$I","order_phone":"+86$P","bankCardNo":$C}`, "card 1, identity 1, phone 1"},
	{`{"\u624b\u673a":"$P"}`, "phone 1"},
	{`{"data":"{\"sfzh\":\"$I\"}"}`, "identity 1"},
	{`{"id":"$I","name":"王芳"}`, "identity 1"},
	{"手机：139 2217 4605、137-1029-3847", "phone 2"},
	{"电话：１３９２２１７４６０５", "phone 1"},
	{"卡号 4111 1111 1111 1111", "card 1"},
	{"身份证 110105 19491231 002x，身份证 $I", "identity 1"},
	{"身份证号 110105491231002", "identity 1"},
	{"护照号码：E12349876", "passport 1"},
	{"电话\n02083001201\n02083451202\n02083671203\n02083891204\n$P", "phone 1"},
	{"备注,订单号,手机\n\"a,b\",13710293847,$P", "phone 1"},
	{"| 类别 | 身份证 |\n|---|---|\n| 低保 | $I |", "identity 1"},
	{"类别    手机    金额\n低保    $P   12", "phone 1"},
	{
		"<table><tr>\n<th>证件号<th>流水号<tr>\n<td><p><span>110105</span><b>19491231002X</b></p></td>\n<td>$C</table>",
		"identity 1",
	},
	{"姓名,手机\n张三,$P.0", "phone 1"},
	{"姓名,手机\n张三,\"13,912,344,605\"\n李四,13.912.344.717\n王五,13 912 344 828", "phone 3"},
	{"姓名,手机\n张三,1.3912344605E+10", "phone 1"},
	{"姓名,地址\n张三,13.112.144.205", ""},
	{"张三,金额 13,912,344,605 元", ""},
	{"<dl><dt>手机</dt>\n<dd>$P</dd></dl>", "phone 1"},
	{`<?xml version="1.0"?><r lxdh="$P"><sfzh><![CDATA[$I]]></sfzh></r>`, "identity 1, phone 1"},
	{`<input type=hidden name=idcard value=$I>`, "identity 1"},

	{"$I", ""},
	{"见 $P 和 $C", ""},
	{"张伟 订单号：$I", ""},
	{"手机订单号 $P", ""},
	{"身份证号 110105194912310021", ""},
	{"身份证号 110105********002X 手机 139****4605", ""},
	{"身份证号（示例：$I）", ""},
	{"举报电话：$P", ""},
	{"手机 13800138000", ""},
	{`{"name":"王芳","id":$P,"traceId":"$C"}`, ""},
	{"hotel $P", ""},
	{"phone 0.$P a$P $Pf", ""},
	{"请带身份证。全年收入$P", ""},
	{"手机销售收入$P元", ""},
	{"江苏省,$P", ""},
	{"姓名,流水号\n张伟,$C", ""},
	{`<input name=phone placeholder=$P><img src="/$I.png">`, ""},
}

func TestContextDecides(t *testing.T) {
	for _, c := range cases {
		text := numbers.Replace(c.text)
		old, err := simplifiedchinese.GB18030.NewEncoder().String(text)
		if got, again := tally(text), tally(old); got != c.want || again != c.want || err != nil {
			t.Errorf("%s: got %q, in GB 18030 %q (%v), want %q", text, got, again, err, c.want)
		}
	}
}

func lines(n int, line func(i int) string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(line(i) + "\n")
	}
	return b.String()
}

func noise(n int) string {
	r := rand.New(rand.NewPCG(1, 2))
	return lines(n, func(int) string {
		return fmt.Sprintf("张伟,%s,62%s,44010619800101%s", personaltest.Digits(r, 11), personaltest.Digits(r, 17),
			personaltest.Digits(r, 4))
	})
}

func roster(n int) string {
	return lines(n, func(i int) string {
		p := personaltest.Nth(i)
		return strings.Join([]string{p.Phone, p.Card, p.Identity, p.Address}, ",")
	})
}

func TestColumnsOfRandomDigitsStaySilent(t *testing.T) {
	counter := lines(100, func(i int) string { return fmt.Sprint(13500012000 + 7*i) })
	for _, text := range []string{noise(5000), "姓名,手机,卡号,身份证\n" + noise(5000), counter} {
		if got := tally(text); got != "" {
			t.Errorf("%.60s: %s", text, got)
		}
	}
	if got := tally(roster(50)); got != "card 50, identity 50, phone 50" {
		t.Errorf("a list without heading or names: %s", got)
	}
}

func TestCounterFindsInPiecesWhatFindDoesInTheWhole(t *testing.T) {
	text := roster(9000)
	var c personal.Counter
	fmt.Fprint(&c, text)
	if got, want := c.Tally().String(), tally(text); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRedact(t *testing.T) {
	if got := personal.Redact(numbers.Replace(
		"/files/$I_$P.pdf?n=12345678901")); got != "/files/110***********002X_139****4605.pdf?n=12345678901" {
		t.Error(got)
	}
}

func FuzzFind(f *testing.F) {
	for _, c := range cases {
		f.Add(numbers.Replace(c.text))
	}
	f.Fuzz(func(t *testing.T, body string) {
		text, end := personal.Plain([]byte(body)), 0
		for _, h := range personal.Find(text) {
			if k, _ := personal.Form(string(text[h.From:h.To])); h.From < end || k != h.Kind {
				t.Errorf("%+v is a %q and follows %d", h, k, end)
			}
			end = h.To
		}
		if len(personal.Redact(body)) != len(body) {
			t.Error("Redact changed the length")
		}
	})
}

// BenchmarkGigabyte searches a gigabyte with -benchtime 1000x.
func BenchmarkGigabyte(b *testing.B) {
	cpu := func() time.Duration {
		var u syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	prose := strings.Repeat("根据2024年第17号通知，各单位应于3月31日前完成自查，经费共计1250万元。See section 4.2 for details.\n", 10)
	for name, text := range map[string]string{
		"prose":  lines(1000, func(i int) string { return prose + "申请人手机：" + personaltest.Nth(i).Phone }),
		"roster": roster(12000),
		"noise":  noise(20000),
	} {
		b.Run(name, func(b *testing.B) {
			var c personal.Counter
			piece, began := []byte(text[:1+strings.LastIndexByte(text[:1e6], '\n')]), cpu()
			for b.Loop() {
				_, _ = c.Write(piece)
			}
			b.ReportMetric((cpu()-began).Seconds()*1000/float64(b.N), "CPU-s/GB")
			b.ReportMetric(float64(c.Tally().People()), "people")
		})
	}
}

func TestTheWaysOfOfficialPapers(t *testing.T) {
	const id, head = "11010519491231002X", "<table><tr><td>批次<td>身份证号<td>订单号"
	for text, want := range map[string]int{
		"当事人李秀英（" + id + "）未取得许可":                                             1,
		"身份证号/统一社会信用代码：" + id:                                                 1,
		"身 份\u3000证\u00a0号：" + id:                                             1,
		"身份证号：" + id[:17] + "×":                                               1,
		"残疾人证号：" + id + "42":                                                  1,
		"残疾证 " + personaltest.Nth(1).Identity + "11":                          1,
		"驾驶证号" + id:                                                           1,
		head + "<tr><td rowspan=2>一<td>无<td>1<tr><td>" + id + "<td>2":         1,
		head + "<tr><td>一<td>无<td rowspan=2>1<tr><td>二<td>" + id + "</table>": 1,
		head + "<tr><td colspan=2>张伟<td>" + id:                                0,
		"统一社会信用代码：" + id:                                                      0,
		"张伟 " + id + "42":                                                     0,
		"准考证号：13922174856 张伟":                                                 0,
	} {
		if hits := personal.Find(personal.Plain([]byte(text))); len(hits) != want {
			t.Errorf("%s: got %v, want %d", text, hits, want)
		}
	}
}
