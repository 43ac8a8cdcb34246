package coverage

import (
	"strings"
	"testing"

	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/windows"
)

func TestNeedsNameTheValuesWithCodes(t *testing.T) {
	for id, want := range map[string]string{
		"windows-account-weakened":         "account-flags directory-operation",
		"windows-audit-disabled":           "audit-changes",
		"windows-boot-protection-disabled": "boot-settings",
		"windows-accessibility-tampered":   "handle-rights",
		"windows-dcsync":                   "",
		"first-remote-execution":           "", // it only excludes a code
	} {
		if got := strings.Join(NeedOf(id).Codes.IDs(), " "); got != want {
			t.Errorf("%s: got %q, want %q", id, got, want)
		}
	}
}

func TestEveryCodeOfABuiltinRuleCanBeRestored(t *testing.T) {
	var check func(name string, expr *rule.Expr)
	check = func(name string, expr *rule.Expr) {
		for _, part := range expr.Of {
			check(name, part)
		}
		if expr.Op != rule.Is {
			return
		}
		text := strings.Join(expr.Test.Pattern, "")
		isCode := strings.HasPrefix(text, "%%") && strings.Trim(text, "%0123456789") == ""
		if isCode && windows.FindCodeSet(expr.Test.Field, text) == 0 {
			t.Errorf("%s: add %s of %s to codedValues in package windows", name, text, expr.Test.Field)
		}
	}
	all := catalog.Select(nil)
	set, _ := sigma.Compile(all.Sigma, rule.Options{})
	for _, r := range set.Rules() {
		if !r.Correlates {
			check(r.Name, r.Condition)
		}
	}
	for _, s := range all.Scenarios {
		for _, condition := range s.Conditions() {
			check(s.Name, condition)
		}
	}
}
