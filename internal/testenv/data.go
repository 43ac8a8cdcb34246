package testenv

import (
	"cmp"
	"os"
	"path/filepath"
	"testing"
)

// MissingData begins the reason of a test that skips for lack of outside data.
const MissingData = "needs test data"

// Data returns the absolute path of a file or folder of outside data, such as "pcaps/labels.tsv". If that is missing,
// the test is skipped, or fails if [IsDataRequired].
func Data(t testing.TB, name string) string {
	t.Helper()
	path, exists := FindData(t, name)
	if !exists {
		t.Skipf("%s: %s (see make test-data in docs/README.md)", MissingData, name)
	}
	return path
}

// FindData is [Data] for a test that can go on without the data. It looks in the folder that TEST_DATA names, by
// default ../shared/data beside the checkout, and then in the one that make test-data fills.
func FindData(t testing.TB, name string) (path string, exists bool) {
	t.Helper()
	root := findCheckout(t)
	for _, dir := range []string{cmp.Or(os.Getenv("TEST_DATA"), "../shared/data"), ".cache/data"} {
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(root, dir)
		}
		path = filepath.Join(dir, name)
		if _, err := os.Stat(path); err == nil {
			return path, true
		}
	}
	if IsDataRequired() {
		t.Fatalf("the test data lacks %s, and TEST_DATA_REQUIRED is set", name)
	}
	return path, false
}

// IsDataRequired reports whether all outside data must be there. .ci/run demands that where its folder exists.
func IsDataRequired() bool { return os.Getenv("TEST_DATA_REQUIRED") != "" }
