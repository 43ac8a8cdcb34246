package threatintel

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	match "fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/event"
	"fengsui/node/storage/docstore"
)

func TestEachOfTheNineFormsMatchesTraffic(t *testing.T) {
	s := newSite(t)
	f := func(value, host string, want int) {
		t.Helper()
		key := s.decide(Add, value, claim.Profile{Family: "Mirai"})
		got := s.request("203.0.113.7:8080", host+":8080", "/gate.php?id=1")
		if len(got) != want || want > 0 && (got[0].Indicator != key || got[0].Metadata["threat_type"][0] != "botnet") {
			t.Errorf("%s raises %+v, want %d", value, got, want)
		}
		s.decide(Withdraw, key, claim.Profile{}) // or the next would raise two
	}
	for _, value := range []string{
		"203.0.113.7", "203.0.113.7:8080",
		"203.0.113.7:/gate.php", "203.0.113.7:8080/gate.php",
		"203.0.112.0/23", fmt.Sprintf("%x", md5.Sum([]byte("evil"))),
	} {
		f(value, "203.0.113.7", 1)
	}
	for _, value := range []string{
		"bad.example",
		"bad.example:8080",
		"hxxp://www.bad[.]example/gate.php?id=1",
		"www.bad.example:8080/gate.php",
		"[url:value LIKE '%/gate.php%']",
	} {
		f(value, "WWW.bad.example", 1)
	}
	for _, value := range []string{
		"203.0.113.7:80", "ad.example", "bad.example:80",
		"www.bad.example:80/gate.php", "www.bad.example/gate.php?id=2", "203.0.114.0/23",
	} {
		f(value, "www.bad.example", 0)
	}
}

func TestLogsAndSequencesMatch(t *testing.T) {
	s := newSite(t)
	s.decide(Add, "203.0.113.7:443", claim.Profile{})
	s.decide(Add, "203.0.113.8", claim.Profile{Confidence: 20})
	s.decide(Add, "203.0.113.9", claim.Profile{Name: "secret", TLP: claim.Red})
	s.decide(Add, "[network-traffic:dst_port = 445] FOLLOWEDBY [network-traffic:dst_port = 4444]", claim.Profile{})
	judge := s.engine.NewEvaluator(s.raise)
	f := func(from, to string, port uint64, want int) {
		t.Helper()
		e := &event.Event{Head: event.Head{Class: event.ClassLog}}
		e.Str(event.SourceIP, from)
		e.Str(event.DestinationIP, to)
		e.Uint(event.DestinationPort, port)
		s.alerts = nil
		if judge.Event(e); len(s.alerts) != want {
			t.Fatalf("%s to %s:%d raises %+v", from, to, port, s.alerts)
		}
	}
	f("10.0.0.1", "203.0.113.7", 443, 1)
	f("10.0.0.1", "203.0.113.8", 445, 0)
	s.decide(Add, "new.example", claim.Profile{}) // a new view forgets no trail
	f("10.0.0.2", "203.0.113.7", 4444, 0)
	f("10.0.0.1", "203.0.113.7", 4444, 1)
	f("10.0.0.1", "203.0.113.9", 80, 1)
	if a := s.alerts[0]; strings.Contains(a.Msg+a.Indicator, "secret") || strings.Contains(a.Indicator, "203.") {
		t.Errorf("TLP:RED climbs in %+v", a)
	}
	s.sightings.flush()
	if d := must(s.Details("203.0.113.8",
		"")); len(d.Sightings) != 1 || d.Sightings[0].Hits != 1 || len(d.Related) != 1 {
		t.Errorf("what is only watched: %+v", d)
	}
}

func TestOnlyUnrestrictedEntriesThatRaiseAlertsArePortable(t *testing.T) {
	s := newSite(t)
	s.take("feed", "value,confidence\n203.0.113.1,90\n203.0.113.2,90\n203.0.113.3,90\n203.0.113.4,90\n203.0.113.5,90\n203.0.113.6,90", false)
	s.decide(Add, "203.0.113.7:443", claim.Profile{})
	s.decide(Add, "203.0.113.8", claim.Profile{Confidence: 20})
	s.decide(Add, "203.0.113.1", claim.Profile{TLP: claim.Red})
	s.decide(Add, "203.0.113.9", claim.Profile{TLP: claim.Strict})
	var got []string
	err := s.EachPortable(t.Context(), func(e *Entry) bool {
		got = append(got, e.Value)
		return len(got) < 3
	})
	if want := "[203.0.113.7:443 203.0.113.2 203.0.113.3]"; err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v and %v, want %s", got, err, want)
	}
}

func TestTwoSourcesMakeOneEntryThatDecaysAndExpires(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.take("a", "value,confidence,tags\n203.0.113.7,80,scanner", false)
		s.take("b", "value,confidence,name\n203.0.113.7,50,LockBit", false)
		s.decide(Tag, "203.0.113.7", claim.Profile{Tags: []string{"护网"}})
		f := func(filter Filter, want string) {
			t.Helper()
			got := ""
			for _, r := range must(s.List(t.Context(), filter)).Rows {
				got += fmt.Sprint(r.Confidence, " ", r.Grade, " ", r.Type, r.Tags)
			}
			if got != want {
				t.Errorf("%+v lists %q, want %q", filter, got, want)
			}
		}
		f(Filter{Tag: "护网", Source: "b", Text: "lockbit"}, "85 high ransomware[scanner 护网]")
		f(Filter{View: "expiring"}, "")
		<-time.After(85 * claim.Day)
		f(Filter{View: "expiring"}, "55 medium ransomware[scanner 护网]")
		<-time.After(5 * claim.Day)
		s.is("203.0.113.7", claim.Expired)
		if got := s.request("203.0.113.7:80", "a", "/"); got != nil {
			t.Errorf("what has expired raises %+v", got)
		}
	})
}

func TestEachOfTheNineTypesIsCountedWithItsSource(t *testing.T) {
	s, file := newSite(t), "情报值,威胁类型\n"
	for i, name := range strings.Fields("远控木马 APT32 勒索软件 CobaltStrike 流氓软件 administrator RedLineStealer 蠕虫 僵尸网络") {
		file += fmt.Sprintf("%d.example,%s\n", i, name)
	}
	s.take("cert", file, false)
	p := must(s.List(t.Context(), Filter{Limit: 2}))
	if strings.Count(fmt.Sprint(p.Types), " 1 [cert]") != 9 || p.InForce != 9 || len(p.Rows) != 2 || !p.More {
		t.Errorf("%+v", p)
	}
}

func TestAPoisonedFeedAccusesNobodyOfOurs(t *testing.T) {
	s := newSite(t)
	if u := s.take("a", "0.0.0.0/0\ngov.cn\n192.0.2.0/24\n10.0.0.5\nwww.gd.gov.cn\n8.8.8.8\nbad.example",
		false); u.New != 3 || len(u.Losses) != 4 {
		t.Errorf("%+v", u)
	}
	check(s.SetSource(t.Context(), Source{Name: "portal", Kind: KindOwn, Own: []string{"gd.gov.cn"}}, false))
	must(s.Import(t.Context(), Import{Source: "resolvers", As: KindWarnings, Content: []byte("8.8.8.0/24")}))
	s.is("www.gd.gov.cn", claim.Held)
	s.is("8.8.8.8", claim.Held)
	if got := s.request("8.8.8.8:80", "www.gd.gov.cn", "/"); got != nil {
		t.Errorf("what is held raises %+v", got)
	}
	s.is(s.decide(Add, "10.0.0.5", claim.Profile{}), claim.Active)
	s.is(s.decide(Dismiss, "bad.example", claim.Profile{Description: "sinkholed"}), claim.Dismissed)
	s.is(s.decide(Withdraw, "bad.example", claim.Profile{}), claim.Active)
	for _, content := range []string{"", "<html>log in</html>", "0.0.0.0/0"} {
		if _, err := s.Import(t.Context(), Import{
			Source:  "a",
			Content: []byte(content),
			Replace: true,
		}); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("%q replaces the source: %v", content, err)
		}
	}
}

func names(from, to int) string {
	var b strings.Builder
	for i := from; i < to; i++ {
		fmt.Fprintf(&b, "n%d.example\n", i)
	}
	return b.String()
}

func TestOnlyDifferencesAreWrittenAndTheyDoNotPileUp(t *testing.T) {
	s := newSite(t)
	first, second := s.take("a", names(0, 1000), true), s.take("a", names(2, 1003), true)
	if second.New != 3 || second.Removed != 2 || second.Unchanged != 998 || second.Bytes > first.Bytes/10 {
		t.Errorf("%+v after %+v", second, first)
	}
	s.is("n1.example", "")
	check(s.Undo(t.Context(), "a"))
	s.is("n1.example", claim.Active)
	s.is("n1002.example", "")
	for day := range maxSmallParts + 5 {
		s.take("a", names(day, day+3), true)
	}
	if state := must(s.Sources())[0]; state.Claims != 3 || state.Parts > 10 || s.Claims() > 100 {
		t.Errorf("%+v, %d rows", state, s.Claims())
	}
	s.Service = must(Open(s.cfg))
	s.is(fmt.Sprintf("n%d.example", maxSmallParts+4), claim.Active)
	s.is(fmt.Sprintf("n%d.example", maxSmallParts+3), "")

	check(os.WriteFile(s.parts.path(s.view.Load().sources[0].Parts[0].Ref), []byte("rot"), 0o600))
	s.Service = must(Open(s.cfg))
	if state := must(s.Sources())[0]; state.Error == "" || s.take("a", names(0, 5), true).New != 5 {
		t.Errorf("with a damaged part: %+v", state)
	}
}

func TestNoLookUpFailsWhileTheLibraryIsReplaced(t *testing.T) {
	s := newSite(t)
	s.take("a", "bad.example\n203.0.113.0/24\n203.0.113.7:80\na.example/x", false)
	hits := 0
	seek := match.Seeker{In: detector{s.Service}.finder(), Found: func(*match.Indicator, string) { hits++ }}
	host, uri := []byte("www.good.example"), []byte("/x?y")
	if n := testing.AllocsPerRun(100, func() {
		seek.Addr(netip.MustParseAddr("203.0.114.1"), 80)
		seek.Request(host, 80, uri)
	}); n != 0 {
		t.Errorf("a miss allocates %v times", n)
	}
	replacing, done := context.WithCancel(t.Context())
	go func() {
		defer done()
		for i := range 5 {
			s.take("a", names(i*10, i*10+10)+"bad.example", true)
		}
	}()
	asked := 0
	for ; replacing.Err() == nil; asked++ {
		seek.Name([]byte("bad.example"), 0)
	}
	if hits != asked {
		t.Errorf("%d of %d look-ups hit", hits, asked)
	}
}

func TestDomainAddressAndDigestAreFoundWithNineFields(t *testing.T) {
	s := newSite(t)
	for _, value := range []string{"bad.example", "203.0.113.7", fmt.Sprintf("%x", md5.Sum([]byte("evil")))} {
		s.decide(Add, value, claim.Profile{
			Stage:       "C2",
			Family:      "Mirai",
			Actor:       "8220",
			Platform:    "Linux",
			Description: "矿池",
		})
		got := ""
		for _, e := range s.Lookup(value) {
			got += fmt.Sprintln(e.Value, e.Stage, e.Confidence > 0, e.Type, e.Family, e.Actor, e.Platform, e.State,
				e.Description)
		}
		if want := value + " C2 true botnet Mirai 8220 Linux active 矿池\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
