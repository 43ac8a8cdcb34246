package config

import (
	"slices"
	"testing"

	"fengsui/capture/logs/transports"
)

// The readers of lists call the key's check for each item.
func TestEveryListHasACheck(t *testing.T) {
	checkLists(t, namedKeys())
	checkLists(t, sourceKeys())
	checkLists(t, zoneKeys())
}

func checkLists[T any](t *testing.T, keys []key[T]) {
	t.Helper()
	for _, k := range keys {
		if _, isList := k.field(new(T)).(*[]string); isList && k.check == nil {
			t.Errorf("%s has no check", k.path)
		}
	}
}

func TestStoreAdoptIsRead(t *testing.T) {
	cfg, err := Parse("f.yaml", "/", []byte(minimal+"store: {adopt: [n2]}\n"), transports.All())
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(cfg.Store.Adopt, []string{"n2"}) {
		t.Errorf("store.adopt is %q", cfg.Store.Adopt)
	}
}
