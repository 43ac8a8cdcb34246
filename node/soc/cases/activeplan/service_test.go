package activeplan

import (
	"bytes"
	"testing"
	"time"

	"fengsui/node/site/policy"
)

func TestTheNearestCalendarCounts(t *testing.T) {
	l, err := Open("")
	if err != nil {
		t.Fatal(err)
	}
	docs := []policy.Document{
		{Key: policy.Key{Issuer: "440100"}, Body: []byte("2030-01-05,Sat,work,")},
		{Key: policy.Key{Issuer: "440000"}, Body: []byte("2030-01-05,Sat,off,")},
		{Key: policy.Key{Issuer: "440106"}, Body: []byte("no calendar")},
	}
	for _, docs := range [][]policy.Document{docs, docs[2:]} {
		install, refused := l.Calendars().Build(docs)
		n, err := install(t.Context())
		if worked := l.Calendar().IsWorkday(time.Date(2030, 1, 5, 0, 0, 0, 0,
			time.UTC)); err != nil || len(refused) != 1 || worked != (n > 0) {
			t.Errorf("%d calendars: worked %v, refused %v, %v", n, worked, refused, err)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	e, err := shippedEdition("l")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(e.joinedTexts())
	f.Add(e.Document) // without the plan it is based on
	f.Fuzz(func(t *testing.T, joined []byte) {
		packed := (&Edition{texts: [][]byte{joined}}).Pack()
		if _, err := Unpack(packed, digest(joined)); err != nil && bytes.Equal(joined, e.joinedTexts()) {
			t.Error(err)
		}
		if _, err := Unpack(packed, "another"); err == nil {
			t.Error("it passes for another plan")
		}
	})
}
