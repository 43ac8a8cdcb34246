package intel

import (
	"strings"
	"testing"
)

func TestUnmatchableValuesAreFoundAndIssuedListsStillApply(t *testing.T) {
	for line, want := range map[string]string{
		"domain bad[.]top":           "write bad.top",
		"domain bad(.)top name=x":    "write bad.top",
		"domain a.top,b.top":         "not a domain name",
		"domain bad.top;":            "not a domain name",
		"domain 45.33.10.7":          "not a domain name",
		"url http://bad.top/a.exe，":  "write http://bad.top/a.exe",
		"url http://bad.top/a[.]exe": "write http://bad.top/a.exe",
		"url http://bad.top/a（木马）":   "not one URL",
		"domain *._dmarc.Bad-1.top.": "",
		"url bad.top/a,b":            "",
		"ip 45.33.10.7":              "",
	} {
		text := "# list\n" + line
		if set, problems := Parse("", text); problems != nil || set.Len() != 1 {
			t.Errorf("%s does not apply: %v", line, problems)
		}
		if got := Unmatchable("", text); want == "" && got != nil ||
			want != "" && (len(got) != 1 || got[0].Line != 2 || !strings.Contains(got[0].Reason, want)) {
			t.Errorf("%s: %v, want %q", line, got, want)
		}
	}
	if set, _ := Parse("", "domain bad[.]top\ndomain bad.top"); set.Len() != 1 {
		t.Error("an issued name is not refanged")
	}
}
