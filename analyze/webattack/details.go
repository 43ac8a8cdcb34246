package webattack

import (
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/exception"
	"fengsui/analyze/webattack/syntax"
	"fengsui/capture/event"
	"fengsui/internal/lazyregexp"
)

// parameterPrefixes keep a header or a cookie from passing for the parameter of the same name.
var parameterPrefixes = map[part]string{
	partQuery: "", partBody: "", partReferrerQuery: "referer:", partHeader: "header:", partCookie: "cookie:",
}

// pairAfterSemicolon matches a further parameter for the servers that split a query at semicolons too.
var pairAfterSemicolon = lazyregexp.New(`;[\w.\[\]-]+=`)

const maxKeyDepth = 8

// keyPath holds the names that enclose a value in JSON or XML, so that {"id":{"sql":…}} does not pass for "sql".
type keyPath struct {
	names   [maxKeyDepth]string
	depth   int    // may exceed maxKeyDepth
	base    int    // the depth at which the current document began
	pending string // the key whose colon comes next
}

func (p *keyPath) setInnermost(name string) {
	if p.depth > p.base && p.depth <= maxKeyDepth {
		p.names[p.depth-1] = name
	}
}

func (p *keyPath) endsWith(name string) bool {
	return p.depth > 0 && p.depth <= maxKeyDepth && p.names[p.depth-1] == name
}

// enterDocument begins a document that is the value of a parameter, or a whole body if name is "".
func (p *keyPath) enterDocument(name string) {
	if name != "" && !p.endsWith(name) {
		p.depth++
		p.setInnermost(name)
	}
	p.base = p.depth
}

func (p *keyPath) readPunctuation(c byte) {
	switch c {
	case '{':
		p.depth++
		p.setInnermost("")
	case '}':
		p.depth = max(p.base, p.depth-1)
	case ':':
		p.setInnermost(p.pending)
		p.pending = ""
	}
}

// join returns the path of the value with a name, with dots between. It returns "" if a part is unknown or too long.
func (p *keyPath) join(name string) string {
	if p.depth > maxKeyDepth {
		return ""
	}
	parts := slices.Clip(p.names[:p.depth])
	if !p.endsWith(name) {
		parts = append(parts, name)
	}
	if slices.ContainsFunc(parts, func(part string) bool { return part == "" || len(part) > nameMax }) {
		return ""
	}
	return strings.Join(parts, ".")
}

// nameParameter returns the name by which an exception refers to the current value, or "" if it has none.
func (s *scanner) nameParameter() string {
	prefix, hasNames := parameterPrefixes[s.part]
	name := s.keys.join(s.name)
	if !hasNames || name == "" {
		return ""
	}
	if s.part == partHeader {
		name = strings.ToLower(name)
	}
	return prefix + name
}

// recordParameter notes where a class of attack has a hit. A finding describes only one hit, but an exception must
// cover them all.
func (s *scanner) recordParameter(class syntax.Class, value string) {
	names := s.attackedParameters[class]
	if len(names) > exception.MaxParameters {
		return
	}
	name := s.nameParameter()
	if strings.Contains(value, ";") && pairAfterSemicolon.MatchString(value) {
		name = ""
	}
	if !slices.Contains(names, name) {
		s.attackedParameters[class] = append(names, strings.Clone(name))
	}
}

// assignParameters gives each finding its parameters, unless an unscanned part of the request may hold further ones.
func (s *scanner) assignParameters() {
	if !s.hasReachedLimit() {
		for i := range s.findings {
			s.findings[i].parameters = s.attackedParameters[s.findings[i].Class]
		}
	}
	clear(s.attackedParameters[:])
}

// labelDetails adds the normalized path and the attacked parameters to the finding's alert.
func (f *finding) labelDetails(a *alert.Alert, urlPath string) {
	exception.Details{URL: urlPath, Parameter: exception.JoinParameters(f.parameters)}.LabelAlert(a)
}

// LabelDerived marks an alert as derived from the detector's own alerts about the exploits in the URL of e.
func (c *EventChecker) LabelDerived(a *alert.Alert, e *event.Event) {
	c.scanner.begin()
	c.scanner.scanEventURL(e)
	var causes, parameters []string
	for _, f := range c.scanner.endEvent() {
		if f.isAnsweredExploit() {
			causes = append(causes, Name+":"+detections[f.Class].id)
			parameters = append(parameters, f.parameters...)
		}
	}
	a.SetLabel(alert.LabelCause, causes...)
	exception.Details{URL: exception.ReadURLPath(findURL(e)), Parameter: exception.JoinParameters(parameters)}.LabelAlert(a)
	if !isOwnTraffic(e) {
		var cause alert.Alert
		setEventContext(&cause, e)
		a.SetLabel(alert.LabelCauseEntity, cause.Entity)
	}
}
