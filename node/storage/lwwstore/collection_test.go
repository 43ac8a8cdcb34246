package lwwstore_test

import (
	"fmt"
	"maps"
	"testing"

	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestGetAllLeavesOutWhatIsAbsentOrDeleted(t *testing.T) {
	c := lwwstore.NewCollection[string](lwwstoretest.New(t, "440106"), seenKind)
	var keys []string
	want := map[string]string{}
	for i := range 3000 {
		key := fmt.Sprint("k", i)
		if keys = append(keys, key); i%3 != 0 {
			want[key] = fmt.Sprint(i)
		}
	}
	if got, err := c.GetAll("440106", keys); err != nil || len(got) != 0 {
		t.Fatalf("an empty store has %d values, error %v", len(got), err)
	}
	must(t, c.PutAll(want), c.Delete("k1"))
	delete(want, "k1")
	if got, err := c.GetAll("440106", keys); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %d values, want %d; error %v", len(got), len(want), err)
	}
	if got, err := c.GetAll("440111", keys); err != nil || len(got) != 0 {
		t.Errorf("another site has %d values, error %v", len(got), err)
	}
}

func TestHasItemsIgnoresDeletedItemsAndOtherCollections(t *testing.T) {
	store := lwwstoretest.New(t, "440106")
	machines := lwwstore.NewCollection[string](store, lwwstore.Options{Name: "machines"})
	check := func(when string, want bool) {
		t.Helper()
		if got, err := store.HasItems("machines"); err != nil || got != want {
			t.Errorf("%s: got %t and %v, want %t", when, got, err, want)
		}
	}
	check("in an empty store", false)
	must(t, lwwstore.NewCollection[string](store, lwwstore.Options{Name: "machines below"}).Put("a", "1"))
	check("beside another collection", false)
	must(t, machines.Put("a", "1"))
	check("with an item", true)
	must(t, machines.Delete("a"))
	check("after its deletion", false)
}
