package event_test

import (
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"fengsui/capture/event"
)

func checkFind(t *testing.T, what string, e *event.Event) {
	t.Helper()
	want := map[event.Name]*event.Field{}
	for i := len(e.Fields()) - 1; i >= 0; i-- {
		want[e.Fields()[i].Name()] = &e.Fields()[i]
	}
	for name := range event.Name(event.Names()) {
		if got := e.Find(name); got != want[name] {
			t.Fatalf("%s, %d fields: %s is %v, want %v", what, len(e.Fields()), name, got, want[name])
		}
	}
}

func TestFindReturnsTheFirstFieldOfAName(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	randomName := func() event.Name { return event.Name(1 + random.IntN(event.Names()-1)) }
	var e, view event.Event
	for _, count := range []int{700, 0, 1, 30, 254, 255, 256, 30} {
		e.Reset("test", time.Time{})
		for i := range count {
			if i%7 == 0 {
				e.Str(e.Name("custom"), "text")
			} else {
				e.Uint(randomName(), uint64(i))
			}
		}
		checkFind(t, "as built", &e)
		checkFind(t, "a clone", e.Clone())

		var batch, decoded event.Batch
		batch.Add(&e)
		if err := decoded.Decode(batch.AppendBinary(nil)); err != nil {
			t.Fatal(err)
		}
		decoded.Event(0, &view)
		checkFind(t, "decoded", &view)
		if got, want := view.AppendJSON(nil), e.AppendJSON(nil); string(got) != string(want) {
			t.Fatalf("decoded as %s, want %s", got, want)
		}

		for range 100 {
			e.Remove(randomName())
		}
		checkFind(t, "after Remove", &e)
		e.RemoveReservedFields()
		checkFind(t, "after RemoveReservedFields", &e)
	}
}

func TestLookupFindsEveryNameAndNoOther(t *testing.T) {
	for name := event.Name(1); int(name) < event.Names(); name++ {
		text := name.String()
		if got, ok := event.Lookup(text); !ok || got != name {
			t.Errorf("%s: got %v, want %v", text, got, name)
		}
		// This has the same length and, unless it is short, the same hash.
		if got, ok := event.Lookup("#" + text[1:]); ok {
			t.Errorf("#%s: got %v, want no name", text[1:], got)
		}
	}
}

func TestAddWithoutKeepsTheOtherFields(t *testing.T) {
	addFields := func(e *event.Event, suffix string) {
		e.Str(e.Name("custom"+suffix), "text"+suffix)
		e.Addr(e.Name("address"+suffix), netip.MustParseAddr("fd00::"+suffix))
		e.Strs(e.Name("list"+suffix), []string{"a", ""})
		e.Uint(e.Name("number"+suffix), 1000)
	}
	var e, view event.Event
	addFields(&e, "1")
	e.Str(event.EventOriginal, "the original text")
	addFields(&e, "2")
	var with, without event.Batch
	with.AddWithout(&e, event.Message)
	without.AddWithout(&e, event.EventOriginal)

	with.Event(0, &view)
	if got, want := string(view.AppendJSON(nil)), string(e.AppendJSON(nil)); got != want {
		t.Errorf("without an absent field: got %s, want %s", got, want)
	}
	e.Remove(event.EventOriginal)
	without.Event(0, &view)
	if got, want := string(view.AppendJSON(nil)), string(e.AppendJSON(nil)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, want := with.Size()-without.Size(), len("the original text"); got <= want {
		t.Errorf("got %d bytes less, want more than %d", got, want)
	}
}
