package console_test

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/console"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// head makes a request and returns what stands before the answer's body.
func (d *desk) head(method, path string, headers ...string) (int, http.Header) {
	r := must(http.NewRequestWithContext(d.t.Context(), method, d.url+path, nil))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := d.browser.Do(r)
	if err != nil {
		d.t.Fatal(err)
	}
	defer res.Body.Close()
	must(io.Copy(io.Discard, res.Body))
	return res.StatusCode, res.Header
}

func (d *desk) dial() *net.TCPConn {
	return must(net.Dial("tcp", d.server.Addr().String())).(*net.TCPConn)
}

// say sends bytes to the port and returns all that comes back.
func (d *desk) say(said []byte) []byte {
	c := d.dial()
	defer c.Close()
	_, _ = c.Write(said) // the door may have shut already
	_ = c.CloseWrite()
	heard, _ := io.ReadAll(c)
	return heard
}

func TestEveryAnswerTellsTheBrowserWhatNotToDo(t *testing.T) {
	d := open(t, nil)
	for path, kind := range map[string]string{
		"/": "text/html; charset=utf-8", "/assets/app-1.js": "javascript", "/none.js": "text/plain; charset=utf-8",
		api.RouteLoginCaptcha: "application/json", api.RouteMe: "application/problem+json",
	} {
		_, h := d.head("GET", path, "Origin", "https://evil.example")
		for _, want := range [][2]string{
			{"Content-Type", kind},
			{"Strict-Transport-Security", "max-age=31536000; includeSubDomains"},
			{"Content-Security-Policy", "script-src 'self'; style-src 'self';"},
			{"Content-Security-Policy", "connect-src 'self';"},
			{"Content-Security-Policy", "object-src 'none'; base-uri 'none'"},
			{"Content-Security-Policy", "frame-ancestors 'none'"},
			{"X-Content-Type-Options", "nosniff"},
			{"Referrer-Policy", "no-referrer"},
		} {
			if !strings.Contains(h.Get(want[0]), want[1]) {
				t.Errorf("%s: %s is %q", path, want[0], h.Get(want[0]))
			}
		}
		if h.Get("Access-Control-Allow-Origin") != "" ||
			strings.HasPrefix(path, api.Prefix) && h.Get("Cache-Control") != "no-store" {
			t.Errorf("%s may be read by others, or kept: %v", path, h)
		}
	}
}

func TestPagesComePackedAndOnlyOnce(t *testing.T) {
	d := open(t, nil)
	_, h := d.head("GET", "/", "Accept-Encoding", "gzip, br")
	if again, _ := d.head("GET", "/",
		"If-None-Match", h.Get("ETag")); h.Get("Content-Encoding") != "gzip" || again != 304 {
		t.Errorf("%v, then %d", h, again)
	}
}

func TestNothingElseIsServed(t *testing.T) {
	d := open(t, func(c *console.Config) { c.Console.(fstest.MapFS)[".git/config"] = &fstest.MapFile{} })
	_, first := d.head("GET", "/")
	for _, path := range []string{"/.git/config", "/assets/", "/debug/pprof/", "/debug/vars", "/metrics", "/docs"} {
		if _, h := d.head("GET", path); h.Get("ETag") != first.Get("ETag") {
			t.Errorf("%s is something else than the first page", path)
		}
	}
	for request, want := range map[[2]string]int{
		{"GET", api.RouteOpenAPI}: 401,
		{"GET", api.RouteMetrics}: 401,
		{"TRACE", "/"}:            405,
		{"TRACE", api.RouteMe}:    405,
		{"GET", api.RouteLogout}:  405,
	} {
		if got, _ := d.head(request[0], request[1]); got != want {
			t.Errorf("%s: %d", request, got)
		}
	}
}

func TestACookieIsGuardedAndDiesWithItsSession(t *testing.T) {
	d := open(t, nil)
	d.enter("liu", user.RoleDuty)
	secret := d.browser.Jar.Cookies(must(url.Parse(d.url)))[0].Value
	for _, foreign := range [][]string{
		{"Sec-Fetch-Site", "cross-site"},
		{"Sec-Fetch-Site", "same-site"},
		{"Origin", "https://evil.example"},
		{"Origin", "null"},
	} {
		if code, _ := d.head("POST", api.RouteLogout, foreign...); code != 403 {
			t.Errorf("%v: %d", foreign, code)
		}
	}
	thief := *d
	thief.browser = d.another()
	if code, _ := thief.head("GET", api.RouteMe+"?access_token="+secret); code != 401 {
		t.Errorf("a secret is taken from the address: %d", code)
	}
	before, _ := thief.head("GET", api.RouteMe, "Cookie", api.Cookie+"="+secret)
	_, h := d.head("POST", api.RouteLogout)
	if after, _ := thief.head("GET", api.RouteMe, "Cookie", api.Cookie+"="+secret); before != 200 || after != 401 {
		t.Errorf("a copy of the cookie: %d before the logout, %d after", before, after)
	}
	c := must(http.ParseSetCookie(h.Get("Set-Cookie")))
	if !strings.HasPrefix(c.Name, "__Host-") || !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteStrictMode ||
		6*len(secret) < 256 {
		t.Errorf("%v, with %d letters", c, len(secret))
	}
}

func TestALoginEndsTheSessionThatItReplaces(t *testing.T) {
	d := open(t, nil)
	d.enter("liu", user.RoleDuty)
	first := d.browser.Jar.Cookies(must(url.Parse(d.url)))[0].Value
	d.enter("chen", user.RoleDuty)
	if _, err := d.people.Session(first, false); err == nil {
		t.Error("nobody can log out of the first any more, and it goes on")
	}
}

func TestAFloodIsRefusedWhateverAddressItClaims(t *testing.T) {
	d := open(t, func(c *console.Config) { c.Rate = 10 })
	d.enter("liu", user.RoleDuty)
	stranger := *d
	stranger.browser = d.another()
	for i := range 250 {
		if code, h := stranger.head("GET", api.RouteMe,
			"X-Forwarded-For", "192.0.2."+strconv.Itoa(i)); code == 429 && h.Get("Retry-After") != "" {
			break
		}
	}
	if code, _ := d.head("GET", api.RouteMe); code != 200 || d.server.Refusals()["rate"] != 1 {
		t.Errorf("somebody who has logged in beside it: %d; refused: %v", code, d.server.Refusals())
	}
}

func TestNothingOlderThanTLS13AndNothingInClear(t *testing.T) {
	d := open(t, nil)
	silent := d.dial() // keeps nobody waiting
	defer silent.Close()
	cfg := d.browser.Transport.(*http.Transport).TLSClientConfig.Clone()
	cfg.ServerName, cfg.MaxVersion = "localhost", tls.VersionTLS12
	old := tls.Client(d.dial(), cfg)
	defer old.Close()
	if old.Handshake() == nil {
		t.Error("TLS 1.2 is spoken")
	}
	if heard := d.say([]byte("GET / HTTP/1.1\r\nHost: x\r\n\r\n")); !bytes.HasPrefix(heard, []byte("HTTP/1.0 400")) || d.server.Refusals()["handshake"] == 0 {
		t.Errorf("in clear: %q; refused: %v", heard, d.server.Refusals())
	}
}

func TestNoRequestIsSmuggledInAnother(t *testing.T) {
	d := open(t, func(c *console.Config) { c.TLS = nil })
	hidden := "GET / HTTP/1.1\r\nHost: x\r\n\r\n"
	for _, rest := range []string{
		"Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n1b\r\n" + hidden + "\r\n0\r\n\r\n",
		"Content-Length: 0\r\nContent-Length: 27\r\n\r\n" + hidden,
		"Transfer-Encoding: xchunked\r\n\r\n" + hidden,
	} {
		if heard := d.say([]byte("POST / HTTP/1.1\r\nHost: x\r\n" +
			rest)); bytes.Count(heard, []byte("HTTP/1.1 ")) != 1 {
			t.Errorf("%q was answered with %q", rest, heard)
		}
	}
}

// FuzzHello sends anything to the port. It is never served, and whoever comes next is.
func FuzzHello(f *testing.F) {
	d := open(f, func(c *console.Config) { c.Rate = 1e6 })
	near, far := net.Pipe()
	go func() { _ = tls.Client(near, &tls.Config{ServerName: "localhost"}).Handshake() }() // ends with far
	hello := make([]byte, 4096)
	f.Add(hello[:must(far.Read(hello))])
	_ = far.Close()
	f.Add([]byte("\x16\x01\x01\x00\x2d\x01\x00\x00\x29\x01\x01" + strings.Repeat("r", 32) +
		"\x00\x00\x02\xe0\x53\x01\x00"))
	f.Add([]byte("\x16\x01"))
	f.Fuzz(func(t *testing.T, said []byte) {
		d.t = t
		if bytes.Contains(d.say(said), []byte("<title>")) {
			t.Error("a page went out in clear")
		}
		d.browser.CloseIdleConnections()
		if code, _ := d.head("GET", "/"); code != 200 {
			t.Errorf("the next one: %d", code)
		}
	})
}
