package i18n

import (
	"regexp"
	"testing"

	"github.com/VictoriaMetrics/VictoriaLogs/lib/logstorage"
)

func TestCommonMistakesInAQueryAreExplainedInChinese(t *testing.T) {
	englishWords := regexp.MustCompile(`[a-z]{2,} [a-z]{2,}`)
	libraryContext := regexp.MustCompile(`; context: .*`) // the node replaces it with the position
	for _, query := range []string{"a AND", "NOT", "a:", "(a", "a)", "a | stats", "a:in(1,", "port:>"} {
		_, err := logstorage.ParseQuery(query)
		if err == nil {
			t.Fatalf("ParseQuery(%q) succeeded, want an error", query)
		}
		got := Printer{Language: Chinese}.Message(libraryContext.ReplaceAllString(err.Error(), ""))
		if englishWords.MatchString(got) {
			t.Errorf("%q: got %s, want only Chinese", query, got)
		}
	}
}
