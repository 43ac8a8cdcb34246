package webattack

import (
	"cmp"
	"net/netip"
	"strconv"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
)

const lineMax = 1024

// logJudge judges the requests that web servers, proxies and firewalls have logged.
type logJudge struct {
	*scanner
	emit func(*alert.Alert)
}

// NewJudge implements engine.EventDetector.
func (d *Detector) NewJudge(emit func(*alert.Alert)) engine.EventEvaluator {
	return &logJudge{scanner: newScanner(d), emit: emit}
}

func field(e *event.Event, name event.Name) string {
	if f := e.Find(name); f != nil {
		return view(e.Raw(f))
	}
	return ""
}

// ownTraffic tells whether an event was made from packets, which the inspector has judged. What Zeek or Suricata sends is traffic too, but has a sender.
func ownTraffic(e *event.Event) bool {
	return e.Class == event.ClassTraffic && e.Find(event.Sender) == nil && e.Find(event.EventModule) == nil
}

// Event implements engine.EventEvaluator.
func (j *logJudge) Event(e *event.Event) {
	if j.detector.on == 0 || ownTraffic(e) {
		return
	}
	uri := field(e, event.URLOriginal)
	if uri == "" {
		if uri = cmp.Or(field(e, event.URLFull), field(e, event.URLPath)); uri == "" {
			return
		}
	}
	j.begin()
	j.target(j.unquoted(uri))
	if !strings.Contains(uri, "?") { // IIS has a column for it
		j.pairs(j.unquoted(field(e, event.URLQuery)))
	}
	j.header("User-Agent", j.unquoted(field(e, event.UserAgentOriginal)))
	j.header("Referer", j.unquoted(field(e, event.HTTPRequestReferrer)))
	if body := field(e, event.HTTPRequestBodyContent); body != "" {
		j.body(body, field(e, event.HTTPRequestMIMEType))
	}
	j.arena = j.arena[:0]
	for _, f := range j.end() {
		status := number(e, event.HTTPResponseStatusCode)
		v := f.judge(&response{status: status})
		if strings.Contains(e.Text(event.EventType), "denied") {
			v = verdict{alert.OutcomeFailed, text{ZH: "请求被拦截", EN: "the request was blocked"}}
		}
		if a := f.alert(e.When(), requestLine(field(e, event.HTTPRequestMethod), uri), status, v); a != nil {
			locate(a, e)
			j.emit(a)
		}
	}
}

// unquoted undoes what nginx and Apache escape when they write a field: \x22, \" and \\.
func (j *logJudge) unquoted(s string) string {
	if !strings.Contains(s, `\x`) && !strings.Contains(s, `\"`) {
		return s
	}
	mark := len(j.arena)
	j.arena = decodeString(j.arena, s)
	return view(j.arena[mark:])
}

func number(e *event.Event, name event.Name) int {
	n, _ := strconv.Atoi(e.Text(name)) // 0 for none
	return n
}

func endpoint(e *event.Event, ip, port event.Name) netip.AddrPort {
	if f := e.Find(ip); f != nil {
		return netip.AddrPortFrom(e.Address(f), uint16(number(e, port)))
	}
	return netip.AddrPort{}
}

// locate says whom a logged attack is about. An access log seldom has the server's address, so the server is also named.
func locate(a *alert.Alert, e *event.Event) {
	a.AppProto = "http"
	a.Src, a.Dst = endpoint(e, event.SourceIP, event.SourcePort), endpoint(e, event.DestinationIP, event.DestinationPort)
	if host := cmp.Or(e.Text(event.HostName), e.Text(event.HostHostname)); host != "" && e.Find(event.ObserverVendor) == nil {
		a.Entity = "host:" + shown(host, 253)
	} else if domain := e.Text(event.URLDomain); domain != "" {
		a.Entity = "domain:" + shown(domain, 253)
	}
	if e.Sequence != 0 {
		a.Events = []uint64{e.Sequence}
	}
	line := field(e, event.EventOriginal)
	a.Line = strings.Clone(strings.ToValidUTF8(line[:min(len(line), lineMax)], ""))
}
