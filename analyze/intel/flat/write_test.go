package flat

import (
	"bytes"
	"encoding/csv"
	"testing"
	"time"

	"fengsui/analyze/intel/threat"
)

func TestWriteCSVEscapesFormulas(t *testing.T) {
	for _, name := range []string{"=1+1", " =1+1", "\n@SUM(1)", "＝1", "＋1", "'=1"} {
		c := threat.NewCollection(time.Unix(0, 0))
		c.Objects = append(c.Objects, threat.Object{
			"type":         "indicator",
			"name":         name,
			"pattern_type": "stix",
			"pattern":      "[domain-name:value = 'bad.example']",
		})
		var b bytes.Buffer
		if err := WriteCSV(&b, c); err != nil {
			t.Fatal(err)
		}
		if rows, err := csv.NewReader(&b).ReadAll(); err != nil || len(rows) != 2 || rows[1][2] != "'"+name {
			t.Errorf("%q is written as %q, %v", name, rows, err)
		}
	}
}
