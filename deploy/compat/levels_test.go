package compat

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"fengsui/internal/ability"
)

const lastLevel, thisLevel = int(ability.Minimum), int(ability.Current)

type siteLevel struct {
	Site     string
	Level    int `json:"ability_level"`
	Children []siteLevel
}

func (s siteLevel) addTo(levels map[string]int) {
	levels[s.Site] = s.Level
	for _, child := range s.Children {
		child.addTo(levels)
	}
}

// awaitLevels waits until the node shows these sites with these levels, and no others.
func (n *node) awaitLevels(want map[string]int) {
	n.Helper()
	n.until(func() string {
		var root siteLevel
		n.check(json.Unmarshal([]byte(n.run("topology", "show", "--json")), &root))
		got := map[string]int{}
		root.addTo(got)
		if !maps.Equal(got, want) {
			return fmt.Sprintf("%s shows the levels %v, want %v", n.name, got, want)
		}
		return ""
	})
}

// awaitParentLevel waits until the node knows its parent's level. 0 stands for none.
func (n *node) awaitParentLevel(want int) {
	n.Helper()
	n.until(func() string {
		var status struct{ Parent siteLevel }
		n.check(json.Unmarshal([]byte(n.run("node", "status", "--json")), &status))
		if status.Parent.Level != want {
			return fmt.Sprintf("%s shows its parent at level %d, want %d", n.name, status.Parent.Level, want)
		}
		return ""
	})
}

func TestASiteHasTheLevelOfItsOldestNode(t *testing.T) {
	t.Parallel()
	last, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	province := newTree(t).top(current, "province", "440000")
	first := province.child(current, "city1", "440100")
	second := first.fellow(current, "city2", "n2")
	third := first.fellow(last, "city3", "n3")
	county := first.child(current, "county", "440106")
	expect := func(level int) {
		t.Helper()
		province.awaitLevels(map[string]int{"440000": thisLevel, "440100": level, "440106": thisLevel})
		second.awaitLevels(map[string]int{"440100": level, "440106": thisLevel})
		county.awaitParentLevel(level)
	}
	expect(lastLevel)
	province.shows("ability level 7: 440100\n  cannot: refuse unsigned data", "topology", "show")

	// The others remember the level of a node that is down, also after their own restart.
	first.awaitLevels(map[string]int{"440100": lastLevel, "440106": thisLevel})
	stop(third, first, second)
	first.start()
	second.start()
	expect(lastLevel)

	upgrade(current, third)
	expect(thisLevel)
	for _, n := range []*node{first, second, third} {
		n.awaitParentLevel(thisLevel)
	}
}

func TestLevelsTravelInFiles(t *testing.T) {
	t.Parallel()
	last, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	city := newTree(t).node(current, "city")
	up, down := filepath.Join(city.dir, "up"), filepath.Join(city.dir, "down")
	city.check(os.Mkdir(up, 0o700))
	city.check(os.Mkdir(down, 0o700))
	city.run(city.initArgs("--site", "440100", "--node", "n1", "--set", "folders.every=1s",
		"--set", "folders.from_children="+up, "--set", "folders.to_children="+down)...)
	city.start()
	county := city.childByFiles("county", "440106", "--set", "folders.from_parent="+filepath.Join(down, "440106"))
	city.awaitLevels(map[string]int{"440100": thisLevel, "440106": thisLevel})
	county.awaitParentLevel(thisLevel)

	upgrade(last, city)
	county.awaitParentLevel(lastLevel)

	upgrade(last, county)
	upgrade(current, city)
	city.awaitLevels(map[string]int{"440100": thisLevel, "440106": lastLevel})
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules))
	county.replay("--wait")
	city.holds(1)
}
