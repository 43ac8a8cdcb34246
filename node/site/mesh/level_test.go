package mesh

import (
	"os"
	"testing"

	"fengsui/deploy/upgrade"
	"fengsui/federation/gossip"
	"fengsui/internal/ability"
)

var (
	currentNode = gossip.Meta{Level: uint8(ability.Current)}
	twoOthers   = []string{"n2", "n3"}
	oneOffline  = map[string]gossip.Meta{"n2": currentNode}
)

func withThirdNode(meta gossip.Meta) map[string]gossip.Meta {
	return map[string]gossip.Meta{"n2": currentNode, "n3": meta}
}

func TestASiteHasTheLowestLevelOfItsNodes(t *testing.T) {
	dir := t.TempDir()
	lastRelease := withThirdNode(gossip.Meta{Level: uint8(ability.Minimum)})
	for _, step := range []struct {
		name   string
		starts uint64
		heard  map[string]gossip.Meta
		want   ability.Level
	}{
		{"a node has never been heard", 1, oneOffline, ability.Minimum},
		{"it is too old to take part", 2, withThirdNode(gossip.Meta{Version: "0.5.0"}), ability.Minimum},
		{"it runs the last release", 2, lastRelease, ability.Minimum},
		{"it is upgraded", 3, withThirdNode(currentNode), ability.Current},
		{"it is offline after its upgrade", 4, oneOffline, ability.Current},
		{"it is still offline", 5, oneOffline, ability.Current},
		{"it has gone back", 6, lastRelease, ability.Minimum},
		{"it is offline after going back", 6, oneOffline, ability.Minimum},
		{"it runs a later release", 7, withThirdNode(gossip.Meta{Level: 200}), ability.Current},
		{"another program has run on this node", 9, oneOffline, ability.Minimum},
	} {
		if got := loadLevels(dir, step.starts).evaluate(twoOthers, step.heard); got != step.want {
			t.Errorf("%s: the level is %d, want %d", step.name, got, step.want)
		}
	}
}

func TestANodeOnTrialHasTheLevelToWhichItMayGoBack(t *testing.T) {
	for previous, want := range map[uint8]ability.Level{0: ability.Minimum, 7: ability.Minimum, 200: ability.Current} {
		dir := t.TempDir()
		releases := upgrade.In(dir)
		if err := os.MkdirAll(releases.Path(""), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := releases.Begin(upgrade.Trial{PreviousLevel: previous}); err != nil {
			t.Fatal(err)
		}
		m := &Mesh{levels: loadLevels(dir, 1)}
		if got := m.levels.evaluate(nil, nil); got != want {
			t.Errorf("after level %d, the site's level is %d, want %d", previous, got, want)
		}
		if meta := m.AddLevel(gossip.Meta{}); levelOf(meta) != want {
			t.Errorf("after level %d, the node gossips %+v, want level %d", previous, meta, want)
		}
	}
}
