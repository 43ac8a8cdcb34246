package maintenance

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/victorialogs"
)

// storeLines adds one part to a store. Line i has the sequence number i, and lies 20 seconds after line i-1.
func storeLines(t *testing.T, dir string, numbers ...int) {
	t.Helper()
	s, stop := open(t, dir)
	defer stop()
	yesterday := time.Now().UTC().Truncate(24 * time.Hour).Add(-24 * time.Hour)
	for _, i := range numbers {
		var b event.Batch
		var e event.Event
		e.Reset("sshd", yesterday.Add(time.Duration(i)*20*time.Second))
		e.Str(event.Message, fmt.Sprint("line ", i))
		b.Add(&e)
		b.Number(uint64(i))
		if err := s.Insert(t.Context(), event.ClassLog, &b); err != nil {
			t.Fatal(err)
		}
	}
}

func TestRestoreFillsAnHourThatIsPartlyThere(t *testing.T) {
	whole, damaged, backupDir, vault := t.TempDir(), t.TempDir(), t.TempDir(), newVault(t)
	storeLines(t, whole, 1, 2, 3, 4, 5, 6, 7, 8)
	if _, err := Backup(t.Context(), filepath.Join(whole, "logs"), backupDir, "logs", nil, vault); err != nil {
		t.Fatal(err)
	}
	// The same storage has lost some lines, and has taken line 9 since.
	storeLines(t, damaged, 1, 2, 4, 6, 7, 9)
	logs := filepath.Join(damaged, "logs")
	if err := os.CopyFS(filepath.Join(logs, sourcesDir), os.DirFS(filepath.Join(whole, "logs", sourcesDir))); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, wantDays := range []int{1, 0} {
		summary, err := Restore(t.Context(), backupDir, logs, "logs", nil, []string{self, engineWord}, vault)
		if err != nil || summary.Days != wantDays || len(summary.Skipped) > 0 {
			t.Fatalf("Restore() = %+v, %v, want %d days filled", summary, err, wantDays)
		}
	}
	if left, _ := os.ReadDir(filepath.Join(logs, "restored")); len(left) > 0 {
		t.Errorf("Restore() has left %v", left)
	}

	s, _ := open(t, damaged)
	var got []string
	q := victorialogs.Query{Query: fmt.Sprintf(`{event.dataset="sshd",%s=%q} line`, event.Node, node)}
	err = s.Query(t.Context(), event.ClassLog, q, func(r victorialogs.Row) error {
		got = append(got, r.Get("event.sequence"))
		return nil
	})
	slices.Sort(got)
	if want := []string{"1", "2", "3", "4", "5", "6", "7", "8", "9"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the store has the lines %v, %v, want %v", got, err, want)
	}
}
