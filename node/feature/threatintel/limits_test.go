package threatintel

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"fengsui/analyze/intel/claim"
	"fengsui/node/storage/docstore"
)

func numbered(format string, from, to int) string {
	var b strings.Builder
	for i := from; i < to; i++ {
		fmt.Fprintf(&b, format+"\n", i)
	}
	return b.String()
}

// quarters lists whole /8 networks as /10, the widest that pass.
func quarters(from, to int) string {
	return numbered("%[1]d.0.0.0/10\n%[1]d.64.0.0/10\n%[1]d.128.0.0/10\n%[1]d.192.0.0/10", from, to)
}

func TestAFeedCannotListTheInternetOverManyUpdates(t *testing.T) {
	s := newSite(t)
	f := func(content string, replace bool, added int, held bool) {
		t.Helper()
		if u := s.take("cert", content,
			replace); u.New != added || strings.Contains(fmt.Sprint(u.Losses), "would cover") != held {
			t.Fatalf("%+v, want %d new", u, added)
		}
	}
	f(quarters(20, 35), false, 60, false)
	f(quarters(40, 42)+"198.51.100.0/24", false, 1, true)
	f(quarters(20, 35), false, 0, false) // to say it again adds nothing
	f(numbered("50.%[1]d.0.0/16", 0, 255), false, 255, false)
	f(numbered("51.0.%[1]d.0/24", 0, 256)+"203.0.113.7", false, 1, true) // nor in small pieces
	f(numbered("2400:%02x00::/24", 0, 256), false, 256, false)
	f("2600:100::/24", false, 0, true)
	f(quarters(40, 42), true, 8, false) // what it no longer lists makes room
}

func TestAFeedsPatternMustNotMatchEverything(t *testing.T) {
	s := newSite(t)
	for pattern, want := range map[string]int{
		"[url:value LIKE '%']":                           0,
		"[network-traffic:dst_port > 0] REPEATS 2 TIMES": 0,
		"[url:value LIKE '%/gate.php']":                  1,
	} {
		u := s.take("cert",
			`{"type":"indicator","id":"indicator--94868c89-83c2-464b-929b-a1a8aa3c8487","pattern":"`+pattern+`"}`,
			false)
		if u.New != want || strings.Contains(fmt.Sprint(u.Losses), "ordinary events") != (want == 0) {
			t.Errorf("%s: %+v", pattern, u)
		}
	}
	if got := s.request("203.0.113.7:80", "good.example", "/"); got != nil {
		t.Errorf("an ordinary request raises %+v", got[0])
	}
}

func TestAWarningListSilencesNoFeed(t *testing.T) {
	s := newSite(t)
	s.take("cert", names(0, 200), false)
	var list atomic.Value
	s.feed(KindWarnings, serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, list.Load()) }))
	for _, c := range [][2]string{
		{names(0, 90), ""},
		{`{"type":"regex","list":[".*"]}`, "too broad"},
		{`{"type":"substring","list":[".example"]}`, "100% of the source 440000/cert"},
		{names(0, 150), "75% of the source"},
	} {
		list.Store(c[0])
		_, err := s.Pull(t.Context(), KindWarnings)
		if shown := must(s.Sources())[1].Error; errors.Is(err, ErrFeed) != (c[1] != "") ||
			!strings.Contains(shown, c[1]) {
			t.Errorf("%.40q: %v, shown as %q", c[0], err, shown)
		}
		s.is("n0.example", claim.Held)
		s.is("n100.example", claim.Active)
	}

	must(s.Import(t.Context(), Import{Source: "second", As: KindWarnings, Content: []byte(names(90, 180))}))
	if s.take("cert", names(0, 200), false); len(s.alerts) != 1 || s.alerts[0].Rule != "intel-source-suppressed" ||
		!strings.Contains(s.alerts[0].Msg, "180 of 200 indicators from cert") {
		t.Errorf("two lists together: %+v", s.alerts)
	}
}

func TestASiteBelowExemptsNoHost(t *testing.T) {
	s := newSite(t)
	s.cfg.HostsBelow = func() []string { return []string{"https://bad.example/", "203.0.113.7"} }
	s.take("cert", "bad.example\n203.0.113.7", false)
	s.is("bad.example", claim.Active)
	s.is("203.0.113.7", claim.Active)
	if _, err := s.QueryCloud(t.Context(),
		"bad.example"); err == nil || !strings.Contains(err.Error(), "not looked up externally") {
		t.Errorf("a cloud service would be asked about it: %v", err)
	}
}

func TestWhatDoesNotFitTheMemoryIsRefusedAndCounted(t *testing.T) {
	s := newSite(t)
	s.take("small", names(0, 10), false)
	s.take("vast", names(1000, 6000), false)
	cfg := s.cfg
	cfg.BytesMax = int(s.Bytes()) / 2
	s.Service = must(Open(cfg))
	s.take("other", names(20, 30), false) // makes another view
	if used, unfit := s.Memory(); used == 0 || used > int64(cfg.BytesMax) || unfit != 1 ||
		len(s.Lookup("n1.example")) == 0 || len(s.Lookup("n1000.example")) > 0 {
		t.Errorf("%d of %d bytes are used, and %d sources did not fit", used, cfg.BytesMax, unfit)
	}
	_, err := s.Import(t.Context(), Import{Source: "more", Content: []byte(names(10_000, 15_000))})
	if _, unfit := s.Memory(); !errors.Is(err, docstore.ErrFull) || unfit != 2 {
		t.Errorf("%d did not fit: %v", unfit, err)
	}
}

func TestASmallerShareOfMemoryKeepsStoredSources(t *testing.T) {
	s := newSite(t)
	s.take("vast", names(1000, 6000), false)
	cfg := s.cfg
	cfg.UpdateBytesMax = int(s.Bytes()) / 2
	s.Service = must(Open(cfg))
	_, err := s.Import(t.Context(), Import{Source: "more", Content: []byte(names(0, 10))})
	if !errors.Is(err, docstore.ErrFull) {
		t.Errorf("Import() = %v, want %v", err, docstore.ErrFull)
	}
	s.is("n1000.example", claim.Active)
}
