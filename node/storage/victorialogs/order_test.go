package victorialogs

import (
	"bytes"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/logsql"
)

func TestRowsOfTheDictionaryAreInTheEnginesOrder(t *testing.T) {
	now := time.Now()
	var e event.Event
	e.Reset("http", now)
	e.Sequence = 7
	e.Str(event.UserAgentOriginal, "sqlMap/1.7")
	e.Addr(event.SourceIP, netip.MustParseAddr("2001:db8::a"))
	e.MAC(event.SourceMAC, net.HardwareAddr{0xaa, 1, 2, 3, 4, 5})
	e.Str(event.Message, "用户admin登录")
	e.Uint(event.DestinationPort, 80)
	e.Strs(event.DNSAnswersData, []string{"a", "bC"})
	r := rowEncoder{node: "440106/n1", streams: newStreamAssigner()}
	r.reset(now, RetentionMin)
	r.add(&e)

	_, rest := cutText(r.bytes[8:])
	fields := rest[8+2:]
	var names []string
	got := map[string]string{}
	var others []byte
	for len(fields) > 0 {
		var name, value []byte
		name, fields = cutText(fields)
		value, fields = cutText(fields)
		names, got[string(name)] = append(names, string(name)), string(value)
		if string(name) != logsql.WordsField {
			others = appendText(appendText(others, string(name)), string(value))
		}
	}
	if names[0] != columnMessage || !slices.IsSorted(names[1:]) {
		t.Errorf("order: %v", names)
	}
	var words logsql.Words
	collectMixedCaseWords(&words, others)
	listed, all := []rune(got[logsql.WordsField]), []rune(string(words.Append(nil)))
	slices.Sort(listed)
	if slices.Sort(all); len(all) != 3*2+2 || !slices.Equal(listed, all) {
		t.Errorf("words: %q, but all values have %q", string(listed), string(all))
	}
	delete(got, logsql.WordsField)
	want := map[string]string{
		columnMessage:         "用户admin登录",
		columnPart:            partKnown,
		columnDataset:         "http",
		columnSequence:        "7",
		"fengsui.node":        "440106/n1",
		"destination.port":    "80",
		"user_agent.original": "sqlMap/1.7",
		"source.ip":           "2001:db8::a",
		"source.mac":          "aa:01:02:03:04:05",
		"dns.answers.data":    `["a","bC"]`,
	}
	if !maps.Equal(got, want) {
		t.Errorf("fields: %v", got)
	}
}

func TestRowsWithCustomNamesAreInTheEnginesOrder(t *testing.T) {
	now := time.Now()
	r := rowEncoder{node: "440106/n1", streams: newStreamAssigner()}
	for row := range 2 * maxCustomColumns {
		own := fmt.Sprint("rule.metadata.", row)
		var e event.Event
		e.Reset("alert", now)
		for _, name := range []string{"zzz", own, "aaa", "rule.metadata.", "source.port", "A", own, "destination.port"} {
			e.Str(e.Name(name), name)
		}
		r.reset(now, RetentionMin)
		r.add(&e)

		tags, rest := cutText(r.bytes[8:])
		var names []string
		for fields := rest[8+2:]; len(fields) > 0; {
			var name, value []byte
			name, fields = cutText(fields)
			value, fields = cutText(fields)
			names = append(names, string(name))
			if string(name) == columnPart && (string(value) == partKnown || !bytes.Contains(tags, value)) {
				t.Fatalf("row %d has the part %q, want that of its stream %q", row, value, tags)
			}
		}
		want := []string{
			"A", columnPart, "aaa", "destination.port", columnDataset, "fengsui.node", "rule.metadata.", own,
			"source.port", "zzz",
		}
		if !slices.Equal(names, want) {
			t.Fatalf("row %d has the names %q, want %q", row, names, want)
		}
	}
	if len(r.customColumns) > maxCustomColumns+10 {
		t.Errorf("the encoder remembers %d names, want about %d at most", len(r.customColumns), maxCustomColumns)
	}
}

// sortFields has one place for each rank.
func TestKnownNamesHaveRanksOfTheirOwn(t *testing.T) {
	c := knownColumns()
	taken := map[uint32]string{}
	for _, n := range append([]rankedName{c.part, c.words, c.dataset, c.sequence, c.severity, c.ingested},
		c.byName...) {
		if other, twice := taken[n.rank]; twice || int(n.rank) >= c.rankLimit {
			t.Errorf("%q has rank %d of %d, like %q", n.encoded, n.rank, c.rankLimit, other)
		}
		taken[n.rank] = n.encoded
	}
}
