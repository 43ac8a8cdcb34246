package maintenance

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/internal/tampertest"
)

var finishedDays = []string{"20200101", "20200102", "20200103"}

// writePart writes a part whose metadata agrees with its content.
func writePart(t *testing.T, dir, day, part string, content []byte) {
	t.Helper()
	path := filepath.Join(dayPath(dir, day), part)
	metadata := fmt.Appendf(nil, `{"RowsCount":1,"CompressedSizeBytes":%d}`, len(content))
	if err := errors.Join(os.MkdirAll(path, 0o700), os.WriteFile(filepath.Join(path, "values.bin"), content, 0o600),
		os.WriteFile(filepath.Join(path, metadataFile), metadata, 0o600)); err != nil {
		t.Fatal(err)
	}
}

// newSignedStorage returns a storage with finishedDays, each of which has the returned parts.
func newSignedStorage(t *testing.T) (dir string, parts []string) {
	t.Helper()
	dir, parts = t.TempDir(), []string{"datadb/A", "datadb/B", "indexdb/C"}
	for _, day := range finishedDays {
		for _, part := range parts {
			writePart(t, dir, day, part, []byte("events of "+day+" in "+part))
		}
		if err := writeParts(dayPath(dir, day), parts); err != nil {
			t.Fatal(err)
		}
	}
	if err := SignDays(t.Context(), dir, time.Now(), sign, signed); err != nil {
		t.Fatal(err)
	}
	return dir, parts
}

// forgeDay changes, drops, exchanges or inserts parts of a day, and recomputes their sizes. It reports whether the day
// now has a part of a new name, as it would after a merge or late events.
func forgeDay(t *testing.T, random *rand.Rand, dir, day string, parts []string) (hasNewPart bool) {
	t.Helper()
	parts = slices.Clone(parts)
	i := random.IntN(len(parts))
	switch random.IntN(4) {
	case 0:
		writePart(t, dir, day, parts[i], []byte("forged"))
	case 1:
		parts = slices.Delete(parts, i, i+1)
	case 2:
		writePart(t, dir, day, parts[0], []byte("events of "+day+" in "+parts[1]))
		writePart(t, dir, day, parts[1], []byte("events of "+day+" in "+parts[0]))
	default:
		writePart(t, dir, day, "datadb/F", []byte("forged"))
		parts = append(parts[i%2:], "datadb/F")
		hasNewPart = true
	}
	if err := writeParts(dayPath(dir, day), parts); err != nil {
		t.Fatal(err)
	}
	return hasNewPart
}

// forgeManifest puts the present digests of a day's parts under the old signature.
func forgeManifest(dir, day string) error {
	path := filepath.Join(dir, "manifests", day)
	old, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := signDay(dir, day, "", manifest{}, sign); err != nil {
		return err
	}
	fresh, err := os.ReadFile(path)
	text, _, _ := bytes.Cut(fresh, []byte("signature "))
	_, signature, _ := bytes.Cut(old, []byte("signature "))
	return errors.Join(err, os.WriteFile(path, slices.Concat(text, []byte("signature "), signature), 0o600))
}

func TestNoEditedDayIsProved(t *testing.T) {
	honest, parts := newSignedStorage(t)
	if found, err := Verify(t.Context(), honest, signed); err != nil || !slices.Equal(found.Proved, finishedDays) {
		t.Fatalf("the honest storage: got %+v, %v, want all days proved", found, err)
	}
	original := tampertest.ReadFiles(t, honest)
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 80 {
		dir, day := original.Write(t), finishedDays[random.IntN(len(finishedDays))]
		looksHonest := forgeDay(t, random, dir, day, parts)
		var err error
		switch random.IntN(3) {
		case 0:
			err = forgeManifest(dir, day)
			looksHonest = false
		case 1:
			err = os.Remove(filepath.Join(dir, "manifests", day))
			looksHonest = day == slices.Max(finishedDays)
		}
		found, verifyErr := Verify(t.Context(), dir, signed)
		if err := errors.Join(err, verifyErr); err != nil {
			t.Fatal(err)
		}
		if slices.Contains(found.Proved, day) || len(found.Proved) != len(finishedDays)-1 {
			t.Fatalf("round %d: got %+v, want all days but %s proved", round, found, day)
		}
		if looksHonest {
			if len(found.Pending) != 1 || found.Pending[0].Day != day || !found.Pending[0].Finished {
				t.Fatalf("round %d: got %+v, want %s pending", round, found, day)
			}
			continue
		}
		// The node's next signing must not make the edit pass. It may refuse the day.
		if err := SignDays(t.Context(), dir, time.Now(), sign, signed); err != nil && !errors.Is(err, errManifest) {
			t.Fatal(err)
		}
		again, err := Verify(t.Context(), dir, signed)
		if err != nil || len(found.Damaged)+len(found.BadManifests) == 0 || len(again.Damaged)+len(again.BadManifests) == 0 {
			t.Fatalf("round %d: got %+v, then %+v, %v, want a failure both times", round, found, again, err)
		}
	}
}

func TestMendingAcceptsARemovedPart(t *testing.T) {
	dir, parts := newSignedStorage(t)
	day := dayPath(dir, finishedDays[0])
	if err := errors.Join(writeParts(day, parts[1:]), os.RemoveAll(filepath.Join(day, parts[0]))); err != nil {
		t.Fatal(err)
	}
	found, err := Verify(t.Context(), dir, signed)
	if err != nil || len(found.Damaged) != 1 {
		t.Fatalf("got %+v, %v, want one damaged part", found, err)
	}
	if _, err := Quarantine(t.Context(), dir, nil, found.Damaged[0]); err != nil {
		t.Fatal(err)
	}
	if found, err := Verify(t.Context(), dir, signed); err != nil || len(found.Damaged) > 0 {
		t.Errorf("after mending: got %+v, %v, want no damage", found, err)
	}
}

func TestNoEditOfABackupIsRestoredSilently(t *testing.T) {
	dir, _ := newSignedStorage(t)
	backupDir, vault := t.TempDir(), newVault(t)
	if _, err := Backup(t.Context(), dir, backupDir, "logs", nil, vault); err != nil {
		t.Fatal(err)
	}
	stored, original := tampertest.ReadFiles(t, dir), tampertest.ReadFiles(t, backupDir)
	random := rand.New(rand.NewPCG(3, 4))
	for range 80 {
		files, edit := original.Edit(random)
		to := t.TempDir()
		summary, err := Restore(t.Context(), files.Write(t), to, "logs", nil, nil, vault)
		if err == nil && len(summary.Damaged) == 0 && !files.Equal(original) {
			t.Errorf("%s: got %+v, want damage", edit, summary)
		}
		restored := tampertest.ReadFiles(t, to)
		for _, name := range slices.Sorted(maps.Keys(restored)) {
			if strings.HasSuffix(name, "values.bin") && !bytes.Equal(restored[name], stored[name]) {
				t.Errorf("%s: got %q in %s, want %q", edit, restored[name], name, stored[name])
			}
		}
	}
}
