package suricata

import (
	"fmt"
	"strings"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// fieldNames maps EVE members to event fields.
var fieldNames = logs.Names{
	"src_ip":       event.SourceIP,
	"src_port":     event.SourcePort,
	"dest_ip":      event.DestinationIP,
	"dest_port":    event.DestinationPort,
	"proto":        event.NetworkTransport,
	"app_proto":    event.NetworkProtocol,
	"community_id": event.NetworkCommunityID,
	"vlan":         event.NetworkVLANID,
	"host":         event.ObserverName, "in_iface": event.ObserverIngressInterfaceName,

	"alert.signature":    event.RuleName,
	"alert.signature_id": event.RuleID,
	"alert.rev":          event.RuleVersion,
	"alert.category":     event.RuleCategory,
	"alert.action":       event.EventAction,

	"flow.bytes_toserver": event.SourceBytes,
	"flow.bytes_toclient": event.DestinationBytes,
	"flow.pkts_toserver":  event.SourcePackets,
	"flow.pkts_toclient":  event.DestinationPackets,
	"flow.start":          event.EventStart,
	"flow.end":            event.EventEnd,
	"flow.state":          event.FlowState,
	"flow.reason":         event.FlowEndReason,

	"dns.rrname":      event.DNSQuestionName,
	"dns.rrtype":      event.DNSQuestionType,
	"dns.type":        event.DNSType,
	"dns.rcode":       event.DNSResponseCode,
	"dns.id":          event.DNSID,
	"tls.sni":         event.TLSClientServerName,
	"tls.subject":     event.TLSServerSubject,
	"tls.issuerdn":    event.TLSServerIssuer,
	"tls.version":     event.TLSVersion,
	"tls.ja3.hash":    event.TLSClientJA3,
	"tls.ja3s.hash":   event.TLSServerJA3S,
	"tls.fingerprint": event.TLSServerHashSHA1,

	"http.hostname":        event.URLDomain,
	"http.url":             event.URLOriginal,
	"http.http_method":     event.HTTPRequestMethod,
	"http.status":          event.HTTPResponseStatusCode,
	"http.http_user_agent": event.UserAgentOriginal,
	"http.http_refer":      event.HTTPRequestReferrer,
	"http.length":          event.HTTPResponseBodyBytes,

	"fileinfo.filename": event.FileName,
	"fileinfo.size":     event.FileSize,
	"fileinfo.md5":      event.FileHashMD5,
	"fileinfo.sha1":     event.FileHashSHA1,
	"fileinfo.sha256":   event.FileHashSHA256,
}

type reader struct{ parser fastjson.Parser }

// read parses one EVE line into e.
func (r *reader) read(line []byte, e *event.Event) error {
	v, err := r.parser.ParseBytes(line)
	if err != nil {
		return fmt.Errorf("read EVE: %w", err)
	}
	kind := string(v.GetStringBytes("event_type"))
	if kind == "" {
		return fmt.Errorf("read EVE: it has no event_type")
	}
	e.Kind = kindOf(kind)
	e.Class = event.ClassTraffic
	if at, _, n := logs.ReadTime(v.GetStringBytes("timestamp"), time.Now(), time.UTC); n > 0 {
		e.Time = at.UnixNano()
	}
	switch kind {
	case "alert":
		e.Class, e.Severity = event.ClassAlert, severity(v)
		e.Str(event.EventKind, "alert")
	case "stats":
		e.Class = event.ClassLog
	}
	e.Str(event.ObserverVendor, "OISF")
	e.Str(event.ObserverProduct, "Suricata")
	e.Bytes(event.EventOriginal, line)
	o := v.GetObject()
	if p := v.GetStringBytes("proto"); p != nil {
		e.Str(event.NetworkTransport, strings.ToLower(string(p)))
		o.Del("proto")
	}
	o.Del("event_type")
	o.Del("timestamp")
	// Add the remaining members. Those in fieldNames go to their mapped fields, and the others get the prefix.
	fieldNames.Members(e, "suricata.", o)
	return nil
}

// kindOf maps an EVE event type to a fixed set of kinds, so that external input cannot create new ones.
func kindOf(kind string) string {
	switch kind {
	case event.KindFlow, event.KindDNS, event.KindHTTP, event.KindTLS, event.KindFile:
		return kind
	}
	return "suricata"
}

// severity returns the severity from the rule's metadata if present, and otherwise from the priority of the rule's
// class.
func severity(v *fastjson.Value) event.Severity {
	switch string(v.GetStringBytes("alert", "metadata", "signature_severity", "0")) {
	case "Critical":
		return event.SeverityCritical
	case "Major":
		return event.SeverityHigh
	case "Minor":
		return event.SeverityMedium
	case "Informational":
		return event.SeverityLow
	}
	switch v.GetInt("alert", "severity") {
	case 1:
		return event.SeverityHigh
	case 2:
		return event.SeverityMedium
	}
	return event.SeverityLow
}
