package processors

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sampleAlertsMin keeps two empty results from counting as equal. The sample capture raises about 900 alerts.
const sampleAlertsMin = 500

// compareDetect expects `detect` to print the same alerts on both machines, in every field but their random IDs.
func compareDetect(t *testing.T, emulated, native machine) {
	id := regexp.MustCompile(`"id":"[0-9a-f]{32}"`)
	detect := func(m machine) []string {
		m.run("fengsui detect --builtin --rules demo.rules --pcap county.pcap.gz --json >alerts.json")
		return slices.Sorted(strings.Lines(id.ReplaceAllString(m.run("cat alerts.json"), "")))
	}
	compareAlerts(t, detect(emulated), detect(native))
}

func compareAlerts(t *testing.T, got, want []string) {
	t.Helper()
	if len(want) < sampleAlertsMin {
		t.Fatalf("got %d alerts on x86-64, want at least %d", len(want), sampleAlertsMin)
	}
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Errorf("alert %d of %d:\ngot  %swant %s", i+1, len(got), got[i], want[i])
			return
		}
	}
	if len(got) != len(want) {
		t.Errorf("got %d alerts, want %d", len(got), len(want))
		return
	}
	t.Logf("the same %d alerts as on x86-64", len(got))
}

// checkSelfTest waits until both sites run the parent's rules, and then follows a test event up to the parent.
func checkSelfTest(child, parent machine) {
	parent.await("fengsui policy status ruleset sample", `(?s)`+parentSite+` +- +1 +applied.*`+childSite+` +- +1 +applied`)
	child.await("fengsui selftest --timeout 1m", `(?s)passed +Detection.*passed +Ledger.*passed +Parent site`)
}
