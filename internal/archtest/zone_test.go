package archtest

import (
	"go/ast"
	"go/types"
	"regexp"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// eightHours matches the ways to write the offset of China's zone, without spaces.
var eightHours = regexp.MustCompile(`^-?(8\*(3600|60\*60|time\.Hour)|(3600|60\*60|time\.Hour)\*8|28_?800)$`)

// eightHourDurations are the files in which eight hours are a length of time.
var eightHourDurations = map[string]string{
	"node/cli/demo/samples_monitoring.go":              "how long a sample block lasts",
	"analyze/builtin/internal/officeday/activities.go": "the time from midnight until work begins",
}

func TestChinasZoneIsDefinedOnce(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.test || s.made || within(s.path, "internal/chinatime") || eightHourDurations[s.path] != "" {
			continue
		}
		for n := range ast.Preorder(s.file) {
			if definesChinasZone(n) {
				t.Errorf("%s: use internal/chinatime for UTC+8, or list a length of time in eightHourDurations",
					s.fset.Position(n.Pos()))
			}
		}
	}
}

func definesChinasZone(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BinaryExpr, *ast.BasicLit:
		return eightHours.MatchString(strings.ReplaceAll(types.ExprString(n.(ast.Expr)), " ", ""))
	case *ast.CallExpr:
		return types.ExprString(n) == `time.LoadLocation("Asia/Shanghai")`
	}
	return false
}
