package correlate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
)

func TestOneAttackerAtSeveralSitesIsOneAttack(t *testing.T) {
	const public, victim, threeCounties = "203.0.113.9", "10.0.0.80", "440106 440111 440203"
	for _, c := range []struct {
		name, sites, source, target string
		stage                       Stage
		want                        []alert.Level
	}{
		{"one county", "440106 440106", public, victim, Access, nil},
		{"two counties", "440106 440111", public, victim, Access, []alert.Level{alert.Medium}},
		{"three counties", threeCounties, public, victim, Access, []alert.Level{alert.High}},
		{"sites below one county", "440106 44010601 44010602", public, victim, Access, nil},
		{"a scan", threeCounties, public, victim, Reconnaissance, nil},
		{"a private address", threeCounties, "192.168.1.9", victim, Access, nil},
		{"a server that hosts call", threeCounties, victim, public, Control, nil},
	} {
		var findings []Finding
		for i, site := range strings.Fields(c.sites) {
			at := time.Unix(int64(i)*60, 0)
			findings = append(findings,
				Finding{Site: site, Source: c.source, Target: c.target, Stage: c.stage, Level: alert.Medium, First: at, Last: at})
		}
		var got []alert.Level
		for _, attack := range Join(findings) {
			got = append(got, attack.Level)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the attacks have the levels %v, want %v", c.name, got, c.want)
		}
	}
}
