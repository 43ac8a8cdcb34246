package sensor

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"net/netip"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/evidence"
	"fengsui/node/api"
)

// exhibit is the packets of an alert that is on its way to the fold. Its methods are called on the worker's goroutine.
type exhibit struct {
	rec    *evidence.Recorder
	out    *outlet
	flowID uint64
	draft  *evidence.Draft // of an alert that waits for a response: by then the ring may have lost its packets
}

// settle names the alert's file in its metadata. A repeat takes none: it names that of the alert before it, unless that has none or is less severe.
func (x *exhibit) settle(a, previous *alert.Alert) {
	name := ""
	switch {
	case previous != nil && len(previous.Metadata[api.LabelEvidence]) > 0 && previous.Level() <= a.Level():
		if name = previous.Metadata[api.LabelEvidence][0]; x.draft != nil {
			x.draft.Discard()
		}
	case x.draft != nil:
		name = x.draft.Keep()
	default:
		name = x.rec.Cut(x.request(a))
	}
	if delete(a.Metadata, api.LabelEvidence); name != "" { // a rule may have a label of that name
		a.Metadata[api.LabelEvidence] = []string{name}
	}
}

func (x *exhibit) request(a *alert.Alert) evidence.Request {
	q := evidence.Request{
		ID: a.ID, Rule: rule(a), FlowID: x.flowID, Time: a.Time, Comment: comment(a), Early: !x.out.grouped,
		Level: evidence.Level(a.Level()), Kind: fmt.Sprintf("%s %d:%d %s", a.Detector, a.GID, a.SID, a.Rule),
	}
	sender := a.Src
	if a.Client == alert.SideDestination { // the answers to a scan are the scanner's
		sender = a.Dst
	}
	if sender.IsValid() {
		q.Source = sender.Addr().String()
	}
	if x.out.groupOf != nil {
		q.Group = x.out.groupOf(x.out.brief(a))
	}
	return q
}

// brief is as much of an alert's record as names its group.
func (o *outlet) brief(a *alert.Alert) *api.Alert {
	address := func(end netip.AddrPort) string {
		if !end.IsValid() {
			return ""
		}
		return end.Addr().Unmap().String()
	}
	b := &api.Alert{
		Origin: o.site.String(), Detector: a.Detector, SID: a.SID, Rule: a.Rule, Indicator: a.Indicator, Entity: a.Entity,
		SrcIP: address(a.Src), DestIP: address(a.Dst), Detected: time.Now(),
	}
	if b.Time = cmp.Or(a.Time, b.Detected); o.replayed != "" {
		b.Time = b.Detected // see api.Alert.When
	}
	return b
}

// rule numbers what raised an alert, so that repeats in a flow share one file.
func rule(a *alert.Alert) uint64 {
	h := fnv.New64a()
	_, _ = fmt.Fprint(h, a.Detector, a.GID, a.SID, a.Rule, a.Indicator) // a hash takes everything
	return h.Sum64() | 1
}

// comment describes an alert for people who open its packets.
func comment(a *alert.Alert) string {
	what := fmt.Sprintf("%s [%d:%d:%d]", a.Msg, a.GID, a.SID, a.Rev)
	if a.Detector == alert.Intel {
		what = fmt.Sprintf("%s (indicator %s)", a.Msg, a.Indicator)
	}
	return fmt.Sprintf("%s %s %s -> %s, %s, alert %x", what, a.Proto, end(a.Src), end(a.Dst), a.Time.UTC().Format("2006-01-02T15:04:05.000000Z"), a.ID)
}

func end(a netip.AddrPort) string {
	if !a.IsValid() {
		return "-"
	}
	return a.String()
}
