package eventsmod

import (
	"fmt"
	"testing"

	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/eventstore/wal"
)

func TestAnUnprovedDayDividesTheProvedRange(t *testing.T) {
	found := maintenance.Findings{
		Proved:  []string{"20260101", "20260102", "20260104"},
		Pending: []maintenance.PendingDay{{Day: "20260103", Parts: 2, Finished: true}},
	}
	want := "[proved 20260101 to 20260102 proved 20260104 not proved 20260103: 2 parts are not signed yet]"
	if got := fmt.Sprint(describeStoreProof(command.Env{}, found)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, finished := range []bool{false, true} {
		found.Pending[0].Finished = finished
		if got := hasUnsignedFinished(wal.Findings{}, map[string]maintenance.Findings{"logs": found}); got != finished {
			t.Errorf("a pending day that is finished (%t): got %t, want %t", finished, got, finished)
		}
	}
}
