package spreadsheet

import (
	"strings"
	"testing"
	"time"
)

func TestWhatExcelWouldChangeIsText(t *testing.T) {
	for _, cell := range []string{
		"13800138000", "02083123456", "440106199001011234", "007", "1.10", "1e5", "2-3", "+8620",
	} {
		if sheet := (&Table{
			Columns: []string{"a"},
			Rows:    [][]string{{cell}},
		}).worksheet(); strings.Contains(sheet, "<v>") {
			t.Errorf("%s is written as a number", cell)
		}
	}
}

func TestCellText(t *testing.T) {
	for cell, want := range map[string]string{
		"a_x0041_x0042_":           "a_x005F_x0041_x005F_x0042_",
		strings.Repeat("长", 32767): strings.Repeat("长", 32767),
		strings.Repeat("长", 32768): strings.Repeat("长", 32766) + "…",
	} {
		if got := cellText(cell); got != want {
			t.Errorf("%.20q gives %.40q, %d bytes", cell, got, len(got))
		}
	}
}

func TestTimestampIsBeijingTime(t *testing.T) {
	if got := Timestamp(time.Date(2026, 12, 20, 18, 0, 0, 0, time.UTC)); got != "2026-12-21T02:00:00+08:00" {
		t.Error(got)
	}
}
