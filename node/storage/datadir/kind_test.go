package datadir

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestOnlyTheLastFilesOfALargeKindAreWatched(t *testing.T) {
	v := &Inventory{
		cfg: Config{
			Dir: t.TempDir(),
			Kinds: []Kind{
				{Patterns: []string{"*.many"}, MaxFiles: 2, CheckedRarely: true},
				{Patterns: []string{"*.few"}},
			},
		},
		rec: &record{Files: map[string]entry{"1.many": {Bulk: true}}},
	}
	for _, name := range []string{"0.few", "1.many", "2.many", "3.many", "4.many"} {
		if err := os.WriteFile(filepath.Join(v.cfg.Dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got := v.fileNames(true); !slices.Equal(got, []string{"0.few", "3.many", "4.many"}) || len(v.rec.Files) != 0 {
		t.Errorf("watched %q, recorded %v", got, v.rec.Files)
	}
}
