package archtest

import (
	"go/ast"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// usualWords maps words that are private to this project to those that the field uses.
var usualWords = map[string]string{
	"believe": "trust", "cabinet": "document store", "chore": "task", "climb": "escalate", "decoy": "honeypot",
	"deed": "action", "desk": "service", "dossier": "details", "drawer": "collection", "errand": "delivery",
	"figure": "statistic", "flaw": "vulnerability", "judge": "evaluate", "lane": "stream", "life": "epoch",
	"linkage": "response", "mend": "fix", "patience": "timeout", "said": "message",
	"shelf": "collection", "specimen": "sample", "strand": "branch", "stranger": "unauthenticated client",
	"told": "notified", "trouble": "error", "vantage": "probe site", "vouch": "attest", "weakness": "vulnerability",
}

// olderNames stay, because a public API, a file format or a processor's manual has them. No name is added here.
var olderNames = []string{
	"analyze/apiwatch.Flaws", "analyze/business.NewJudge", "analyze/business.Told", "analyze/engine.NewJudge",
	"analyze/risk.Weakness", "analyze/scenario.NewJudge", "analyze/sigma.NewJudge", "analyze/vuln/catalog.Flaws",
	"analyze/webattack.NewJudge", "cascade/cascadetest.Mend", "cascade/journal.Lane",
	"cascade/journal.LaneState", "cascade/journal.Lanes", "cascade/journal.Life", "cascade/proof.Lane",
	"cascade/proof.Lanes", "cascade/query.Figures", "federation/archive.Lane", "gmcrypto/sm3batch.lanes",
	"node/config.Judge", "node/feature/threatintel.NewJudge", "node/soc/plan.Linkage",
}

var wordOfName = regexp.MustCompile(`[A-Z]?[a-z]+`)

func TestNewNamesUseUsualWords(t *testing.T) {
	testenv.EnterRepository(t)
	for _, s := range sources(t) {
		if s.test || s.made {
			continue
		}
		for _, name := range declaredNames(s.file) {
			if usual := usualWordFor(name); usual != "" && !slices.Contains(olderNames, path.Dir(s.path)+"."+name) {
				t.Errorf("%s: rename %s; the usual word is %q", s.path, name, usual)
			}
		}
	}
}

func TestPrivateWordsAreFoundInNames(t *testing.T) {
	testenv.EnterRepository(t)
	for name, want := range map[string]string{
		"openLanes": "stream",
		"judge":     "evaluate",
		"Configure": "",
		"plane":     "",
	} {
		if got := usualWordFor(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

// usualWordFor returns the replacement for the first private word in name, or "".
func usualWordFor(name string) string {
	for _, word := range wordOfName.FindAllString(name, -1) {
		word = strings.ToLower(word)
		for _, form := range []string{word, strings.TrimSuffix(word, "s")} {
			if usual := usualWords[form]; usual != "" {
				return usual
			}
		}
	}
	return ""
}

// declaredNames lists the functions, types, fields, parameters, constants and declared variables of a file.
func declaredNames(file *ast.File) []string {
	var idents []*ast.Ident
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.FuncDecl:
			idents = append(idents, node.Name)
		case *ast.TypeSpec:
			idents = append(idents, node.Name)
		case *ast.ValueSpec:
			idents = append(idents, node.Names...)
		case *ast.Field:
			idents = append(idents, node.Names...)
		}
	}
	names := make([]string, len(idents))
	for i, ident := range idents {
		names[i] = ident.Name
	}
	return names
}
