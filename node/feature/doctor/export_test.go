package doctor

import (
	"bytes"
	"strings"
	"testing"
)

func TestReportCellsAreNoFormulas(t *testing.T) {
	var b bytes.Buffer
	r := report{Title: "=1+1", Sections: []section{{Rows: [][]string{{"8.1", " @SUM(1)"}}}}}
	if err := r.write(&b, "csv"); err != nil || !strings.Contains(b.String(), "'=1+1,") ||
		!strings.Contains(b.String(), "8.1,' @SUM(1)") {
		t.Errorf("%q, %v", &b, err)
	}
}
