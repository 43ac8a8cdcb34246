package demo

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"fengsui/internal/testenv"
)

// loadDivisor is how many times smaller than a busy county's the load of TestThreeYears is. The caps that this load
// fills are divided by it too.
const loadDivisor = 100

const repositoryRoot = "../../.."

// sourceEdit replaces the only match of a pattern in a file of the repository.
type sourceEdit struct{ file, pattern, replacement string }

func scaleConstant(file, name string) sourceEdit {
	return sourceEdit{file, `(?m)^((?:const |\t)` + name + ` += )([\d_]+(?: << \d+)?)`, fmt.Sprintf("${1}(${2}) / %d", loadDivisor)}
}

// listSourceEdits returns all differences between the packages of the stepped program and those of the shipped one.
func listSourceEdits() []sourceEdit {
	return []sourceEdit{
		// The kernel's uptime cannot be stepped, so every step would count as a wrong clock.
		{
			"node/infra/clockguard/source_linux.go",
			`return reading\{.*\}`,
			"now := time.Now().Round(0); return reading{Time: now, Uptime: time.Duration(now.UnixNano())}",
		},
		// Each monthly password is compared with six earlier ones, which would take minutes in all.
		{"node/auth/user/password.go", `salt, passes, kib, threads, verifierBytes`, "salt, passes, kib/100, threads, verifierBytes"},
		// The daily totals get their part of the largest default. The other observations do not grow with the load.
		{"node/soc/report/reportmod/totals.go", `m\.Limits\.Value\(limits\.Observations\)`, fmt.Sprint(4 << 30 / loadDivisor)},
		// A node keeps two snapshots, which a real load gives it within days.
		{"node/site/mesh/mesh.go", `cfg\.SnapshotBytes = `, fmt.Sprintf("cfg.SnapshotEntries = 8192 / %d; ${0}", loadDivisor)},
		scaleConstant("cascade/acts/table.go", "quotaBytesMax"),
		scaleConstant("node/siem/blocking/admission.go", "maxOwnOrders"),
		scaleConstant("node/siem/blocking/orders/maintain.go", "maxHistory"),
		scaleConstant("node/soc/decisionlog/history.go", "maxCachedActs"),
		scaleConstant("node/soc/decisionlog/quota.go", "maxShareBytes"),
		scaleConstant("node/soc/notify/notifier.go", "noticesMax"),
		scaleConstant("node/soc/notify/notifier.go", "noticesPerCommit"),
		scaleConstant("node/soc/triage/closed.go", "maxClosedGroups"),
		scaleConstant("node/soc/triage/gather.go", "storedPartsMax"),
	}
}

// writeOverlay writes the edited sources, and returns the file for the go command's flag -overlay.
func writeOverlay(t *testing.T) string {
	dir := t.TempDir()
	replaced := map[string]string{}
	for i, edit := range listSourceEdits() {
		original := filepath.Join(repositoryRoot, edit.file)
		current, isEdited := replaced[original]
		if !isEdited {
			current = original
		}
		source, err := os.ReadFile(current)
		if err != nil {
			t.Fatal(err)
		}
		pattern := regexp.MustCompile(edit.pattern)
		if got := len(pattern.FindAll(source, -1)); got != 1 {
			t.Fatalf("%s: got %d matches of %s, want 1", edit.file, got, pattern)
		}
		replaced[original] = filepath.Join(dir, fmt.Sprintf("%d.go", i))
		if err := os.WriteFile(replaced[original], pattern.ReplaceAll(source, []byte(edit.replacement)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	content, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		t.Fatal(err)
	}
	overlay := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(overlay, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return overlay
}

// buildSteppedProgram builds testdata/stepped with the scaled caps. The standard library and the dependencies come from
// the build cache.
func buildSteppedProgram(t *testing.T, program string) {
	build := testenv.Go(t, "build", "-overlay", writeOverlay(t), "-ldflags", "-s -w", "-o", program, "./testdata/stepped")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the stepped program: %v\n%s", err, out)
	}
}

// TestScaledCapsExist notices a renamed cap at once, and not only when TestThreeYears has its turn.
func TestScaledCapsExist(t *testing.T) { writeOverlay(t) }
