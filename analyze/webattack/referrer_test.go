package webattack

import (
	"net/url"
	"testing"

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
