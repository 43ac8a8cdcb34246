package logread

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

func TestLayoutsAreBoundedAndThoseInUseStay(t *testing.T) {
	packs, m, now := builtin(t), &Memory{}, time.Now()
	r, busy, row := New(packs, m), &logs.Sender{Name: "busy\xff"}, []byte("2020-11-12 02:00:06 203.0.113.8")
	var e event.Event
	r.Line(busy, []byte("#Fields: date time c-ip"), now, &e)
	for i := range 2 * layoutsMax {
		now = now.Add(time.Second)
		r.Line(&logs.Sender{Name: fmt.Sprint(i)}, []byte("#Fields: "+strings.Repeat("x", 2000)), now, &e)
		if i%100 == 0 {
			r.Line(busy, row, now, &e)
		}
	}
	text, err := m.Layouts()
	if err != nil || len(text) > maxSavedLayoutBytes || len(m.layouts) != layoutsMax {
		t.Fatalf("%d layouts, saved in %d bytes: %v", len(m.layouts), len(text), err)
	}
	m = &Memory{}
	if err := m.LoadLayouts(text); err != nil {
		t.Fatal(err)
	}
	r, changes := New(packs, m), m.LayoutChanges()
	if r.Line(busy, row, now, &e); e.Kind != kindW3C || e.Find(event.SourceIP) == nil {
		t.Errorf("%s", e.AppendJSON(nil))
	}
	if r.Line(busy, []byte("#Fields: date time c-ip"), now, &e); m.LayoutChanges() != changes {
		t.Error("the same columns count as a change")
	}
}

func FuzzLoadLayouts(f *testing.F) {
	f.Add([]byte(`{"layouts":[{"fields":"date time c-ip","kind":"iis"}]}`), []byte("2020-11-12 02:00:06 ::1"))
	packs := builtin(f)
	f.Fuzz(func(t *testing.T, saved, line []byte) {
		m := &Memory{}
		if m.LoadLayouts(saved) != nil {
			return
		}
		New(packs, m).Line(&logs.Sender{}, line, time.Now(), &event.Event{})
		if text, err := m.Layouts(); err != nil || new(Memory).LoadLayouts(text) != nil {
			t.Errorf("%q: %v", text, err)
		}
	})
}
