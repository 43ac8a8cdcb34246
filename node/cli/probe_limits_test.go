package cli

import (
	"maps"
	"testing"
)

func TestANewProbeGetsResourceLimits(t *testing.T) {
	for memory, want := range map[uint64]map[string]string{
		4 << 30:  {"governor.link": "1000", "governor.upward": "10"},
		64 << 30: {"governor.link": "1000", "governor.upward": "10", "governor.memory": "5"},
	} {
		if got := chooseProbeLimits(memory, 1000); !maps.Equal(got, want) {
			t.Errorf("with %d GiB: got %v, want %v", memory>>30, got, want)
		}
	}
}
