package rules

import (
	"flag"
	"testing"

	"fengsui/internal/spellingtest"
)

func TestEveryFlagReadsEverySpelling(t *testing.T) {
	walk := spellingtest.NewWalk(t, `rules pcap var vars threshold-file reputation-categories reputation`)
	set := newFlags().withTraffic()
	set.VisitAll(func(f *flag.Flag) { walk.CheckFlag("rules", f) })
	walk.Finish()
}
