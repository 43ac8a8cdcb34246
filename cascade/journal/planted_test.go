package journal

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// planted are mistakes somebody could make. Each is laid over the source for one build of the tests, and the tests must
// find it.
var planted = []struct {
	name, file, right, wrong, test string
}{
	{
		"a place is a number, not a head",
		"ends.go",
		"return branch.Last+1 == l.First && branch.After == l.Before",
		"return branch.Last+1 == l.First",
		"TestTree",
	},
	{"what the sender has seen is ignored", "ends.go", "expectedEndsHash == e.Hash()", "true", "TestTree"},
	{"delivered is what the numbers say", "ends.go", "has(their.Last, their.After)", "true", "TestTree"},
	{"doubt is taken for missing", "ends.go", "state = Uncertain", "state = Missing", "TestTree"},
	{"no producer marks", "mark.go", "return m, Recognised", "return m, Taken", "TestProducers"},
	{"a batch may overtake the one before", "mark.go", "number == uint64(m)+1", "number > uint64(m)", "TestProducers"},
	{
		"a run leaves the state before a majority has it",
		"segment.go",
		"!run.Sealed || len(run.Holders) <= voters/2",
		"!run.Sealed",
		"TestTable",
	},
	{
		"sent counts as delivered",
		"../upload/plan.go",
		"s.inFlightBytes[source] += sent.bytes",
		"s.inFlightBytes[source] += sent.bytes; stream.delivered = stream.delivered.With(chainRange); " +
			"s.acks.add(stream.Lane, stream.delivered, 1, 0)",
		"TestParentLedgerDown",
	},
	{
		"a record the parent lost is not sent again",
		"../upload/receive.go",
		"return !parentEnds.Spans(link)",
		"return false",
		"TestRestoredParent",
	},
	{"the process's name comes from the disk", "id.go", "rand.Read(p[6:])", "rand.Read(nil)", "TestProducers"},
}

func TestPlantedBugsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the package once for each mistake")
	}
	testenv.DependOn(t, "../upload")
	for _, bug := range planted {
		t.Run(bug.name, func(t *testing.T) {
			out, err := withBug(t, bug.file, bug.right, bug.wrong, bug.test)
			switch {
			case err == nil:
				t.Error("the tests pass with this mistake in the code")
			case !strings.Contains(out, "--- FAIL: "+bug.test):
				t.Fatalf("the tests did not get as far as failing: %v\n%s", err, out)
			}
		})
	}
}

// withBug runs tests with one piece of the source replaced.
func withBug(t *testing.T, file, right, wrong, run string) (string, error) {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, file) // also of another package of this room
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Count(string(source), right) != 1 {
		t.Fatalf("%s does not contain %q once: the mistake must be planted anew", file, right)
	}
	changed := filepath.Join(t.TempDir(), filepath.Base(file))
	if err := os.WriteFile(changed, []byte(strings.Replace(string(source), right, wrong, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {path: changed}})
	if err != nil {
		t.Fatal(err)
	}
	list := filepath.Join(t.TempDir(), "overlay.json")
	if err := os.WriteFile(list, overlay, 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{"-vet=off", "-count=1", "-failfast", "-timeout=2m", "-overlay", list, "-run", run, filepath.Dir(path)}
	if filepath.Dir(path) == dir {
		args = append(args, "-seeds=2000")
	}
	out, err := testenv.Go(t, "test", args...).CombinedOutput()
	return string(out), err
}
