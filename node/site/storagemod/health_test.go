package storagemod

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/ledger"
	"fengsui/node/storage/ingest"
)

// Status and health say in one sentence why the ledger takes nothing, since when, what to do and what is at stake.
func TestReadOnlySaysWhy(t *testing.T) {
	at := time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC)
	full := &ingest.Stall{Since: at, Err: fmt.Errorf("proposing: %w", cluster.ErrLowSpace)}
	const said = "the ledger is read-only since 2027-01-02 11:04:05: "
	for _, c := range []struct {
		ro   *ledger.ReadOnly
		in   ingest.Stats
		want string
	}{
		{nil, ingest.Stats{}, ""},
		{nil, ingest.Stats{Waiting: true, Stall: &ingest.Stall{Since: at, Err: errors.New("a slow line")}}, ""},
		{nil, ingest.Stats{Stall: full}, ""}, // for a moment
		{
			nil,
			ingest.Stats{Waiting: true, Stall: full},
			said + "the disk of the site's leader is nearly full: make room there",
		},
		{nil, ingest.Stats{
			Waiting:   true,
			Stall:     full,
			Unspooled: 4030,
		}, said + "the disk of the site's leader is nearly full: make room there; " +
			"this node's disk takes nothing either: 4030 records are in memory alone and lost if it stops"},
		{&ledger.ReadOnly{Why: "no leader", Since: at}, ingest.Stats{Waiting: true, Stall: full}, said + "no leader"},
	} {
		if got := DescribeReadOnly(c.ro, c.in); got != c.want {
			t.Errorf("%+v: %q, want %q", c.in, got, c.want)
		}
	}
}
