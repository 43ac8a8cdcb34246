package alertcodec

import (
	"net/netip"
	"strconv"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/wire"
	"fengsui/internal/timeutil"
	"fengsui/node/api/alertview"
)

// KindAlert is the event kind of alerts.
const KindAlert = "alert"

// FillEvent fills e with the alert, in the form in which the event store keeps and searches it.
func (a *Decoded) FillEvent(e *event.Event, origin string, class wire.Class) {
	common := &a.template.view
	e.Reset(KindAlert, timeutil.FromNanos(a.Timestamp))
	e.Class = event.ClassAlert
	e.Ingest = a.Detected
	e.Severity = event.Severity(5 - common.Level) // level 1 is the worst, and so is severity 4
	// An alert from a replayed capture file is stored at the time of its detection. The packet's original time is kept
	// in the field TimeClaimed; see alertview.Alert.When.
	if a.Detected != 0 && len(common.Metadata[alertview.LabelReplay]) > 0 {
		e.At(event.TimeClaimed, e.When())
		e.Time = a.Detected
	}
	e.Str(event.Message, common.Msg)
	e.Str(event.EventID, a.idText)
	e.Str(event.Site, origin)
	e.Str(event.ObserverName, common.Sensor)
	e.Str(event.EventKind, class.Word()) // the name of the record's class
	e.Str(event.RuleRuleset, common.Detector)
	// A detector identifies its rule either by a number or by a text. e.Str omits an empty string.
	if a.template.signatureID != 0 {
		e.Uint(event.RuleID, a.template.signatureID)
		e.Uint(event.RuleVersion, uint64(common.Rev))
	}
	e.Str(event.RuleID, common.Rule)
	e.Str(event.RuleCategory, common.Category)
	e.Str(event.AlertEntity, a.entity)
	e.Str(event.EventOriginal, a.line)
	for i, n := range a.events {
		if i == 0 {
			e.Uint(event.AlertEvents, n)
		} else {
			e.AppendListItem(strconv.FormatUint(n, 10))
		}
	}
	addEndpoint(e, a.src, event.SourceIP, event.SourcePort)
	addEndpoint(e, a.dst, event.DestinationIP, event.DestinationPort)
	e.Str(event.NetworkTransport, a.template.transport)
	e.Str(event.NetworkProtocol, common.AppProto)
	if a.flowID != 0 {
		e.Uint(event.FlowID, a.flowID)
	}
	e.Str(event.EventAction, common.Action)
	e.Str(event.ThreatIndicatorName, a.indicator)
	e.Uint(event.EventCount, a.count)
	if a.first != a.last {
		e.At(event.EventStart, time.Unix(0, a.first))
		e.At(event.EventEnd, time.Unix(0, a.last))
	}
	roles := &common.Roles
	if a.inferredRoles != nil {
		roles = a.inferredRoles
	}
	e.Addr(event.AlertAttacker, a.findAddress(roles.Attacker))
	e.Addr(event.AlertVictim, a.findAddress(roles.Victim))
	e.Str(event.AlertOutcome, string(roles.Outcome))
	for _, l := range a.template.labels {
		if a.metadata != nil && l.field == fieldPackets {
			l.values = a.metadata[labelPackets]
		}
		e.Strs(e.Name(l.field), l.values)
	}
}

func addEndpoint(e *event.Event, end netip.AddrPort, ip, port event.Name) {
	e.Addr(ip, end.Addr())
	if end.Port() != 0 {
		e.Uint(port, uint64(end.Port()))
	}
}

// findAddress returns the address of the end that a role names.
func (a *Decoded) findAddress(role string) netip.Addr {
	switch a.resolve(role) {
	case a.srcText:
		return a.src.Addr()
	case a.dstText:
		return a.dst.Addr()
	}
	return netip.Addr{}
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
