package schema

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// TestNumbersNeverChange compares the list with testdata/kinds.golden. A new kind is added to both; a line that changes
// is a format break.
func TestNumbersNeverChange(t *testing.T) {
	var b strings.Builder
	for _, k := range Kinds() {
		fmt.Fprintf(&b, "%d %s since %s\n", k.Number, k.Name, k.Since)
	}
	golden, err := os.ReadFile("testdata/kinds.golden")
	if err != nil {
		t.Fatal(err)
	}
	if b.String() != string(golden) {
		t.Errorf("the list of kinds differs from testdata/kinds.golden:\n%s", b.String())
	}
}
