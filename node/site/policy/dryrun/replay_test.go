package dryrun

import (
	"fmt"
	"strings"
	"testing"

	"fengsui/analyze/signature"
)

func TestRulesWithoutAPatternAreWhatCosts(t *testing.T) {
	for option, over := range map[string]bool{`content:"word%d"`: false, `pcre:"/\w+\s*\d{%d}/"`: true} {
		var text strings.Builder
		for sid := range 200 {
			fmt.Fprintf(&text, "alert ip any any -> any any ("+option+"; sid:%d;)\n", sid%20+10, sid+1)
		}
		set, refused := signature.Compile([]signature.Source{{Text: text.String()}}, signature.Options{})
		if cost, err := Cost(t.Context(), set); err != nil || len(refused) > 0 || cost > CostMax != over {
			t.Errorf("%s: %d steps, %v %v", option, cost, refused, err)
		}
	}
}
