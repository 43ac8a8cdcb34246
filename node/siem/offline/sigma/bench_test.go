package sigma

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"fengsui/internal/evtxtest"
)

// BenchmarkOfficeLog is for profiles. It runs the rules in BENCH_SIGMA over the log of make bench NAME=check.
func BenchmarkOfficeLog(b *testing.B) {
	rules := os.Getenv("BENCH_SIGMA")
	if rules == "" {
		b.Skip("BENCH_SIGMA names no rules")
	}
	path := filepath.Join(b.TempDir(), "office.evtx")
	file, err := os.Create(path)
	if err != nil {
		b.Fatal(err)
	}
	if err := errors.Join(evtxtest.WriteOfficeLog(file, 250_000), file.Close()); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		err := Run(b.Context(), Config{Rules: []string{rules}, Logs: []string{path}, Stdout: io.Discard, Stderr: io.Discard})
		if err != nil {
			b.Fatal(err)
		}
	}
}
