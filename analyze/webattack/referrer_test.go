package webattack

import (
	"net/netip"
	"net/url"
	"testing"
	"time"

	"fengsui/analyze/webattack/webtest"
)

// A search leads to pages that quote what was searched for, which must not pass for the success of an attack.
func TestAPageDoesNotConfirmTheSearchThatLedToIt(t *testing.T) {
	page := webtest.Response(200, "root:x:0:0:root and an error in your SQL syntax")
	for _, search := range []string{"https://www.sogou.com/web?query=", "http://portal.example/find?q="} {
		for _, term := range []string{"/etc/passwd", "union select 1,2", "whoami", "1'", "登录时报错 ' or 1=1 --"} {
			request := webtest.Request("header:Referer", search+url.QueryEscape(term))
			alerts, err := webtest.Exchange(New(nil), request, page)
			check(t, err)
			if len(alerts) > 0 {
				t.Errorf("%s%s: got %v, want no alert", search, term, rules(alerts))
			}
		}
	}
}

func TestAFindingNamesTheParameterOfTheReferrer(t *testing.T) {
	request := webtest.Request("header:Referer", "http://portal.example/?a=1&id=1+union+select+1,2")
	found := newScanner(New(nil)).scanRequest(parse(request))
	const want = "GET /: Referer parameter id has a UNION query (decoded: URL)"
	if len(found) != 1 || found[0].explanation("GET /").EN != want {
		t.Errorf("got %+v, want %q", found, want)
	}
}

func TestARealPageExcusesOnlyAPathThatTheSiteHasHad(t *testing.T) {
	const signs signSet = 1<<signScript | 1<<signBrowserName | 1<<signBrowserHeaders | 1<<signResponseMislabelled |
		1<<signPage | 1<<signPageHeader
	start := time.Unix(1_800_000_000, 0)
	for firstDay, want := range map[int]certainty{1: noShell, 9: suspectedShell} {
		tracker := newShellTracker()
		tracker.addPage(1, start)
		got := noShell
		for i, day := range []int{firstDay, 9, 9} {
			report := tracker.record(&opaqueExchange{
				endpoint: 2, client: netip.MustParseAddr("10.1.1.10"), at: start.AddDate(0, 0, day),
				signs: signs, requestBytes: minCodeBytes, request: uint64(i + 1),
			})
			got = max(got, report.certainty)
		}
		if got != want {
			t.Errorf("first used on day %d: got the certainty %d, want %d", firstDay, got, want)
		}
	}
}
