package budgets

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// checkReasons compares each budget with its last different value. The file's versions come newest first. A wider
// tolerance counts as a rise, and the reason for one rise does not cover the next.
func checkReasons(versions []string) error {
	current, err := parseBudgets(versions[0])
	if err != nil {
		return err
	}
	var errs []error
	for _, text := range versions[1:] {
		earlier, _ := parseBudgets(text) // a malformed version holds no budgets
		for name, now := range current {
			before, exists := earlier[name]
			if !exists || before.value == now.value && before.tolerancePercent == now.tolerancePercent {
				continue
			}
			delete(current, name)
			hasRisen := now.value > before.value || now.tolerancePercent > before.tolerancePercent
			if hasRisen && (now.reason == "" || now.reason == before.reason) {
				errs = append(errs, fmt.Errorf("%s has risen from %.9g (%g %%): write the reason beside it",
					name, before.value, before.tolerancePercent))
			}
		}
	}
	return errors.Join(errs...)
}

func TestRisesAreFoundInAHistory(t *testing.T) {
	for _, c := range []struct {
		name     string
		versions []string
		wantErr  string
	}{
		{"a new budget", []string{"a 5 6%", ""}, ""},
		{"a fall", []string{"a 4 6%", "a 5 6% why", "a 3 6%"}, ""},
		{"a rise with a reason", []string{"a 6 6% why", "a 5 6%"}, ""},
		{"a reason that was added later", []string{"a 6 6% why", "a 6 6%", "a 5 6%"}, ""},
		{"a rise some commits ago", []string{"a 6 6%", "a 6 6%", "a 5 6%", "a 9 6%"}, "risen from 5"},
		{"the reason of the rise before", []string{"a 7 6% why", "a 6 6% why"}, "risen from 6"},
		{"a wider tolerance", []string{"a 5 20%", "a 5 6%"}, "risen from 5"},
	} {
		t.Run(c.name, func(t *testing.T) { checkError(t, checkReasons(c.versions), c.wantErr) })
	}
}

func TestBudgetsRiseOnlyWithAReason(t *testing.T) {
	testenv.Programs(t, "git")
	testenv.EnterRepository(t)
	current, err := os.ReadFile(filePath)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(".git"); err != nil {
		t.Skip("needs the git history")
	}
	runGit := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), "git", args...).Output()
		if err != nil {
			t.Fatalf("git %v: %v", args, err)
		}
		return string(out)
	}
	versions := []string{string(current)}
	for commit := range strings.FieldsSeq(runGit("rev-list", "--first-parent", "HEAD", "--", filePath)) {
		versions = append(versions, runGit("show", commit+":"+filePath))
	}
	if err := checkReasons(versions); err != nil {
		t.Error(err)
	}
}
