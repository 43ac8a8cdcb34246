package ability

import (
	"math"
	"testing"
)

func TestTableRisesToTheCurrentLevel(t *testing.T) {
	last := Minimum
	names := map[string]bool{}
	for a, row := range table {
		if row.since < last || row.since > last+1 {
			t.Errorf("ability %d has level %d after %d, want the same or the next", a, row.since, last)
		}
		if row.name == "" || row.zh == "" || row.en == "" || names[row.name] {
			t.Errorf("ability %d is %+v, want a name of its own and both languages", a, row)
		}
		last = row.since
		names[row.name] = true
	}
	if last != Current {
		t.Errorf("the table ends at level %d, want %d", last, Current)
	}
}

func TestAnUnknownPeerNeitherHasNorLacksAnAbility(t *testing.T) {
	for a := range Ability(len(table)) {
		if Unknown.Can(a) || Unknown.Lacks(a) {
			t.Errorf("Unknown has or lacks %s", a.Name())
		}
		if later := FromWire(math.MaxUint8 + 1); !later.Can(a) {
			t.Errorf("a much later release cannot %s", a.Name())
		}
	}
	if got, want := Minimum.ListLacking(), RefuseOldPeers; len(got) == 0 || got[0] != want {
		t.Errorf("the minimum lacks %v, want %v first", got, want)
	}
}

func TestOnlyAnOldVersionMakesASiteTooOld(t *testing.T) {
	for _, c := range []struct {
		name       string
		sent       Level
		versions   []string
		want       Level
		oldVersion string
	}{
		{"a release named by its commit", 0, []string{"e345e9c0"}, 2, "e345e9c0"},
		{"the first release", 0, []string{"7c67176"}, 1, "7c67176"},
		{"a build that leads to 0.6.0", 0, []string{"0.6.0-dev.20270104121325", ""}, 6, "0.6.0-dev.20270104121325"},
		{"0.7.0 leads an older node", 5, []string{"0.7.0", "", "0.5.0"}, 5, "0.5.0"},
		{"0.7.0 is on trial", 6, []string{"0.7.0-dev.20270108210159"}, Minimum, ""},
		{"0.7.0 has not heard all its nodes", 0, []string{"0.7.0", ""}, Unknown, ""},
		{"a third-party platform", 0, []string{""}, Unknown, ""},
		{"a site that refuses its old node itself", Minimum, []string{"0.8.0", "0.6.0"}, Minimum, ""},
		{"a build with a number of its own", Current, []string{"0.1.0"}, Current, ""},
	} {
		if got, oldVersion := OfSite(c.sent, c.versions...); got != c.want || oldVersion != c.oldVersion {
			t.Errorf("%s: OfSite = %d, %q, want %d, %q", c.name, got, oldVersion, c.want, c.oldVersion)
		}
	}
}

func TestOnlyANodeWithoutALevelIsTooOld(t *testing.T) {
	for sent, want := range map[Level]bool{Unknown: true, 2: false, 6: false, Minimum: false, 200: false} {
		if got := OfNode(sent).Lacks(DeliverRecords); got != want {
			t.Errorf("a node that sends level %d is too old = %t, want %t", sent, got, want)
		}
	}
}

func TestWhichBundlesRefuseOldPeers(t *testing.T) {
	for version, want := range map[string]bool{
		"e345e9c0": false, "0.6.0": false, "0.7.0": false, "0.7.1": false, "0.7.0-dev.20270108210159": false,
		"0.8.0-dev.20270110000000": true, "0.70.0": true, "1.0.0": true, "custom": true,
	} {
		if got := RefusesOldPeers(version); got != want {
			t.Errorf("RefusesOldPeers(%q) = %t, want %t", version, got, want)
		}
	}
}

func FuzzOfSite(f *testing.F) {
	for _, seed := range []string{"0.6.0", "e345e9c0", "0.7.0-dev", "0.0.1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, version string) {
		level, oldVersion := OfSite(Unknown, version)
		if level >= Minimum || level.Lacks(DeliverRecords) != (oldVersion != "") {
			t.Errorf("OfSite(Unknown, %q) = %d, %q, want an old level with its version, or neither", version, level, oldVersion)
		}
	})
}
