package archtest

import (
	"go/ast"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// layers are the folders of node/. Each imports only those before it. Package node itself stands just below cli, its
// only importer.
var layers = []string{
	"infra", "config", "storage", "auth", "api", "module", "site", "siem", "soc", "feature", "console", "", "cli",
}

// layerOf returns the place of a folder in layers, or -1 outside node/.
func layerOf(folder string) int {
	if !within(folder, "node") {
		return -1
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(folder[len("node"):], "/"), "/")
	return slices.Index(layers, name)
}

// nodeImports calls f for every import of one package of node/ by another.
func nodeImports(t *testing.T, f func(from, to string)) {
	for _, p := range packages(t) {
		for _, imp := range p.Imports {
			if to := strings.TrimPrefix(imp, module+"/"); within(p.folder(), "node") && within(to, "node") {
				f(p.folder(), to)
			}
		}
	}
}

func TestLayersImportDownward(t *testing.T) {
	testenv.EnterRepository(t)
	nodeImports(t, func(from, to string) {
		if layerOf(to) > layerOf(from) {
			t.Errorf("%s imports %s, of a later layer: let that one set a field instead", from, to)
		}
	})
}

func TestServicesImportNoModule(t *testing.T) {
	testenv.EnterRepository(t)
	nodeImports(t, func(from, to string) {
		if strings.HasSuffix(to, "mod") && !strings.HasSuffix(from, "mod") && from != "node" &&
			!within(from, "node/cli") {
			t.Errorf("%s imports %s: a service gets what it needs from its module", from, to)
		}
	})
}

func TestFeaturesHaveNoCycle(t *testing.T) {
	testenv.EnterRepository(t)
	feature := regexp.MustCompile(`^node/feature/\w+`)
	uses := map[string][]string{}
	nodeImports(t, func(from, to string) {
		if a, b := feature.FindString(from),
			feature.FindString(to); a != "" && b != "" && a != b && !slices.Contains(uses[a], b) {
			uses[a] = append(uses[a], b)
		}
	})
	var follow func(chain []string)
	follow = func(chain []string) {
		for _, next := range uses[chain[len(chain)-1]] {
			if slices.Contains(chain, next) {
				t.Fatalf("features in a cycle: %s → %s", strings.Join(chain, " → "), next)
			}
			follow(append(slices.Clip(chain), next))
		}
	}
	for start := range uses {
		follow([]string{start})
	}
}

func TestNodeHoldsLayersAndFewFiles(t *testing.T) {
	testenv.EnterRepository(t)
	entries, err := os.ReadDir("node")
	if err != nil {
		t.Fatal(err)
	}
	files := 0
	for _, e := range entries {
		if e.IsDir() && !slices.Contains(layers, e.Name()) && e.Name() != "internal" { // that holds only tests
			t.Errorf("node/%s is no layer", e.Name())
		} else if strings.HasSuffix(e.Name(), ".go") && !strings.HasSuffix(e.Name(), "_test.go") {
			files++
		}
	}
	if files > 12 {
		t.Errorf("node has %d source files, over 12: a feature belongs in its module", files)
	}
}

// privateWords matches words that say too little in the name of a package or an exported type.
var privateWords = regexp.MustCompile(`^(desk|book|office|register|library|fleet|field|keeper|bench|helm|pilot|cabinet|drawer|card|shelf|shelve|door|cell|part|stage|room|` +
	`hand|weakness|weaknesse|specimen|estate|paper|letter|exhibit|dossier|board|vantage|visit|turn|cover|depot|question|matter)s?$`)

func TestPackagesAndTypesHaveUsualNames(t *testing.T) {
	testenv.EnterRepository(t)
	word := regexp.MustCompile(`[A-Z]?[a-z]+`)
	check := func(s source, name string) {
		if slices.ContainsFunc(word.FindAllString(name, -1), func(w string) bool {
			return privateWords.MatchString(strings.ToLower(w))
		}) {
			t.Errorf("%s: rename %s after the thing that it is", s.path, name)
		}
	}
	for _, s := range sources(t) {
		if !within(s.path, "node") || s.test {
			continue
		}
		check(s, strings.TrimSuffix(strings.TrimSuffix(path.Base(path.Dir(s.path)), "test"), "mod"))
		for n := range ast.Preorder(s.file) {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() {
				check(s, spec.Name.Name)
			}
		}
	}
}
