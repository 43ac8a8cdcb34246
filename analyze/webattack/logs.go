package webattack

import (
	"cmp"
	"net/netip"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/exception"
	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

const lineMax = 1024

// logEvaluator scans the requests that web servers, proxies and firewalls have logged.
type logEvaluator struct {
	*scanner
	emit func(*alert.Alert)
}

// NewJudge implements engine.EventDetector. It returns an evaluator that scans logged requests for attacks and passes
// its alerts to emit.
func (d *Detector) NewJudge(emit func(*alert.Alert)) engine.EventEvaluator {
	return &logEvaluator{scanner: newScanner(d), emit: emit}
}

func stringField(e *event.Event, name event.Name) string {
	if f := e.Find(name); f != nil {
		return unsafeString(e.Raw(f))
	}
	return ""
}

// isOwnTraffic reports whether an event comes from this program's own packet capture, whose requests have already been
// scanned. Events from Zeek or Suricata are traffic too, but name their sender or the module that shipped them.
func isOwnTraffic(e *event.Event) bool {
	return e.Class == event.ClassTraffic && e.Find(event.Sender) == nil && e.Find(event.EventModule) == nil
}

// Event implements engine.EventEvaluator.
func (l *logEvaluator) Event(e *event.Event) {
	noChecksEnabled := l.detector.enabled == 0
	if noChecksEnabled || isOwnTraffic(e) {
		return
	}
	uri := findURL(e)
	if uri == "" {
		return
	}
	l.begin()
	l.scanEventURL(e)
	l.scanEventHeadersAndBody(e)
	// The response's status shows whether each attack may have succeeded.
	for _, f := range l.endEvent() {
		status := intField(e, event.HTTPResponseStatusCode)
		v := f.evaluateResponse(&response{status: status})
		if strings.Contains(e.Text(event.EventType), "denied") {
			v = verdict{alert.OutcomeFailed, text{ZH: "请求被拦截", EN: "the request was blocked"}}
		}
		if a := f.newAlert(e.When(), requestLine(stringField(e, event.HTTPRequestMethod), uri), status, v); a != nil {
			setEventContext(a, e)
			f.labelDetails(a, exception.ReadURLPath(uri))
			l.emit(a)
		}
	}
}

func findURL(e *event.Event) string {
	if uri := stringField(e, event.URLOriginal); uri != "" {
		return uri
	}
	return cmp.Or(stringField(e, event.URLFull), stringField(e, event.URLPath), findUnsplitRequest(e))
}

func (s *scanner) scanEventURL(e *event.Event) {
	uri := findURL(e)
	s.scanTarget(s.unescapeField(uri))
	if !strings.Contains(uri, "?") { // IIS logs the query in a separate column
		s.scanPairs(s.unescapeField(stringField(e, event.URLQuery)))
	}
	method := s.unescapeField(stringField(e, event.HTTPRequestMethod))
	s.scanMalformedLine(method, uri, s.unescapeField(stringField(e, event.HTTPVersion)))
}

func (s *scanner) scanEventHeadersAndBody(e *event.Event) {
	if e.Kind != "modsecurity" || !s.scanAuditedHeaders(stringField(e, event.EventOriginal)) {
		s.scanHeader("User-Agent", s.unescapeField(stringField(e, event.UserAgentOriginal)))
		s.scanHeader("Referer", s.unescapeField(stringField(e, event.HTTPRequestReferrer)))
	}
	if body := stringField(e, event.HTTPRequestBodyContent); body != "" {
		s.scanBody(body, stringField(e, event.HTTPRequestMIMEType))
	}
}

// scanAuditedHeaders scans all headers in a record of ModSecurity's audit log, and reports whether it has any.
func (s *scanner) scanAuditedHeaders(record string) (hasHeaders bool) {
	_, section, _ := strings.Cut(record, "-B--")
	lineNumber := 0
	for line := range strings.Lines(strings.TrimLeft(section, "\r\n")) {
		lineNumber++
		if lineNumber == 1 { // the request line
			continue
		}
		name, value, isHeader := strings.Cut(line, ":")
		if !isHeader {
			break
		}
		value = strings.TrimSpace(value)
		s.scanHeaderName(name, value)
		s.scanHeader(name, value)
		hasHeaders = true
	}
	return hasHeaders
}

// endEvent frees the decoded fields of an event, and returns the attacks that were found.
func (s *scanner) endEvent() []finding {
	s.arena = s.arena[:0]
	return s.end()
}

// unescapeField decodes the escapes that nginx and Apache write in log fields: \x22, \" and \\.
func (s *scanner) unescapeField(field string) string {
	if !strings.Contains(field, `\x`) && !strings.Contains(field, `\"`) {
		return field
	}
	mark := len(s.arena)
	s.arena = decodeString(s.arena, field)
	return unsafeString(s.arena[mark:])
}

func intField(e *event.Event, name event.Name) int {
	n, _ := strconv.Atoi(e.Text(name)) // 0 if absent
	return n
}

func endpoint(e *event.Event, ip, port event.Name) netip.AddrPort {
	if f := e.Find(ip); f != nil {
		return netip.AddrPortFrom(e.Address(f), uint16(intField(e, port)))
	}
	return netip.AddrPort{}
}

// setEventContext copies the endpoints, the affected entity and the log line from e to a. An access log seldom has the
// server's address, so the server is also identified by name.
func setEventContext(a *alert.Alert, e *event.Event) {
	a.AppProto = "http"
	a.Src = endpoint(e, event.SourceIP, event.SourcePort)
	a.Dst = endpoint(e, event.DestinationIP, event.DestinationPort)
	const maxDomainLength = 253
	// In the log of an observing device, such as a firewall, the host name is not that of the web server.
	hostName := cmp.Or(e.Text(event.HostName), e.Text(event.HostHostname))
	if hostName != "" && e.Find(event.ObserverVendor) == nil {
		a.Entity = "host:" + sanitize(hostName, maxDomainLength)
	} else if domain := e.Text(event.URLDomain); domain != "" {
		a.Entity = "domain:" + sanitize(domain, maxDomainLength)
	}
	hostmap.LabelAlert(a, e)
	if e.Sequence != 0 {
		a.Events = []uint64{e.Sequence}
	}
	line := stringField(e, event.EventOriginal)
	a.Line = strings.Clone(strings.ToValidUTF8(line[:min(len(line), lineMax)], ""))
}
