package lwwstore_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

const day = 24 * time.Hour

var seenKind = lwwstore.Options{Name: "seen", ReplicateUp: true, MaxKeysPerOrigin: 100_000, TTL: 8 * day}

// seen is an evicting collection whose values name their worth.
func seen(s *lwwstore.Store, limit int) *lwwstore.Collection[string] {
	c := lwwstore.NewCollection[string](s, seenKind)
	c.Evict(limit, func(it lwwstore.Item[string]) lwwstore.Priority {
		return map[string]lwwstore.Priority{
			"established": lwwstore.Established,
			"referenced":  lwwstore.Referenced,
		}[it.Value]
	})
	return c
}

func fill(t *testing.T, c *lwwstore.Collection[string], prefix string, n int, value string) error {
	t.Helper()
	batch := map[string]string{}
	for i := range n {
		batch[fmt.Sprintf("%s%03d", prefix, i)] = value
	}
	return c.PutAll(batch)
}

func keysOf(t *testing.T, c *lwwstore.Collection[string], prefix string) (keys []string) {
	t.Helper()
	must(t, c.Each("", prefix, func(it lwwstore.Item[string]) bool { keys = append(keys, it.Key); return true }))
	return keys
}

func limited(t *testing.T, site identity.Site, own, below int64) (*lwwstore.Store, string) {
	path := filepath.Join(t.TempDir(), "shelves.db")
	return lwwstoretest.Open(t, lwwstore.Config{Site: site, Path: path, Bytes: own, BytesBelow: below}), path
}

func TestEvictionTakesTheLeastWorthFirst(t *testing.T) {
	c := seen(lwwstoretest.New(t, "440106"), 100)
	watched := map[string]bool{}
	must(t, c.Watch(func(it lwwstore.Item[string]) {
		if watched[it.Key] = true; it.Deleted {
			delete(watched, it.Key)
		}
	}))
	must(t, fill(t, c, "r", 10, "referenced"), fill(t, c, "e", 20, "established"))
	must(t, fill(t, c, "a", 60, "transient"), fill(t, c, "b", 500, "transient"))
	if got := keysOf(t, c, ""); len(got) != 75 || got[0] != "b455" || len(keysOf(t, c, "e")) != 20 ||
		len(watched) != 75 || c.Evicted() != 515 {
		t.Fatalf("after a flood: %v; %d watched, %d evicted", got, len(watched), c.Evicted())
	}
	must(t, fill(t, c, "f", 100, "established"))
	if got := keysOf(t, c, ""); len(got) != 75 || got[0] != "f035" || len(keysOf(t, c, "r")) != 10 {
		t.Fatalf("with too many established: %v", got)
	}
	must(t, fill(t, c, "s", 200, "referenced"), fill(t, c, "t", 1, "referenced"))
	if c.Len() != 211 {
		t.Errorf("%d items, want the 211 referenced", c.Len())
	}
	must(t, fill(t, c, "u", 20, "transient"))
	if c.Len() != 211 {
		t.Errorf("%d items after another flood, want 211", c.Len())
	}
}

// Nodes write, lose their links and have different limits. A store without Evict stands for one that only follows.
func TestEvictionConverges(t *testing.T) {
	for seed := range uint64(3) {
		synctest.Test(t, func(t *testing.T) {
			n1, n2, city := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440100")
			writers, above := []*lwwstore.Collection[string]{seen(n1, 40), seen(n2, 60)},
				lwwstore.NewCollection[string](city, seenKind)
			must(t, fill(t, writers[0], "r", 5, "referenced"))
			links := []interface {
				Cut()
				Mend()
			}{lwwstoretest.Join(t, n1, n2), lwwstoretest.Join(t, n2, n1), lwwstoretest.Join(t, n2, city)}
			pass(time.Second)
			chance := rand.New(rand.NewPCG(seed, 1))
			for i := range 30 {
				if link := links[chance.IntN(3)]; chance.IntN(2) == 0 {
					link.Cut()
				} else {
					link.Mend()
				}
				must(t, fill(t, writers[chance.IntN(2)], fmt.Sprint("t", i%20, "-"), 1+chance.IntN(20), "transient"))
				pass(time.Duration(1+chance.IntN(20)) * time.Second)
			}
			for _, link := range links {
				link.Mend()
			}
			pass(5 * time.Minute)
			want := keysOf(t, writers[0], "")
			if len(want) > 100 || len(keysOf(t, writers[0], "r")) != 5 ||
				!slices.Equal(keysOf(t, writers[1], ""), want) || !slices.Equal(keysOf(t, above, ""), want) {
				t.Errorf("seed %d:\nn1   %v\nn2   %v\ncity %v", seed, want, keysOf(t, writers[1], ""),
					keysOf(t, above, ""))
			}
		})
	}
}

// A peer may keep what is evicted here, and send it all again to a node that it takes for new.
func TestWhatIsGoneDoesNotComeBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := lwwstoretest.New(t, "440106")
		c, began := seen(store, 8), time.Now()
		must(t, bring(t, store, "440106", began.Add(-9*day).UnixNano(), `"expired"`, "seen/440106/old"))
		holds(t, c, "")
		must(t, fill(t, c, "a", 8, "transient"))
		must(t, bring(t, store, "440106", began.UnixNano(), `"evicted"`, "seen/440106/a000"))
		holds(t, c,
			"440106/a002=transient 440106/a003=transient 440106/a004=transient 440106/a005=transient 440106/a006=transient 440106/a007=transient")
		must(t, c.Put("a000", "seen again"))
		if c.Len() != 7 || store.LastRefusal() != "" {
			t.Errorf("%d items, trouble %q", c.Len(), store.LastRefusal())
		}
	})
}

func TestACutoffIsBelievedOnlyOfItsOwnSiteAndThePast(t *testing.T) {
	city := lwwstoretest.New(t, "440100")
	c, now := seen(city, 100), time.Now()
	must(t, c.Put("own", "1"), bring(t, city, "440106", 5, `"1"`, "seen/440106/a"),
		bring(t, city, "440111", 5, `"1"`, "seen/440111/a"))
	must(t, bring(t, city, "440106", now.Add(time.Minute).UnixNano(), "true", "cutoffs/440100/seen",
		"cutoffs/440111/seen"))
	must(t, bring(t, city, "440106", now.Add(day).UnixNano(), "true", "cutoffs/440106/seen"))
	holds(t, c, "440100/own=1 440106/a=1 440111/a=1")
	must(t, bring(t, city, "440106", 5, "true", "cutoffs/440106/seen"))
	holds(t, c, "440100/own=1 440111/a=1")
}

func TestItemsExpireTogetherUnlessReferenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n1, late, city := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440100")
		kind := seenKind
		kind.TTL = 8 * time.Hour
		var all []*lwwstore.Collection[string]
		for _, s := range []*lwwstore.Store{n1, late, city} {
			all = append(all, lwwstore.NewCollection[string](s, kind))
		}
		all[0].Evict(100, func(it lwwstore.Item[string]) lwwstore.Priority {
			return map[string]lwwstore.Priority{"a": lwwstore.Established, "b": lwwstore.Referenced}[it.Key]
		})
		must(t, all[0].PutAll(map[string]string{"a": "1", "b": "2"}))
		line := lwwstoretest.Join(t, n1, late)
		line.Cut()
		lwwstoretest.Join(t, late, n1)
		lwwstoretest.Join(t, n1, city)
		lwwstoretest.Join(t, city, lwwstoretest.New(t, "440100")) // makes the city sweep
		pass(5 * time.Hour)
		line.Mend()
		pass(time.Hour)
		holds(t, all[1], "440106/a=1 440106/b=2")
		for _, wait := range []time.Duration{4 * time.Hour, 10 * time.Hour} {
			pass(wait)
			for _, c := range all {
				holds(t, c, "440106/b=2")
			}
		}
	})
}

func TestAPeriodChangesWhileTheStoreRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		county, city := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440100")
		var period atomic.Int64
		period.Store(int64(100 * time.Hour))
		kind := seenKind
		kind.TTL = 16 * time.Hour
		kind.Period = func() time.Duration { return time.Duration(period.Load()) }
		below := lwwstore.NewCollection[string](county, kind)
		kind.Period = func() time.Duration { return time.Hour }
		above := lwwstore.NewCollection[string](city, kind)
		below.Evict(100, func(it lwwstore.Item[string]) lwwstore.Priority {
			return map[string]lwwstore.Priority{"a": lwwstore.Established, "b": lwwstore.Referenced}[it.Key]
		})
		must(t, below.PutAll(map[string]string{"a": "1", "b": "2"}))
		lwwstoretest.Join(t, county, city)
		// A store sweeps only while it replicates within its site.
		lwwstoretest.Join(t, county, lwwstoretest.New(t, "440106"))
		lwwstoretest.Join(t, city, lwwstoretest.New(t, "440100"))
		pass(10 * time.Hour)
		holds(t, above, "440106/a=1 440106/b=2")
		pass(30 * time.Hour)
		holds(t, below, "440106/a=1 440106/b=2")
		holds(t, above, "440106/b=2")
		period.Store(int64(8 * time.Hour))
		pass(2 * time.Hour)
		holds(t, below, "440106/b=2")
	})
}

func TestTheFileStaysFlat(t *testing.T) {
	const limit = 3 << 20
	store, path := limited(t, "440106", limit, 0)
	c := seen(store, 100_000)
	var sizes []int64
	for i := range 45 {
		must(t, fill(t, c, fmt.Sprint("10.", i, "."), 100, strings.Repeat("x", 60)))
		info, err := os.Stat(path)
		must(t, err)
		sizes = append(sizes, info.Size())
	}
	if c.Evicted() < 3500 || sizes[44] != sizes[20] || sizes[44] > limit {
		t.Errorf("%d evicted; sizes %v", c.Evicted(), sizes)
	}
}

func TestOneLargeWriteDoesNotFillTheStore(t *testing.T) {
	store, _ := limited(t, "440106", 1<<20, 0)
	c := seen(store, 100_000)
	must(t, fill(t, c, "a", 3000, "transient"))
	if _, refused := store.OwnUsage(); refused > 0 || c.Len()+int64(c.Evicted()) != 3000 {
		t.Errorf("%d refused, %d held, %d evicted", refused, c.Len(), c.Evicted())
	}
}

func TestTheStoreHasALimitInBytes(t *testing.T) {
	const limit = 1 << 20
	store, path := limited(t, "440100", limit, 10_000)
	c := scores(store)
	var err error
	for i := 0; err == nil && i < 100; i++ {
		err = fill(t, c, fmt.Sprint("10.", i, "."), 500, "1")
	}
	used, refused := store.OwnUsage()
	if !errors.Is(err, lwwstore.ErrFull) || used > limit || used < limit*99/100 || refused == 0 {
		t.Fatalf("%v with %d bytes and %d refused", err, used, refused)
	}
	must(t, c.Put("10.0.000", "2"), bring(t, store, "440100", 1, `"of another node"`, "scores/440100/a"))
	for i := range 30 {
		must(t, bring(t, store, "440106", 1, `"1"`, fmt.Sprint("scores/440106/", i)))
	}
	below, refusedBelow := store.LowerSitesUsage()
	if below > 10_000 || below == 0 || refusedBelow == 0 || len(keysOf(t, c, "a")) != 1 {
		t.Errorf("below: %d bytes, %d refused", below, refusedBelow)
	}
	used, _ = store.OwnUsage()
	must(t, c.Delete("10.0.001", "10.0.002", "10.0.003", "10.0.004"), c.Put("new", "1"))
	if after, _ := store.OwnUsage(); after >= used {
		t.Errorf("deleting took the store from %d to %d bytes", used, after)
	}
	used, _ = store.OwnUsage()
	must(t, store.Close())
	store = lwwstoretest.OpenPath(t, "440100", path)
	again, _ := store.OwnUsage()
	if againBelow, _ := store.LowerSitesUsage(); again != used || againBelow != below {
		t.Errorf("opened again it has %d and %d bytes, before %d and %d", again, againBelow, used, below)
	}
}
