package vuln

import (
	"fmt"
	"slices"
	"testing"
)

func TestFindingsMergeAcrossTools(t *testing.T) {
	found := func(tool, address, name string, port uint16, title string, ids ...string) Finding {
		return Finding{
			Tool:   tool,
			Host:   Host{Address: address, Name: name},
			Port:   port,
			Title:  title,
			IDs:    ids,
			Status: Open,
		}
	}
	findings := []Finding{
		found("nessus", "192.0.2.1", "a", 443, "Many", "CVE-1", "CVE-2", "CNVD-1"),
		found("nuclei", "", "a", 443, "One", "CVE-1"),
		found("openvas", "192.0.2.1", "", 0, "Both", "CVE-1", "CVE-2"),
		found("nmap", "192.0.2.1", "", 80, "Other port", "CVE-2"),
		found("zap", "192.0.2.2", "b", 80, "X-Frame-Options Header Not Set"),
		found("nikto", "192.0.2.2", "", 80, "The anti-clickjacking X-Frame-Options header is not present."),
		found("zap", "192.0.2.3", "b", 80, "XSS"),
		found("nikto", "", "b", 80, "XSS"),
		{Tool: "testssl", Title: "Not there", Status: Passed},
	}
	findings[1].Severity = High
	var got []string
	for _, w := range Merge(findings) {
		got = append(got, fmt.Sprintf("%s:%d %s%v %s", w.Host, w.Port, w.ID, w.Tools, w.Severity))
	}
	want := []string{
		"192.0.2.1:443 CVE-1[nessus nuclei openvas] high",
		"192.0.2.1:443 CVE-2[nessus] unrated",
		"192.0.2.1:0 CVE-2[openvas] unrated",
		"192.0.2.1:80 CVE-2[nmap] unrated",
		"192.0.2.2:80 [nikto zap] unrated",
		"192.0.2.3:80 [zap] unrated",
		"b:80 [nikto] unrated",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if got := Among([]string{"A", "192.0.2.3/32"},
		findings); !got["192.0.2.1"] || got["192.0.2.2"] || !got["192.0.2.3"] {
		t.Errorf("among: %v", got)
	}
}

func TestWhatIsAttackedComesFirst(t *testing.T) {
	known := map[string]Circumstances{
		"port":   {Exposed: true},
		"used":   {Exploited: true},
		"portal": {EPSS: 0.25, Exposed: true, Important: true},
	}
	list := []Vulnerability{
		{ID: "port", Severity: Info},
		{ID: "unused", Severity: Critical},
		{ID: "used", Severity: Medium},
		{ID: "portal", Severity: High, Status: Potential},
	}
	Rank(list, func(w Vulnerability) Circumstances { return known[w.ID] })
	for i, want := range []string{
		"66 [+25 high +15 EPSS 25.0% +15 exposed +15 important host -4 not confirmed]",
		"50 [+15 medium +35 known to be exploited]",
		"35 [+35 critical]",
		"0 []",
	} {
		if got := fmt.Sprint(list[i].Priority, list[i].Reasons); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
