package archiver

import (
	"testing"

	"fengsui/cascade/wire"
)

func TestInABacklogRunsLeaveAsSoonAsTheyAreSealed(t *testing.T) {
	s := newSite(t)
	s.nodes[0].cfg.Voters = func() []string { return []string{"n1"} }
	for range backlogRuns + 2 {
		s.produce(wire.ClassAlert, 2, 50) // large enough to keep their compression
	}
	s.turn(0)
	if runs := s.runs(wire.ClassAlert); !runs[0].Dropped || !runs[1].Dropped {
		t.Fatal("the first runs have waited for the later ones")
	}
	s.turn(0)
	for _, run := range s.runs(wire.ClassAlert) {
		if !run.Dropped {
			t.Errorf("run %d is still in the state", run.Number)
		}
	}
	all := s.read(s.nodes[0], wire.ClassAlert)
	for i := 1; i < len(all); i++ {
		if all[i].Before != all[i-1].After() {
			t.Errorf("the chain breaks before batch %d", i)
		}
	}
	if len(all) != 2*(backlogRuns+2) {
		t.Errorf("%d batches came back", len(all))
	}
}
