package webattack

import (
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/webattack/syntax"
	"fengsui/capture/event"
	"fengsui/internal/strutil"
)

// classNames holds the words by which the titles of rules name a class of attack. ATT&CK has one technique for them all.
var classNames = map[syntax.Class][]string{
	syntax.SQL:             {"sql injection"},
	syntax.XSS:             {"cross site scripting", "cross-site scripting", "xss"},
	syntax.Traversal:       {"traversal"},
	syntax.Command:         {"command injection"},
	syntax.JNDI:            {"jndi", "log4j"},
	syntax.Expression:      {"template injection", "ognl", "java payload"},
	syntax.Deserialization: {"deserialization"},
}

// ReportsSameAttack implements engine.DuplicateFinder. It scans the request again, because the alert about a captured
// request is raised elsewhere. A rule for one vulnerability says more than the class does, and is no duplicate.
func (l *logEvaluator) ReportsSameAttack(a *alert.Alert, e *event.Event) bool {
	title := strings.ToLower(a.Msg)
	if findURL(e) == "" || strings.Contains(title, "cve-") {
		return false
	}
	l.begin()
	l.scanEventURL(e)
	l.scanEventHeadersAndBody(e)
	return slices.ContainsFunc(l.endEvent(), func(f finding) bool {
		return !f.Doubtful && strutil.ContainsAny(title, classNames[f.Class]...)
	})
}
