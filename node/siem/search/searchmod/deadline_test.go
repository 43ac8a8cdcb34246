package searchmod

import (
	"errors"
	"testing"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/node/api"
)

func TestOnlyASearchThatTimedOutAdvisesALongerDeadline(t *testing.T) {
	for code, want := range map[wire.Code]bool{
		wire.CodeDeadline:    true,
		wire.CodeTooLarge:    false,
		wire.CodeUnavailable: false,
	} {
		site := &wire.SiteAnswer{Site: "440106", Completeness: wire.Partial, Code: code}
		result := resultOf(&query.Answer{Sites: []*wire.SiteAnswer{site}}, &wire.Query{})
		var problem *api.Problem
		if !errors.As(incompleteError(&result), &problem) {
			t.Fatalf("%v: a partial answer counts as complete", code)
		}
		if result.Sites[0].TimedOut != want || (problem.Hint == deadlineAdvice) != want {
			t.Errorf("%v: %+v, hint %q", code, result.Sites[0], problem.Hint)
		}
	}
}
