package ferry

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

func TestManyJunkFilesWriteFewLogLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const files = 150
		p := newPair(t, false)
		var log strings.Builder
		p.city.run.Logger = slog.New(slog.NewTextHandler(&log, nil))
		for i := range files {
			check(t, p.up.Put(fmt.Sprint(i, Extension), []byte("junk")))
		}
		p.play(4, false)
		if got := must(p.city.Status()).Counts[Refused]; got != files {
			t.Errorf("got %d refused files, want %d", got, files)
		}
		summary := fmt.Sprint("files=", files-refusalsLoggedMax)
		if got := log.String(); strings.Count(got, "\n") != refusalsLoggedMax+1 || !strings.Contains(got, summary) {
			t.Errorf("got the log\n%s\nwant %d files named, and a line with %s", got, refusalsLoggedMax, summary)
		}
	})
}

func TestAnOversizedFileIsCalledTooLarge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, false)
		p.write(1)
		p.play(1, false)
		starts := map[string][]byte{"zeros.fsx": nil, "padded.dat": p.takeFiles()[0], "film.mp4": []byte("film")}
		for name, start := range starts {
			check(t, p.up.Put(name, start))
			check(t, os.Truncate(filepath.Join(p.up.To, name), FileBytesMax+signatureBytesMax+1))
		}
		p.play(1, false)
		notices := must(p.city.Status()).Notices
		if len(notices) != len(starts) {
			t.Fatalf("got %+v, want %d notices", notices, len(starts))
		}
		for _, n := range notices {
			want, reason := Refused, fmt.Sprintf("too large: a file of a link has at most %d MiB", FileBytesMax>>20)
			if n.File == "film.mp4" {
				want, reason = Ignored, errStray.Error()
			}
			if n.Outcome != want || !strings.Contains(n.Reason, reason) {
				t.Errorf("%s: got %s (%s), want %s (%s)", n.File, n.Outcome, n.Reason, want, reason)
			}
		}
	})
}
