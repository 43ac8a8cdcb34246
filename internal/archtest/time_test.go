package archtest

import (
	"go/ast"
	"go/types"
	"path"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// ownZones are the files of commands that format times themselves, and why.
var ownZones = map[string]string{
	"node/siem/search/searchmod/commands.go":      "--zone chooses another",
	"node/soc/plan/planmod/commands.go":           "a plan states its zone",
	"node/siem/eventsmod/commands_maintenance.go": "the store's days are names of partitions",
}

// printsForPeople tells the packages of commands and of their texts.
func printsForPeople(s source) bool {
	dir := path.Dir(s.path)
	return dir == "node/cli" || dir == "node/module/command" || strings.HasSuffix(dir, "mod") ||
		strings.HasSuffix(dir, "text") || strings.HasSuffix(dir, "view")
}

func TestPeopleReadOneTimeZone(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.test || !within(s.path, "node") {
			continue
		}
		for n := range ast.Preorder(s.file) {
			if sel, ok := n.(*ast.SelectorExpr); ok && sel.Sel.Name == "Local" && types.ExprString(sel.X) == "time" {
				t.Errorf("%s: the machine's zone is not the reader's: use chinatime.Zone", s.fset.Position(n.Pos()))
			}
			call, ok := n.(*ast.CallExpr)
			if !ok {
				continue
			}
			sel, ok := call.Fun.(*ast.SelectorExpr)
			if !ok {
				continue
			}
			receiver, method := types.ExprString(sel.X), sel.Sel.Name
			if method == "Local" && len(call.Args) == 0 && !strings.Contains(strings.ToLower(receiver), "caller") {
				t.Errorf("%s: the machine's zone is not the reader's: use beijing.Format", s.fset.Position(n.Pos()))
			}
			formats := method == "Format" && len(call.Args) == 1 || method == "AppendFormat"
			if !formats || !printsForPeople(s) || ownZones[s.path] != "" {
				continue
			}
			if layout := types.ExprString(call.Args[len(call.Args)-1]); !strings.HasPrefix(layout, "time.RFC3339") &&
				layout != "time.Now" {
				t.Errorf("%s: write a time for people with beijing.Format, and for programs as RFC 3339",
					s.fset.Position(n.Pos()))
			}
		}
	}
}
