package website

import (
	"crypto/x509"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"fengsui/capture/logs/sqltable/sqltest"
	"fengsui/internal/testenv"
	"fengsui/node/feature/website/browser"
)

func linesOf(t testing.TB, name string) []string {
	text, err := os.ReadFile("testdata/cms/" + name)
	check(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || line[0] == '#'
	})
}

// cms is a real system behind a proxy, which changes its answers as a changed template or a web server's module would.
type cms struct {
	name   string
	markup []string // a paragraph, heading, item, link, table and picture, each of a text and a number
	front  *httptest.Server
	attack atomic.Value
}

func (c *cms) start(t *testing.T) {
	server := testenv.Unpacked(t, c.name)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	back, dir := free.Addr().String(), t.TempDir()
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: back})
	proxy.ModifyResponse, proxy.ErrorHandler = c.tamper, func(w http.ResponseWriter, _ *http.Request, _ error) {
		w.WriteHeader(http.StatusBadGateway)
	}
	c.front = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Accept-Encoding")
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(c.front.Close)
	check(t, free.Close())
	env := append(os.Environ(), "URL="+c.front.URL, "PWD="+dir, "MW_CONFIG_FILE="+dir+"/LocalSettings.php")
	if c.name == "wordpress" {
		env = append(env, "DATABASE="+sqltest.MariaDB(t).Address)
	}
	script, err := filepath.Abs("testdata/cms/" + c.name + ".sh")
	check(t, err)
	setup, php := server.Command("bash", "-e", script), exec.CommandContext(t.Context(), server.Runner(), "php", "-d",
		"opcache.enable_cli=1", "-S", back, "-t", "root")
	setup.Dir, setup.Env, php.Dir, php.Env = dir, env, dir, env
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("set up %s: %v\n%s", c.name, err, out)
	}
	check(t, php.Start())
	t.Cleanup(func() { _ = php.Wait() })
	until(t, "PHP", func() bool { conn, err := net.Dial("tcp", back); return err == nil && conn.Close() == nil })
}

func (c *cms) tamper(r *http.Response) error {
	raw, err := io.ReadAll(r.Body)
	defer r.Body.Close()
	body, kind, agent := string(raw), r.Header.Get("Content-Type"), r.Request.UserAgent()
	switch where, what, _ := strings.Cut(fmt.Sprint(c.attack.Load()), " "); {
	case where == "js" && strings.Contains(kind, "javascript"), where == "css" && strings.Contains(kind, "css"):
		body += "\n" + what
	case !strings.Contains(kind, "html") || r.StatusCode != http.StatusOK:
	case where == "page":
		body = what
	case where == "redirect":
		r.StatusCode, r.Header["Location"] = http.StatusFound, []string{what}
	case where == "title":
		body = regexp.MustCompile(`<title>[^<]*`).ReplaceAllLiteralString(body, "<title>"+what)
	case where == "head":
		body = strings.Replace(body, "</head>", what+"</head>", 1)
	case where == "body", where == "spider" && strings.Contains(agent, "spider"),
		where == "phone" && strings.Contains(agent, "Mobile"):
		body = strings.Replace(body, "</body>", what+"</body>", 1)
	}
	r.Header.Del("Content-Length")
	r.Body = io.NopCloser(strings.NewReader(body))
	return err
}

func (c *cms) save(t *testing.T, blocks ...string) {
	r, err := c.front.Client().PostForm(c.front.URL+"/edit.php", url.Values{"text": {strings.Join(blocks, "\n\n")}})
	check(t, err)
	defer r.Body.Close()
	if said, _ := io.ReadAll(r.Body); r.StatusCode != http.StatusOK {
		t.Fatalf("%s saves nothing: %s %s", c.name, r.Status, said)
	}
}

// TestRealSystems is `make websites`.
func TestRealSystems(t *testing.T) {
	every, _ := strconv.Atoi(os.Getenv("FENGSUI_CMS"))
	if every < 1 {
		t.Skip("make websites")
	}
	systems, edits := []*cms{
		{
			name: "dokuwiki",
			markup: []string{
				"%s（%d）",
				"===== %.8s %d =====",
				"  * %s %d",
				"[[http://paper%[2]d.example/|%[1]s]]",
				"| %s | %d |",
				"%s {{wiki:%d.png?300}}",
			},
		},
		{
			name: "mediawiki",
			markup: []string{
				"%s（%d）",
				"== %.8s %d ==",
				"* %s %d",
				"[http://paper%[2]d.example/ %[1]s]",
				"{| class=wikitable\n| %s || %d\n|}",
				"%s http://pics.example/%d.png",
			},
		},
		{name: "wordpress", markup: []string{
			"%s（%d）",
			"<h2>%.8s %d</h2>",
			"<ul><li>%s %d</li></ul>",
			`<a href="http://paper%[2]d.example/">%[1]s</a>`,
			"<table><tr><td>%s</td><td>%d</td></tr></table>",
			`%s <iframe src="http://video.example/%d" width="480" height="270"></iframe>`,
		}},
	}, 200
	if testing.Short() {
		systems, edits = systems[:1], 30
	}
	attacks, alarms, found := linesOf(t, "attacks.txt"), 0, 0
	for i, c := range systems {
		t.Run(c.name, func(t *testing.T) {
			c.start(t)
			s := watching(t, Entry{URL: c.front.URL + "/"})
			s.Browser = browser.Find
			page, wrong := c.edit(t, s, (edits+i)/len(systems), every)
			alarms += wrong
			for n := i; n < len(attacks); n += len(systems) {
				if c.suffer(t, s, attacks[n], page) {
					found++
				} else {
					t.Logf("missed: %s", attacks[n])
				}
			}
		})
	}
	if t.Logf("%d edits raised %d alarms; of %d attacks %d were found", edits, alarms, len(attacks),
		found); alarms > 2 || found < len(attacks)-2 {
		t.Fail()
	}
}

// edit does what editors do, and returns the page at the end and the alarms on the way.
func (c *cms) edit(t *testing.T, s *station, edits, every int) (page []string, alarms int) {
	news, dice := linesOf(t, "news.txt"), rand.New(rand.NewPCG(uint64(c.name[0]), 14))
	write := func(n int) (blocks []string) {
		for range n {
			blocks = append(blocks,
				fmt.Sprintf(c.markup[dice.IntN(len(c.markup))], news[dice.IntN(len(news))], dice.IntN(1000)))
		}
		return blocks
	}
	for n := range edits + 1 {
		switch what := dice.IntN(10); {
		case what == 0 || len(page) < 6:
			page = write(8 + dice.IntN(8))
		case what < 3:
			page = page[:len(page)-1-dice.IntN(len(page)/3)]
		case what < 5:
			page[dice.IntN(len(page))] = write(1)[0]
		default:
			page = append(write(1+dice.IntN(3)), page...)
		}
		serial := fmt.Sprintf("第%d期", n)
		c.save(t, append(page, serial)...)
		var more []job
		if n%every == 0 || n == edits {
			more = []job{(*monitor).checkSurroundings, (*monitor).runBrowserCheck}
		}
		if kinds := s.look(more...); kinds != "" {
			alarms += len(strings.Fields(kinds))
			t.Logf("false alarm at edit %d: %v", n, s.post.Findings)
			row, _ := s.Website(s.post.key)
			check(t, s.Accept(t.Context(), portalID, row.AcceptableFindings()))
			s.look(more...)
		}
		m, _, _ := s.baselineStore.Get(east, s.post.key.String())
		if !strings.Contains(fmt.Sprint(m.Page.Outline), serial) || m.BrowserPage.Outline == nil && more != nil {
			t.Fatalf("edit %d has not reached the baselines: %+v", n, m.Page.Outline)
		}
	}
	return page, alarms
}

// suffer reports whether an attack is found, by the cheapest look that finds it, and then puts site and watcher back as
// they were.
func (c *cms) suffer(t *testing.T, s *station, attack string, page []string) bool {
	was, key := s.post.Sighting, s.post.key.String()
	m, _, err := s.baselineStore.Get(east, key)
	check(t, err)
	s.expect("before "+attack, "")
	if c.attack.Store(attack); strings.HasPrefix(attack, "editor ") {
		c.save(t, strings.TrimPrefix(attack, "editor "))
		defer c.save(t, page...)
	}
	defer func() {
		c.attack.Store("")
		s.post.Sighting = was
		check(t, s.baselineStore.Put(key, m))
	}()
	return slices.ContainsFunc([][]job{nil, {(*monitor).checkSurroundings}, {(*monitor).runBrowserCheck}},
		func(more []job) bool {
			return s.look(more...) != "" && slices.ContainsFunc(s.post.Findings, Finding.isAboutContent)
		})
}

// BenchmarkThousand is a round over 1 000 websites of 60 kB over TLS, each with news, by the node's own schedule. A
// server takes 300 ms; one in twenty never answers. The CPU time includes the servers', and the looks around that find
// room meanwhile.
func BenchmarkThousand(b *testing.B) {
	const sites = 1000
	var list strings.Builder
	for i, line := range slices.Repeat(linesOf(b, "news.txt"), 16) {
		fmt.Fprintf(&list, `<li class="item"><a href="/news/%d.html">%s</a><span>2026-03-15</span></li>`, i, line)
	}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		wait := 300 * time.Millisecond
		if n, err := strconv.Atoi(r.URL.RawQuery); err == nil && n%20 == 0 {
			wait = time.Hour
		}
		select {
		case <-r.Context().Done():
		case <-time.After(wait):
			fmt.Fprint(w, home(list.String()), time.Now())
		}
	}))
	b.Cleanup(server.Close)
	s, entries := newStation(b, east), make([]Entry, sites)
	s.Network.Timeout, s.Network.Roots, s.retryDelay = 0, x509.NewCertPool(), 2*time.Second
	s.Network.Roots.AddCert(server.Certificate())
	for i := range entries {
		entries[i] = Entry{
			ID:   fmt.Sprint(4401060000 + i),
			URL:  fmt.Sprint(server.URL, "/?", i),
			Name: "青山区人民政府门户网站",
			Unit: "区政府办公室",
		}
	}
	check(b, s.Save(b.Context(), entries))
	s.run()
	until(b, "a round", func() bool { return s.Rounds.Load() >= sites })
	var used syscall.Rusage
	check(b, syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	b.ReportMetric(time.Duration(used.Utime.Nano()+used.Stime.Nano()).Seconds(), "CPU-s")
	b.ReportMetric(float64(used.Maxrss>>10), "MiB")
	b.ReportMetric(float64(s.Failed.Load()), "down")
}
