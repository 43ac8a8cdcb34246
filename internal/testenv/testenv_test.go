package testenv

import (
	"os"
	"path/filepath"
	"testing"
)

// outcomeRecorder notes how a test would have ended.
type outcomeRecorder struct {
	testing.TB
	outcome string
}

func (r *outcomeRecorder) Fatalf(string, ...any) { r.outcome = "fail" }

func (r *outcomeRecorder) Skipf(string, ...any) {
	if r.outcome == "" {
		r.outcome = "skip"
	}
}

func TestDataIsFoundAndOnlyDemandedOnRequest(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"clone/go.mod", "clone/a/b", "clone/.cache/data/fetched", "shared/data/beside", "own/x"} {
		if err := os.MkdirAll(filepath.Join(dir, name), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(filepath.Join(dir, "clone/a/b"))
	t.Setenv("CI", "true")
	for _, tc := range []struct{ name, folder, required, want string }{
		{"beside", "", "1", dir + "/shared/data/beside"},
		{"fetched", "", "", dir + "/clone/.cache/data/fetched"},
		{"x", dir + "/own", "", dir + "/own/x"},
		{"beside", "../own", "", "skip"},
		{"missing", "", "", "skip"},
		{"missing", "", "1", "fail"},
	} {
		t.Setenv("TEST_DATA", tc.folder)
		t.Setenv("TEST_DATA_REQUIRED", tc.required)
		recorder := &outcomeRecorder{TB: t}
		got := Data(recorder, tc.name)
		if recorder.outcome != "" {
			got = recorder.outcome
		}
		if got != tc.want {
			t.Errorf("%+v: got %q", tc, got)
		}
	}
}

func TestRandomDependsOnlyOnTheSeed(t *testing.T) {
	draw := func(seed string) uint64 {
		t.Setenv("TEST_SEED", seed)
		return Random(t).Uint64()
	}
	if unset, one, two := draw(""), draw("1"), draw("2"); unset != one || one == two {
		t.Errorf("got %d, %d and %d, want only the first two equal", unset, one, two)
	}
}
