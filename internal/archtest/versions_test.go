package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"slices"
	"testing"

	"fengsui/internal/testenv"
)

// mayCompareVersions lists the folders that put the program's versions in order, and why.
var mayCompareVersions = map[string]string{
	"internal/ability":         "it recognises the releases that send no level",
	"deploy/release":           "it defines the order",
	"deploy/upgrade":           "a package may be newer than the last bundle",
	"node/site/rollingupgrade": "a downgrade needs consent",
}

var (
	versionLiteral = regexp.MustCompile(`^"(v?0\.\d+(\.\d*)?(-dev.*)?|[0-9a-f]{7,9})"$`)
	versionValue   = regexp.MustCompile(`(?i)(version|release)(\(\))?$`)
	levelValue     = regexp.MustCompile(`^ability\.\w+(\(.*\))?$|\.(AbilityLevel|SiteLevel\(\))$`)

	versionOrderings = []string{"release.Compare", "release.Number", "semver.Compare", "semver.MajorMinor"}
)

// findReleaseChecks returns the places that tell releases apart without asking for an ability.
func findReleaseChecks(root ast.Node) (found []ast.Node) {
	matches := func(pattern *regexp.Regexp, operands ...ast.Expr) bool {
		return slices.ContainsFunc(operands, func(e ast.Expr) bool { return pattern.MatchString(types.ExprString(e)) })
	}
	namesARelease := func(operands ...ast.Expr) bool {
		return matches(versionValue, operands...) && matches(versionLiteral, operands...)
	}
	for n := range ast.Preorder(root) {
		isCheck := false
		switch n := n.(type) {
		case *ast.CallExpr:
			name := types.ExprString(n.Fun)
			isCheck = slices.Contains(versionOrderings, name) || namesARelease(n.Args...)
		case *ast.BinaryExpr:
			isComparison := n.Op.Precedence() == token.EQL.Precedence()
			isUnknown := types.ExprString(n.Y) == "ability.Unknown"
			isCheck = isComparison && (namesARelease(n.X, n.Y) || matches(levelValue, n.X, n.Y) && !isUnknown)
		}
		if isCheck {
			found = append(found, n)
		}
	}
	return found
}

func TestOnlyOnePlaceTellsReleasesApart(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		// These folders talk to no peer.
		isExempt := within(s.path, "capture") || within(s.path, "analyze")
		for folder := range mayCompareVersions {
			isExempt = isExempt || within(s.path, folder)
		}
		if s.test || s.made || isExempt {
			continue
		}
		for _, n := range findReleaseChecks(s.file) {
			t.Errorf("%s tells releases apart: add a row to internal/ability, and ask Can or Lacks",
				s.fset.Position(n.Pos()))
		}
	}
}

func TestReleaseChecksAreFound(t *testing.T) {
	for expr, want := range map[string]int{
		`release.Compare(site.Version, other) == release.Older`:     1,
		`strings.HasPrefix(s.GetVersion(), "0.5")`:                  1,
		`site.Version < "0.6.0"`:                                    1,
		`meta.Version == "e345e9c0"`:                                1,
		`site.AbilityLevel >= 6`:                                    1,
		`m.SiteLevel() == ability.Current`:                          1,
		`site.AbilityLevel.Can(ability.RefuseOldPeers) && isOnline`: 0,
		`site.AbilityLevel != ability.Unknown`:                      0,
		`node.Version != site.Version`:                              0,
	} {
		parsed, err := parser.ParseExpr(expr)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(findReleaseChecks(parsed)); got != want {
			t.Errorf("%s has %d checks of a release, want %d", expr, got, want)
		}
	}
}
