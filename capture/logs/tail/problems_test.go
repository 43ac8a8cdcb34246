package tail

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// guarded refuses to open a file; root could open any.
type guarded struct {
	localFiles
	locked string
}

func (g *guarded) Open(path string) (File, error) {
	if filepath.Base(path) == g.locked {
		return nil, &os.PathError{Op: "open", Path: path, Err: os.ErrPermission}
	}
	return g.localFiles.Open(path)
}

func TestUnreadableFilesAreNamedWhileTheyAre(t *testing.T) {
	const rar = "Rar!\x1a\x07\x00\x01\x02\n"
	f, in := folder{t, t.TempDir()}, logstest.New(t)
	at := func(name string) string { return filepath.Join(f.dir, name) }
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	member, err := z.Create("inner")
	if err == nil {
		_, err = io.WriteString(member, rar)
	}
	if err := errors.Join(err, z.Close(), os.Symlink("loop.log", at("loop.log")), os.Symlink("dir", at("dir")),
		os.Symlink("absent", at("dangling.log"))); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"good.log":     "a\n",
		"locked.log":   "b\n",
		"rar.log":      rar,
		"zip.log":      packed.String(),
		"excluded.log": rar,
	} {
		f.add(name, text)
	}
	var told []string
	ctx := logs.WithUnreadable(t.Context(), func(files []logs.UnreadableFile) {
		told = nil
		for _, file := range files {
			told = append(told, file.Path[len(f.dir)+1:])
		}
	})
	rules, place := DefaultRules(), &guarded{
		localFiles{at("*.log"), at("dir/*.txt"), at("absent/*.txt"), at("absent.txt")}, "locked.log",
	}
	rules.Exclude = []string{"excluded.*"}
	follow := newFollower(ctx, in, place, rules)
	defer follow.close()
	wants := func(want ...string) {
		t.Helper()
		for range 5 {
			if _, err := follow.poll(); err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(told, want) {
				t.Fatalf("%q, want %q", told, want)
			}
		}
	}
	wants("dir/*.txt", "locked.log", "loop.log", "rar.log", "zip.log/inner")
	place.locked = ""
	if err := errors.Join(os.Remove(at("loop.log")), os.Remove(at("dir")),
		os.WriteFile(at("rar.log"), []byte("c\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	wants("zip.log/inner")
	f.move("zip.log", "elsewhere")
	wants()
	if got := texts(in.Lines(0)); len(got) != 3 ||
		!slices.Contains(in.Faults(), at("locked.log")+": unreadable file 1") {
		t.Errorf("%q, %q", got, in.Faults())
	}
}
