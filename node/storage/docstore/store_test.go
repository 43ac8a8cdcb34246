package docstore_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

type card struct {
	docstore.Head
	Text string
}

func version(id string, v uint32) *card {
	return &card{docstore.Head{ID: id, Version: v}, fmt.Sprint("after ", v)}
}

func TestTable(t *testing.T) {
	const a, b = `{"d":"x","most":2,"id":"a","sealed":"AA=="}`, `{"d":"x","most":2,"id":"b","sealed":"AA=="}`
	steps := []struct {
		writes string
		taken  bool
	}{
		{a + "," + a, false},
		{a, true},
		{b + "," + a, false},
		{b, true},
		{`{"d":"x","id":"a","from":1}`, true},
		{`{"d":"x","id":"a"}`, false},
		{`{}`, false},
		{`7`, false},
	}
	var list []ledger.Command
	for i, s := range steps {
		list = append(list, ledger.Command{
			Kind:    docstore.KindChange,
			Version: 1,
			At:      time.Unix(1_800_000_000, 0),
			ID:      [16]byte{1, byte(i)},
			Body:    []byte(`{"writes":[` + s.writes + `]}`),
		})
	}
	for i, r := range fsmtest.RoundTrip(t,
		fsm.Spec{Name: "cabinet", Kinds: docstore.Kinds(), Table: docstore.NewTable()}, list...) {
		if (r.Err == nil) != steps[i].taken {
			t.Errorf("%s: %v", steps[i].writes, r.Err)
		}
	}
}

func TestTheSecondOfTwoEditorsIsTold(t *testing.T) {
	s := docstoretest.New(t)
	d := docstore.Open[*card](s, "cards", 1)
	for i, step := range []struct {
		card *card
		want error
	}{
		{version("a", 0), nil},
		{version("a", 1), nil},
		{version("a", 1), docstore.ErrChanged},
		{version("b", 0), docstore.ErrFull},
	} {
		if err := s.Commit(t.Context(), "", "", d.Put(step.card)); !errors.Is(err, step.want) {
			t.Errorf("step %d: %v", i, err)
		}
	}
	if got, err := d.Get("a"); err != nil || got.Version != 2 || got.Text != "after 1" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestAReaderWhoMissedMoreRemovalsThanAreRememberedBeginsAnew(t *testing.T) {
	s := docstoretest.New(t)
	d := docstore.Open[*card](s, "cards", 3000)
	var put, remove []docstore.Change
	for i := range 2010 {
		put, remove = append(put, d.Put(version(fmt.Sprint(i), 0))), append(remove, d.Remove(version(fmt.Sprint(i), 1)))
	}
	for _, step := range []struct {
		changes []docstore.Change
		left    int
	}{{put, 2010}, {remove[:2], 2008}, {remove[3:], 1}, {put[:1], 2}} {
		if err := s.Commit(t.Context(), "", "", step.changes...); err != nil {
			t.Fatal(err)
		}
		if all, err := d.All(); err != nil || len(all) != step.left {
			t.Fatalf("%d cards, want %d: %v", len(all), step.left, err)
		}
	}
}

func TestLenFollowsPutsAndRemovals(t *testing.T) {
	s := docstoretest.New(t)
	cards := docstore.Open[*card](s, "cards", 10)
	if err := s.Commit(t.Context(), "", "", cards.Put(version("a", 0)),
		cards.Put(version("b", 0))); err != nil || cards.Len() != 2 {
		t.Fatalf("%d documents: %v", cards.Len(), err)
	}
	if err := s.Commit(t.Context(), "", "", cards.Put(version("a", 1)),
		cards.Remove(version("b", 1))); err != nil || cards.Len() != 1 {
		t.Errorf("%d documents: %v", cards.Len(), err)
	}
}

func TestLoadReadsOneDocument(t *testing.T) {
	s := docstoretest.New(t)
	d := docstore.Open[*card](s, "cards", 2)
	if err := s.Commit(t.Context(), "card a", "add", d.Put(version("a", 0))); err != nil {
		t.Fatal(err)
	}
	if got, err := d.Load("a"); err != nil || got.Version != 1 || got.Text != "after 0" {
		t.Errorf("Load(a) = %+v, %v, want the first version", got, err)
	}
	if got, err := d.Load("b"); got != nil || !errors.Is(err, docstore.ErrUnknown) {
		t.Errorf("Load(b) = %+v, %v, want ErrUnknown", got, err)
	}
}
