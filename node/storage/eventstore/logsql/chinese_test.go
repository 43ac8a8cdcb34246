package logsql

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"fengsui/node/infra/i18n"
)

func TestCommonMistakesAreExplainedInChinese(t *testing.T) {
	quotedOrExample := regexp.MustCompile(`"[^"]*"|\[[^]]*]|例如.*`)
	englishPhrase := regexp.MustCompile(`[a-z]{2,} ['a-z"]`)
	const pipes = `stats count by host.name|stats count() by host.name|stats by host.name count()|stats|stats sum(|
		stats by (a|stats by (a)|stats count() as|stats count() a b|stats dc(a)|stats quantile(a)|count by a|
		stats count(), count()|stats by (_time:x) count()|stats count() if|sort a|sort -a|sort by a|sort by (a|
		sort by (a) limit x|top|top x y|top 5 by|top limit=5 a|uniq|uniq by (|limit x|head -1|offset|fields|fields a b|
		table a|rename a|copy a|delete|where|filter a:(|eval a=1|math|math a +|extract|extract "a"|extract_regexp "("|
		format|replace|replace (a)|unpack_json from|first x|dedup a|timechart count|len(`
	queries := []string{
		"a:(", "a:in(", "a:range(1", "a:range(x,y)", `a:~"("`, "_time:x", "_time:[x,y]", "a:ipv4_range(x)", "a AND", "a)", "* |",
	}
	for pipe := range strings.SplitSeq(pipes, "|") {
		queries = append(queries, "* | "+strings.TrimSpace(pipe))
	}
	for _, query := range queries {
		_, err := Parse(query, time.Unix(0, 0), nil)
		if err == nil {
			t.Errorf("Parse(%q) = nil, want an error", query)
			continue
		}
		got := i18n.Printer{Language: i18n.Chinese}.Message(err.Error())
		if englishPhrase.MatchString(quotedOrExample.ReplaceAllString(got, `""`)) {
			t.Errorf("%s: got %s, want only Chinese", query, got)
		}
	}
}
