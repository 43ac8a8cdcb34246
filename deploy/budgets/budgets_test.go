package budgets

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCountsAreHeldAgainstTheirBudget(t *testing.T) {
	const line = "alert 1000 6% an earlier reason"
	for _, c := range []struct {
		name, mode, reason string
		count              float64
		wantErr, wantLine  string
	}{
		{"within the tolerance", modeCheck, "", 1050, "", line},
		{"above", modeCheck, "", 1070, "7 % above", line},
		{"above, in an ordinary test", "", "", 1070, "7 % above", line},
		{"far below", modeCheck, "", 930, "7 % below", line},
		{"far below, in an ordinary test", "", "", 500, "", line},
		{"a reason alone writes nothing", modeCheck, "why", 1200, "20 % above", line},
		{"a gain is written", modeWrite, "why", 812.3, "", "alert 812 6%"},
		{"noise is not written", modeWrite, "", 980, "", line},
		{"a rise needs a reason", modeWrite, " ", 1200, "20 % above", line},
		{"a rise with a reason", modeWrite, "a new\nfield", 1234, "", "alert 1230 6% a new field"},
		{"nothing was counted", modeWrite, "", 0, "has failed", line},
		{"not a number", modeCheck, "", math.NaN(), "has failed", line},
	} {
		t.Run(c.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "budgets.txt")
			if err := os.WriteFile(path, []byte("# comment\n"+line+"\npacket 5 8%\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			checkError(t, checkFile(path, "alert", c.count, c.mode, c.reason), c.wantErr)
			text, err := os.ReadFile(path)
			got := strings.Join(strings.Fields(string(text)), " ")
			if want := "# comment " + c.wantLine + " packet 5 8%"; err != nil || got != want {
				t.Errorf("the file holds %q, %v, want %q", got, err, want)
			}
		})
	}
}

func TestCountWithoutABudgetFails(t *testing.T) {
	checkError(t, Check("unknown", 1), "has no budget")
}

func TestMalformedLinesAreRefused(t *testing.T) {
	for _, text := range []string{"alert", "alert 5", "alert 5 6", "alert many 6%", "alert 0 6%", "a 1 6%\na 2 6%"} {
		_, err := parseBudgets(text)
		checkError(t, err, filePath)
	}
}

// checkError expects an error that contains want, or none if want is empty.
func checkError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}
