package audit

import (
	"context"
	"fmt"
	"net/netip"
	"testing"

	"fengsui/cascade/journal"
)

func TestStrangersCannotWriteAtWill(t *testing.T) {
	lines, told := 0, 0
	r := NewRecorder(Config{
		NewID: func() journal.ID { return journal.ID{1} },
		Seal:  func(who string) []byte { return []byte(who) },
		Spool: func(rec journal.Record) bool {
			l, err := Decode(rec.Parts[0].Data)
			if err != nil || !l.Refused() {
				t.Errorf("%+v, %v", l, err)
			}
			n := 1
			_, _ = fmt.Sscanf(l.Action, "login (%d times more)", &n)
			lines, told = lines+1, told+n
			return true
		},
	})
	const tries = 10_000
	for i := range tries {
		r.RecordFailedLogin(t.Context(), netip.AddrFrom4([4]byte{10, 0, byte(i % 7), byte(i)}),
			"unknown user", "wrong name or password")
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.Run(ended); err != nil || told != tries || lines != 2*(maxFailedLoginEntries+1) {
		t.Errorf("%d lines tell of %d failures, %v", lines, told, err)
	}
}
