package lwwstore_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func TestWatchOtherSitesLeavesOutOwnItems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		county, city := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440100")
		lwwstoretest.Join(t, county, city)
		putAtBoth := func(key string) {
			must(t, scores(county).Put(key, "county"), scores(city).Put(key, "city"))
			pass(time.Second)
		}
		putAtBoth("before")
		var seen []string
		must(t, scores(city).WatchOtherSites(func(item lwwstore.Item[string]) {
			seen = append(seen, item.Key+"="+item.Value)
		}))
		putAtBoth("after")
		if want := []string{"before=county", "after=county"}; !slices.Equal(seen, want) {
			t.Errorf("the city sees %v, want %v", seen, want)
		}
	})
}

func TestAWatcherThatStartsAmidWritesSeesEachValueOnceAndEndsWithTheNewest(t *testing.T) {
	const items = 2000
	c := lwwstore.NewCollection[string](lwwstoretest.New(t, "440106"), seenKind)
	want := map[string]string{}
	for i := range items {
		want[fmt.Sprint("k", i)] = "old"
	}
	must(t, c.PutAll(want))
	isWatching := make(chan struct{})
	var writer sync.WaitGroup
	writer.Go(func() {
		<-isWatching
		for i := items - 1; i >= 0; i -= 40 {
			changed, deleted := fmt.Sprint("k", i), fmt.Sprint("k", i-1)
			if err := errors.Join(c.Put(changed, "new"), c.Delete(deleted)); err != nil {
				t.Error(err)
			}
			want[changed] = "new"
			delete(want, deleted)
		}
	})
	startWriter := sync.OnceFunc(func() { close(isWatching) })
	got := map[string]string{}
	must(t, c.Watch(func(item lwwstore.Item[string]) {
		startWriter()
		if item.Deleted {
			delete(got, item.Key)
			return
		}
		if got[item.Key] == item.Value {
			t.Errorf("%s=%s was passed twice", item.Key, item.Value)
		}
		got[item.Key] = item.Value
	}))
	writer.Wait()
	if !maps.Equal(got, want) {
		t.Errorf("the watcher has %d items, and they differ from the %d stored", len(got), len(want))
	}
}

func TestEachWatcherOfALargeWriteGetsItsOwnCopy(t *testing.T) {
	c := lwwstore.NewCollection[[]int](lwwstoretest.New(t, "440106"), seenKind)
	var sums [2]int
	for i := range sums {
		must(t, c.Watch(func(item lwwstore.Item[[]int]) {
			sums[i] += item.Value[0]
			item.Value[0] = 0
		}))
	}
	values := map[string][]int{}
	for i := range 100 {
		values[fmt.Sprint(i)] = []int{i}
	}
	must(t, c.PutAll(values))
	if want := [2]int{4950, 4950}; sums != want || values["7"][0] != 7 {
		t.Errorf("got the sums %v and the writer's value %v, want %v and 7", sums, values["7"], want)
	}
}
