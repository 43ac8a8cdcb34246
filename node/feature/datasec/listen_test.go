package datasec

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/analyze/engine"
	"fengsui/analyze/personal"
	"fengsui/analyze/personal/personaltest"
	"fengsui/analyze/vuln"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/node/storage/docstore"
)

// office is an API with sound and flawed endpoints. The first part of a path is free, so that each example has
// endpoints of its own.
func office() http.Handler {
	type object = map[string]any
	mux := http.NewServeMux()
	serve := func(path string, answer func(r *http.Request, n int) any) {
		mux.HandleFunc("/{example}"+path, func(w http.ResponseWriter, r *http.Request) {
			if r.FormValue("guard") != "" && r.Header.Get("Authorization") == "" {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			n, _ := strconv.Atoi(cmp.Or(r.PathValue("n"), r.FormValue("n"), r.FormValue("page")))
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set("Content-Encoding", "gzip")
			packed, _ := gzip.NewWriterLevel(w, gzip.HuffmanOnly)
			defer packed.Close()
			_ = json.NewEncoder(packed).Encode(answer(r, n))
		})
	}
	person := func(_ *http.Request, n int) any {
		p := personaltest.Nth(n)
		return object{"name": p.Name, "idCard": p.Identity, "mobile": p.Phone}
	}
	list := func(one func(*http.Request, int) any) func(*http.Request, int) any {
		return func(r *http.Request, n int) any {
			rows := make([]any, n)
			for i := range rows {
				rows[i] = one(r, i)
			}
			return object{"code": 0, "data": rows}
		}
	}
	serve("/person", person)
	serve("/person/{n}", person)
	serve("/people", list(person))
	serve("/masked", list(func(_ *http.Request, n int) any {
		return object{"name": "张*", "idCard": personal.Mask(personaltest.Nth(n).Identity)}
	}))
	serve("/orders", list(func(_ *http.Request, n int) any {
		r := rand.New(rand.NewPCG(uint64(n), 1))
		return object{
			"orderNo": personaltest.Nth(n).Card,
			"a":       personaltest.Digits(r, 18),
			"b":       personaltest.Digits(r, 11),
		}
	}))
	serve("/patient", func(*http.Request, int) any { return object{"xm": "王秀英", "diagnosis": "高血压"} })
	serve("/news/{n}", func(_ *http.Request, n int) any {
		return object{"text": fmt.Sprint("通知", n, "，联系电话：13922174605")}
	})
	serve("/echo", func(r *http.Request, _ int) any { return object{"mobile": r.FormValue("mobile")} })
	serve("/profile", func(*http.Request, int) any { return object{"password": "tide-Lantern-48"} })
	serve("/labels", func(*http.Request, int) any { return object{"password": "Password"} })
	serve("/admin/settings", func(*http.Request, int) any { return object{"a": 1, "b": 2, "c": 3, "d": 4} })
	serve("/login", func(r *http.Request, _ int) any {
		if r.FormValue("user") == "nobody" {
			return object{"code": 1, "msg": "用户名或密码错误"}
		}
		return object{"code": 0, "token": "abc"}
	})
	return mux
}

// call sends a request to the server and shows the bytes of both sides to the tap, as packets.
func (s *site) call(t *testing.T, server *httptest.Server, sensor *pipeline.Pipeline, line, header, body string) {
	conn, err := net.Dial("tcp", server.Listener.Addr().String())
	check(t, err)
	defer conn.Close()
	request := fmt.Sprintf("%s HTTP/1.1\r\nHost: office\r\nConnection: close\r\n%s\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: %d\r\n\r\n%s",
		line, cmp.Or(header, "Accept: */*"), len(body), body)
	_, err = io.WriteString(conn, request)
	check(t, err)
	response, err := io.ReadAll(conn)
	check(t, err)
	capture := packettest.NewCapture()
	capture.TCP(packettest.Client,
		netip.MustParseAddrPort("10.1.2.3:80")).Handshake().Send(flow.ToServer, []byte(request)).Send(flow.ToClient,
		response).Close()
	for i := range capture.Frames {
		sensor.Frame(&capture.Frames[i])
	}
	sensor.Flush()
}

func TestWeaknessesAndLeaksOfAnAPIAreSeenInItsTraffic(t *testing.T) {
	t.Parallel()
	s, server := start(t, "440106"), httptest.NewServer(office())
	defer server.Close()
	check(t, s.Save(t.Context(), Source{
		Head:    docstore.Head{ID: "office"},
		Kind:    API,
		Address: "10.1.2.0/24",
		Exclude: []string{"/excluded"},
	}))
	var tap engine.TrafficDetector
	until(t, "the tap", func() bool { s.locked(func() { tap, _ = s.tap.(engine.TrafficDetector) }); return tap != nil })
	sensor := pipeline.New(pipeline.Config{}, []pipeline.Inspector{tap.NewInspector(nil)}, nil)
	defer sensor.Close()

	const login, tls, open = "Authorization: Bearer abc", "X-Forwarded-Proto: https", "no-login high, personal-leak high"
	sent := uint64(0)
	for _, c := range []struct{ line, header, body, want string }{ // with a #, twelve calls that count it up
		{"GET /walked/person/#", login, "", "enumerable high, personal-leak high"},
		{"POST /walked/person", login, "n=#", "enumerable high, personal-leak high"},
		{"GET /scattered/person/#739", login, "", ""},
		{"GET /each-their-own/person/#", login + "#", "", ""},
		{"GET /paged/person?page=#&_=#", login, "", ""},
		{"GET /same-record/person?request=#", login, "", ""},
		{"GET /crawled/news/#", "", "", ""},

		{"GET /open/person/7", "", "", open},
		{"GET /counted/person/7", "Cookie: lang=zh; _ga=GA1.2.1234567890.1234567890", "", open},
		{"GET /empty-token/person/7", "Authorization: Bearer null", "", open},
		{"GET /open/patient", "", "", "no-login high"},
		{"GET /open/admin/settings", "", "", "no-login high"},
		{"DELETE /open/news/7", "", "", "no-login high"},
		{"GET /session/person/7", "Cookie: JSESSIONID=abc", "", ""},
		{"GET /guarded/person/7?guard=1", "", "", ""},
		{"GET /excluded/person/7", "", "", ""},

		{"POST /weak/login", tls, "user=li&password=Admin%40123", "weak-password high"},
		{"POST /encoded/login", "", `{"user":"li","loginPwd":"MTIzNDU2"}`, "plain-password medium, weak-password high"},
		{
			"GET /basic/person/7", "Authorization: Basic YWRtaW46YWRtaW4=",
			"", "plain-password medium, weak-password high",
		},
		{"POST /guessed/login", "", "user=nobody&password=123456", ""},
		{"POST /plain/login", "", "user=li&password=tide-Lantern-48", "plain-password medium"},
		{"GET /in-url/login?pwd=tide-Lantern-48", tls, "", "plain-password medium"},
		{"GET /returned/profile", login, "", "plain-password medium"},
		{"POST /behind-tls/login", tls, "user=li&password=tide-Lantern-48", ""},
		{"POST /encrypted/login", "", "passwordType=sm2&password=04" + strings.Repeat("9f2c41d07be3", 16), ""},
		{"GET /open/labels", "", "", ""},

		{"GET /open/people?n=120", "", "", "no-login high, personal-leak critical"},
		{"GET /bulk/people?n=120", login, "", "personal-leak high"},
		{"GET /one-page/people?n=20", login, "", ""},
		{"GET /open/masked?n=120", "", "", ""},
		{"GET /open/orders?n=300", "", "", ""},
		{"GET /open/echo?mobile=13922174605", "", "", ""},

		{"GET /open/person/8?guard=1", "", "", ""}, // mended
	} {
		for i := 0; i == 0 || i < 12 && strings.Contains(c.line+c.body, "#"); i++ {
			number := strings.NewReplacer("#", strconv.Itoa(1000+i)).Replace
			s.call(t, server, sensor, number(c.line), number(c.header), number(c.body))
			sent++
		}
		until(t, "the verdict on "+c.line, func() bool { return s.Judged.Load() == sent })
		s.locked(func() {
			if told, _ := json.Marshal(s.alerts); strings.Contains(string(told), "Lantern") ||
				strings.Contains(string(told), personaltest.Nth(7).Identity) {
				t.Errorf("an alert gives away what it is about: %s", told)
			}
		})
		if got := s.raised(); got != c.want {
			t.Errorf("%s: got %q, want %q", c.line, got, c.want)
		}
	}
	until(t, "the mended weakness to be taken back", func() (told bool) {
		s.locked(func() {
			told = slices.ContainsFunc(s.findings, func(f vuln.Finding) bool {
				return f.Status == vuln.Fixed && f.Path == "/open/person/{id}"
			})
		})
		return told
	})
	same(t, s.listed(t, "/open/person"), "GET 10.1.2.3:80/open/person/{id} 3 [identity phone name]")
	for address, want := range map[string]bool{"10.1.2.3": true, "10.1.2.4": false} {
		got := false
		check(t, s.VisitEndpointsAt([]netip.Addr{netip.MustParseAddr(address)}, func(a *Asset, port uint16) {
			got = got || a.path() == "/open/person/{id}" && port == 80
		}))
		if got != want {
			t.Errorf("the endpoint is listed at %s: got %v, want %v", address, got, want)
		}
	}
	same(t, fmt.Sprint(s.posture(t).Vulnerabilities),
		"map[enumerable:2 no-login:6 plain-password:5 unmasked:1 weak-password:3]")
}

func TestEndpointsBeyondTheLimitAreCountedAndNotListed(t *testing.T) {
	t.Parallel()
	s, server := start(t, "440106", func(c *Config) { c.EndpointsMax = 2 }), httptest.NewServer(office())
	defer server.Close()
	check(t, s.Save(t.Context(), Source{Head: docstore.Head{ID: "office"}, Kind: API, Address: "10.1.2.0/24"}))
	var tap engine.TrafficDetector
	until(t, "the tap", func() bool { s.locked(func() { tap, _ = s.tap.(engine.TrafficDetector) }); return tap != nil })
	sensor := pipeline.New(pipeline.Config{}, []pipeline.Inspector{tap.NewInspector(nil)}, nil)
	defer sensor.Close()
	sent := uint64(0)
	expect := func(rest string, wantListed int64, wantUnlisted uint64) {
		t.Helper()
		for _, first := range []string{"/north", "/south", "/east"} {
			s.call(t, server, sensor, "GET "+first+rest, "", "")
			sent++
			until(t, "the call", func() bool { return s.Judged.Load() == sent })
		}
		if listed, unlisted := s.Endpoints(); listed != wantListed || unlisted != wantUnlisted {
			t.Errorf("%s: %d are listed, %d not", rest, listed, unlisted)
		}
	}
	expect("/news/7", 2, 1)
	expect("/person/7", 4, 2) // weak ones have as much room again
}
