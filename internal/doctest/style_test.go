package doctest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

var spacedThousands = regexp.MustCompile(`\b\d{1,3}[ \x{a0}\x{2009}\x{202f}]\d{3}\b`)

// findSpacedThousands reports numbers in the manual's prose that are written like 20 000.
func findSpacedThousands(_ fs.FS, p manualPage) (problems []string) {
	if !strings.HasPrefix(p.name, "docs/") {
		return nil
	}
	for _, m := range spacedThousands.FindAllStringIndex(p.prose().text, -1) {
		problems = append(problems, p.at(m[0])+": write thousands with a comma: "+p.text[m[0]:m[1]])
	}
	return problems
}

// linkedFiles returns the files that a page links to or shows, as paths from the root of the repository.
func linkedFiles(p manualPage) (files []string) {
	for _, m := range mdLink.FindAllStringSubmatch(p.prose().text, -1) {
		files = append(files, path.Join(path.Dir(p.name), m[1]+m[2]))
	}
	return files
}

func TestManualWritesThousandsWithCommas(t *testing.T) { checkManual(t, findSpacedThousands) }

func TestSpacedThousandsAreFound(t *testing.T) {
	testenv.EnterRepository(t)
	for text, want := range map[string]int{
		"20,000 files, port 7400, `seq 1 100`": 0,
		"20 000 files":                         1,
	} {
		got := findSpacedThousands(nil, manualPage{"docs/en/a.md", text})
		if len(got) != want {
			t.Errorf("%q: got %q, want %d problems", text, got, want)
		}
	}
}

// The packages install every screenshot, so one that no page shows only takes room.
func TestEveryScreenshotIsShown(t *testing.T) {
	testenv.EnterRepository(t)
	var shown []string
	checkManual(t, func(_ fs.FS, p manualPage) []string {
		shown = append(shown, linkedFiles(p)...)
		return nil
	})
	screenshots, err := fs.Glob(os.DirFS("."), "docs/screens/*")
	if err != nil || len(screenshots) == 0 {
		t.Fatalf("found %d screenshots: %v", len(screenshots), err)
	}
	for _, screenshot := range screenshots {
		if !slices.Contains(shown, screenshot) {
			t.Errorf("no page shows %s", screenshot)
		}
	}
}
