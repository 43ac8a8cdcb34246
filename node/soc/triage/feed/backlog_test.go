package feed

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/records"
	"fengsui/node/soc/triage"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestABacklogBeyondTheLimitLosesItsOldestAlerts(t *testing.T) {
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	sealer, codec := must(gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))), must(journal.NewCodec())
	for n := uint64(1); n <= 5; n++ {
		id, at := journal.ID(fmt.Appendf(nil, "%016d", n)), time.Now().UnixNano()
		payload := must(alertcodec.EncodeAlert(&wire.Alert{
			Id:          id[:],
			Timestamp:   at,
			Detected:    at,
			Detector:    "signature",
			SignatureId: n,
			Severity:    2,
			Node:        "n1",
			Count:       1,
		}))
		b := must(codec.Form([]journal.Record{
			{ID: id, Type: alertcodec.TypeAlert, At: at, Parts: []journal.Part{{Tag: journal.TagEvent, Data: payload}}},
		}))
		f := journal.Formed{
			Origin:  "440106",
			Class:   wire.ClassAlert,
			Process: journal.Process{1},
			Number:  n,
			Outline: b.Outline,
			Sealed:  b.Seal(sealer, wire.ClassAlert),
		}
		must(table.Propose(t.Context(), ledger.Command{Kind: journal.KindAppend, Body: f.Encode()}))
	}
	f := &Feed{
		BacklogMax: 2,
		Records: must(records.New(records.Config{
			Site:   "440106",
			Ledger: table.Handle,
			Codec:  codec,
			Sealer: sealer,
		})),
	}
	var rules []string
	missed := must(f.ReadNew(t.Context(), time.Unix(0, 0), func(g *triage.Group) {
		if reading, _ := f.Backlog(); reading != 2 {
			t.Errorf("%d are being read", reading)
		}
		rules = append(rules, g.Rule)
	}))
	if reading, skipped := f.Backlog(); !slices.Equal(rules, []string{"4", "5"}) || missed.IsZero() || reading != 0 ||
		skipped != 3 {
		t.Errorf("read %v, missed up to %v; %d are being read, %d were skipped", rules, missed, reading, skipped)
	}
}
