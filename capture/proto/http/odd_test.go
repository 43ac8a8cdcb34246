package http

import (
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/proto/prototest"
)

// exchange is what went over a connection: "> " from the client, "< " from the server, each a segment.
type exchange []string

// TestOddExchanges: what servers and clients take all the same is read as they take it. Each case was held against
// Suricata 8.0.8; where the two differ the comment says so.
func TestOddExchanges(t *testing.T) {
	const get, ok, next = "> GET /a HTTP/1.1\r\nHost: h\r\n\r\n", "< HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc", "> GET /b HTTP/1.1\r\nHost: h\r\n\r\n"
	post := func(fields, body string) string { return "> POST /a HTTP/1.1\r\nHost: h\r\n" + fields + "\r\n" + body }
	answer := func(fields, body string) string { return "< HTTP/1.1 200 OK\r\n" + fields + "\r\n" + body }
	cases := []struct {
		name     string
		talk     exchange
		requests string // targets and bodies
		answers  string // states and bodies
	}{
		{"form feed for a space", exchange{"> GET\f/a HTTP/1.1\r\n\r\n", ok}, "/a", "200 abc"},
		{
			"bare line feeds",
			exchange{strings.ReplaceAll(get, "\r\n", "\n"), strings.ReplaceAll(ok, "\r\n", "\n")},
			"/a",
			"200 abc",
		},
		{"unfinished request line", exchange{"> GET /a HT"}, "/a", ""},
		// the next line begins "xyzGET"
		{"body nobody announced", exchange{post("", "xyz"), ok, next, ok}, "/a xyz", "200 abc|200 abc"},
		{"whole lines nobody announced", exchange{post("", "x\ny\n"), ok, next, ok}, "/a x\ny|/b", "200 abc|200 abc"},
		{
			"more body than announced",
			exchange{post("Content-Length: 1\r\n", "xyz\r\n"), ok, next, ok},
			"/a xyz|/b",
			"200 abc|200 abc",
		},
		{"own method behind a request", exchange{get + "BREW /b HTTP/1.1\r\n\r\n", ok, ok}, "/a|/b", "200 abc|200 abc"},
		{"white space behind a request", exchange{get + "\r", ok, next, ok}, "/a|/b", "200 abc|200 abc"},
		{
			"body refused, next request",
			exchange{
				post("Expect: 100-continue\r\nContent-Length: 99\r\n", ""),
				"< HTTP/1.1 417 No\r\nContent-Length: 0\r\n\r\n",
				next,
				ok,
			},
			"/a|/b",
			"417|200 abc",
		},
		// Suricata misses /b
		{
			"body refused and sent",
			exchange{
				post("Expect: 100-continue\r\nContent-Length: 3\r\n", ""),
				"< HTTP/1.1 417 No\r\nContent-Length: 0\r\n\r\n",
				"> xyz",
				next,
				ok,
			},
			"/a xyz|/b",
			"417|200 abc",
		},
		{
			"body asked for",
			exchange{
				post("Expect: 100-continue\r\nContent-Length: 3\r\n", ""),
				"< HTTP/1.1 100 Continue\r\n\r\n",
				"> xyz",
				ok,
			},
			"/a xyz",
			"200 abc",
		},
		{
			"hints before the answer",
			exchange{get, "< HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n", ok},
			"/a",
			"200 abc",
		},
		{"version in lower case", exchange{get, "< http/1.1 200 OK\r\n\r\nabc"}, "/a", "200 abc"},
		{"version 2 in a line", exchange{get, "< HTTP/2 200 OK\r\nContent-Length: 3\r\n\r\nabc"}, "/a", "200 abc"},
		{
			"space in front of the answer",
			exchange{get, "<  HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc"},
			"/a",
			"200 abc",
		},
		{"one odd line in front of the answer", exchange{get, "< odd\r\n" + ok[2:]}, "/a", "200 abc"},
		{"no head at all", exchange{get, "< <html>abc"}, "/a", "<html>abc"},
		// Suricata reads it as more of the same
		{"no head, then an answer", exchange{get, "< <html>abc", next, ok}, "/a|/b", "<html>abc|200 abc"},
		{
			"304 with a body",
			exchange{get, "< HTTP/1.1 304 Not Modified\r\nContent-Length: 3\r\n\r\nabc", next, ok},
			"/a|/b",
			"304 abc|200 abc",
		},
		{
			"304 with a length, no body",
			exchange{get, "< HTTP/1.1 304 Not Modified\r\nContent-Length: 3\r\n\r\n", next, ok},
			"/a|/b",
			"304|200 abc",
		},
		{
			"100 with a body is no hint",
			exchange{get, "< HTTP/1.1 100 Continue\r\nContent-Length: 3\r\n\r\nabc"},
			"/a",
			"100 abc",
		},
		{"negative length", exchange{get, answer("Content-Length: -1\r\n", "abc")}, "/a", "200 abc"},
		{
			"two lengths",
			exchange{get, answer("Content-Length: 1\r\nContent-Length: 3\r\n", "abc"), next, ok},
			"/a|/b",
			"200 abc|200 abc",
		},
		{
			"0x is a size of zero",
			exchange{get, answer("Transfer-Encoding: chunked\r\n", "0x3\r\nabc\r\n0\r\n\r\n")},
			"/a",
			"200",
		},
		{
			"anything behind a size",
			exchange{get, answer("Transfer-Encoding: chunked\r\n", "3 \"q\r\nabc\r\n0\r\n\r\n"), next, ok},
			"/a|/b",
			"200 abc|200 abc",
		},
		{
			"no line end behind a chunk",
			exchange{get, answer("Transfer-Encoding: chunked\r\n", "3\r\nabcdef\r\n0\r\n\r\n"), next, ok},
			"/a|/b",
			"200 abc|200 abc",
		},
		{
			"upgrade not taken up",
			exchange{"> GET /a HTTP/1.1\r\nUpgrade: websocket\r\n\r\n", ok, next, ok},
			"/a|/b",
			"200 abc|200 abc",
		},
	}
	for _, c := range cases {
		d := prototest.New(New(Limits{})(false))
		for _, s := range c.talk {
			dir := flow.ToServer
			if s[0] == '<' {
				dir = flow.ToClient
			}
			d.Feed(dir, []byte(s[2:]))
		}
		d.End()
		var requests, answers []string
		for _, x := range d.Live.List {
			h := x.(*Transaction)
			if h.RequestSeen {
				requests = append(requests, strings.TrimSpace(string(h.Request.RawURI)+" "+string(h.Request.Body.Data)))
			}
			if h.ResponseSeen {
				answers = append(answers,
					strings.TrimSpace(string(h.Response.StatCode)+" "+string(h.Response.Body.Data)))
			}
		}
		if got := strings.Join(requests, "|"); got != c.requests {
			t.Errorf("%s: requests %q, want %q", c.name, got, c.requests)
		}
		if got := strings.Join(answers, "|"); got != c.answers {
			t.Errorf("%s: answers %q, want %q", c.name, got, c.answers)
		}
	}
}
