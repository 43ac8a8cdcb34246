package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"fengsui/federation/archive"
	"fengsui/gmcrypto"
	"fengsui/internal/tampertest"
)

// readBackup returns all that a restore takes from the backup in dir. segments are those that its state refers to.
func readBackup(t *testing.T, dir string, key *gmcrypto.PrivateKey, segments []archive.Digest) (string, error) {
	t.Helper()
	c, err := Open(dir)
	if err != nil {
		return "", err
	}
	sealer, err := c.Verify(key)
	if err != nil {
		return "", err
	}
	contents, err := c.OpenContents(sealer)
	if err != nil {
		return "", err
	}
	item, err := io.ReadAll(contents.Open("item"))
	if err != nil {
		return "", err
	}
	to := t.TempDir()
	copied, damaged, err := c.CopySegments(t.Context(), to, sealer)
	if err != nil || len(damaged) > 0 || copied != len(segments) {
		return "", errors.Join(err, fmt.Errorf("%d segments are copied and %d damaged", copied, len(damaged)))
	}
	return fmt.Sprint(c.raw, tampertest.ReadFiles(t, dir)[c.State], item, tampertest.ReadFiles(t, to)), nil
}

// recomputeDigests makes the manifest agree with the state, and keeps its signature.
func recomputeDigests(t *testing.T, files tampertest.Files, manifestName string, manifest Manifest) {
	t.Helper()
	digest := gmcrypto.SM3(files[manifest.State])
	manifest.Digest = digest[:]
	manifest.Bytes = int64(len(files[manifest.State]))
	text, err := json.Marshal(manifest)
	check(t, err)
	_, signature, _ := bytes.Cut(files[manifestName], []byte("\n"))
	files[manifestName] = fmt.Appendf(text, "\n%s", signature)
}

func TestNoEditOfABackupChangesWhatIsRestored(t *testing.T) {
	site, a, key := running(t)
	segment(t, a, 1)
	segment(t, a, 2)
	site.AddContents = func(w *Writer) (any, error) {
		return nil, w.Add("item", func(w io.Writer) error { _, err := io.WriteString(w, "observations"); return err })
	}
	dir := t.TempDir()
	_, err := Take(t.Context(), site, dir)
	check(t, err)
	segments, err := site.ListSegments()
	check(t, err)
	want, err := readBackup(t, dir, key, segments)
	check(t, err)
	names, err := listManifests(dir)
	check(t, err)
	c, err := Open(filepath.Join(dir, names[0]))
	check(t, err)
	original := tampertest.ReadFiles(t, dir)
	random := rand.New(rand.NewPCG(1, 2))
	refused := 0
	for range 120 {
		files, edit := original.Edit(random)
		if random.IntN(2) == 0 {
			recomputeDigests(t, files, names[0], c.Manifest)
		}
		got, err := readBackup(t, files.Write(t), key, segments)
		if err != nil {
			refused++
		} else if got != want {
			t.Errorf("%s: got other content and no error, want an error", edit)
		}
	}
	if refused < 80 {
		t.Errorf("got %d of 120 edits refused, want at least 80", refused)
	}
}
