package cmdline

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

var backslashesAndQuote = regexp.MustCompile(`(\\*)"`)

// quoteForWindows writes an argument as programs do when they start another.
func quoteForWindows(text string) string {
	trailing := text[len(strings.TrimRight(text, `\`)):]
	return `"` + backslashesAndQuote.ReplaceAllString(text, `$1$1\"`) + trailing + `"`
}

func generateWindowsText(random *rand.Rand) string {
	var text strings.Builder
	for range random.IntN(14) {
		text.WriteString(pick(random, []string{"a", "文", " ", "\t", `"`, `"`, `""`, `\`, `\"`, "'", "^"}))
	}
	return text.String()
}

func TestQuotedWindowsArgumentsAreRestored(t *testing.T) {
	random := testenv.Random(t)
	for range 2000 {
		want := []string{generateWindowsText(random), generateWindowsText(random)}
		line := quoteForWindows(want[0]) + " " + quoteForWindows(want[1])
		if got := textsOf(splitWindowsArguments("reg", line)); !slices.Equal(got, want) {
			t.Fatalf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestArgumentsAreSplitAsUnderWine(t *testing.T) {
	wine := testenv.Unpacked(t, "wine")
	folder := t.TempDir()
	build := testenv.Go(t, "build", "-o", filepath.Join(folder, "split.exe"), "./testdata/split")
	build.Env = append(build.Environ(), "GOOS=windows", "GOARCH=amd64")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v: %s", err, output)
	}
	random := testenv.Random(t)
	lines := make([]string, 20000)
	for i := range lines {
		lines[i] = generateWindowsText(random)
	}
	if err := os.WriteFile(filepath.Join(folder, "lines.txt"), []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	output, err := wine.Command(folder, "dash", "-c", "cd /mnt && wine64 split.exe").Output()
	results := strings.Split(string(output), "\n")
	if err != nil || len(results) != len(lines) {
		t.Fatalf("got %d lines (%v), want %d", len(results), err, len(lines))
	}
	for i, line := range lines {
		words, _ := systemQuoting.split(line)
		if got := strings.Join(textsOf(words), "¦"); got != results[i] {
			t.Errorf("%s: got %s, want %s", line, got, results[i])
		}
	}
}
