package doctest

import (
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"

	"fengsui/internal/testenv"
)

// packManual returns the manual of a source tree as the packages install it.
func packManual(t *testing.T, source string) fs.FS {
	t.Helper()
	testenv.Programs(t, "bash", "realpath")
	script, err := filepath.Abs("deploy/package/manual")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), script, dir)
	cmd.Dir = source
	if out, err := cmd.CombinedOutput(); err != nil || len(out) > 0 {
		t.Fatalf("%v: %s", err, out)
	}
	return os.DirFS(dir)
}

func TestPackedManualLinksResolve(t *testing.T) {
	testenv.EnterRepository(t)
	checkPages(t, packManual(t, "."), deadLinks)
}

func TestPackingFollowsEveryKindOfLink(t *testing.T) {
	testenv.EnterRepository(t)
	wanted := map[string]string{
		"README.md":          "[![a](pictures/a%20b.png)](a/DESIGN.md#part \"title\") [self](#top) [site](https://example.org/a/unlinked.go)",
		"docs/en/a.md":       "[packs](../../packs/) `f[i](x)` [outside](../../../outside)\n\n[source]: ../../a/示例.go\n",
		"a/DESIGN.md":        "# Part\n[next](../b/DESIGN.md)",
		"b/DESIGN.md":        "[back](../a/DESIGN.md) [code](b.go#L3)",
		"b/b.go":             "[a](../a/unlinked.go)",
		"docs/screens/a.png": "",
		"pictures/a b.png":   "",
		"packs/a.yaml":       "",
		"a/示例.go":            "",
	}
	tree := fstest.MapFS{"outside": {}, "source/a/unlinked.go": {}, "source/packs/below/b.yaml": {}}
	for name, text := range wanted {
		tree["source/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	var got []string
	err := fs.WalkDir(packManual(t, filepath.Join(dir, "source")),
		".", func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				got = append(got, name)
			}
			return err
		})
	slices.Sort(got)
	if want := slices.Sorted(maps.Keys(wanted)); err != nil || !slices.Equal(got, want) {
		t.Errorf("packed %q, want %q: %v", got, want, err)
	}
}
