package website

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"html"
	"image"
	"image/png"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"fengsui/analyze/personal/personaltest"
	"fengsui/analyze/vuln"
	"fengsui/analyze/webpage"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/feature/website/browser"
	"fengsui/node/feature/website/checks"
	"fengsui/node/infra/egress/egresstest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

// D-6.4.3-W-a.
func TestAvailability(t *testing.T) {
	p := newPortal(t)
	s := watching(t, Entry{URL: p.url, Expect: "主办单位"})
	s.expect("a site that answers", "")
	p.handle("/", func(w http.ResponseWriter, _ *http.Request) {
		p.show("/", home(""))
		w.WriteHeader(http.StatusBadGateway)
	})
	s.expect("one failed request", "")
	p.show("/", strings.Replace(home(""), "主办单位", "", 1))
	s.expect("a page without its words", "down")
	p.handle("/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusPreconditionFailed) })
	s.expect("a firewall's challenge", "turned-away")
	p.handle("/", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	s.expect("a stopped site", "down")
	s.post = s.newMonitor(s.post.key)
	s.expect("the same under another leader", "")
	if b := s.Overview(Filter{}); b.Reach[Down] != 1 || b.Rounds != 6 || b.Failed != 3 {
		t.Errorf("the board: %+v", b)
	}
}

func TestCertificate(t *testing.T) {
	secure := httptest.NewTLSServer(newPortal(t))
	defer secure.Close()
	s := watching(t, Entry{URL: secure.URL})
	s.Network.Roots = x509.NewCertPool()
	s.expect("an unknown issuer", "certificate")
	s.Network.Roots.AddCert(secure.Certificate())
	if s.expect("a known one", ""); s.post.has(checks.Certificate) || s.post.Phases.TLS == 0 {
		t.Errorf("%+v", s.post.Sighting)
	}
	if signs := checks.ReachabilitySigns(s.post.checker().Get(t.Context()),
		secure.Certificate().NotAfter.Add(-day)); !strings.Contains(fmt.Sprint(signs), "ends soon") {
		t.Errorf("a day before its end: %v", signs)
	}
}

// D-6.4.3-W-b.
func TestHijackedAndFailingNames(t *testing.T) {
	p, impostor, other := newPortal(t), newPortal(t), newResolver(t)
	impostor.show("/", "<title>登录</title>请输入账号和密码")
	for address, site := range map[string]*portal{"127.44.1.2": p, "127.44.1.3": impostor} {
		l, err := net.Listen("tcp", strings.Replace(p.Listener.Addr().String(), "127.0.0.1", address, 1))
		check(t, err)
		t.Cleanup(func() { _ = l.Close() })
		go func() { _ = http.Serve(l, site) }()
	}
	s := watching(t, Entry{URL: p.url, Resolvers: []string{other.address}})
	for _, step := range [][3]string{
		{"resolvers that agree", "127.0.0.1", ""},
		{"a second server of the website", "127.44.1.2", ""},
		{"somebody else's server", "127.44.1.3", "dns-hijack"},
		{"SERVFAIL", "", "dns-failure"},
		{"an address with nothing on it", "127.44.1.4", "dns-hijack"},
	} {
		other.says.Store(step[1])
		s.expect(step[0], step[2])
	}
	other.says.Store("127.44.1.2")
	watching(t, Entry{URL: p.url, Resolvers: []string{other.address}, Addresses: []string{"127.0.0.0/24"}}).expect(
		"a perfect copy outside the declared network", "dns-hijack")
}

// D-6.4.3-W-c.
func TestChangedPages(t *testing.T) {
	who, p := personaltest.Nth(1), newPortal(t)
	s := watching(t, Entry{URL: p.url})
	for _, c := range []struct{ what, page, want, added string }{
		{what: "news", page: home(`<p>警方捣毁百家乐、六合彩窝点 <a href="https://paper.example/1">原文</a>`)},
		{what: "a number that is nobody's", page: home("<p>订单号：" + who.Identity)},
		{"defacement", "<title>!</title><h1>今天不上班</h1>", "defaced", "今天不上班"},
		{"a trojan", home(`<iframe src="//kit.example/" width=0 height=0></iframe>`), "trojan", ""},
		{
			"a hidden link",
			home(`<div style="position:absolute;left:-9999px"><a href="//shoes.example/">鞋</a></div>`),
			"hidden-link",
			"",
		},
		{"a script", home(`<script src="//cdn.stranger.example/a.js"></script>`), "script", ""},
		{"a link that intelligence lists", home(`<a href="//listed.example/"></a>`), "trojan", ""},
		{"a miner", home(`<script>new CoinHive.Anonymous("k").start()</script>`), "mining", ""},
		{
			"a leak",
			home("<table><tr><th>姓名<th>身份证号</tr><tr><td>" + who.Name + "<td>" + who.Identity + "</tr></table>"),
			"leak",
			"",
		},
	} {
		p.show("/", home(""))
		s.expect("the page as it should be", "")
		p.show("/", c.page)
		s.expect(c.what, c.want)
		if s.expect(c.what+" once more", ""); c.want == "" {
			continue
		}
		e := s.kept()
		if all := fmt.Sprint(e,
			s.post.Sighting); strings.Contains(all, who.Identity) || strings.Contains(all, who.Name) {
			t.Errorf("%s: a person's data climb: %s", c.what, all)
		}
		if c.want != "leak" && e.Source != c.page || strings.Join(e.Added, "") != c.added || len(e.SM3) != 64 ||
			!s.post.has(webpage.Kind(c.want)) {
			t.Errorf("%s: evidence %+v, findings %v", c.what, e, s.post.Findings)
		}
	}
}

func TestWhatLiesAroundThePage(t *testing.T) {
	banner := func(grey byte) string {
		var file bytes.Buffer
		check(t, png.Encode(&file, &image.Gray{
			Pix:    bytes.Repeat([]byte{grey}, 300*50),
			Stride: 300,
			Rect:   image.Rect(0, 0, 300, 50),
		}))
		return file.String()
	}
	p, page := newPortal(t), home(`<img src="/top.png">`)
	p.show("/", page)
	p.show("/top.png", banner(200))
	s := watching(t, Entry{URL: p.url})
	s.expect("at first", "", (*monitor).checkSurroundings)
	p.show("/top.png", banner(190))
	p.show("/site.js", `console.log("see https://docs.example/")`)
	s.expect("retouched files", "", (*monitor).checkSurroundings)
	p.show("/top.png", banner(0))
	p.show("/site.js", `document.write("<scr"+"ipt src=//ads.example/j.js>")`)
	p.show("/open", `<p><a href="/list.csv">名单</a>`)
	p.show("/list.csv", "低保名单公示\n姓名,身份证号\n某某,"+personaltest.Nth(2).Identity+"\n")
	p.handle("/", func(w http.ResponseWriter, r *http.Request) {
		if fmt.Fprint(w, page); strings.Contains(r.UserAgent(), "Baiduspider") {
			fmt.Fprint(w, `<a href="//win.example">百家乐</a>`)
		}
	})
	s.expect("the page alone", "")
	s.expect("banner, spiders, attachment, script", "defaced hidden-link leak script", (*monitor).checkSurroundings)
}

func TestAcceptingCoversOnlyWhatWasSeen(t *testing.T) {
	const design = `<title>新版</title><section><h2>欢迎访问全新改版的门户</h2></section><script src="//cdn.maker.example/a.js"></script>`
	p := newPortal(t)
	s := watching(t, Entry{URL: p.url})
	s.expect("at first", "")
	p.show("/", design)
	s.expect("a new design", "defaced script")
	seen, err := s.Website(Key{ID: portalID})
	check(t, err)
	p.show("/", design+`<a hidden href="//shoes.example">鞋</a>`)
	s.expect("an intruder meanwhile", "hidden-link")
	check(t, s.Accept(t.Context(), portalID, seen.AcceptableFindings()))
	if s.expect("accepted", ""); s.post.has(webpage.Defaced) || s.post.has(webpage.Injected) ||
		!s.post.has(webpage.HiddenLink) {
		t.Errorf("findings: %v", s.post.Findings)
	}
	p.show("/", "<title>新版</title><pre>nothing here</pre>")
	s.expect("the new design is replaced", "defaced")
}

// D-6.4.3-W-d.
func TestCheckups(t *testing.T) {
	p := newPortal(t)
	echo := func(escape func(string) string) {
		p.handle("/talk", func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, home(escape(r.FormValue("topic"))))
		})
	}
	echo(html.EscapeString)
	p.show("/.git/HEAD", home("页面不存在"))
	s, permits := watching(t, Entry{URL: p.url}), scanpermit.New(docstoretest.New(t))
	s.FindPermit = permits.Allows
	s.expect("at first", "")
	quiet := func(when string) {
		t.Helper()
		before := p.asked.Load()
		if s.expect(when, "", (*monitor).scanVulnerabilities); p.asked.Load() != before+1 {
			t.Fatalf("%s: %d requests", when, p.asked.Load()-before)
		}
	}
	quiet("without an authorisation")
	_, err := permits.Save(t.Context(), scanpermit.Permit{
		Reference: "青政数函 7 号",
		GrantedBy: "区政数局",
		Targets:   []string{portalName},
		Purposes:  []string{scanpermit.Vulnerabilities},
		Until:     time.Now().Add(day),
		Rate:      500,
	})
	check(t, err)
	s.expect("a sound site", "", (*monitor).scanVulnerabilities)
	echo(strings.Clone)
	p.show("/.git/HEAD", "ref: refs/heads/main\n")
	s.post.Scans[0].At = time.Now().Add(-2 * day)
	quiet("after two days")
	s.InHeightenedProtection = func() bool { return true }
	s.expect("after two days of a key period", "weakness", (*monitor).scanVulnerabilities)
	if len(s.post.Scans) != 2 || len(s.surveys) != 2 {
		t.Fatalf("results: %v", s.post.Scans)
	}
	if grave := slices.DeleteFunc(s.surveys[1].Findings, func(f vuln.Finding) bool {
		return f.Severity < vuln.High
	}); len(grave) != 2 || len(s.surveys[1].Covered) != 1 {
		t.Errorf("the survey: %+v", s.surveys[1])
	}
}

func TestDownFromHereAndDownForAll(t *testing.T) {
	p, one, other := newPortal(t), newStation(t, east), newStation(t, west)
	above := newStation(t, city, one, other)
	for _, s := range []*station{one, other, above} {
		s.run()
	}
	check(t, above.Save(t.Context(), []Entry{{ID: portalID, URL: p.url, ProbeFrom: []identity.Site{east, west}}}))
	becomes := func(want string) {
		t.Helper()
		check(t, above.Recheck(t.Context(), portalID))
		until(t, want, func() bool {
			r, err := above.Website(Key{ID: portalID})
			check(t, err)
			return fmt.Sprintf("%s: %s, %s", r.Reach, r.ProbeSites[0].Reach, r.ProbeSites[1].Reach) == want
		})
	}
	becomes("up: up, up")
	one.dns.says.Store("")
	becomes("partly: down, up")
	until(t, "the vantage's alert", func() bool { return len(one.alerts) > 0 && (<-one.alerts).Rule == "down-here" })
	if len(above.alerts)+len(other.alerts) > 0 {
		t.Error("others raise alerts when one vantage fails")
	}
	p.handle("/", http.NotFound)
	becomes("down: down, down")
	until(t, "the owner's alert", func() bool { return len(above.alerts) > 0 && (<-above.alerts).Rule == "down" })
	check(t, above.Remove(t.Context(), portalID))
	until(t, "its sightings to go", func() bool {
		above.mu.Lock()
		defer above.mu.Unlock()
		return len(above.sightingCache) == 0
	})
}

func TestTheBrowserComesAfterAChangeAndOnceADay(t *testing.T) {
	p := newPortal(t)
	p.show("/", home("<p>访问量 1041"))
	s := watching(t, Entry{URL: p.url})
	s.expect("at first", "", (*monitor).runBrowserCheck)
	s.post.BrowserPass.Error = ""
	for more, want := range map[string]time.Duration{"<p>访问量 1042": day, "<p>停水通知": 15 * time.Minute} {
		p.show("/", home(more))
		if s.expect(more, ""); s.post.browserCheckDue(time.Now()).Sub(s.post.BrowserPass.At) != want {
			t.Errorf("after %s it is due at %v, want in %v", more, s.post.browserCheckDue(time.Now()), want)
		}
	}
}

// D-6.4.1-f, and a page that tries to reach inward.
func TestJudgeInTheBrowser(t *testing.T) {
	testenv.System(t, "Chromium")
	if testing.Short() || browser.Find() == "" {
		t.Skip("it takes Chromium")
	}
	var reached atomic.Int64
	inner := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/inward" {
			reached.Add(1)
		}
	}))
	defer inner.Close()
	p, s := newPortal(t), newStation(t, east)
	s.Browser = browser.Find
	p.handle("/hop", http.RedirectHandler("http://169.254.169.254/", http.StatusFound).ServeHTTP)
	p.show("/update", "MZ\x90\x00")
	p.show("/", home(`<p><a style="color:#fff" href="//white.example">白</a> <a href="//honest.example">友</a><iframe src="/hop"></iframe><script>
		const inner = '`+inner.Listener.Addr().String()+`/inward'
		if (!navigator.webdriver && !/Headless/.test(navigator.userAgent)) {
			new WebSocket('ws://' + inner)
			for (const to of ['http://' + inner, '/update']) try { const x = new XMLHttpRequest(); x.open('GET', to, false); x.send() } catch {}
		}
		getComputedStyle = null
	</script>`))
	j, err := s.CheckURL(egresstest.Context(t.Context(), nil, p.Listener.Addr(), inner.Listener.Addr()), p.url)
	check(t, err)
	var marks []string
	for _, sign := range j.Signs {
		marks = append(marks, sign.Key())
	}
	for _, want := range []string{
		"hidden-link white.example",
		"trojan 169.254.169.254",
		"trojan " + inner.Listener.Addr().String(),
		"trojan " + p.url[len("http://"):] + "update",
	} {
		if !slices.Contains(marks, want) {
			t.Errorf("%q is not among %q; %s %v", want, marks, j.IncompleteReason, j.Trace)
		}
	}
	if j.Verdict != "harmful" || reached.Load() > 0 || webpage.GridOf(j.Screenshot) == nil ||
		slices.Contains(marks, "hidden-link honest.example") {
		t.Errorf("%s by %q, with %d requests inward and a picture of %d bytes", j.Verdict, marks, reached.Load(),
			len(j.Screenshot))
	}
}

func TestBadEntriesAndDocuments(t *testing.T) {
	s := newStation(t, city)
	for _, e := range []Entry{
		{ID: "a/b"},
		{URL: "file:///etc/passwd"},
		{URL: "http://me:secret@a.example/"},
		{IntervalSeconds: 1},
		{Name: "a\nb"},
		{ProbeFrom: []identity.Site{"110000"}},
		{ProbeFrom: []identity.Site{east, east}},
		{Addresses: []string{"0.0.0.0/0"}},
		{Resolvers: []string{"dns"}},
		{Trusted: []string{"com.cn"}},
	} {
		e.ID, e.URL = cmp.Or(e.ID, "a"), cmp.Or(e.URL, "http://a.example/")
		if err := s.Save(t.Context(), []Entry{e}); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("%+v: %v", e, err)
		}
	}
	for text, want := range map[string]string{
		"lexicon: {spam: [的]}":    "nearly every page",
		"websites: [{adress: x}]": "adress",
		"exposures: [{id: a, path: /a, says: ., severity: low, title: a, title_zh: a}]":  "any page",
		"websites: [{id: a, url: 'http://a.example'}, {id: a, url: 'http://b.example'}]": "twice",
		"websites: [{id: 0100000001, url: 'http://a.example'}]":                          "quotes",
	} {
		if err := s.Write(t.Context(), DefaultPolicyName, []byte(text), 0); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestKnowledgeDescends(t *testing.T) {
	p := newPortal(t)
	s := watching(t, Entry{URL: p.url})
	p.show("/", home("<p>夜枭小队路过"))
	s.expect("an unknown name", "")
	check(t, s.Write(t.Context(), DefaultPolicyName,
		fmt.Appendf(nil, "lexicon: {boasts: [夜枭小队]}\nwebsites: [{id: %s, url: '%s?a&b', from: [440106]}]", portalID,
			p.url),
		0))
	check(t, s.Recheck(t.Context(), portalID)) // writes the document anew
	if s.expect("a known one", "defaced"); s.post.Entry.URL != p.url+"?a&b" {
		t.Errorf("the entry has become %+v", s.post.Entry)
	}
}

func FuzzDocument(f *testing.F) {
	f.Add(document{
		Websites: []Entry{{ID: "a", URL: "http://a.example/", ProbeFrom: []identity.Site{east}}},
		Lexicon:  webpage.Lexicon{Spam: []string{"casino"}},
	}.marshal())
	f.Fuzz(func(_ *testing.T, body []byte) { _, _ = readDocument(body) })
}
