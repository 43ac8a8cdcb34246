package integration

import (
	"slices"
	"testing"
)

func TestAnAddedLineKeepsAListsSitesAndEnd(t *testing.T) {
	const list, arguments = "ip 203.0.113.7\nip 203.0.113.8\n", "indicators campaign - "
	bubble(t, func(s *sim) {
		d := newDelta(s)
		issue := func(flags, want string) {
			s.t.Helper()
			healthWants(s.t, "policy issue "+flags, d.province.runCommand("policy issue", arguments+flags, list), want)
		}
		issue("--site 440106 --until 48h", "version 1 issued")
		first := sure(d.province.node.policy.Policy(s.t.Context(), "440000", "indicators", "campaign"))
		issue("", "as before, only for 440106")
		second := sure(d.province.node.policy.Policy(s.t.Context(), "440000", "indicators", "campaign"))
		if second.Version != 2 || !slices.Equal(second.Targets, first.Targets) || !second.Terms.Until.Equal(first.Terms.Until) {
			s.t.Errorf("got %+v, want the sites and the end of %+v", second, first)
		}
		issue("--all-sites --shrink --yes", "would apply at 3 more sites")
		issue("--no-end", "would lose its end")
		issue("--site 440300 --widen", "would no longer apply at 1 of its sites")
		issue("--until 72h", "version 3 issued")
		issue("--all-sites --no-end --widen", "version 4 issued")
	})
}
