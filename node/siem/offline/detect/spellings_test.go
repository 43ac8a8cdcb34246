package detect

import (
	"flag"
	"testing"

	"fengsui/internal/spellingtest"
)

func TestEveryFlagReadsEverySpelling(t *testing.T) {
	walk := spellingtest.NewWalk(t, `rules pcap interface filter workers var vars repair threshold-file
		reputation-categories reputation indicators yara state-dir eve eve-types evidence extract top`)
	set := (&settings{vars: Pairs{}}).flags(&rawFlags{})
	set.VisitAll(func(f *flag.Flag) { walk.CheckFlag("detect", f) })
	walk.Finish()
}
