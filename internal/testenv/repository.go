package testenv

import (
	"os"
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
