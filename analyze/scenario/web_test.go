package scenario

import (
	"slices"
	"strings"
	"testing"

	"fengsui/capture/event"
)

// The near miss of each case is its last event with one part replaced.
func TestWebShellScenariosAndTheirNearMisses(t *testing.T) {
	const (
		upload  = in + "network.protocol=http fengsui.file.direction=to_server file.name="
		get     = in + "http.request.method=GET http.response.status_code=200 url.path="
		stored  = get + "/uploads/20260301110502.php"
		command = get + "/wp-content/uploads/a.php url.query=c="
		logged  = "fengsui.logsource.category=webserver http.response.status_code=200 "
		post    = logged + "source.ip=1.1.1.1 http.request.method=POST url.path=/css/a"
	)
	whoami := series(1, 0, command+"d2hvYW1p")
	answers := series(2, 0, command+"d2hvYW1p http.response.body.bytes=1#")
	visits := series(30, 0, logged+"source.ip=2.2.2.# http.request.method=GET url.path=/news/#.html")
	posts := slices.Concat(visits, series(2, 0, post+"#.php"))
	shipped := read(t, AllShipped)
	for _, c := range []struct {
		name                    string
		before                  []*event.Event
		last, part, replacement string
	}{
		{"web-shell-renamed", series(1, 0, upload+"a.php"), stored, "200", "404"},
		{"web-shell-renamed", series(1, 0, upload+"a.php.jpg"), stored, "1.1.1.1", "1.1.1.2"},
		{"web-shell-renamed", series(1, 0, upload+"a.jsp"), stored, "20260301110502", "result"},
		{"web-shell-commands", whoami, command + "aWQ%3D", "aWQ%3D", "MTIz"},
		{"web-shell-commands", whoami, command + "Y2QgL3RtcDsgd2dldCBh", "uploads", "plugins"},
		{"web-shell-commands", whoami, command + "WyJkZiIsICItaCJd", "200", "403"},
		{"web-shell-commands", whoami, command + "id", "c=id", "sort=id"},
		{"web-shell-answers", answers, command + "aWQ= http.response.body.bytes=54", "=54", "=10"},
		{"web-lone-script", posts, post + "2.php", "1.1.1.1", "1.1.1.2"},
		{"web-lone-script", posts, post + "2.php", "POST", "GET"},
		{"web-lone-script", posts, post + "2.php", "a2.php", "wp-cron.php"},
	} {
		match := append(slices.Clone(c.before), at(0, c.last))
		if play(detectorFor(t, shipped, c.name, &Memory{}), match...) == "" {
			t.Errorf("%s misses %s", c.name, c.last)
		}
		nearMiss := strings.Replace(c.last, c.part, c.replacement, 1)
		if play(detectorFor(t, shipped, c.name, &Memory{}), append(slices.Clone(c.before), at(0, nearMiss))...) != "" {
			t.Errorf("%s fires on %s", c.name, nearMiss)
		}
	}
}

func TestLoneScriptsCountOnlyOnAStaticSite(t *testing.T) {
	const logged = "fengsui.logsource.category=webserver http.response.status_code=200 http.request.method="
	visits := series(30, 0, logged+"GET source.ip=2.2.2.# url.path=/news/#.html")
	posts := series(3, 0, logged+"POST source.ip=1.1.1.1 url.path=/css/a.php")
	shipped := read(t, AllShipped)
	for name, before := range map[string][]*event.Event{
		"an application":      slices.Concat(visits, series(5, 0, logged+"GET source.ip=2.2.2.# url.path=/view.php")),
		"an API":              slices.Concat(visits, series(5, 0, logged+"POST source.ip=2.2.2.# url.path=/api/orders")),
		"a script others use": slices.Concat(visits, series(1, 0, logged+"GET source.ip=2.2.2.1 url.path=/css/a.php")),
		"few requests":        visits[:5],
		"one visitor":         series(30, 0, logged+"GET source.ip=1.1.1.1 url.path=/news/#.html"),
	} {
		if got := play(detectorFor(t, shipped, "web-lone-script", &Memory{}), slices.Concat(before, posts)...); got != "" {
			t.Errorf("%s: got %s, want no alert", name, got)
		}
	}
}

func TestAReferrerAloneExcusesNoLoneScript(t *testing.T) {
	const (
		logged = "fengsui.logsource.category=webserver http.response.status_code=200 http.request.method="
		post   = logged + "POST source.ip=1.1.1.1 http.request.referrer=https://a.test/contact.html url.path=/a.php"
		size   = " http.response.body.bytes="
	)
	shipped := read(t, AllShipped)
	visits := series(30, 0, logged+"GET source.ip=2.2.2.# url.path=/news/#.html")
	for _, c := range []struct {
		name  string
		posts []*event.Event
		want  bool
	}{
		{"a form refuses and then accepts", slices.Concat(series(3, 0, post+size+"90"), series(2, 0, post+size+"70")), false},
		{"a form in a log without sizes", series(5, 0, post), false},
		{"commands with different outputs", series(3, 0, post+size+"1#0"), true},
		{"commands with padded outputs", series(12, 0, post+size+"4096"), true},
	} {
		got := play(detectorFor(t, shipped, "web-lone-script", &Memory{}), slices.Concat(visits, c.posts)...) != ""
		if got != c.want {
			t.Errorf("%s: got an alert %t, want %t", c.name, got, c.want)
		}
	}
}
