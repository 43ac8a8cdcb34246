package risk

import (
	"fmt"
	"testing"
)

func TestTheInputsOfAPostureDoNotContradictEachOther(t *testing.T) {
	// Nothing is scanned, but traffic has revealed vulnerabilities.
	census := Census{Unregistered: 80, Unregistered | Vulnerable: 7, Unowned: 1}
	got := map[string]string{}
	for _, part := range census.Posture().Parts {
		for _, input := range part.Inputs {
			got[input.Name] = fmt.Sprint(input.Count, "/", input.Among)
		}
	}
	for name, want := range map[string]string{
		"unregistered": "87/88", "unowned": "1/1", "surveyed_weak": "7/7", "untended": "0/7", "surveyed_exploitable": "0/0",
	} {
		if got[name] != want {
			t.Errorf("%s is %s, want %s", name, got[name], want)
		}
	}
}
