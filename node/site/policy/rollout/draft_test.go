package rollout

import (
	"slices"
	"testing"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
)

func TestTheBaseIsTheNewestVersionThatHasReachedAllSites(t *testing.T) {
	inWaves := func(id, base uint64) *wire.Terms {
		return &wire.Terms{Base: base, Rollout: &wire.Rollout{Id: id, Waves: []*wire.Wave{{}, {}, {}}}}
	}
	for name, c := range map[string]struct {
		terms    []*wire.Terms // of versions 1, 2 …
		progress *wire.Progress
		want     uint64
	}{
		"finished":             {[]*wire.Terms{nil, inWaves(7, 1)}, &wire.Progress{Id: 7, Finished: []uint64{7}}, 2},
		"in its first wave":    {[]*wire.Terms{nil, inWaves(7, 1)}, &wire.Progress{}, 1},
		"in its second wave":   {[]*wire.Terms{nil, inWaves(7, 1)}, &wire.Progress{Id: 7, Passed: []int64{1}}, 1},
		"in its last wave":     {[]*wire.Terms{nil, inWaves(7, 1)}, &wire.Progress{Id: 7, Passed: []int64{1, 2}}, 2},
		"a first version too":  {[]*wire.Terms{inWaves(7, 0)}, &wire.Progress{Id: 7, Passed: []int64{1, 2}}, 1},
		"paused in that wave":  {[]*wire.Terms{nil, inWaves(7, 1)}, &wire.Progress{Id: 7, Passed: []int64{1, 2}, Paused: true}, 1},
		"replaced in that one": {[]*wire.Terms{nil, inWaves(7, 1), inWaves(8, 2)}, &wire.Progress{Id: 8, Passed: []int64{1}}, 2},
		"abandoned before it":  {[]*wire.Terms{nil, inWaves(7, 1), inWaves(8, 1)}, &wire.Progress{Id: 7, Passed: []int64{1, 2}}, 1},
	} {
		history := &issue.DocumentInfo{Progress: c.progress}
		for i, terms := range slices.Backward(c.terms) {
			header, err := issue.Draft{Terms: terms}.Header("440000")
			if err != nil {
				t.Fatal(err)
			}
			header.Version = uint64(i + 1)
			history.Versions = append(history.Versions, &wire.StoredDocument{Header: header})
		}
		if got := baseFor(inWaves(9, 0), history, time.Unix(1, 0)); got != c.want {
			t.Errorf("%s: the base is version %d, want %d", name, got, c.want)
		}
	}
}
