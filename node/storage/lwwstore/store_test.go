package lwwstore_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/s2"

	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

func scores(s *lwwstore.Store) *lwwstore.Collection[string] {
	return lwwstore.NewCollection[string](s, lwwstore.Options{Name: "scores", ReplicateUp: true})
}

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func holds(t *testing.T, s *lwwstore.Collection[string], want string) {
	t.Helper()
	var got []string
	must(t, s.Each("", "", func(it lwwstore.Item[string]) bool {
		got = append(got, fmt.Sprintf("%s/%s=%s", it.Origin, it.Key, it.Value))
		return true
	}))
	if strings.Join(got, " ") != want {
		t.Errorf("the shelf holds %q, want %q", got, want)
	}
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func TestTheNewestStateClimbsAfterACut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		county, city, province := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440100"),
			lwwstoretest.New(t, "440000")
		line := lwwstoretest.Join(t, county, city) // the city does not know the shelf: it is an older version
		lwwstoretest.Join(t, city, province)
		private := lwwstore.Options{Name: "private"}
		must(t, scores(county).PutAll(map[string]string{"a": "1", "b": "2"}),
			lwwstore.NewCollection[string](county, private).Put("c", "3"))
		pass(time.Second)
		holds(t, scores(province), "440106/a=1 440106/b=2")
		holds(t, lwwstore.NewCollection[string](city, private), "")

		line.Cut()
		before, _ := line.Carried()
		for i := range 20 {
			must(t, scores(county).Put("a", fmt.Sprint(i)))
		}
		must(t, scores(county).Delete("b"))
		line.Mend()
		pass(time.Minute)
		holds(t, scores(province), "440106/a=19")
		if after, _ := line.Carried(); after-before > 120 {
			t.Errorf("two keys took %d bytes", after-before)
		}
	})
}

func TestNodesOfASiteAgreeAndANewDiskIsFilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		one, two, fresh := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440106")
		must(t, scores(one).Put("same moment", "x"), scores(two).Put("same moment", "y"), scores(two).Put("later", "z"))
		pass(time.Second)
		must(t, scores(one).Put("later", "a"))
		line := lwwstoretest.Join(t, one, two)
		lwwstoretest.Join(t, two, one)
		pass(time.Second)
		holds(t, scores(one), "440106/later=a 440106/same moment=y")
		holds(t, scores(two), "440106/later=a 440106/same moment=y")

		many := map[string]string{}
		for i := range 2100 {
			many[fmt.Sprint("k", i)] = "v"
		}
		must(t, scores(one).PutAll(many))
		pass(time.Second)
		line.SetServe(func(ctx context.Context, c net.Conn) error {
			return fresh.Serve(ctx, c, identity.Peer{Site: "440106"})
		})
		line.Drop()
		pass(time.Minute)
		count := 0
		must(t, scores(fresh).Each("440106", "k", func(lwwstore.Item[string]) bool { count++; return true }))
		if count != len(many) {
			t.Errorf("the new disk has %d of %d", count, len(many))
		}
	})
}

func TestAChildSpeaksForItselfAndBreaksNoList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		city := lwwstoretest.New(t, "440100")
		private := lwwstore.NewCollection[string](city, lwwstore.Options{Name: "private"})
		for _, claims := range []identity.Site{"440111", "440100", "440106"} {
			liar := lwwstoretest.New(t, claims)
			lwwstoretest.Join(t, liar, city).SetServe(func(ctx context.Context, c net.Conn) error {
				return city.Serve(ctx, c, identity.Peer{Site: "440106"})
			})
			must(t, lwwstore.NewCollection[any](liar,
				lwwstore.Options{
					Name:        "scores",
					ReplicateUp: true,
				}).PutAll(map[string]any{"a": 7, "b": "fine", "c": nil}))
			must(t, lwwstore.NewCollection[string](liar, lwwstore.Options{Name: "private", ReplicateUp: true}).Put("a",
				"planted"))
			pass(time.Second)
		}
		holds(t, scores(city), "440106/b=fine")
		holds(t, private, "")
		if city.Refused() != 9 || city.Unreadable() != 1 || city.LastRefusal() == "" {
			t.Errorf("refused %d, unread %d, trouble %q", city.Refused(), city.Unreadable(), city.LastRefusal())
		}
	})
}

func TestAShelfHasBoundsInNumberAndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := lwwstoretest.New(t, "440106")
		lwwstoretest.Join(t, store, lwwstoretest.New(t, "440106"))
		s := lwwstore.NewCollection[string](store, lwwstore.Options{
			Name:             "few",
			MaxKeysPerOrigin: 2,
			TTL:              90 * time.Minute,
		})
		must(t, s.Put("a", "1"))
		told := ""
		must(t, s.Watch(func(it lwwstore.Item[string]) { told += fmt.Sprint(it.Key, it.Value, " ") }))
		if err := s.PutAll(map[string]string{"b": "1", "c": "1"}); !errors.Is(err, lwwstore.ErrFull) {
			t.Errorf("a third key: %v", err)
		}
		pass(time.Hour)
		must(t, s.Put("b", "2"))
		pass(time.Hour + time.Minute)
		must(t, s.Put("c", "3"))
		holds(t, s, "440106/b=2 440106/c=3")
		if told != "a1 b1 b2 a c3 " {
			t.Errorf("the watcher heard %q", told)
		}
	})
}

func TestTheFileIsSealedAndDamageStopsNoNode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "shelves.db")
	store := lwwstoretest.OpenPath(t, "440106", path)
	must(t, scores(store).Put("confidential/a", "confidential"), store.Close())
	if b, err := os.ReadFile(path); err != nil || bytes.Contains(b, []byte("confidential")) {
		t.Errorf("key or value lies in clear, or %v", err)
	}
	store = lwwstoretest.OpenPath(t, "440106", path)
	holds(t, scores(store), "440106/confidential/a=confidential")
	must(t, store.Close(), os.WriteFile(path, make([]byte, 1<<16), 0o600))
	holds(t, scores(lwwstoretest.OpenPath(t, "440106", path)), "")
}

// recording is a peer that says what it has to say and hears nothing.
type recording struct {
	net.Conn
	said io.Reader
}

func (r recording) Read(b []byte) (int, error) { return r.said.Read(b) }
func (recording) Write(b []byte) (int, error)  { return len(b), nil }
func (recording) Close() error                 { return nil }

// bring is a session of one page, made by hand: one value for places that are written shelf/origin/key.
func bring(t *testing.T, to *lwwstore.Store, from identity.Site, at int64, value string, places ...string) error {
	order, packed := binary.BigEndian, s2.Encode(nil, []byte(value))
	said := order.AppendUint64(openSession(), 0)
	said = order.AppendUint16(said, uint16(len(places)))
	for _, p := range places {
		said = order.AppendUint32(append(order.AppendUint64(said, uint64(at)), 1), uint32(len(p)))
		said = append(append(order.AppendUint32(said, uint32(len(packed))), strings.ReplaceAll(p, "/", "\x00")...),
			packed...)
	}
	said = append(said, make([]byte, 2+len(places))...) // no chains, and an empty proof for each entry
	return to.Serve(t.Context(), recording{said: bytes.NewReader(said)}, identity.Peer{Site: from})
}

// openSession returns the ID of a sender's file, and its opening page.
func openSession() []byte {
	said := binary.BigEndian.AppendUint64(make([]byte, 16), math.MaxUint64)
	return append(said, 0, 0)
}

func TestASenderThatAnnouncesNoProofsIsRefused(t *testing.T) {
	firstPage := make([]byte, 16+8+2)
	err := lwwstoretest.New(t, "440100").Serve(t.Context(), recording{said: bytes.NewReader(firstPage)}, identity.Peer{Site: "440106"})
	if err == nil || !strings.Contains(err.Error(), "without their signatures") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestACountyTakesOnlyItsOwnRoom(t *testing.T) {
	city, heavy := lwwstoretest.New(t, "440100"), "["+strings.Repeat("{},", 1_000_000)+"{}]"
	for form, want := range map[string]uint64{"evidence/440106/%d": 7, "evidence/4401061%d/a": 2} {
		before := city.Refused()
		for i := range 10 {
			must(t, bring(t, city, "440106", 1, heavy, fmt.Sprintf(form, i)))
		}
		if got := city.Refused() - before; got != want {
			t.Errorf("%s: %d of 10 were refused, want %d", form, got, want)
		}
	}
	must(t, bring(t, city, "440106", 1, `"1"`, "scores/440106/a"),
		bring(t, city, "440111", 1, `"2"`, "scores/44011101/a"))
	holds(t, scores(city), "440106/a=1 44011101/a=2")
	if bring(t, city, "440106", 1, heavy, "a/440106/a", "a/440106/b", "a/440106/c") == nil {
		t.Error("a page may unpack to any size")
	}
}

func TestValuesThatPackWellClimbInSeveralPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		county, city, long := lwwstoretest.New(t, "440106"), lwwstoretest.New(t, "440100"), strings.Repeat("{", 2<<20)
		must(t, scores(county).PutAll(map[string]string{"a": long, "b": long, "c": "last"}))
		lwwstoretest.Join(t, county, city)
		pass(time.Second)
		if _, found, err := scores(city).Get("440106", "c"); !found || city.Refused() > 0 {
			t.Errorf("arrived: %v, %v; %s", found, err, city.LastRefusal())
		}
	})
}

func TestADateInTheFutureHoldsNoKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		city := lwwstoretest.New(t, "440100")
		must(t, bring(t, city, "440106", math.MaxInt64, `"thief"`, "scores/440106/a"))
		pass(time.Second)
		must(t, bring(t, city, "440106", time.Now().UnixNano(), `"owner"`, "scores/440106/a"))
		holds(t, scores(city), "440106/a=owner")
		must(t, bring(t, city, "440106", time.Now().AddDate(1, 0, 0).UnixNano(), `"fast"`, "scores/440106/a"))
		holds(t, scores(city), "440106/a=fast")
	})
}

func TestWhatCannotBeShownAgainIsNotRead(t *testing.T) {
	city := lwwstoretest.New(t, "440100")
	must(t, bring(t, city, "440106", 1, `"2026-01-01T00:00:00+24:00"`, "scores/440106/a"))
	if at, found, err := lwwstore.NewCollection[time.Time](city,
		lwwstore.Options{Name: "scores", ReplicateUp: true}).Get("440106", "a"); found || err != nil {
		_, unfit := at.MarshalJSON()
		t.Errorf("got %v, %v; a list with it gives: %v", at, err, unfit)
	}
}

func TestAFormerParentSpeaksNoMore(t *testing.T) {
	var tree topology.Lineage
	tree.Set(&topology.Document{
		Top:    "440000",
		Places: map[identity.Site]topology.Place{"440106": {Parent: "440300", Past: []identity.Site{"440100"}}},
	})
	sealer, err := gmcrypto.NewSealer(make([]byte, 16))
	must(t, err)
	province, err := lwwstore.Open(lwwstore.Config{
		Site:   "440000",
		Path:   filepath.Join(t.TempDir(), "shelves.db"),
		Sealer: sealer,
		Tree:   &tree,
	})
	must(t, err)
	must(t, bring(t, province, "440300", 1, `"new"`, "scores/440106/a"),
		bring(t, province, "440100", 2, `"former"`, "scores/440106/a"))
	holds(t, scores(province), "440106/a=new")
	must(t, province.Close())
}

func FuzzServe(f *testing.F) {
	f.Add(append(openSession(), "00000001\x00\x01"+"00000001\x01\x00\x00\x00\x0f\x00\x00\x00\x05"+
		"scores\x00440106\x00a"+"\x03\x08\"x\""+"\x00\x00\x00"...))
	city := lwwstoretest.New(f, "440100")
	f.Fuzz(func(t *testing.T, said []byte) {
		_ = city.Serve(t.Context(), recording{said: bytes.NewReader(said)}, identity.Peer{Site: "440106"})
		must(t, scores(city).Each("", "", func(it lwwstore.Item[string]) bool {
			if !identity.Site("440106").Contains(it.Origin) {
				t.Errorf("the county has written for %q", it.Origin)
			}
			return true
		}))
	})
}
