package table_test

import (
	"flag"
	"slices"
	"testing"

	"fengsui/analyze/document"
	"fengsui/analyze/document/table"
)

// The check of the Go API does not look behind an alias of another package, so this test uses every released member.
func TestReleasedTypesKeepTheirMembers(t *testing.T) {
	var _ flag.Value = new(table.Mapping)
	_ = table.Mapping(map[string]string{})
	_ = document.Loss{What: "row", Why: "empty", Count: 1, Example: "7"}
	summary := table.Summary{
		Format:   "xlsx",
		Encoding: "utf-8",
		Rows:     1,
		Fields:   []table.Field{{Name: "ip", ZH: "地址", Aliases: []string{"address"}, Required: true, Example: "10.0.0.1"}},
		Columns:  []table.Column{{Heading: "备注", Field: "", Examples: []string{"无"}}},
		Skipped:  []table.Skip{{Sheet: "旧表", Row: 1, Code: table.SkipHidden, Text: ""}},
	}
	if summary.Whole() || len(summary.Notes()) != 1 || !slices.Equal(summary.Ignored(), []string{"备注"}) {
		t.Errorf("whole: %t, notes: %q, ignored: %q", summary.Whole(), summary.Notes(), summary.Ignored())
	}
}
