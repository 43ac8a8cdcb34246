package issue

import (
	"fmt"
	"testing"

	"fengsui/cascade/wire"
)

func TestSessionsShareOneListingAndSeeOnlyChanges(t *testing.T) {
	top := newTree(t).places[province]
	issue := func(names ...string) {
		t.Helper()
		for _, name := range names {
			if _, err := top.publisher.Issue(t.Context(), Draft{
				Kind: "blocklist",
				Name: name,
				Body: []byte("198.51.100.7"),
			}); err != nil {
				t.Fatal(err)
			}
		}
	}
	var x index
	current := func() *listing {
		t.Helper()
		l, err := x.current(top.ledger.Handle)
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	names := func(list []*wire.StoredDocument) (text string) {
		for _, d := range list {
			text += fmt.Sprint(d.GetHeader().GetName(), d.GetHeader().GetVersion(), " ")
		}
		return text
	}
	issue("c", "a", "d")
	first := current()
	if current() != first {
		t.Error("the documents are read again though none was issued")
	}
	issue("d")
	second := current()
	issue("b", "a")
	third := current()
	for after, want := range map[uint64]string{
		0:               "a2 b1 c1 d2 ",
		first.revision:  "a2 b1 d2 ",
		second.revision: "a2 b1 ",
		third.revision:  "",
	} {
		if got := names(third.since(after)); got != want {
			t.Errorf("after revision %d: %q, want %q", after, got, want)
		}
	}
}
