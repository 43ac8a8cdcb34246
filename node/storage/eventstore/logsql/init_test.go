package logsql

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestTheLibraryIsQuietedBeforeItStarts(t *testing.T) {
	self := exec.Command(os.Args[0], "-test.run=^$")
	self.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	out, err := self.CombinedOutput()
	quiet, library := strings.Index(string(out), "/quietinit @"), strings.Index(string(out), "VictoriaMetrics/metrics @")
	if err != nil || quiet < 0 || library < quiet {
		t.Errorf("quietinit at %d, the library at %d: %v", quiet, library, err)
	}
}
