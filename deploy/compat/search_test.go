package compat

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// awaitMatches waits until every site of the subtree answers a search, with so many matches in all.
func (n *node) awaitMatches(want int, search ...string) {
	n.Helper()
	n.until(func() string {
		out := n.run(append([]string{"query", "--scope", "subtree", "--deadline", "20s", "--json"}, search...)...)
		var got struct {
			Matched  int
			Complete bool
		}
		n.check(json.Unmarshal([]byte(out), &got))
		if !got.Complete || got.Matched != want {
			return fmt.Sprintf("%s at %s: got %s, want %d matches", search, n.name, out, want)
		}
		return ""
	})
}

func TestSearchesKeepTheirMeaningBetweenReleases(t *testing.T) {
	earlier, current := program(t, "COMPAT_LAST"), program(t, "COMPAT_CURRENT")
	province := newTree(t).top(earlier, "province", "440000")
	city := province.child(current, "city", "440100")
	county := city.child(earlier, "county", "440106")
	province.run("policy", "issue", "ruleset", "base", province.write("base.rules", rules))
	city.replay("--wait")
	county.replay("--wait")
	province.holds(2)

	for search, want := range map[string]int{
		"marker severity=1": burst, "marker not dest_port=9999": burst, "marker destination.port = 9998 _time:1h": burst,
		"消息：marker ｜ stats by (目的端口) count()": 2,
	} {
		province.awaitMatches(want, search)
		city.awaitMatches(want, search)
	}
	for search, want := range map[string]int{
		"10.0.0.1 severity=1": burst, "10.0.0.1 dest_port=9998": burst, "目的地址：10.0.0.1 且 severity=3 时间>最近1小时": burst,
		"端口=9998，9999 time>2020/1/2": 2 * burst, "marker dest_port=9998 | stats count by src_ip": burst,
	} {
		city.awaitMatches(want, search)
	}
	city.awaitMatches(burst, "store:alerts marker dest_port=9998", "--in", "all")
	province.awaitMatches(2*burst, "store:alerts marker", "--in", "all")
	for _, n := range []*node{province, city} {
		n.awaitMatches(burst, "message:marker severity=1")
	}
	// Each site must get a long list of short names as it was typed.
	addresses := []string{"ip=10.0.0.1"}
	for i := range 199 {
		addresses = append(addresses, fmt.Sprint("ip=10.0.1.", i))
	}
	city.awaitMatches(2*burst, "marker ("+strings.Join(addresses, " or ")+")")

	saved := []string{"ark", "marker", "ark severity=1", "marker not severe"}
	before := map[string]string{}
	for _, search := range saved {
		county.run("search", "save", search, search)
		before[search] = county.run("query", "--saved", search, "--count")
	}
	upgrade(current, county)
	for _, search := range saved {
		if got := county.run("query", "--saved", search, "--count"); got != before[search] {
			t.Errorf("%s: got %s matches, want %s", search, strings.TrimSpace(got), before[search])
		}
	}
}
