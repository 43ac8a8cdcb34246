package main

import (
	"strings"

	coreruleset "github.com/corazawaf/coraza-coreruleset/v4"
	"github.com/corazawaf/coraza/v3"
)

// directives keeps the Core Rule Set's defaults: paranoia level 1, and blocking at an anomaly score of 5. PUT and
// DELETE are allowed, as on any site with a REST API. Otherwise the method alone would count as a detection or a false
// positive.
const directives = `
Include @coraza.conf-recommended
Include @crs-setup.conf.example
SecAction "id:900200,phase:1,pass,nolog,setvar:'tx.allowed_methods=GET HEAD POST OPTIONS PUT PATCH DELETE'"
Include @owasp_crs/*.conf
SecRuleEngine On
SecAuditEngine Off
`

type ruleSet struct{ waf coraza.WAF }

func newRuleSet() (ruleSet, error) {
	waf, err := coraza.NewWAF(coraza.NewWAFConfig().WithRootFS(coreruleset.FS).WithDirectives(directives))
	return ruleSet{waf}, err
}

// evaluate runs the rule set on a request. It returns the IDs of the matching rules if the request would be blocked,
// and nil otherwise.
func (s ruleSet) evaluate(request string) (rules []int, err error) {
	tx := s.waf.NewTransaction()
	defer tx.Close()
	head, body, _ := strings.Cut(request, "\r\n\r\n")
	lines := strings.Split(head, "\r\n")
	method, target, _ := strings.Cut(strings.TrimSuffix(lines[0], " HTTP/1.1"), " ")
	tx.ProcessConnection("198.51.100.7", 40000, "192.0.2.80", 80)
	tx.ProcessURI(target, method, "HTTP/1.1")
	for _, line := range lines[1:] {
		name, value, _ := strings.Cut(line, ": ")
		tx.AddRequestHeader(name, value)
	}
	if tx.ProcessRequestHeaders() == nil {
		if _, _, err = tx.WriteRequestBody([]byte(body)); err == nil {
			_, err = tx.ProcessRequestBody()
		}
	}
	if !tx.IsInterrupted() {
		return nil, err
	}
	rules = []int{tx.Interruption().RuleID}
	for _, m := range tx.MatchedRules() {
		// Keep the detection rules. Lower IDs are setup, and higher ones evaluate the anomaly score.
		if id := m.Rule().ID(); m.Message() != "" && id > 910000 && id < 949000 {
			rules = append(rules, id)
		}
	}
	return rules, err
}
