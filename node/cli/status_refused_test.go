package cli

import (
	"slices"
	"strings"
	"testing"

	"fengsui/node/api"
)

func TestStatusNamesUnreadableFiles(t *testing.T) {
	var out strings.Builder
	files := slices.Repeat([]api.UnreadableFile{{Path: "/var/log/审计\x1b.log", Reason: "permission denied"}}, 100)
	printUnreadable(&out, []api.InputStatus{
		{Name: "good"}, {Name: "app", UnreadableCount: 120, UnreadableFiles: files},
	})
	want := strings.Repeat(`input app cannot read "/var/log/审计\x1b.log": "permission denied"`+"\n", 10) +
		"input app cannot read 110 more files: --json names the first 100\n"
	if out.String() != want {
		t.Error(out.String())
	}
}
