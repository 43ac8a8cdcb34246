package website

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/node/site/policy"
)

func watcherWithRegister(t *testing.T) *Watcher {
	t.Helper()
	w := &Watcher{}
	w.policies.Store(newPolicySet())
	county := policy.Document{Body: []byte(`{"websites": [
		{"id": "4401060001", "url": "https://www.th.example/"},
		{"id": "education", "url": "https://www.th.example/jyj/index.html"},
		{"id": "admin", "url": "https://www.th.example:8443/"},
		{"id": "office", "url": "http://10.1.2.3:8080/login", "inside": true},
		{"id": "north", "url": "http://towns.example/north/"},
		{"id": "south", "url": "http://towns.example/south"}]}`)}
	county.Issuer = "440106"
	city := policy.Document{Body: []byte(`{"websites": [{"id": "of-the-city", "url": "https://www.th.example"}]}`)}
	city.Issuer = "440100"
	activate, refused := w.Build([]policy.Document{city, county})
	if _, err := activate(t.Context()); err != nil || len(refused) > 0 {
		t.Fatal(err, refused)
	}
	return w
}

func TestAnAttackNamesTheWebsiteThatItsRequestIsFor(t *testing.T) {
	w := watcherWithRegister(t)
	for _, c := range []struct {
		host      string
		port      uint16
		uri, want string
	}{
		{"www.th.example", 443, "/search?q=/jyj/", "4401060001"},
		{"WWW.TH.example.", 443, "", "4401060001"},
		{"www.th.example", 443, "/jyj?id=1", "education"},
		{"www.th.example", 80, "/jyj/a/b.jsp", "education"},
		{"www.th.example", 443, "/jyjx/", "4401060001"},
		{"www.th.example", 8443, "/jyj/", "admin"},
		{"10.1.2.3", 8080, "/api", "office"},
		{"10.1.2.3", 22, "", ""},
		{"towns.example", 80, "/south/a", "south"},
		{"towns.example", 80, "/west/", ""},
		{"th.example", 443, "/", ""},
		{"www.th.example.evil.example", 443, "/", ""},
	} {
		ofRule := map[string][]string{"cve": {"2021-44228"}}
		a := &alert.Alert{Metadata: ofRule}
		w.LabelAlert(a, c.host, c.port, c.uri)
		if got := strings.Join(a.Metadata[alert.LabelWebsiteID], " "); got != c.want || len(ofRule) != 1 {
			t.Errorf("%+v: got %q and the rule's labels %v, want the website, and the rule unchanged", c, got, ofRule)
		}
	}
}

func TestAnAlertOfALogNamesItsWebsite(t *testing.T) {
	w := watcherWithRegister(t)
	const portal, education = "4401060001 https://www.th.example/", "education https://www.th.example/jyj/index.html"
	for _, c := range []struct{ domain, uri, want string }{
		{"www.th.example", "/a?id=1' or 1=1", portal},
		{"www.th.example", "/go?to=http://towns.example/north/", portal},
		{"www.th.example", "/%6Ayj/a?q=%", education},
		{"www.th.example:8443", "", "admin https://www.th.example:8443/"},
		{"", "HTTPS://www.th.example/jyj/%zz", education},
		{"", "www.th.example/jyj/a?u=http://x.example/", education},
		{"", "https://www.th.example?x=/jyj/", portal},
		{"", "/login", "office http://10.1.2.3:8080/login"},
		{"other.example", "/login", ""},
		{"", "", ""},
	} {
		var e event.Event
		e.Reset("log", time.Now())
		e.Str(event.URLDomain, c.domain)
		e.Str(event.URLOriginal, c.uri)
		a := &alert.Alert{Dst: netip.MustParseAddrPort("10.1.2.3:8080")}
		w.LabelAlertOfEvent(a, &e)
		got := strings.Join(append(a.Metadata[alert.LabelWebsiteID], a.Metadata[alert.LabelWebsiteURL]...), " ")
		if got != c.want {
			t.Errorf("%q %q: got %q, want %q", c.domain, c.uri, got, c.want)
		}
	}
}

func TestALogMayNameTheWebsiteAsItsDestination(t *testing.T) {
	w := watcherWithRegister(t)
	// Without a URL, the log is not about a web request.
	for uri, want := range map[string]string{"/jyj/a?q=<script>": "education", "": ""} {
		var e event.Event
		e.Reset("log", time.Now())
		e.Str(event.DestinationDomain, "www.th.example")
		e.Str(event.URLOriginal, uri)
		a := &alert.Alert{}
		w.LabelAlertOfEvent(a, &e)
		if got := strings.Join(a.Metadata[alert.LabelWebsiteID], " "); got != want {
			t.Errorf("%q: got %q, want %q", uri, got, want)
		}
	}
}
