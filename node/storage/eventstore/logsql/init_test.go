package logsql

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	_ "github.com/hashicorp/raft-wal" // it brings capnslog into the program
)

func TestTheLibraryIsQuietedBeforeItStarts(t *testing.T) {
	self := exec.Command(os.Args[0], "-test.run=^$")
	self.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	out, err := self.CombinedOutput()
	quiet, library := strings.Index(string(out), "/quietinit @"),
		strings.Index(string(out), "VictoriaMetrics/metrics @")
	if other := strings.Index(string(out), "/capnslog @"); err != nil || quiet <= other || library < quiet {
		t.Errorf("capnslog at %d, quietinit at %d, the library at %d: %v", other, quiet, library, err)
	}
}
