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
	if now, r := with("a:1").Reload(with("a:1", "b:1"), time.Now()); len(now.Store.Nodes) != 2 || !slices.Equal(r.Applied, []string{"store.nodes"}) {
		t.Errorf("one more: %v, %+v", now.Store.Nodes, r)
	}
	for _, change := range [][2]*Config{{with(), with("a:1")}, {with("a:1"), with()}} {
		if now, r := change[0].Reload(change[1], time.Now()); !slices.Equal(now.Store.Nodes, change[0].Store.Nodes) || !slices.Equal(r.Restart, []string{"store.nodes"}) {
			t.Errorf("another kind of store: %v, %+v", now.Store.Nodes, r)
		}
	}
}
