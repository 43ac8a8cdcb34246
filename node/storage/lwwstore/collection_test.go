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
