package doctest

import (
	"fmt"
	"os"
	"testing"
)

// TestMain runs the tests in the repository's root, because they name files by their paths from there.
func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	m.Run()
}
