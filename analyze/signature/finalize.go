package signature

import (
	"cmp"
	"net/netip"
	"slices"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature/track"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

// recordMatch records a match and immediately applies the rule's effects on flows and hosts, so that later rules see
// them. wholeFlow is true if the rule's action applies to the whole flow, as after a match on a stream or a
// transaction.
func (w *Worker) recordMatch(s *sig, tx proto.Transaction, wholeFlow bool) {
	w.stats.Matches++
	w.matched = append(w.matched, match{sig: s, tx: tx, wholeFlow: wholeFlow})
	for _, effect := range s.effects {
		effect(w)
	}
}

// emitAlerts turns the packet's matches into alerts, in rule order and with thresholds applied. At most
// alertsPerPacketMax alerts are raised.
//
// A pass rule exempts traffic from detection. Pass rules come first in rule order, and a matching one discards the
// remaining matches. If it applies to the whole flow, it sets the flow's pass flag, which stops all further inspection
// of the flow.
func (w *Worker) emitAlerts() {
	slices.SortStableFunc(w.matched, func(a, b match) int { return cmp.Compare(a.sig.num, b.sig.num) })
	alertsBefore := w.stats.Alerts
	for i := range w.matched {
		m := &w.matched[i]
		action, silent := w.applyLimits(m.sig)
		if m.sig.Action == Pass || action == Pass {
			if m.sig.alertsOnPass && !silent {
				w.emitAlert(m, action)
			}
			if m.wholeFlow && w.flow != nil {
				w.state().pass = true
			}
			break
		}
		switch {
		case silent || m.sig.NoAlert:
			// Silent matches do not count toward the limit of alerts. An attacker can easily provoke them, and could
			// otherwise use them to hide later alerts.
		case w.stats.Alerts-alertsBefore >= alertsPerPacketMax:
			w.stats.Overflow++
		default:
			w.emitAlert(m, action)
		}
		// As in Suricata, a drop or reject can also end the inspection of the flow. A rule's own action does so only if
		// it applies to the whole flow. An action that a rate filter has set always does.
		if w.flow != nil && (action == Drop || action == Reject) {
			setByRateFilter := action != m.sig.Action
			if m.wholeFlow || setByRateFilter {
				w.state().pass = true
			}
		}
	}
	clear(w.matched)
	w.matched = w.matched[:0]
}

// applyLimits applies a rule's suppressions, detection filter, thresholds and rate filters to a match. silent is true
// if the match must raise no alert.
//
// action is normally the rule's action, or the one that a rate filter has substituted. If a suppression or the
// detection filter rejects the match, action is Alert. Together with silent, that means that the match neither alerts,
// passes nor drops.
func (w *Worker) applyLimits(s *sig) (action Action, silent bool) {
	action = s.Action
	now := w.pkt.Time
	src := w.pkt.Src
	dst := w.pkt.Dst
	var flowID uint64
	if w.flow != nil {
		flowID = w.flow.ID
	}
	for i := range s.suppressions {
		if s.suppressions[i].covers(src, dst) {
			return Alert, true // the rule's action is suppressed too
		}
	}
	if s.filter != nil || len(s.thresholds) > 0 || len(s.rateFilters) > 0 {
		if w.isAlreadySilenced(s, flowID) {
			return Alert, true
		}
		// The counters are shared by all workers. Wait until the others have evaluated all earlier packets, so that
		// matches are counted in packet order.
		w.waitTurn()
	}
	if s.filter != nil {
		// The third argument separates a rule's counters: 0 is its detection_filter, and thresholds count from 1.
		key := track.MakeKey(s.GID, s.SID, 0, s.filter.By, src, dst, flowID)
		// The method Pass is unrelated to pass rules. It counts the match, and reports whether the match may alert.
		if !w.shared.thresholds.Pass(s.filter, key, now) {
			return Alert, true
		}
	}
	for i := range s.thresholds {
		key := track.MakeKey(s.GID, s.SID, uint8(i+1), s.thresholds[i].By, src, dst, flowID)
		// Every threshold counts the match, even if an earlier one has already silenced it.
		if !w.shared.thresholds.Pass(&s.thresholds[i], key, now) {
			silent = true
		}
	}
	for i := range s.rateFilters {
		r := &s.rateFilters[i]
		key := track.MakeKey(s.GID, s.SID, uint8(i+1), r.spec.By, src, dst, flowID)
		if w.shared.rates.Exceeded(&r.spec, r.timeout, key, now) {
			action = r.action
		}
	}
	return action, silent
}

// isAlreadySilenced reports whether a match is certain to be silent, regardless of the matches that other workers have
// yet to count. It is an optimization: most matches of a rule with a limit occur after the limit is reached, and these
// need not wait for the other workers. It handles only alert rules with exactly one threshold and no rate filter.
func (w *Worker) isAlreadySilenced(s *sig, flowID uint64) bool {
	if s.Action != Alert || len(s.rateFilters) > 0 || len(s.thresholds) != 1 {
		return false
	}
	if s.filter != nil {
		key := track.MakeKey(s.GID, s.SID, 0, s.filter.By, w.pkt.Src, w.pkt.Dst, flowID)
		// Settled predicts whether the match may alert, without counting it. The prediction is certain only if it
		// cannot depend on matches that other workers have yet to count. The detection filter must be certain to let
		// the match through to the threshold.
		if mayAlert, certain := w.shared.thresholds.Settled(s.filter, key, w.pkt.Time); !certain || !mayAlert {
			return false
		}
	}
	key := track.MakeKey(s.GID, s.SID, 1, s.thresholds[0].By, w.pkt.Src, w.pkt.Dst, flowID)
	thresholdAllowsAlert, thresholdCertain := w.shared.thresholds.Settled(&s.thresholds[0], key, w.pkt.Time)
	return thresholdCertain && !thresholdAllowsAlert
}

func (w *Worker) emitAlert(m *match, action Action) {
	s, p := m.sig, w.pkt
	w.stats.Alerts++
	w.alertsByRule[s.num]++
	a := &alert.Alert{
		ID: alert.NewID(p.Time), Time: p.Time, Detector: alert.Signature,
		GID: s.GID, SID: s.SID, Rev: s.Rev, Msg: s.Msg,
		Class: s.Category, Severity: s.Priority, Action: "allowed", Proto: p.ProtoName(),
		Src: netip.AddrPortFrom(p.Src, p.SrcPort), Dst: netip.AddrPortFrom(p.Dst, p.DstPort),
		Metadata: w.metadata(s), Count: 1, First: p.Time, Last: p.Time, PacketNumber: p.Number,
	}
	_ = action // detection never blocks: a drop is only reported
	if w.flow != nil {
		a.FlowID = w.flow.ID
		if w.flow.App != flow.AppUnknown {
			a.AppProto = w.flow.App.String()
		}
	}
	if _, isFrame := m.tx.(*proto.Frame); m.tx != nil && !isFrame {
		a.TxID = m.tx.ID()
		a.HasTx = true
	}
	w.fillRoles(a, m)
	w.emit(a)
	// A rule's tag keywords cause the following packets of the flow or host to be reported too.
	if len(s.tags) > 0 {
		w.startTags(s)
	}
}

// metadata returns a rule's metadata. It is built when the rule first alerts, and then shared by all its alerts.
func (w *Worker) metadata(s *sig) map[string][]string {
	m, ok := w.metadataCache[s.num]
	if !ok {
		m = s.Metadata()
		w.metadataCache[s.num] = m
	}
	return m
}

// fillRoles sets the roles of an alert's endpoints and its outcome, from the rule and the flow.
func (w *Worker) fillRoles(a *alert.Alert, m *match) {
	a.Target = alert.ParseSide(m.sig.Target)
	// Target is the attacked end and Home the end in the home network, both according to the rule. Client follows from
	// the direction of the flow.
	a.Home = m.sig.Home
	a.Outcome = alert.ParseOutcome(a.Metadata[alert.LabelOutcome]...)
	if w.flow != nil {
		a.Client = alert.SideSource
		if w.dir == flow.ToClient {
			a.Client = alert.SideDestination
		}
	}
	// Only a final HTTP status is recorded. Those below 200 are interim responses.
	if tx, ok := m.tx.(*http.Transaction); ok && tx.Response.Status >= 200 {
		a.Status = tx.Response.Status
	}
}
