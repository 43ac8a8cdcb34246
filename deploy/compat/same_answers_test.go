package compat

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"fengsui/internal/intrusiontest"
)

// ledgerQuestions are requests whose answers depend only on the ledger, each with the field that holds the answer.
var ledgerQuestions = []struct{ path, field string }{
	{"/triage/groups?limit=200", "groups"},
	{"/triage/groups?limit=200", "facets"},
	{"/triage/attacks", "attacks"},
	{"/compromised/hosts", "hosts"},
	{"/compromised/attackers", "attackers"},
	{"/statistics?period=year", "total"},
	{"/statistics?period=year", "regions"},
}

// askLedgerQuestions returns the node's answers as JSON, in the order of ledgerQuestions.
func (n *node) askLedgerQuestions() (answers []string) {
	n.Helper()
	for _, question := range ledgerQuestions {
		status, body := n.call("GET", "/api/v1"+question.path, "")
		if body[question.field] == nil {
			n.Fatalf("%s: %s = %d %v, want the field %s", n.name, question.path, status, body, question.field)
		}
		text, err := json.Marshal(body[question.field])
		n.check(err)
		answers = append(answers, string(text))
	}
	return answers
}

func TestListsVerdictsAndStatisticsEqualThoseOfTheLastRelease(t *testing.T) {
	t.Parallel()
	last := program(t, "COMPAT_LAST")
	city := newTree(t).top(last, "city", "440100")
	county := city.child(last, "county", "440106")
	city.run("policy", "issue", "ruleset", "base", city.write("base.rules", rules+trojanRule))
	county.replay("--wait")
	county.infectHost(countyHost)
	phishing, _ := intrusiontest.County(1).PhishPC(7).Write(time.Now(), "" /* without */)
	county.sendLogs(string(phishing))
	city.awaitVerdict("c1-pc07", "compromised open")
	city.holds(1)

	for _, n := range []*node{county, city} {
		// The earlier release may still add to a verdict, so each attempt asks both releases anew.
		n.until(func() string {
			upgrade(last, n)
			want := n.askLedgerQuestions()
			upgrade(program(t, "COMPAT_CURRENT"), n)
			got := n.askLedgerQuestions()
			if slices.Contains(want, "[]") {
				return fmt.Sprintf("%s: an answer is empty: %q", n.name, want)
			}
			for i, question := range ledgerQuestions {
				if got[i] != want[i] {
					return fmt.Sprintf("%s: %v = %s, want %s", n.name, question, got[i], want[i])
				}
			}
			return ""
		})
	}
}
