package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// plantedCode is inserted before a piece of the source. The environment turns each fault on, so one build serves all.
var plantedCode = []struct{ file, before, code string }{
	// The running version is also protected as the base of a version that its issuer refuses.
	{"cascade/issue/table.go", "for _, old := range versions[:", `if planted == "pruning" { needed, base = nil, 0 }`},
	{
		"node/site/policy/blocklist.go", "b.selection.Store(selection)",
		`if planted == "full-firewall" && len(selection.SkippedOrders) > 0 { selection.Blocks = nil }`,
	},
	{
		"node/soc/decisionlog/copies.go", "var drafts []acts.Draft",
		`if planted == "evicted-hosts" { return nil }`,
	},
	{
		"node/siem/blocking/orders/record.go", "missing := map[Verb][]pendingChange{}",
		`if planted == "unrecorded-orders" { return nil }`,
	},
	{
		"node/feature/handback/recovery/lost.go", "offered := stamp{",
		`if planted == "erased-indicators" && v.GetKind() == "library" { return false, nil }`,
	},
	{"node/siem/eventsmod/gaps.go", "if now := time.Now(); m.Store != nil {", `if planted == "forgotten-gaps" { return }`},
	{"node/soc/past/search.go", "end := cmp.Or(s.Until, s.began)", `if planted == "short-search" { s.Since = s.began.Add(-30 * day) }`},
	{
		"node/feature/notices/outcomes.go", `if ticket.Outcome == "false alarm" &&`,
		`if planted == "any-answer" && !h.Answered.IsZero() { return cases.HostCleaned }`,
	},
	{
		"node/feature/notices/view.go", "v.OpenPoints = v.listClosingPoints()",
		`if planted == "stale-reply" && v.Reply != nil { v.Reply.IsOutdated = false }`,
	},
	{"node/soc/compromise/past.go", "offer := func(past *host) {", `if planted == "changing-past" { from, to = time.Now(), time.Now() }`},
	{"node/siem/blocking/ends.go", "p.EndsEarly = true", `if planted == "assumed-end" { return }`},
}

// plantedFaults gives the complaint that each fault must cause, and the first tree to try.
var plantedFaults = []struct {
	name, test, complaint string
	seed                  int
}{
	{"pruning", "TestTrees", `runs "" as ruleset`, 9},
	{"full-firewall", "TestTrees", `the firewall of .* holds \[\]`, 136},
	{"evicted-hosts", "TestTrees", `every verdict in every place`, 6},
	{"unrecorded-orders", "TestTrees", `order \S+ of \d+ is ""`, 7},
	{"erased-indicators", "TestTrees", `indicator \S+ of 440000 is ""`, 12},
	{"forgotten-gaps", "TestClaims", `"not found"|"these are all hits"|no gap of`, 3},
	{"short-search", "TestClaims", `"not found"|"these are all hits"|is not found`, 4},
	{"any-answer", "TestClaims", `"dealt with"`, 4},
	{"stale-reply", "TestClaims", `"the reply is up to date"`, 4},
	{"changing-past", "TestClaims", `the report (lacks|shows) host`, 4},
	{"assumed-end", "TestClaims", `"in force"`, 3},
}

// writePlantedOverlay returns the file for the go command's flag -overlay.
func writePlantedOverlay(t *testing.T) string {
	writeFile := func(text string) string {
		path := filepath.Join(t.TempDir(), "overlay")
		sure(0, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	replaced := map[string]string{}
	for _, p := range plantedCode {
		path := sure(filepath.Abs(filepath.Join("../../..", p.file)))
		source := string(sure(os.ReadFile(path)))
		if strings.Count(source, p.before) != 1 {
			t.Fatalf("%s does not contain %q once: the fault must be planted anew", p.file, p.before)
		}
		replaced[path] = writeFile(strings.Replace(source, p.before, p.code+"; "+p.before, 1))
		dir := filepath.Dir(path)
		replaced[filepath.Join(dir, "planted.go")] = writeFile(
			"package " + filepath.Base(dir) + `; import "os"; var planted = os.Getenv("FENGSUI_FAULT")`)
	}
	return writeFile(string(sure(json.Marshal(map[string]any{"Replace": replaced}))))
}

func TestPlantedFaultsFailTheTrees(t *testing.T) {
	overlay := writePlantedOverlay(t) // an ordinary run checks that the faults still fit the source
	if os.Getenv("FENGSUI_PLANT") == "" {
		t.Skip("builds most of the program again: make simulate-planted")
	}
	program := filepath.Join(t.TempDir(), "planted.test")
	if out, err := testenv.Go(t, "test", "-vet=off", "-c", "-o", program, "-overlay", overlay, ".").CombinedOutput(); err != nil {
		t.Fatalf("the build with the faults has failed: %v\n%s", err, out)
	}
	for _, fault := range plantedFaults {
		t.Run(fault.name, func(t *testing.T) {
			// Not every tree meets every fault. Every eighth one puts the same site back in the same way.
			const tries, step = 20, 8
			complaint := regexp.MustCompile(".*(" + fault.complaint + ").*")
			for i := range tries {
				seed := fault.seed + i*step
				cmd := exec.CommandContext(t.Context(), program, "-test.run", "^"+fault.test+"$", "-test.timeout", "10m")
				cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400", "TMPDIR="+memoryDisk(t),
					"FENGSUI_FAULT="+fault.name, fmt.Sprint("FENGSUI_SEED=", seed))
				if out, err := cmd.CombinedOutput(); err != nil && complaint.Match(out) {
					t.Logf("tree %d fails: %s", seed, complaint.Find(out))
					return
				}
			}
			t.Errorf("none of %d trees fails with %q", tries, fault.complaint)
		})
	}
}
