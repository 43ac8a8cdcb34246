package scan

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
)

func TestEveryScannersTimeIsReadInItsZone(t *testing.T) {
	want := time.Date(2026, 1, 5, 2, 0, 0, 0, time.UTC) // 10:00 in China
	for _, file := range txtar.Parse(content(t, "testdata/times.txtar")).Files {
		r, err := Read(bytes.NewReader(file.Data))
		if err != nil || !strings.HasPrefix(file.Name, r.Tool+":") || len(r.Findings) == 0 {
			t.Errorf("%s: %+v, %v", file.Name, r, err)
			continue
		}
		if got := r.Findings[0].Seen; !got.Equal(want) {
			t.Errorf("%s: seen at %v, want %v", file.Name, got, want)
		}
	}
}
