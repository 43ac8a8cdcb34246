package dispatch

import (
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"

	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func TestTestsThatStartTogetherKeepToTheLimit(t *testing.T) {
	docs := docstoretest.New(t)
	county := directorytest.County(t, docs)
	rows := []string{"id,name"}
	for i := range 2 * testsMax {
		rows = append(rows, fmt.Sprintf("p%d,联络员%d", i, i))
	}
	if done, err := county.Persons.Import(t.Context(), directorytest.Rows(rows...), false); err != nil || done.Bad > 0 {
		t.Fatal(done.Faults, err)
	}
	people := county.View
	o := &Service{Duty: duty.New(docs, people)}
	o.Notifier = notify.New(notify.Config{
		Docs:    docs,
		People:  people,
		Duty:    o.Duty,
		Members: func() map[string][]string { return nil },
		Logger:  slog.New(slog.DiscardHandler),
	})
	var sent atomic.Int32
	var callers sync.WaitGroup
	for i := range 2 * testsMax {
		callers.Go(func() {
			if _, err := o.SendTest(t.Context(),
				"admin", TestRequest{To: []notify.Address{{Person: fmt.Sprint("p", i)}}}); err == nil {
				sent.Add(1)
			} else if !errors.Is(err, docstore.ErrFull) {
				t.Error(err)
			}
		})
	}
	if callers.Wait(); sent.Load() != testsMax {
		t.Errorf("%d tests were sent, want %d", sent.Load(), testsMax)
	}
}
