package alertcodec

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/api/alertview"
)

// KindAlert is the event kind of alerts.
const KindAlert = "alert"

// FillEvent fills e with the alert, in the form in which the event store keeps and searches it. id is the record's ID.
func FillEvent(e *event.Event, a *wire.Alert, origin string, class wire.Class, id []byte) {
	e.Reset(KindAlert, timeutil.FromNanos(a.Timestamp))
	e.Class, e.Ingest, e.Severity = event.ClassAlert, a.Detected, severity(a)
	// An alert from a replayed capture file is stored at the time of its detection. The packet's original time is kept
	// in the field TimeClaimed; see alertview.Alert.When.
	if a.Detected != 0 &&
		slices.ContainsFunc(a.Metadata, func(l *wire.Alert_Label) bool { return l.Key == alertview.LabelReplay }) {
		e.At(event.TimeClaimed, e.When())
		e.Time = a.Detected
	}
	e.Str(event.Message, a.Signature)
	e.Str(event.EventID, hexString(id))
	e.Str(event.Site, origin)
	e.Str(event.ObserverName, a.Node)
	e.Str(event.EventKind, class.Word()) // the name of the record's class
	e.Str(event.RuleRuleset, a.Detector)
	// A detector identifies its rule either by a number (SignatureId) or by a text (Rule). e.Str omits an empty string.
	if a.SignatureId != 0 {
		e.Uint(event.RuleID, a.SignatureId)
		e.Uint(event.RuleVersion, uint64(a.Rev))
	}
	e.Str(event.RuleID, a.Rule)
	e.Str(event.RuleCategory, a.Category)
	e.Str(event.AlertEntity, a.Entity)
	e.Str(event.EventOriginal, a.Line)
	for i, n := range a.Events {
		if i == 0 {
			e.Uint(event.AlertEvents, n)
		} else {
			e.AppendListItem(strconv.FormatUint(n, 10))
		}
	}
	ends := []struct {
		of       netip.AddrPort
		ip, port event.Name
	}{
		{endpoint(a.SrcIp, a.SrcPort), event.SourceIP, event.SourcePort},
		{endpoint(a.DestIp, a.DestPort), event.DestinationIP, event.DestinationPort},
	}
	for _, end := range ends {
		e.Addr(end.ip, end.of.Addr())
		if end.of.Port() != 0 {
			e.Uint(end.port, uint64(end.of.Port()))
		}
	}
	e.Str(event.NetworkTransport, strings.ToLower(a.Proto))
	e.Str(event.NetworkProtocol, a.AppProto)
	if a.FlowId != 0 {
		e.Uint(event.FlowID, a.FlowId)
	}
	e.Str(event.EventAction, a.Action)
	e.Str(event.ThreatIndicatorName, a.Indicator)
	e.Uint(event.EventCount, a.Count)
	if a.First != a.Last {
		e.At(event.EventStart, time.Unix(0, a.First))
		e.At(event.EventEnd, time.Unix(0, a.Last))
	}
	metadata := labels(a.Metadata)
	src, dst := ends[0].of, ends[1].of
	// Determine which end is the attacker and which is the victim, and the outcome of the attack.
	roles, _ := readRoles(&alert.Alert{
		Detector:  a.Detector,
		Msg:       a.Signature,
		Class:     a.Category,
		Proto:     a.Proto,
		AppProto:  a.AppProto,
		Indicator: a.Indicator,
		Metadata:  metadata,
		Src:       src,
		Dst:       dst,
	})
	addrBySide := [...]netip.Addr{alert.SideSource: src.Addr(), alert.SideDestination: dst.Addr()}
	e.Addr(event.AlertAttacker, addrBySide[roles.Attacker])
	e.Addr(event.AlertVictim, addrBySide[roles.Victim])
	e.Str(event.AlertOutcome, string(roles.Outcome))
	for key, values := range metadata {
		e.Strs(e.Name("rule.metadata."+key), values)
	}
}

// severity converts an alert's GB/T 20986 level, where 1 is the worst, to an event's severity, where 4 is the worst. If
// the sender gave no level, the level is the rule's priority (a.Severity) plus one, so priority 1 becomes level 2.
func severity(a *wire.Alert) event.Severity {
	level := a.Level
	if level == 0 {
		level = a.Severity + 1
	}
	return event.Severity(5 - min(max(level, 1), 4))
}

func hexString(id []byte) string {
	const digits = "0123456789abcdef"
	b := make([]byte, 0, 32)
	for _, c := range id {
		b = append(b, digits[c>>4], digits[c&15])
	}
	return string(b)
}
