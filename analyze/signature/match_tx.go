package signature

import (
	"slices"
	"time"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/transform"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// firstBodyScanBytes is how many bytes of a body are buffered before its first scan, unless it ends sooner. Each
// further scan waits for twice as many.
const firstBodyScanBytes = 4096

// txView is one side of a transaction, such as the request or the response. The progress of a side is a number that
// grows as the parser advances through it.
//
// Rules inspect the buffers of a side, such as its URI or its body. A buffer may have several values, such as one for
// each file. A fixed buffer is final once it is present, while a growing buffer, such as a body, gains bytes over time.
// A prefilter searches each buffer for the rules' patterns. A rule whose pattern is found becomes a candidate, and only
// candidates are evaluated in full. Rules are referred to by their number, which is their index in Set.sigs.
//
// A rule may also have payload keywords, which match the raw bytes of a packet or stream and not a buffer. Their
// matches are remembered for each flow in payloadMatched.
//
// Most rules inspect one side. A rule with the direction "=>" (bothSidesOfTx) inspects the request and the response
// together.
type txView struct {
	field.View
	app flow.App
}

// txState is the detector's state for a transaction. set is the rule set to which its rule numbers refer.
type txState struct {
	set   *Set
	sides [2]txSide
	bits  []uint32 // the named flags (xbits) that rules have set on this transaction with "track tx"
}

type txSide struct {
	nextFixed       int         // the prefilters in txGroup.fixed before this index have been run
	nextPatternless int         // rules without a pattern before this index are among the candidates
	candidates      []uint32    // rules to evaluate
	matched         []uint32    // rules that have matched
	scans           []scanState // one entry for each value seen in a growing buffer
	lastScanIndex   int         // index in scans at which scanStateOf last stopped
	done            bool        // the side was complete when it was last scanned
}

// scanState records how much of one value of a growing buffer has been scanned.
type scanState struct {
	bufferIndex int // index in txGroup.growing
	valueIndex  int
	seen        int // bytes scanned; -1 before the first scan
	nextScanAt  int // size at which to scan again; -1 once the value has ended
}

// scanStateOf finds or creates the scanState of one value of a growing buffer. A form or a mail may have a thousand
// values, which are requested in order. The search therefore resumes after the previous result, and wraps around.
func (s *txSide) scanStateOf(buffer, value int) *scanState {
	for range s.scans {
		s.lastScanIndex++
		if s.lastScanIndex >= len(s.scans) {
			s.lastScanIndex = 0
		}
		if scan := &s.scans[s.lastScanIndex]; scan.bufferIndex == buffer && scan.valueIndex == value {
			return scan
		}
	}
	s.scans = append(s.scans, scanState{
		bufferIndex: buffer,
		valueIndex:  value,
		seen:        -1,
		nextScanAt:  firstBodyScanBytes,
	})
	return &s.scans[len(s.scans)-1]
}

func (t *txState) reset(set *Set) {
	t.set = set
	t.bits = t.bits[:0]
	for i := range t.sides {
		x := &t.sides[i]
		*x = txSide{candidates: x.candidates[:0], matched: x.matched[:0], scans: x.scans[:0]}
	}
}

// txDone replaces the txState of a transaction that has been evaluated on all its sides. It keeps a late notification
// from evaluating the transaction twice.
type txDone struct{}

// txStateOf returns the state of a transaction, creating it on first use. The state is kept in Ext, the field that a
// transaction reserves for its inspector.
func (w *Worker) txStateOf(t *txView) *txState {
	base := t.Tx.Base()
	state, _ := base.Ext.(*txState)
	if state == nil {
		if n := len(w.freeTxStates); n > 0 {
			state = w.freeTxStates[n-1]
			w.freeTxStates = w.freeTxStates[:n-1]
		} else {
			state = &txState{}
		}
		state.reset(w.set)
		base.Ext = state
	}
	if state.set != w.set {
		state.reset(w.set)
	}
	return state
}

// freeTxStatesMax bounds the states kept for reuse.
const freeTxStatesMax = 256

// evaluateTx evaluates the rules on one side of a transaction.
func (w *Worker) evaluateTx(t *txView) {
	if w.flow == nil {
		return
	}
	// A transaction may belong to another protocol than its flow, as with DNS inside HTTP/2.
	name := t.Tx.Protocol()
	t.app = w.flow.App
	if t.app.String() != name {
		var ok bool
		t.app, ok = flow.ParseApp(name)
		if !ok || t.app >= appsMax {
			return
		}
	}
	// A frame is a named part of a side's data, such as a record or a line. It arrives here as a transaction. The rules
	// for frames are grouped under the pseudo-protocol appFrames, so save the real protocol in txApp first.
	txApp := appBit(t.app)
	if _, frame := t.Tx.(*proto.Frame); frame {
		t.app = appFrames
	}
	if _, done := t.Tx.Base().Ext.(txDone); done {
		return
	}
	group := &w.set.txs[t.app][t.Dir]
	// Do not create state if no rule can apply to this side.
	if len(group.patternless) == 0 && len(group.fixed) == 0 && len(group.growing) == 0 {
		hasPayloadMatches := w.flowState != nil && len(w.flowState.payloadMatched[t.Dir]) > 0
		if !hasPayloadMatches && !hasPendingCandidates(t) {
			return
		}
	}
	t.Now = w.pkt.Time
	state := w.txStateOf(t)
	side := &state.sides[t.Dir]
	// A pseudo packet marks the end of the flow, after which no more data arrives.
	complete := t.Tx.Complete(t.Dir) || w.pkt.Pseudo
	progress := t.Tx.Progress(t.Dir)
	growingDue := w.collectCandidates(group, t, side, progress, complete)
	// A rule whose payload keywords have already matched in this direction is also a candidate, if it has a schedule
	// for this protocol. A schedule gives the directions and the progress at which the rule can be evaluated. A rule
	// has none for a protocol that it does not inspect.
	if w.flowState != nil && w.flowState.set == w.set {
		for _, ruleNum := range w.flowState.payloadMatched[t.Dir] {
			if w.set.sigs[ruleNum].scheduleFor(t.app) != nil {
				side.addCandidate(ruleNum)
			}
		}
	}
	if len(side.candidates) > 0 {
		// The rules' protocol conditions and xbits keywords read these two fields during the evaluation.
		w.currentTxApp = txApp
		w.currentTxState = state
		w.tryCandidates(t, state, progress, complete, growingDue)
		w.currentTxApp = 0
		w.currentTxState = nil
	}
	w.releaseTxState(t, state)
}

// hasPendingCandidates reports whether this side has candidate rules, which the other side may have added.
func hasPendingCandidates(t *txView) bool {
	state, _ := t.Tx.Base().Ext.(*txState)
	return state != nil && len(state.sides[t.Dir].candidates) > 0
}

// releaseTxState returns the state to the pool when both sides are done.
func (w *Worker) releaseTxState(t *txView, state *txState) {
	base := t.Tx.Base()
	if !t.Tx.Complete(flow.ToServer) || !t.Tx.Complete(flow.ToClient) {
		return
	}
	// OneSide marks a transaction with only one direction, such as a DNS message. It has no other side to wait for.
	if !base.OneSide {
		bothDone := state.isSideDone(flow.ToServer, t) && state.isSideDone(flow.ToClient, t)
		if !bothDone {
			return
		}
	}
	base.Ext = txDone{}
	if len(w.freeTxStates) < freeTxStatesMax {
		w.freeTxStates = append(w.freeTxStates, state)
	}
}

// isSideDone reports whether the side dir needs no further evaluation. The side t.Dir counts as done, because the
// caller has just evaluated it and has checked that it is complete.
func (s *txState) isSideDone(dir flow.Direction, t *txView) bool {
	return dir == t.Dir || s.sides[dir].done
}

// addCandidate adds a rule to the candidates, unless it is already one or has matched.
func (s *txSide) addCandidate(ruleNum uint32) {
	if !slices.Contains(s.candidates, ruleNum) && !slices.Contains(s.matched, ruleNum) {
		s.candidates = append(s.candidates, ruleNum)
	}
}

// collectCandidates adds candidates to a side. It scans the buffers that have become final since the last call, and the
// growing buffers that have enough new data. It also adds the rules without a pattern whose required progress has been
// reached. It reports whether the side is complete or any growing buffer was due for a scan.
func (w *Worker) collectCandidates(group *txGroup, t *txView, side *txSide, progress int, complete bool) bool {
	w.txCandidates.Reset(len(w.set.sigs))
	base := t.Tx.Base()
	revised := base.Revised[t.Dir]
	// The parser has changed buffers that were already scanned, so start again.
	if revised {
		side.nextFixed = 0
		side.nextPatternless = 0
		base.Revised[t.Dir] = false
	}
	// Need is the progress that the side must have reached before a buffer is available.
	for ; side.nextFixed < len(group.fixed); side.nextFixed++ {
		filter := &group.fixed[side.nextFixed]
		if filter.field.Need[t.Dir] > progress && !complete {
			break
		}
		w.scanBuffer(filter, t)
	}
	growingDue := complete
	for i := range group.growing {
		if group.growing[i].field.Need[t.Dir] <= progress || complete {
			due := w.scanGrowing(group, i, t, side, complete)
			growingDue = growingDue || due
		}
	}
	side.done = side.done || complete
	w.stats.Candidates += uint64(len(w.txCandidates.IDs))
	for _, ruleNum := range w.txCandidates.IDs {
		side.addCandidate(ruleNum)
	}
	for ; side.nextPatternless < len(group.patternless); side.nextPatternless++ {
		r := group.patternless[side.nextPatternless]
		if r.neededProgress > progress && !complete {
			break
		}
		// On a complete side the result of a test is final. A profile needs the whole evaluation, to count its cost.
		if complete && w.costs == nil && r.firstTest != nil && !r.firstTest(&t.View) {
			continue
		}
		w.stats.Candidates++
		if revised || w.set.sigs[r.num].bothSidesOfTx { // it may already be a candidate or have matched
			side.addCandidate(r.num)
		} else {
			side.candidates = append(side.candidates, r.num)
		}
	}
	return growingDue
}

// scanBuffer runs a prefilter over all values of its buffer.
func (w *Worker) scanBuffer(filter *bufferPrefilter, t *txView) {
	for i := 0; ; i++ {
		data, ok := filter.field.Get(&t.View, i, w.valueBuf[:0])
		if !ok {
			return
		}
		w.scanValue(filter, data, 0)
		if !filter.field.Multi {
			return
		}
	}
}

// scanValue runs a prefilter over one value; seen is how much of it has been scanned before.
func (w *Worker) scanValue(filter *bufferPrefilter, data []byte, seen int) {
	if len(filter.transforms) > 0 {
		data = w.transform(filter.transforms, data)
		seen = 0
	}
	filter.patterns.ScanNew(data, min(seen, len(data)), &w.txCandidates)
}

// scanGrowing runs the prefilters over the new bytes of each value of a growing buffer that has grown enough or has
// ended. It reports whether there was such a value.
func (w *Worker) scanGrowing(group *txGroup, bufferIndex int, t *txView, side *txSide, complete bool) (due bool) {
	b := &group.growing[bufferIndex]
	for i := 0; ; i++ {
		data, ok := b.field.Get(&t.View, i, w.valueBuf[:0])
		if !ok {
			return due
		}
		scanned := side.scanStateOf(bufferIndex, i)
		ended := complete
		if !ended && b.field.Ended != nil {
			ended = b.field.Ended(&t.View, i)
		}
		if scanned.nextScanAt >= 0 && (ended || len(data) >= scanned.nextScanAt) {
			due = true
			if len(data) > scanned.seen {
				for k := range b.prefilters {
					w.scanValue(&b.prefilters[k], data, max(scanned.seen, 0))
				}
			}
			scanned.seen = len(data)
			scanned.nextScanAt = 2 * len(data)
			if ended {
				scanned.nextScanAt = -1
			}
		}
		if !b.field.Multi {
			return due
		}
	}
}

// transform applies the transforms in order. The result is valid until the next call, because it alternates between two
// scratch buffers.
func (w *Worker) transform(list []transform.Func, data []byte) []byte {
	for i, f := range list {
		to := &w.transformed[i&1]
		*to = f((*to)[:0], data)
		data = *to
	}
	return data
}

// tryCandidates evaluates those candidates of a side for which enough data has arrived.
func (w *Worker) tryCandidates(t *txView, state *txState, progress int, complete, growingDue bool) {
	side := &state.sides[t.Dir]
	slices.Sort(side.candidates)
	kept := side.candidates[:0]
	for _, ruleNum := range side.candidates {
		s := w.set.sigs[ruleNum]
		schedule := s.scheduleFor(t.app)
		other := t.Dir.Other()
		// A rule is ready when the side is complete. Before that, the side must have reached the progress that the rule
		// needs. A rule on a growing buffer (grows) also waits until that buffer is due for a scan.
		//
		// A rule with a late condition (mayMatchLater) does not wait for the buffer. A late condition is one that is
		// false now but may become true at any later point of the transaction.
		ready := complete
		if !complete && schedule.minProgress[t.Dir] <= progress && !s.needsCompleteSide {
			waitsForBody := schedule.grows && !growingDue && !schedule.mayMatchLater
			ready = !waitsForBody
		}
		if s.bothSidesOfTx && ready {
			// The rule's pattern was found on this side, but the other side may be the one that completes the match.
			state.sides[other].addCandidate(ruleNum)
			ready = schedule.minProgress[other] <= t.Tx.Progress(other) || t.Tx.Complete(other)
		}
		if !ready {
			kept = append(kept, ruleNum)
			continue
		}
		if w.txMatches(s, schedule, t) {
			side.matched = append(side.matched, ruleNum)
			if s.bothSidesOfTx {
				otherSide := &state.sides[other]
				otherSide.matched = append(otherSide.matched, ruleNum)
				otherSide.candidates = slices.DeleteFunc(otherSide.candidates, func(n uint32) bool {
					return n == ruleNum
				})
			}
			w.clearPayloadMatch(s)
			// Apply the rule's side effects on the transaction, such as storing its files.
			for _, applyEffect := range s.txEffects {
				applyEffect(&t.View)
			}
			// After a match on a transaction, the rule's action applies to the whole flow, not just to this packet.
			w.recordMatch(s, t.Tx, true /* wholeFlow */)
			continue
		}
		// The rule did not match. Keep it if more data could still make it match.
		awaitsThisSide := !complete && (schedule.grows || schedule.hasOpenLateCondition(progress) || s.payload != nil)
		if awaitsThisSide || (s.bothSidesOfTx && !t.Tx.Complete(other)) {
			kept = append(kept, ruleNum)
		}
	}
	side.candidates = kept
}

// hasOpenLateCondition reports whether a late condition of the rule may still become true on a side that has reached
// progress. s.lastProgress is the progress at which the condition is last evaluated; 0 means the end of the side.
func (s *txSchedule) hasOpenLateCondition(progress int) bool {
	return s.mayMatchLater && (s.lastProgress == 0 || progress < s.lastProgress)
}

// clearPayloadMatch forgets that the payload part of a rule has matched, because the next transaction needs its own
// match.
func (w *Worker) clearPayloadMatch(s *sig) {
	if s.payload != nil && w.flowState != nil && w.flowState.set == w.set {
		w.flowState.payloadMatched[w.dir] = slices.DeleteFunc(w.flowState.payloadMatched[w.dir], func(n uint32) bool {
			return n == s.num
		})
	}
}

// txMatches reports whether the whole rule holds for one side of a transaction. A rule with the direction "=>" must
// hold for both sides. If profiling is on (w.costs), txMatches also records the time taken.
func (w *Worker) txMatches(s *sig, schedule *txSchedule, t *txView) bool {
	if w.costs == nil {
		return w.evaluateTxRule(s, schedule, t)
	}
	begun, matches := time.Now(), 0
	ok := w.evaluateTxRule(s, schedule, t)
	if ok {
		matches = 1
	}
	w.recordCost(s, begun, matches)
	return ok
}

func (w *Worker) evaluateTxRule(s *sig, schedule *txSchedule, t *txView) bool {
	if !s.bothSidesOfTx && !schedule.dirs.has(t.Dir) {
		return false
	}
	// Test the rule's header, flow options and other conditions on the current packet.
	if !w.conditionsMatch(s) {
		return false
	}
	w.scratch.StartRule()
	if s.usesDCEByteOrder {
		// The rule reads numbers in the byte order of the DCE/RPC call. Little means little-endian.
		w.scratch.Little, _ = field.DCEOrder(&t.View)
	}
	// The payload keywords must have matched earlier in this direction, or match now.
	if s.payload != nil {
		matchedEarlier := w.flowState != nil && slices.Contains(w.flowState.payloadMatched[t.Dir], s.num)
		if !matchedEarlier && !w.payloadMatches(s) {
			return false
		}
	}
	// Run the rule's tests on the transaction's fields.
	for i := range s.txChecks {
		protocolTest := s.txChecks[i].testFor(t.app)
		if !protocolTest.test(w.sideOf(s, t, protocolTest.dirs)) {
			return false
		}
	}
	// Each part of the rule holds the keywords that apply to one buffer.
	for i := range s.txBuffers {
		part := &s.txBuffers[i]
		f := part.buffer.byApp[t.app]
		v := w.sideOf(s, t, dirSet(f.Dirs))
		if !w.partMatches(part, f, v) {
			return false
		}
		// The keyword "absent" matches if a buffer is missing. It does not match if the buffer's whole side was never
		// sent and the flow is still open. The response might still have come when the capture ended.
		if part.absent && w.flow.State != flow.StateClosed && fieldCatalog().wasNeverSent(t.app, v) {
			return false
		}
	}
	return true
}

// sideOf returns the side that a keyword inspects. For => rules that is the other side if the keyword does not exist on
// this one.
func (w *Worker) sideOf(s *sig, t *txView, dirs dirSet) *field.View {
	if !s.bothSidesOfTx || dirs.has(t.Dir) {
		return &t.View
	}
	w.otherSide = t.View
	w.otherSide.Dir = t.Dir.Other()
	return &w.otherSide
}

// partMatches reports whether any value of one buffer matches. With the keyword "absent", it also matches if the buffer
// has no value.
func (w *Worker) partMatches(p *bufferMatcher, f *field.Buffer, v *field.View) bool {
	present := false
	for i := 0; ; i++ {
		data, ok := f.Get(v, i, w.valueBuf[:0])
		if !ok {
			break
		}
		present = true
		data = w.transform(p.transforms, data)
		// With the keyword absent, a value that is present can match only if the rule adds or_else.
		valueMayMatch := !p.absent || p.orElse
		// w.buffer stores its argument in the worker and returns a pointer to it, which avoids an allocation.
		if valueMayMatch && p.program.Match(&w.scratch, w.buffer(inspect.Buffer{Data: data})) {
			return true
		}
		if !f.Multi {
			break
		}
	}
	return !present && p.absent
}
