package logsql

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const maxSearchBytes = 16 << 10

// fillSearch joins as many terms as fit into a search, and ends it with a last text.
func fillSearch(format, separator, last string) string {
	var text strings.Builder
	for i := 0; ; i++ {
		term := fmt.Sprintf(format, 100+i/100, 100+i%100) + separator
		if text.Len()+len(term)+len(last) > maxSearchBytes {
			return text.String() + last
		}
		text.WriteString(term)
	}
}

// checkSentSearch runs a search as a site does that has received it.
func checkSentSearch(t *testing.T, store, typed string, want bool) {
	t.Helper()
	encoded, err := Encode(store, typed, maxSearchBytes)
	if err != nil || len(encoded.Text) > maxSearchBytes {
		t.Errorf("Encode(%s, %.40q…) = %d bytes and %v, want at most %d and no error", store, typed, len(encoded.Text), err, maxSearchBytes)
		return
	}
	received := encoded.Text
	if store == AllStores {
		received = ExpandPart(Alerts, received)
	}
	filter, err := ExpandFor(store, received).Compile(alertTime.Add(10 * time.Minute))
	if err != nil || filter.Match(alertRow()) != want {
		t.Errorf("%.40q… in %s: got %v, want no error and a match: %t", typed, store, err, want)
	}
}

func TestTwoHundredAddressesMayBeSearched(t *testing.T) {
	others := repeatTerm("ip=10.0.0.%d", " or ", 200)
	for _, store := range []string{Alerts, Events, Logs, AllStores} {
		checkSentSearch(t, store, others, false)
		checkSentSearch(t, store, others+" or ip=10.1.2.3", true)
	}
}

func TestTheLongestSearchOfEachShortNameIsAnswered(t *testing.T) {
	const address, number, text, instant = "10.9.%d.%d", "9%d%d", "x%d%d", "2%d-01-01T00:00:00.%dZ"
	values := map[string][2]string{ // those that the row lacks, and one that it has
		"site": {number, "440106"}, "sensor": {text, "N1"}, "class": {text, "alert"}, "id": {text, "00ff"},
		"detector": {text, `""`}, "msg": {text, "et*"}, "category": {text, "*trojan*"}, "proto": {text, "TCP"},
		"app_proto": {text, "http"}, "action": {text, `""`}, "indicator": {text, `""`}, "sid": {number, "2019401"},
		"gid": {number, "77"}, "rev": {number, "0"}, "severity": {number, "1"}, "flow_id": {number, "0"},
		"count": {number, "5"}, "src_port": {number, "44211"}, "dest_port": {number, "80"}, "port": {number, "80"},
		"src_ip": {address, "10.1.2.3"}, "dest_ip": {address, "2001:db8::7"}, "ip": {address, "10.1.2.3"},
		"time": {instant, "2027-01-02"}, "detected": {instant, "2027-01-02"},
	}
	for _, name := range listShortNames() {
		lacked, had := name+"="+values[name][0], name+"="+values[name][1]
		checkSentSearch(t, Alerts, fillSearch(lacked, " or ", had), true)
	}
}

func TestTheLongestSearchOfEachFormIsAnswered(t *testing.T) {
	for store, formats := range map[string][]string{
		Alerts: {"10.9.%d.%d", "word%d%d", "木%d马%d", "user.name=u%d%d"},
		Events: {
			"ip=10.9.%d.%d", "ip=10.%d.%d.0/24", "ip=2001:db9::%d:%d", "source.ip:10.9.%d.%d", "进程：p%d%d", "域名：d%d%d.cn",
		},
		AllStores: {"地址：10.9.%d.%d", "url.path:/.*a%d%d.*/", "_exists_:own%d%d", "destination.port:{%d TO 9%d}"},
	} {
		for _, format := range formats {
			checkSentSearch(t, store, fillSearch(format, " or ", "port=80"), true)
		}
	}
	checkSentSearch(t, Alerts, fillSearch("ip!=10.9.%d.%d", " ", "port=80"), true)
	checkSentSearch(t, Alerts, fillSearch("ip!=10.9.%d.%d", " ", "port=81"), false)
	checkSentSearch(t, Events, "ip in ("+fillSearch("10.9.%d.%d", ",", "10.1.2.3)")[len("10.9.100.100,"):], true)
}

func TestALongSearchKeepsItsPipes(t *testing.T) {
	const pipes = " | stats by (_time:1d offset 8h, source.ip) count() n"
	for _, format := range []string{"ip=10.9.%d.%d", "进程：p%d%d"} {
		const end = "port=80 # a note\n｜stats by (_time:1d, src_ip) count() n"
		typed := strings.TrimSpace(fillSearch(format, " or ", end+strings.Repeat(" ", 20)))
		encoded, err := Encode(Alerts, typed, maxSearchBytes)
		if got := ExpandFor(Alerts, encoded.Text).Text; err != nil || !strings.HasSuffix(got, pipes) {
			t.Errorf("terms such as %s: got %v and the end %q, want %q", format, err, got[max(0, len(got)-len(pipes)):], pipes)
		}
	}
}

func TestASearchIsSentExpandedWithItsInput(t *testing.T) {
	for typed, want := range map[string]string{
		"gid=1 tags:=a":             "#typed: \"gid=1 tags:=a\"\n_ledger.gid:=\"1\" tags:=a",
		"sid=1 | count()":           "#typed: \"sid=1 | count()\"\nrule.id:=\"1\" | count()",
		"#typed: \"a=b\"\na:=\"b\"": "#typed: \"a=b\"\na:=\"b\"",
	} {
		if got, err := Encode(Alerts, typed, 1000); err != nil || got.Text != want {
			t.Errorf("%s: got %s and %v, want %s", typed, got.Text, err, want)
		}
	}
}

func TestTheFormsThatRelease070SendsAreRead(t *testing.T) {
	const marker = `"this search needs a later release"`
	for sent, want := range map[string]bool{
		"severity=1 msg~beacon":                                               true,
		`sid<0 "端口=80,81" or (port=80 or port=81)`:                            true,
		`sid<0 "端口=81,82" or (port=81 or port=82)`:                            false,
		`sid<0 "gid=77 source.port:>1" or sid=` + marker + " _time:" + marker: true,
		"#search: \"sid=2019401 store:alerts\"\nrule.id:=\"2019401\"":         true,
		"#typed: \"sid=2019401\"\nrule.id:=\"2019401\"":                       true,
		"#v1\nseverity=1 eaco":                                                true,
	} {
		filter, err := ExpandFor(Alerts, sent).Compile(alertTime)
		if err != nil || filter.Match(alertRow()) != want {
			t.Errorf("%s: got %v, want no error and a match: %t", sent, err, want)
		}
	}
}

func TestAnEventWithoutAFieldIsNotLessThanAText(t *testing.T) {
	for _, typed := range []string{"detected<now-1h", "detected<=now-1h", "sensor<n2", "user.name<m"} {
		encoded, err := Encode(AllStores, typed, 16<<10)
		if err != nil {
			t.Fatalf("Encode(%q) = %v, want no error", typed, err)
		}
		for _, store := range []string{Events, Logs} {
			filter, err := ParseFilter(ExpandPart(store, encoded.Text), alertTime)
			if err != nil || filter.Match(newRow("app", "url.path", "/")) {
				t.Errorf("%s in %s: got %v or a match, want neither", typed, store, err)
			}
		}
	}
	checkMatches(t, Logs, newRow("app", "user.name", "li"), true, "user.name<m", "user.name<=li")
	checkSentSearch(t, AllStores, "detected<now-5m", true)
	checkSentSearch(t, AllStores, "detected<now-1h", false)
}
