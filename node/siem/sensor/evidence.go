package sensor

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"net/netip"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/evidence"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/siem/detection/alerting"
)

// raisedAlert is an alert and its packets.
type raisedAlert struct {
	*alert.Alert
	packets *pendingEvidence // nil if no evidence is stored
}

// addTo stores the alert's packets, and adds the alert to a sink.
func (a raisedAlert) addTo(sink *alerting.Sink) {
	if a.packets == nil {
		sink.Add(a.Alert, nil)
		return
	}
	sink.Add(a.Alert, func(previous *alert.Alert) { a.packets.attach(a.Alert, previous) })
}

// grouping holds what decides the triage group of an alert, besides the alert itself.
type grouping struct {
	site    identity.Site
	groupOf func(*api.Alert) string // may be nil
	source  alerting.Source
}

// pendingEvidence refers to the packets of an alert that has not yet been aggregated with its repeats. Its methods are
// called on the goroutine of the packet worker that raised the alert.
type pendingEvidence struct {
	rec      *evidence.Recorder
	grouping *grouping
	flowID   uint64
	// draft is a copy of the packets. It is set for an alert that is delayed until the server's response is seen,
	// because the recorder's ring buffer may overwrite the packets in the meantime.
	draft *evidence.Draft
}

// attach stores the packets of the alert current, and puts the name of their file into the alert's metadata. If the
// alert is a repeat, previous is the earlier alert; otherwise it is nil. A repeat reuses the file of previous, unless
// previous has no file or is less severe.
func (e *pendingEvidence) attach(current, previous *alert.Alert) {
	fileName := ""
	previousHasFile := previous != nil && len(previous.Metadata[api.LabelEvidence]) > 0
	switch {
	case previousHasFile && previous.Level() <= current.Level(): // a lower level is more severe
		fileName = previous.Metadata[api.LabelEvidence][0]
		if e.draft != nil {
			e.draft.Discard()
		}
	case e.draft != nil:
		fileName = e.draft.Keep()
	default:
		// Cut starts a new file from the packets in the recorder's ring buffer.
		fileName = e.rec.Cut(e.request(current))
	}
	delete(current.Metadata, api.LabelEvidence) // the rule itself may have a label of that name
	if fileName != "" {
		current.Metadata[api.LabelEvidence] = []string{fileName}
	}
}

// request describes an alert to the recorder. The recorder uses Level, Kind (the rule), Source and Group to divide its
// disk space among alerts.
func (e *pendingEvidence) request(a *alert.Alert) evidence.Request {
	req := evidence.Request{
		ID:      a.ID,
		Rule:    ruleHash(a),
		FlowID:  e.flowID,
		Time:    a.Time,
		Comment: captureComment(a),
		// Early makes the recorder also write the file one second after the alert, for a user who may be waiting. This
		// is skipped while a capture file is being read at full speed (batching).
		Early: !e.grouping.source.Batching,
		Level: evidence.Level(a.Level()),
		Kind:  fmt.Sprintf("%s %d:%d %s", a.Detector, a.GID, a.SID, a.Rule),
	}
	sender := a.Src
	if a.Client == alert.SideDestination { // the packet is a reply, so attribute it to the client, such as a scanner
		sender = a.Dst
	}
	if sender.IsValid() {
		req.Source = sender.Addr().String()
	}
	if e.grouping.groupOf != nil {
		req.Group = e.grouping.groupOf(e.grouping.groupFields(a))
	}
	return req
}

// groupFields returns the fields of an alert's record that determine its group, the set of related alerts that are
// triaged together.
func (g *grouping) groupFields(a *alert.Alert) *api.Alert {
	address := func(end netip.AddrPort) string {
		if !end.IsValid() {
			return ""
		}
		return end.Addr().Unmap().String()
	}
	fields := &api.Alert{
		Origin:    g.site.String(),
		Detector:  a.Detector,
		SID:       a.SID,
		Rule:      a.Rule,
		Indicator: a.Indicator,
		Entity:    a.Entity,
		SrcIP:     address(a.Src),
		DestIP:    address(a.Dst),
		Detected:  time.Now(),
	}
	fields.Time = cmp.Or(a.Time, fields.Detected)
	if g.source.ReplayName != "" {
		fields.Time = fields.Detected // a replayed alert is filed under the time of its detection; see api.Alert.When
	}
	return fields
}

// ruleHash identifies the rule that raised an alert, so that repeats in a flow share one file.
func ruleHash(a *alert.Alert) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprint(h, a.Detector, a.GID, a.SID, a.Rule, a.Indicator) // writing to a hash never fails
	// The low bit is set because the recorder never shares a file among alerts whose hash is 0.
	return h.Sum64() | 1
}

// captureComment describes an alert for users who open its capture file.
func captureComment(a *alert.Alert) string {
	title := fmt.Sprintf("%s [%d:%d:%d]", a.Msg, a.GID, a.SID, a.Rev)
	if a.Detector == alert.Intel {
		title = fmt.Sprintf("%s (indicator %s)", a.Msg, a.Indicator)
	}
	return fmt.Sprintf("%s %s %s -> %s, %s, alert %x", title, a.Proto, formatEndpoint(a.Src), formatEndpoint(a.Dst),
		a.Time.UTC().Format("2006-01-02T15:04:05.000000Z"), a.ID)
}

func formatEndpoint(a netip.AddrPort) string {
	if !a.IsValid() {
		return "-"
	}
	return a.String()
}
