package doctest

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/testenv"
)

// These limits keep the guide short enough for an afternoon.
const (
	maxGuidePages = 12
	maxGuideWords = 12_000
)

// guideEntry matches an item of the numbered list in an index. That list is the guide.
var guideEntry = regexp.MustCompile(`(?m)^\d+\. \[[^\]]+\]\(([^)]+)\)`)

func readPage(t *testing.T, name string) manualPage {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return manualPage{name, string(text)}
}

func listGuidePages(t *testing.T, folder string) (names []string) {
	t.Helper()
	index := readPage(t, path.Join(folder, "README.md"))
	for _, match := range guideEntry.FindAllStringSubmatch(index.text, -1) {
		names = append(names, match[1])
	}
	return names
}

func TestGuideIsShortAndTheSameInBothLanguages(t *testing.T) {
	testenv.EnterRepository(t)
	english := listGuidePages(t, "docs/en")
	if len(english) == 0 || len(english) > maxGuidePages {
		t.Errorf("got %d pages in the guide, want 1 to %d", len(english), maxGuidePages)
	}
	chinese := listGuidePages(t, "docs/zh")
	if !slices.Equal(chinese, english) {
		t.Errorf("got the Chinese guide %q, want %q", chinese, english)
	}
	words := 0
	for _, name := range english {
		words += len(strings.Fields(readPage(t, path.Join("docs/en", name)).text))
	}
	if words > maxGuideWords {
		t.Errorf("got %d words in the guide, want at most %d", words, maxGuideWords)
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	testenv.EnterRepository(t)
	for _, folder := range []string{"docs/en", "docs/zh"} {
		index := readPage(t, path.Join(folder, "README.md"))
		listed := linkedFiles(index)
		pages, err := filepath.Glob(path.Join(folder, "*.md"))
		if err != nil {
			t.Fatal(err)
		}
		for _, page := range pages {
			if page != index.name && !slices.Contains(listed, page) {
				t.Errorf("%s does not list %s", index.name, page)
			}
		}
	}
}
