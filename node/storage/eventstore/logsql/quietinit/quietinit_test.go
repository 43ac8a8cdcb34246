package quietinit

import (
	"log"
	"strings"
	"testing"
)

func TestOnlyNoticesAreDropped(t *testing.T) {
	var out strings.Builder
	l := log.New(filter{&out}, "", 0)
	l.Print("INFO: metrics: disable exposing PSI metrics because of failed init: no such file")
	l.Print("ERROR: metrics: cannot open /proc/self/stat")
	if _, installed := log.Writer().(filter); !installed ||
		out.String() != "ERROR: metrics: cannot open /proc/self/stat\n" {
		t.Errorf("installed: %v, written: %q", installed, out.String())
	}
}
