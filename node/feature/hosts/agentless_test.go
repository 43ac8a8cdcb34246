package hosts

import (
	"fmt"
	"testing"
	"time"

	"fengsui/analyze/vuln"
)

func TestWindowsHostsAreScoredFromWhatArrives(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		s.stop()
		s.cfg.Agentless = func() ([]AgentlessHost, error) {
			return []AgentlessHost{
				{Name: "healthy", LastLog: time.Now(), Scanned: true},
				{Name: "unknown", Address: "10.0.0.4"},
				{Name: "unpatched", Scanned: true, Vulnerabilities: []vuln.Severity{vuln.Critical, vuln.High}},
				{Name: "taken", Address: "10.0.0.7", LastLog: time.Now().Add(-11 * day), LogsStopped: true, Certainty: "compromised"},
			}, nil
		}
		<-time.After(agentlessMaxAge)
		var got []string
		for _, r := range must(s.Hosts(Filter{})).Rows {
			got = append(got, fmt.Sprint(r.Name, " ", r.Scored, " ", r.Score, " ", r.Unknown))
		}
		want := "[taken true 20 [baseline files updates] unpatched true 78 [baseline files logs] " +
			"healthy true 100 [baseline files] unknown false 0 [baseline files updates logs]]"
		if fmt.Sprint(got) != want {
			t.Errorf("Hosts() = %v, want %s", got, want)
		}
		wantTally := Tally{Hosts: 4, Agentless: 4, Good: 1, Fair: 1, Poor: 1, Score: (66 + 20) / 2}
		if tally := must(s.Overview()).Here.Tally; tally != wantTally {
			t.Errorf("Overview() = %+v, want %+v", tally, wantTally)
		}
		if h := must(s.Host("10.0.0.7")); h.Name != "taken" || h.Penalties != (Costs{Threats: 60, Silence: 20}) {
			t.Errorf("Host(10.0.0.7) = %+v, want the host taken with its costs", h.Row)
		}
	})
}
