package demo

import (
	"context"
	"errors"
	"testing"
)

func TestLedgersAreReadAgainOnlyAfterANewLead(t *testing.T) {
	errDiffer := errors.New("the ledgers differ")
	for _, tc := range []struct {
		name           string
		newLeads, lost int
		wantReads      int
		wantErr        error
	}{
		{"equal ledgers", 0, 0, 1, nil},
		{"a lead during the first read", 1, 0, 2, nil},
		{"a lost alert", 0, 1, 1, errDiffer},
		{"a lead and a lost alert", 1, 1, 2, errDiffer},
	} {
		raised, reads := 0, 0
		countLeads := func(context.Context) (map[string]int, error) { return map[string]int{county: raised}, nil }
		compare := func(_ context.Context, leads map[string]int) (int, error) {
			reads++
			raised = tc.newLeads
			if tc.lost > 0 || leads[county] != raised {
				return 0, errDiffer
			}
			return raised, nil
		}
		_, err := compareWithLeads(t.Context(), countLeads, compare)
		if !errors.Is(err, tc.wantErr) || reads != tc.wantReads {
			t.Errorf("%s: got %v after %d reads, want %v after %d", tc.name, err, reads, tc.wantErr, tc.wantReads)
		}
	}
}
