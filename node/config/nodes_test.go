package config

import (
	"slices"
	"testing"
	"time"
)

func TestReloadChangesStorageNodesButNotTheKindOfStore(t *testing.T) {
	with := func(nodes ...string) *Config {
		c := Default()
		c.Store.Nodes = nodes
		return c
	}
	if now, r := with("a:1").Reload(with("a:1", "b:1"),
		time.Now()); len(now.Store.Nodes) != 2 || !slices.Equal(r.Applied, []string{"store.nodes"}) {
		t.Errorf("one more: %v, %+v", now.Store.Nodes, r)
	}
	for _, change := range [][2]*Config{{with(), with("a:1")}, {with("a:1"), with()}} {
		if now, r := change[0].Reload(change[1], time.Now()); !slices.Equal(now.Store.Nodes, change[0].Store.Nodes) || !slices.Equal(r.Restart, []string{"store.nodes"}) {
			t.Errorf("another kind of store: %v, %+v", now.Store.Nodes, r)
		}
	}
}

func withCopies(first, mirror []string) *Config {
	c := Default()
	c.Store.Nodes, c.Store.MirrorNodes, c.Store.KeyFile = first, mirror, "store.key"
	return c
}

func TestReloadChangesMirrorNodesButNotTheNumberOfCopies(t *testing.T) {
	a, b, c := "a:1", "b:1", "c:1"
	running := withCopies([]string{a}, []string{b})
	now, result := running.Reload(withCopies([]string{a}, []string{b, c}), time.Now())
	if len(now.Store.MirrorNodes) != 2 || !slices.Equal(result.Applied, []string{"store.mirror_nodes"}) {
		t.Errorf("one more: %v, %+v", now.Store.MirrorNodes, result)
	}
	for name, next := range map[string]*Config{
		"one copy":       withCopies([]string{a}, nil),
		"swapped copies": withCopies([]string{b}, []string{a}),
	} {
		now, result := running.Reload(next, time.Now())
		if len(result.Applied) > 0 || !slices.Contains(result.Restart, "store.mirror_nodes") ||
			!slices.Equal(now.Store.MirrorNodes, []string{b}) {
			t.Errorf("%s: %v, %+v", name, now.Store.MirrorNodes, result)
		}
	}
}

func TestMirrorNodesMustBeOtherStorageNodes(t *testing.T) {
	a, b := "a:1", "b:1"
	for want, c := range map[string]*Config{
		"":                             withCopies([]string{a}, []string{b}),
		"is given without store.nodes": withCopies(nil, []string{b}),
		"lists an address twice":       withCopies([]string{a}, []string{b, b}),
		"lists an address that is in store.nodes too": withCopies([]string{a}, []string{b, a}),
	} {
		got := ""
		c.crossCheckStorageNodes(func(_, text, _ string) { got = text })
		if got != want {
			t.Errorf("%+v: %q, want %q", c.Store, got, want)
		}
	}
}
