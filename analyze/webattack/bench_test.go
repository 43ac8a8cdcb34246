package webattack

import (
	"math/rand/v2"
	"strings"
	"testing"

	"fengsui/analyze/webattack/webtest"
	"fengsui/capture/flow"
	"fengsui/capture/proto/http"
	"fengsui/capture/proto/prototest"
)

// parse returns the first request in raw, or nil.
func parse(raw string) *http.Transaction {
	d := prototest.New(http.New(http.Limits{})(false))
	d.Feed(flow.ToServer, []byte(raw))
	if d.End(); len(d.Live.List) == 0 {
		return nil
	}
	return d.Live.List[0].(*http.Transaction)
}

var ordinary = []struct{ name, request string }{
	{"page", "GET /news/2026/0315.html HTTP/1.1\r\nHost: portal.example\r\nUser-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 Chrome/126.0.0.0\r\n" +
		"Accept: text/html,application/xml;q=0.9,*/*;q=0.8\r\nAccept-Language: zh-CN,zh;q=0.9\r\nReferer: " +
		"http://portal.example/list?page=2\r\nCookie: JSESSIONID=8F3A0C5D9E1B; lang=zh\r\n\r\n"},
	{
		"query",
		webtest.Request("target",
			"/search?q=%E7%A4%BE%E4%BF%9D+2026&page=2&sort=date&back=https%3A%2F%2Fportal.example%2Fa%3Fb%3D1&token=dGhpcyBpcyBhIHRva2Vu"),
	},
	{
		"json",
		webtest.Request("body:application/json",
			`{"user":{"name":"张三","tags":["a","b c"],"note":"line\none"},"page":1,"from":"2026-03-15 08:00:00"}`),
	},
	{"xml", webtest.Request("xml", "区政府办公室 (2026)")},
	{
		"article",
		webtest.Request("form:content",
			strings.Repeat("<p>区政府召开常务会议，研究部署安全生产工作。It's the 3rd (third) meeting.</p>\n", 100)),
	},
	{"picture", webtest.Request("file:a.jpg", "\xff\xd8\xff"+strings.Repeat("\x00\x91<%\x17\xa3\x5c\x27", 8000))},
}

func TestOrdinaryRequestsAllocateNothing(t *testing.T) {
	for _, o := range ordinary {
		s, tx := newScanner(New(nil)), parse(o.request)
		if n := testing.AllocsPerRun(5, func() {
			clear(s.cleanCache[:])
			s.scanRequest(tx)
		}); n > 0 || len(s.findings) > 0 {
			t.Errorf("%s: %v allocations, found %+v", o.name, n, s.findings)
		}
	}
}

func BenchmarkRequest(b *testing.B) {
	attack := struct{ name, request string }{"attack", webtest.Request("query", "1' union select user(),2-- -")}
	for _, o := range append(ordinary[:len(ordinary):len(ordinary)], attack) {
		b.Run(o.name, func(b *testing.B) {
			s, tx := newScanner(New(nil)), parse(o.request)
			b.ReportAllocs()
			b.SetBytes(int64(len(o.request)))
			for b.Loop() {
				s.scanRequest(tx)
			}
		})
	}
}

// BenchmarkHostile sends 100 KB made to keep a check busy. None may take much longer than the others.
func BenchmarkHostile(b *testing.B) {
	for _, unit := range []string{
		"(", "${", "{{", "<a ", "<a b='", "<script>", ";", "`", ";cat ", "$(",
		"../", "<!entity ", "eval(", "1 or ", "<pre", "%25", "/*", `"\\`, "<s", "o:1:", "<a:include",
		"a[", "a.", "[]+", "&#65;<",
	} {
		b.Run(strings.ReplaceAll(unit, "/", "slash"), func(b *testing.B) {
			s, tx := newScanner(New(nil)), parse(webtest.Request("field", strings.Repeat(unit, 100_000/len(unit))))
			for b.Loop() {
				s.scanRequest(tx)
			}
		})
	}
}

func FuzzRequest(f *testing.F) {
	for _, c := range cases(f) {
		f.Add(c.Request)
	}
	s := newScanner(New(nil))
	f.Fuzz(func(t *testing.T, raw string) {
		if tx := parse(raw); tx != nil {
			sound(t, s, s.scanRequest(tx))
		}
	})
}

func FuzzValue(f *testing.F) {
	for _, c := range cases(f) {
		f.Add(c.Value)
	}
	s := newScanner(New(nil))
	f.Fuzz(func(t *testing.T, value string) { everywhere(t, s, value) })
}

func everywhere(t *testing.T, s *scanner, value string) {
	s.begin()
	s.scanTarget(value)
	s.scanHeader("Cookie", value)
	s.scanBody(value, "")
	s.part, s.name = partBody, "text"
	s.scanValue(value)
	s.scanFile(value, value)
	sound(t, s, s.end())
}

func sound(t *testing.T, s *scanner, found []finding) {
	if len(s.arena) != 0 || len(s.layers) != 0 || s.inSecret {
		t.Fatalf("left behind: %d bytes, layers %v, secret %v", len(s.arena), s.layers, s.inSecret)
	}
	seen := map[string]bool{}
	for _, f := range found {
		id := detections[f.Class].id
		if seen[id] || f.Form.ZH == "" || len(f.excerpt) > 4*excerptMax+4 {
			t.Fatalf("bad finding: %+v", f)
		}
		seen[id] = true
	}
}

// Cut-off and spliced attacks are where a check reads past the end.
func TestEveryPieceOfAnAttackIsSurvived(t *testing.T) {
	s, all := newScanner(New(nil)), cases(t)
	for n, c := range all {
		other := all[(n*7+3)%len(all)].Value
		for i := range len(c.Value) {
			everywhere(t, s, c.Value[:i])
			everywhere(t, s, c.Value[i:]+other[:i%len(other)])
		}
	}
}

func TestShuffledPiecesAreSurvived(t *testing.T) {
	s, all, dice := newScanner(New(nil)), cases(t), rand.New(rand.NewPCG(20, 1))
	for range 10_000 {
		var b strings.Builder
		for range 1 + dice.IntN(5) {
			value := all[dice.IntN(len(all))].Value
			from := dice.IntN(len(value)) * dice.IntN(2)
			b.WriteString(value[from:min(len(value), from+1+dice.IntN(14))])
		}
		everywhere(t, s, strings.ReplaceAll(b.String(), "⏎", "\n"))
	}
}
