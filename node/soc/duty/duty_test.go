package duty

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func officers(start string, persons ...string) Shift {
	return Shift{Name: start, Start: start, Assignments: []Assignment{{Officer, persons}}}
}

func TestWhoIsOnDuty(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // it is 2000-01-01 08:00 in Beijing
		s, ctx := docstoretest.New(t), t.Context()
		people := directorytest.County(t, s)
		b := New(s, people.View)
		expect := func(want string) {
			t.Helper()
			got := ""
			for _, w := range sure(b.Watches(timeAt("2000-01-01", "03:00"), timeAt("2000-01-02", "21:00"))) {
				got += fmt.Sprintf("%s-%s %s|", w.Start.Format("02.15"), w.End.Format("15"), w.Holder(Officer))
			}
			if got != want {
				t.Errorf("got  %s\nwant %s", got, want)
			}
		}
		expect("")
		sure(0, b.SetRoster(ctx, Roster{
			From:   "1999-12-31",
			Shifts: []Shift{officers("20:00", "罗文斌", ""), officers("08:00", "lin", "陈志远")},
		}))
		expect("31.20-08 luo|01.08-20 chen|01.20-08 |02.08-20 lin|02.20-08 luo|")

		sure(0, b.Swap(ctx, Swap{timeAt("2000-01-02", "01:00"), Officer, "周建民"}))
		for _, id := range []string{"luo", "lin"} { // one has a deputy, one has none
			p := *sure(people.View()).Person(id)
			p.AwayUntil = timeAt("2000-01-05", "00:00")
			sure(people.Persons.Save(ctx, p))
		}
		expect("31.20-08 luo|01.08-20 chen|01.20-08 zhou|02.08-20 |02.20-08 zheng|")

		sure(0, b.SetRoster(ctx, Roster{From: "2000-01-02", Shifts: []Shift{officers("09:00", "chen")}}))
		expect("31.20-08 luo|01.08-20 chen|01.20-09 zhou|02.09-09 chen|")

		for what, err := range map[string]error{
			"a swap of the past":   b.Swap(ctx, Swap{timeAt("2000-01-01", "01:00"), Officer, "chen"}),
			"a post there is not":  b.Swap(ctx, Swap{time.Now(), Leader, "chen"}),
			"a roster of the past": b.SetRoster(ctx, Roster{From: "1999-12-31", Shifts: []Shift{officers("08:00")}}),
			"a stranger": b.SetRoster(ctx, Roster{
				From:   "2000-02-01",
				Shifts: []Shift{officers("08:00", "nobody")},
			}),
			"no time": b.SetRoster(ctx, Roster{From: "2000-02-01", Shifts: []Shift{officers("25:00")}}),
			"two at once": b.SetRoster(ctx, Roster{
				From:   "2000-02-01",
				Shifts: []Shift{officers("08:00"), officers("08:00")},
			}),
		} {
			if !errors.Is(err, docstore.ErrInvalid) {
				t.Errorf("%s: %v", what, err)
			}
		}
	})
}

func TestWhatIsHandedOverStaysUntilItIsDone(t *testing.T) {
	b, ctx, later := New(docstoretest.New(t), nil), t.Context(), time.Now().Add(30*day)
	sure(0, errors.Join(b.Write(ctx, "陈", KindLog, "a call"), b.Write(ctx, "陈", KindHandover, "the disk")))
	left := sure(b.Notes(later, later.Add(day)))
	if len(left) != 1 || left[0].Text != "the disk" {
		t.Fatalf("a month later: %+v", left)
	}
	sure(0, b.Finish(ctx, "郑", left[0].ID, "cleaned"))
	if err := b.Finish(ctx, "罗", left[0].ID,
		"by me"); !errors.Is(err, docstore.ErrInvalid) || len(sure(b.Notes(later, later.Add(day)))) != 0 {
		t.Errorf("it is still open: %v", err)
	}
}

func TestTheDaysOfADeletedPersonAreVacant(t *testing.T) {
	docs := docstoretest.New(t)
	people := directorytest.County(t, docs)
	svc := New(docs, people.View)
	roster := Roster{From: formatDate(time.Now().Add(day)), Shifts: []Shift{officers("08:00", "lin", "chen")}}
	sure(0, svc.SetRoster(t.Context(), roster))
	sure(0, people.Persons.Remove(t.Context(), "lin"))

	latest := sure(svc.Latest())
	if got := fmt.Sprintf("%q", latest.Shifts[0].Assignments[0].Persons); got != `["" "chen"]` {
		t.Errorf("the roster has %s, want a vacancy and chen", got)
	}
	if err := svc.SetRoster(t.Context(), *latest); err != nil {
		t.Errorf("the roster cannot be saved as it is shown: %v", err)
	}
}
