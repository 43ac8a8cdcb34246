package registry_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// TestAMadeUpProtocol adds a protocol the way doc.go of package proto says: a package of its own, and an entry in three
// places. The tree is not touched: the compiler is shown the changed files. Rules and records must know the protocol
// then.
func TestAMadeUpProtocol(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the sensor anew")
	}
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	overlay := map[string]string{}
	show := func(at, text string) {
		t.Helper()
		name := filepath.Join(dir, strings.ReplaceAll(at, "/", "_"))
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		overlay[filepath.Join(root, at)] = name
	}
	read := func(at string) string {
		t.Helper()
		b, err := os.ReadFile(at)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	// entry changes a file of the tree: behind each mark a line is added.
	entry := func(at string, lines ...string) {
		t.Helper()
		text := read(filepath.Join(root, at))
		for i := 0; i < len(lines); i += 2 {
			if !strings.Contains(text, lines[i]) {
				t.Fatalf("%s has no %q any more", at, lines[i])
			}
			text = strings.Replace(text, lines[i], lines[i]+lines[i+1], 1)
		}
		show(at, text)
	}
	show("capture/proto/echo/echo.go", read("testdata/echo/echo.go.txt"))
	show("capture/proto/echo/try/main.go", read("testdata/echo/main.go.txt"))

	entry("capture/flow/app.go", "\tAppDoH2\n", "\tAppEcho\n", `AppDoH2: "doh2",`, ` AppEcho: "echo",`)
	entry("capture/proto/registry/registry.go", "import (\n", "\t\"fengsui/capture/proto/echo\"\n",
		"return []proto.Protocol{\n", "\t\t{App: flow.AppEcho, TCP: true, Recognise: echo.Recognise, New: echo.New},\n")
	entry("analyze/signature/field/protocols.go",
		"package field\n", "\nimport (\n\t\"fengsui/capture/flow\"\n\t\"fengsui/capture/proto/echo\"\n)\n",
		"list := []Protocol{\n",
		`{App: flow.AppEcho, Buffers: []Buffer{{Names: []string{"echo.text"}, Dirs: ToServer, Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			return v.Tx.(*echo.Transaction).Text, i == 0
		}}}},
`)
	list, err := json.Marshal(map[string]any{"Replace": overlay})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(file, list, 0o600); err != nil {
		t.Fatal(err)
	}
	testenv.DependOn(t, "fengsui/analyze/signature", "fengsui/capture/eve", "fengsui/capture/pipeline")
	cmd := testenv.Go(t, "run", "-overlay", file, "./capture/proto/echo/try")
	cmd.Dir = root
	out, err := cmd.CombinedOutput()
	if got := string(out); err != nil || !strings.Contains(got, "alert: heard") ||
		!strings.Contains(got, `"echo":{"text":"hello"}`) {
		t.Errorf("%v: %s", err, got)
	}
}
