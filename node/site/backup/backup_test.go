package backup

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/federation/archive"
	"fengsui/gmcrypto"
	"fengsui/node/auth/enrol"
)

// running is a site of one node with an archive, and its recovery key.
func running(t testing.TB) (Site, *archive.Archive, *gmcrypto.PrivateKey) {
	t.Helper()
	dir, shown := t.TempDir(), ""
	if err := enrol.Create(enrol.Config{
		Dir:             dir,
		Site:            "440000",
		Node:            "n1",
		ShowRecoveryKey: func(key string) { shown = key },
	}); err != nil {
		t.Fatal(err)
	}
	cred, err := enrol.Load(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	key, err := enrol.ParseRecovery(shown)
	if err != nil {
		t.Fatal(err)
	}
	a, err := archive.Open(archive.Config{Dir: filepath.Join(dir, "archive"), Sealer: cred.Sealer})
	if err != nil {
		t.Fatal(err)
	}
	return Site{
		Node: "n1", Credentials: cred, SegmentSource: a,
		State: func(w io.Writer) (uint64, error) { _, err := io.WriteString(w, "state of a site"); return 7, err },
		ListSegments: func() (list []archive.Digest, err error) {
			return list, a.Files(func(f archive.File) error { list = append(list, f.Digest); return nil })
		},
	}, a, key
}

func segment(t testing.TB, a *archive.Archive, run uint64) {
	t.Helper()
	b, err := a.Create(archive.Run{Class: 1, Number: run, First: 1})
	if err != nil {
		t.Fatal(err)
	}
	if err := b.Add(t.Context(), archive.Batch{
		Lane:     archive.Stream{Origin: "440000", Epoch: 1},
		Position: 1,
		Sequence: 1,
		Records:  1,
		Body:     []byte("alert"),
	}, archive.Outline{}); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Finish(); err != nil {
		t.Fatal(err)
	}
}

func TestASecondBackupCopiesWhatIsNew(t *testing.T) {
	site, a, key := running(t)
	to := filepath.Join(t.TempDir(), "to")
	segment(t, a, 1)
	segment(t, a, 2)
	for i, want := range []struct{ segments, copied int }{{2, 2}, {3, 1}} {
		if i > 0 {
			segment(t, a, 3)
		}
		got, err := Take(t.Context(), site, to)
		if err != nil || got.Segments != want.segments || got.Copied != want.copied || got.Index != 7 {
			t.Fatalf("backup %d: %+v, %v", i, got, err)
		}
	}
	c, err := Open(to)
	if err != nil {
		t.Fatal(err)
	}
	sealer, err := c.Verify(key)
	if err != nil {
		t.Fatal(err)
	}
	n, damaged, err := c.CopySegments(t.Context(), t.TempDir(), sealer)
	if n != 3 || len(damaged) != 0 || err != nil {
		t.Errorf("%d segments came back, %d damaged, %v", n, len(damaged), err)
	}
}

func TestDamageIsNamed(t *testing.T) {
	site, a, key := running(t)
	segment(t, a, 1)
	for name, c := range map[string]struct {
		file string
		from string // in the note, replaced by to
		to   string
		want string
	}{
		"state changed":     {"*" + stateSuffix, "state", "stale", "does not match the state in its manifest"},
		"note changed":      {"*" + manifestSuffix, `"index":7`, `"index":8`, "was changed after 440000 had signed it"},
		"note cut off":      {"*" + manifestSuffix, "\n", "", "is damaged: its manifest"},
		"note is nonsense":  {"*" + manifestSuffix, "{", "", "is damaged: its manifest"},
		"a path in it":      {"*" + manifestSuffix, `"state":"`, `"state":"../../`, "lacks keys or state"},
		"of a newer format": {"*" + manifestSuffix, `"format":1`, `"format":2`, "format 2, this version reads 1"},
	} {
		t.Run(name, func(t *testing.T) {
			to := t.TempDir()
			if _, err := Take(t.Context(), site, to); err != nil {
				t.Fatal(err)
			}
			names, err := filepath.Glob(filepath.Join(to, c.file))
			if err != nil || len(names) != 1 {
				t.Fatal(names, err)
			}
			b, err := os.ReadFile(names[0])
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(names[0], []byte(strings.Replace(string(b), c.from, c.to, 1)), 0o600); err != nil {
				t.Fatal(err)
			}
			got, err := Open(to)
			if err == nil {
				_, err = got.Verify(key)
			}
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v, want %q", err, c.want)
			}
		})
	}
}

func TestOnlyTheNewestStatesStay(t *testing.T) {
	site, _, _ := running(t)
	to := t.TempDir()
	if _, err := Take(t.Context(), site, to); err != nil {
		t.Fatal(err)
	}
	names, err := listManifests(to)
	if err != nil {
		t.Fatal(err)
	}
	for i := range maxRetainedBackups + 2 { // as if earlier ones had been made
		for _, suffix := range []string{manifestSuffix, stateSuffix} {
			b, err := os.ReadFile(filepath.Join(to, strings.TrimSuffix(names[0], manifestSuffix)+suffix))
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(to, fmt.Sprintf("2020010%dT000000Z%s", i, suffix)), b,
				0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := Take(t.Context(), site, to); err != nil {
		t.Fatal(err)
	}
	states, err := filepath.Glob(filepath.Join(to, "*"+stateSuffix))
	if left, _ := listManifests(to); err != nil || len(left) != maxRetainedBackups ||
		len(states) != maxRetainedBackups {
		t.Errorf("%d notes and %d states stay, want %d (%v)", len(left), len(states), maxRetainedBackups, err)
	}
}

func FuzzNote(f *testing.F) {
	site, _, _ := running(f)
	to := f.TempDir()
	if _, err := Take(f.Context(), site, to); err != nil {
		f.Fatal(err)
	}
	c, err := Open(to)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(append(append([]byte(nil), c.raw...), "\nAAAA\n"...))
	f.Add([]byte(`{"format":1,"state":"x.state","keys":{"Site":"440000"}}` + "\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := parseManifest(b, to)
		if err == nil && (c.Keys == nil || filepath.Dir(filepath.Join(to, c.State)) != to) {
			t.Errorf("accepted %q", b)
		}
	})
}
