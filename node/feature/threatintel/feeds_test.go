package threatintel

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/internal/testenv"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/feature/threatintel/taxii"
)

func serve(t *testing.T, h http.HandlerFunc) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.URL
}

func (s *site) feed(kind, url string) {
	check(s.SetSource(s.t.Context(), Source{
		Name:     kind,
		Kind:     kind,
		Endpoint: client.Endpoint{URL: url, Local: true, Header: "X-Key", Secret: "s3cret"},
	}, true))
}

func TestAPythonClientReadsByTAXII(t *testing.T) {
	testenv.Programs(t, "python3")
	s := newSite(t)
	s.take("cert", names(0, 5), false)
	s.decide(Add, "203.0.113.7:443", claim.Profile{})
	s.decide(Add, "secret.example", claim.Profile{TLP: claim.Red})
	check(s.SetSource(t.Context(), Source{Name: "bought", Kind: KindFile, Private: true}, false))
	s.take("bought", "secret.example.com", false)
	out, err := exec.CommandContext(t.Context(), "python3", "testdata/taxii_client.py",
		serve(t, taxii.Handler(s, "test").ServeHTTP)+taxii.Discovery).CombinedOutput()
	if got := string(out); err != nil || strings.Count(got, "\n") != 6 || strings.Contains(got, "secret") ||
		!strings.Contains(got, "440000/cert [domain-name:value = 'n4.example']") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestOneLibraryFollowsAnotherByTAXII(t *testing.T) {
	theirs, ours := newSite(t), newSite(t)
	theirs.take("cert", names(0, 7), true)
	ours.feed(KindTAXII,
		serve(t, taxii.Handler(theirs, "test").ServeHTTP)+"/taxii2/intel/collections/"+theirs.Collections()[0].ID+
			"?limit=3")
	f := func(added, removed int) {
		t.Helper()
		if u := must(ours.Pull(t.Context(),
			KindTAXII)); u.New != added || u.Removed != removed || u.Unchanged+u.Changed+len(u.Losses) != 0 {
			t.Errorf("%+v", u)
		}
	}
	f(7, 0)
	f(0, 0)
	theirs.take("cert", names(1, 9), true)
	f(2, 1)
	ours.is("n0.example", "")
}

func TestFeedsThatMisbehave(t *testing.T) {
	s := newSite(t)
	elsewhere := serve(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprint(w, "moved"+r.Header.Get("X-Key")+".example")
	})
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		body := map[string]string{
			"/collections/1/objects/": `{"more":true,"next":"again"}`,
			"/manifest.json":          `{"a":{"timestamp":"9"},"gone":{"timestamp":10}}`,
			"/a.json":                 `{"Event":{"info":"x","Attribute":[{"type":"domain","value":"misp.example","to_ids":true}]}}`,
		}[r.URL.Path]
		switch {
		case r.URL.Path == "/moved":
			http.Redirect(w, r, elsewhere, http.StatusFound)
		case body == "" || r.Header.Get("X-Key") != "s3cret":
			http.NotFound(w, r)
		default:
			_, _ = fmt.Fprint(w, body)
		}
	})
	f := func(kind, path, want string) {
		t.Helper()
		s.feed(kind, url+path)
		if got := fmt.Sprint(s.Pull(t.Context(), kind)); !strings.Contains(got, want) ||
			strings.Contains(got+fmt.Sprint(s.Sources()), "s3cret") {
			t.Errorf("%s: %s, want %s", path, got, want)
		}
	}
	f(KindTAXII, "/collections/1/", "the same page again")
	f(KindMISP, "/", "cannot be read 1 gone")
	f(KindMISP, "/", "0 0 0 0 0 [{event is in the manifest and cannot be read 1 gone")
	f(KindURL, "/moved", "list 1")
	f(KindURL, "/s3cret?key=s3cret", "404")
	s.is("misp.example", claim.Active)
	s.is("moved.example", claim.Active)

	check(s.SetSource(t.Context(), Source{Name: KindURL, Endpoint: client.Endpoint{URL: elsewhere}}, false))
	if _, err := s.Pull(t.Context(),
		KindURL); !errors.Is(err, ErrFeed) || !strings.Contains(err.Error(), "own machine") {
		t.Errorf("a feed on loopback: %v", err)
	}
}

func TestAFeedSilentForADayRaisesAnAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.feed(KindTAXII, "https://cert.example/") // fails before it dials
		s.take("old", "bad.example", false)
		f := func(later time.Duration, want int) {
			t.Helper()
			<-time.After(later)
			for range 3 {
				must(s.pullDueFeeds(t.Context(), nil))
			}
			if len(s.alerts) != want {
				t.Fatalf("%d alarms, want %d", len(s.alerts), want)
			}
		}
		f(23*time.Hour, 0)
		f(time.Hour, 1)
		f(23*time.Hour, 1)
		f(time.Hour, 2)
		check(s.RemoveSource(t.Context(), KindTAXII))
		f(month, 3)
		f(month, 3)
	})
}

// We wrote these answers; they are not recorded.
func TestCloudServicesAnswerInOneFormOrSayWhyNot(t *testing.T) {
	s := newSite(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := map[string]string{
			"/v3/domain/query": `{"response_code":0,"data":{"bad.example":{"judgments":["C2"],"rank":{"a":{"global_rank":-1},"u":{"global_rank":7}},
"cur_whois":{"cdate":"2020","udate":"2021","edate":"2030","registrar_name":"R"},"intelligences":{"open_source":[{"source":"blog"}]},
"samples":[{"sha256":"ab"}],"cur_ips":[{"ip":"192.0.2.1"}],"cas":[{"subject":"CN"}]}}}`,
			"/v3/domain/adv_query":        `{"data":{"history_ips":[{"ips":[{"ip":"192.0.2.2"}]}]}}`,
			"/v3/domain/sub_domains":      `{"data":{"sub_domains":{"data":["a.bad.example"]}}}`,
			"/v3/ip/query":                `{"response_code":-4,"verbose_msg":"Beyond Limitation"}`,
			"/api/v3/domains/bad.example": `{"data":{"attributes":{"creation_date":86400,"last_analysis_stats":{"malicious":9}}}}`,
		}[r.URL.Path]
		if body == "" || r.URL.Query().Get("apikey")+r.Header.Get("x-apikey") != "s3cret" {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = fmt.Fprint(w, body)
	}))
	defer server.Close()
	s.feed("threatbook", server.URL)
	s.feed("virustotal", server.URL)
	f := func(value string, wants ...string) {
		t.Helper()
		got := fmt.Sprint(s.QueryCloud(t.Context(), value))
		for _, want := range wants {
			if !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
				t.Errorf("%s: %s, want %s", value, got, want)
			}
		}
	}
	f("http://bad.example/x",
		"threatbook answered  [{type [C2]} {popularity [7]} {created [2020]} {updated [2021]} {expires [2030]} {osint [blog]} {samples [ab]} "+
			"{pivots [192.0.2.1]} {addresses [192.0.2.2]} {registration [R]} {provider [R]} {domains [a.bad.example]} {certificate [CN]}]",
		"virustotal partial", "{detections [9]} {created [1970-01-02]}")
	f("203.0.113.7", "threatbook refused the service says -4", "virustotal unknown")
	f("10.0.0.1", "not looked up externally")
	server.Close()
	f("bad.example", "threatbook offline")
}

func TestNoSpellingLetsAFeedAccuseEverybodyOrUs(t *testing.T) {
	s := newSite(t)
	f := func(pattern string, want int) {
		t.Helper()
		u := s.take("cert",
			`{"type":"indicator","id":"indicator--94868c89-83c2-464b-929b-a1a8aa3c8487","pattern":"`+pattern+`"}`,
			false)
		if u.New != want || want == 0 && !strings.Contains(fmt.Sprint(u.Losses), "held back") {
			t.Errorf("%.100s: %+v, want %d new", pattern, u, want)
		}
	}
	f("[ipv4-addr:value ISSUBSET '0.0.0.0/0'] WITHIN 5 SECONDS", 0)
	f("[ipv4-addr:value = '192.0.2.80' OR file:name = 'x'] REPEATS 1 TIMES", 0)
	f("[domain-name:value = 'gov.cn'] FOLLOWEDBY [ipv4-addr:value = '192.0.2.80']", 0)
	f("[ipv4-addr:value = '192.0.2.80' AND url:value LIKE '%/shell.jsp']", 1)
	pieces := "'203.0.113.7','198.51.100.0/24'"
	for i := range 1024 {
		pieces += fmt.Sprintf(",'%d.%d.0.0/10'", i/4, i%4*64)
	}
	f("[ipv4-addr:value IN ("+pieces+")]", 2)
}

func TestASiteBelowCannotCallTheInternetItsOwn(t *testing.T) {
	s := newSite(t)
	s.cfg.OwnHosts = func() []string {
		return []string{"0.0.0.0/0", "128[.]0.0.0/1", "http://com.cn/", "https://portal.example/"}
	}
	s.take("cert", "203.0.113.7\nbad.com.cn\nportal.example", false)
	s.is("203.0.113.7", claim.Active)
	s.is("bad.com.cn", claim.Active)
	s.is("portal.example", "")
}
