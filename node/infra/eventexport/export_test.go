package eventexport

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func write(t *testing.T, format string) []byte {
	t.Helper()
	var b bytes.Buffer
	w, err := New(format, &b)
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range [][]map[string]string{
		nil,
		{{"source.ip": "10.0.0.1", "message": "=cmd|' /C calc'!A0"}, {"source.ip": "10.0.0.2", "other": "x"}},
		{{"source.ip": "10.0.0.3", "user.name": "root"}},
	} {
		if err := w.Write(page); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestFormats(t *testing.T) {
	for format, want := range map[string]string{
		"csv": "message,source.ip,other\n'=cmd|' /C calc'!A0,10.0.0.1,\n,10.0.0.2,other=x\n,10.0.0.3,user.name=root\n",
		"jsonl": `{"message":"=cmd|' /C calc'!A0","source.ip":"10.0.0.1"}` +
			"\n" + `{"other":"x","source.ip":"10.0.0.2"}` + "\n" + `{"source.ip":"10.0.0.3","user.name":"root"}` + "\n",
	} {
		if got := string(write(t, format)); got != want {
			t.Errorf("%s:\n%s", format, got)
		}
	}
	if _, err := New("xls", io.Discard); err == nil {
		t.Error("an unknown format was taken")
	}
}

func TestParquetComesBack(t *testing.T) {
	file := bytes.NewReader(write(t, "parquet"))
	r := parquet.NewReader(file)
	defer r.Close()
	var got []map[string]any
	for {
		row := map[string]any{}
		if err := r.Read(&row); err != nil {
			break
		}
		got = append(got, row)
	}
	if len(got) != 3 || got[0]["source.ip"] != "10.0.0.1" || got[0]["other"] != nil ||
		got[2]["other"] != "user.name=root" {
		t.Errorf("%v", got)
	}
}

func TestDefuse(t *testing.T) {
	got := EscapeCells([]string{" =1+1", "\n@SUM(1)", "＝1", "－1", "'=1", "\tx", "a=1", "", "@timestamp"})
	if want := []string{
		"' =1+1", "'\n@SUM(1)", "'＝1", "'－1", "''=1", "'\tx", "a=1", "", "@timestamp",
	}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNamesAreNoFormulas(t *testing.T) {
	var b bytes.Buffer
	w, err := New("csv", &b)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Write([]map[string]string{{"=1+1": "x", "@timestamp": "y"}}); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil || b.String() != "'=1+1,@timestamp,other\nx,y,\n" {
		t.Errorf("%q, %v", &b, err)
	}
}

func TestASpreadsheetHasHeadingsOneZoneAndNoEmptyColumn(t *testing.T) {
	const at = "2027-01-09T02:10:50Z"
	row := map[string]string{"@timestamp": at, "sql.created": at, "rule.id": ""}
	nameColumn := func(field string) string { return strings.Replace(field, "@timestamp", "时间", 1) }
	for rows, want := range map[int]string{1: "时间,sql.created", maxHeldRows + 2: "时间,rule.id,sql.created,other"} {
		var out strings.Builder
		w := NewForExcel(&out, nameColumn)
		if err := errors.Join(w.Write(slices.Repeat([]map[string]string{row}, rows)), w.Close()); err != nil {
			t.Fatal(err)
		}
		headings, _, _ := strings.Cut(strings.TrimPrefix(out.String(), "\ufeff"), "\n")
		if times := strings.Count(out.String(), "10:10:50"); strings.TrimSpace(headings) != want || times != 2*rows {
			t.Errorf("got the headings %q and %d Beijing times, want %q and %d", headings, times, want, 2*rows)
		}
	}
}
