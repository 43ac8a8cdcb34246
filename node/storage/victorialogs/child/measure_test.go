package child

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
)

// measureLikeTheEngine fails when measureRow or decodeRow disagrees with the engine about src.
func measureLikeTheEngine(t *testing.T, src []byte) {
	t.Helper()
	var row logstorage.InsertRow
	wantRest, err := row.UnmarshalInplace(src)
	tags, size, rest, ok := measureRow(src, len("-"))
	if ok != (err == nil) {
		t.Fatalf("%q: accepted %t, but the engine says %v", src, ok, err)
	}
	if !ok {
		return
	}
	if !slices.ContainsFunc(row.Fields, func(f logstorage.Field) bool { return f.Name == messageName || f.Name == "" }) {
		row.Fields = slices.Insert(row.Fields, 0, logstorage.Field{Value: "-"})
	}
	var decoded logstorage.InsertRow
	decodedRest := decodeRow(&decoded, src, "-")
	if !slices.Equal(decoded.Marshal(nil), row.Marshal(nil)) || len(decodedRest) != len(wantRest) {
		t.Fatalf("decodeRow(%q) = %+v, want %+v", src, decoded, row)
	}
	if want := logstorage.EstimatedJSONRowLen(row.Fields); size != want || string(tags) != row.StreamTagsCanonical ||
		len(rest) != len(wantRest) {
		t.Fatalf("%q: size %d, tags %q, %d bytes left; want %d, %q, %d", src, size, tags, len(rest), want,
			row.StreamTagsCanonical, len(wantRest))
	}
}

func TestRowsAreMeasuredLikeTheEngine(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	names := []string{"", messageName, "a", "source.ip", strings.Repeat("n", 128)}
	for range 2000 {
		row := logstorage.InsertRow{
			StreamTagsCanonical: strings.Repeat("t", random.IntN(200)),
			Timestamp:           random.Int64(),
		}
		for range random.IntN(6) {
			row.Fields = append(row.Fields, logstorage.Field{
				Name:  names[random.IntN(len(names))],
				Value: strings.Repeat("v", random.IntN(3)*random.IntN(200)),
			})
		}
		src := row.Marshal(row.Marshal(nil))
		measureLikeTheEngine(t, src)
		measureLikeTheEngine(t, src[:random.IntN(len(src))])
		src[random.IntN(len(src))] = byte(random.Uint32())
		measureLikeTheEngine(t, src)
	}
	for _, fields := range []int{fieldsMax, fieldsMax + 1} {
		measureLikeTheEngine(t, (&logstorage.InsertRow{Fields: make([]logstorage.Field, fields)}).Marshal(nil))
	}
}

func FuzzMeasureRow(f *testing.F) {
	f.Add(appendRow(nil, "flow", 1, 200))
	f.Fuzz(measureLikeTheEngine)
}
