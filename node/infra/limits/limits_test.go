package limits

import (
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const root = "../../.."

func all() []Limit {
	settable := Settable()
	return slices.Concat(settable[:], Others())
}

// constantOf evaluates a constant of the module, named folder.name, that refers to no other.
func constantOf(t *testing.T, source string) (value int64, found bool) {
	dir, name, _ := strings.Cut(source, ".")
	files, _ := filepath.Glob(filepath.Join(root, dir, "*.go"))
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if spec, ok := n.(*ast.ValueSpec); ok && spec.Names[0].Name == name && len(spec.Values) == 1 {
				if v, err := types.Eval(token.NewFileSet(), nil, token.NoPos,
					types.ExprString(spec.Values[0])); err == nil {
					value, found = constant.Int64Val(v.Value)
				}
			}
			_, function := n.(*ast.FuncDecl)
			return !function
		})
	}
	return value, found
}

func TestRowsAgreeWithTheCode(t *testing.T) {
	metrics, err := os.ReadFile(filepath.Join(root, "deploy/surface/metrics.txt"))
	if err != nil {
		t.Fatal(err)
	}
	rows := all()
	for _, l := range rows {
		if l.WhenReached.EN == "" {
			t.Errorf("%s: the row does not say what happens at the limit", l.Description.EN)
		}
	}
	for _, feature := range Features() {
		if feature.Heading.EN == "" || feature.Heading.ZH == "" || len(feature.Limits) == 0 {
			t.Errorf("the feature %+v lacks a heading or limits", feature.Heading)
		}
		rows = append(rows, feature.Limits...)
	}
	for _, l := range rows {
		if l.Description.EN == "" || l.Description.ZH == "" || (l.WhenReached.EN == "") != (l.WhenReached.ZH == "") ||
			l.Value == 0 && (l.Default.EN == "" || l.Default.ZH == "") {
			t.Errorf("%+v is incomplete", l)
		}
		if l.Metric != "" && !slices.Contains(strings.Fields(string(metrics)), l.Metric) {
			t.Errorf("%s: there is no metric %s", l.Description.EN, l.Metric)
		}
		if l.Source == "" {
			continue
		}
		if value, found := constantOf(t, l.Source); !found || value != l.Value {
			t.Errorf("%s is %d (found: %t), and its row says %d", l.Source, value, found, l.Value)
		}
	}
}

func TestDefaultsFitTheMachine(t *testing.T) {
	for _, c := range []struct {
		machine               Machine
		observations, sigmaOf int
	}{
		{Machine{}, 4 << 30, 65536},
		{Machine{Memory: 64 << 30, Volume: 1 << 40}, 4 << 30, 65536},
		{Machine{Memory: 7800 << 20, Volume: 40 << 30}, 2 << 30, 65536},
		{Machine{Memory: 4 << 30, Volume: 20 << 30}, 1 << 30, 32768},
		{Machine{Memory: 1 << 30, Volume: 1 << 30}, 256 << 20, 8192},
	} {
		s := NewSet(Values{Machines: 500}, c.machine)
		if s.Value(Observations) != c.observations || s.Value(SigmaGroups) != c.sigmaOf || s.Value(Machines) != 500 ||
			s.Value(BlobCache) != 2<<30 {
			t.Errorf("%+v: %v", c.machine, s.values)
		}
		for id, l := range Settable() {
			if n := c.machine.Defaults()[id]; n < l.Min || n > l.Max {
				t.Errorf("%+v: %s is %d by default, which cannot be set", c.machine, l.Key, n)
			}
		}
	}
}

func TestFlowsShrinkOnlyBelowFourGiB(t *testing.T) {
	for memory, want := range map[int64]int{0: 200_000, 64 << 30: 200_000, 3900 << 20: 200_000, 2 << 30: 100_000, 1e9: 50_000} {
		if got := NewSet(Values{}, Machine{Memory: memory}).Value(Flows); got != want {
			t.Errorf("%d bytes of memory: %d flows, want %d", memory, got, want)
		}
	}
}
