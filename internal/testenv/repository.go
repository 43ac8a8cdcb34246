package testenv

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
)

var enterRepository = sync.OnceValue(func() error { return os.Chdir("../..") })

// EnterRepository makes the repository's root the working directory, for all tests of a package two folders below it.
//
// Each test must call it, and TestMain must not. Go notices a change of directory only while tests run. It would
// otherwise look for the files that they have read in the wrong place, and keep their results after those change.
func EnterRepository(t *testing.T) {
	t.Helper()
	if err := enterRepository(); err != nil {
		t.Fatal(err)
	}
}

// findCheckout returns the nearest directory with a go.mod, from the working directory upwards.
func findCheckout(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			break
		}
	}
	return dir
}
