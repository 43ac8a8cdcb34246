package signature

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/proto"
	"fengsui/capture/stream"
)

// Explanation describes why a rule did or did not alert on the traffic that an Explainer has seen.
type Explanation struct {
	Rule    string // the rule's text, as written
	Meta    Meta
	Packets uint64 // number of packets seen
	TxRule  bool   // the rule inspects transactions
	Looked  uint64 // number of requests and responses seen in the rule's protocols
	Matches uint64 // times the whole rule matched
	Alerts  uint64 // matches that became alerts
	// Misfits lists the reasons why the rule's header (its protocol, addresses and ports) did not match a packet, the
	// most frequent first.
	Misfits    []Misfit
	Attempts   []Attempt // sorted so that the attempts that got furthest come first
	Overlooked uint64    // attempts omitted because of explainAttemptsMax or explainListedMax
}

// Misfit is a reason why the rule's header did not match, with the number of packets affected.
type Misfit struct {
	Reason  string
	Packets uint64
}

// Attempt summarizes the evaluations of the rule on the packets of one flow and direction, or on one side (request or
// response) of a transaction. It shows the packet that satisfied the most conditions.
type Attempt struct {
	Packet      uint64 // number of the shown packet in the capture; 0 at the end of a flow
	At          time.Time
	Src, Dst    netip.AddrPort
	Proto       string // transport and application protocol, such as "TCP/http"
	ToClient    bool
	Tx          string // "transaction 3 (http)"; "" if the rule does not inspect transactions
	Tried       int    // number of packets on which the rule was evaluated
	Matched     bool
	Alerted     bool
	Steps       []ExplainStep // in order, up to and including the one that failed
	stepsPassed int
}

// ExplainStep is one condition of the rule and its result. Held reports whether the condition was true.
type ExplainStep struct {
	What   string // the condition: a keyword as written, or a label such as "header"
	Buffer string // the buffer that it inspects; "" for other conditions
	Held   bool
	Detail string // where the condition matched, or why it was false
	// Data is an excerpt of the buffer around the bytes at which the keyword matched or failed. It is nil if there is
	// nothing to show.
	Data   []byte
	Offset int    // the position of Data in the buffer
	Mark   [2]int // start and end of those bytes within Data; empty if there are none
}

// Limits of an explanation.
const (
	explainAttemptsMax = 4096 // attempts kept while traffic runs
	explainListedMax   = 32   // attempts in the Explanation
	excerptBytes       = 64   // bytes shown around a position
)

// Explainer runs a whole rule set over traffic, as a Worker does, and traces one rule in it. It implements capture's
// pipeline.Inspector. It is slow, because a second evaluator tries every packet on that rule and records each step.
type Explainer struct {
	worker          *Worker
	tracedRules     []*tracedRule
	out             Explanation
	misfitCounts    map[string]uint64
	attempts        map[attemptKey]*Attempt
	attemptsInOrder []*Attempt

	chunks  []explainChunk
	txViews []txView
	matched bool // the rule matched on the current packet
	alerted bool // the match became an alert
}

// explainChunk is a copy of reassembled stream data for the current packet. Its first seenBytes bytes were already part
// of an earlier chunk.
type explainChunk struct {
	data      []byte
	seenBytes int
}

// attemptKey is the key by which attempts are merged.
type attemptKey struct {
	flow     uint64
	tx       uint64
	dir      flow.Direction
	hasTx    bool
	reversed bool
}

// NewExplainer compiles the rules and selects the one to trace. It returns an error if that rule is missing or
// rejected.
func NewExplainer(sources []Source, opt Options, gid, sid uint32) (*Explainer, error) {
	collector := &describer{sid: strconv.FormatUint(uint64(sid), 10), found: map[*sig]*ruleDescription{}}
	// The compiler calls opt.watch for each option of each rule. The collector uses these calls to build a description
	// of each rule with this SID. A description maps the compiled checks back to the text of their options.
	opt.watch = collector.recordOption
	set, refusals := Compile(sources, opt)
	e := &Explainer{misfitCounts: map[string]uint64{}, attempts: map[attemptKey]*Attempt{}}
	var description *ruleDescription
	// A bidirectional (<>) rule is compiled into two rules, but only one of them may have a description. Find that
	// description first, and then use it for both.
	for _, s := range set.sigs {
		if s.GID == gid && s.SID == sid && collector.found[s] != nil {
			description = collector.found[s]
		}
	}
	if description == nil {
		return nil, missingRuleError(refusals, gid, sid)
	}
	for _, s := range set.sigs {
		if s.GID == gid && s.SID == sid {
			// The worker runs a rule's effects whenever the rule matches. The added effect reveals every match, even
			// one that raises no alert.
			s.effects = append(slices.Clone(s.effects), func(*Worker) { e.matched = true })
			e.tracedRules = append(e.tracedRules, &tracedRule{sig: s, ruleDescription: description})
			e.out.Rule, e.out.Meta, e.out.TxRule = description.parsed.Text, s.Meta, s.phase == phaseTx
		}
	}
	e.worker = NewWorker(set, &Shared{}, func(a *alert.Alert) {
		if a.GID == gid && a.SID == sid {
			e.alerted = true
			e.out.Alerts++
		}
	})
	return e, nil
}

// missingRuleError explains why a rule is not in the set.
func missingRuleError(refusals []Refusal, gid, sid uint32) error {
	for _, r := range refusals {
		if r.SID == sid {
			return fmt.Errorf("rule %d is refused, so it can never match: %s:%d:%d: %s%s", sid, r.File, r.Line,
				r.Column, withColon(r.Keyword), r.Reason)
		}
	}
	return fmt.Errorf("no rule with sid %d (gid %d) is in these files", sid, gid)
}

func withColon(keyword string) string {
	if keyword == "" {
		return ""
	}
	return keyword + ": "
}

// Stream implements capture's pipeline.Inspector.
func (e *Explainer) Stream(p *packet.Packet, f *flow.Flow, dir flow.Direction, c *stream.Chunk) {
	if len(c.Data) > 0 {
		e.chunks = append(e.chunks, explainChunk{data: slices.Clone(c.Data), seenBytes: len(c.Data) - c.New})
	}
	e.worker.Stream(p, f, dir, c)
}

// Transaction implements capture's pipeline.Inspector.
func (e *Explainer) Transaction(p *packet.Packet, f *flow.Flow, dir flow.Direction, tx proto.Transaction) {
	v := txView{}
	v.Tx = tx
	v.Dir = dir
	v.Now = p.Time
	e.txViews = append(e.txViews, v)
	e.worker.Transaction(p, f, dir, tx)
}

// Frames returns the names of the protocol's frames that the rules inspect, for pipeline.Config.
func (e *Explainer) Frames(app flow.App) []string { return e.worker.Frames(app) }

// FlowEnd implements capture's pipeline.Inspector.
func (e *Explainer) FlowEnd(f *flow.Flow) {
	e.chunks = e.chunks[:0]
	e.txViews = e.txViews[:0]
	e.worker.FlowEnd(f)
}

// Packet implements capture's pipeline.Inspector. It first traces the selected rule, and then lets the worker evaluate
// all rules on the packet.
//
// The trace may fail on stored state, such as a flowbit, that another rule sets during the worker's evaluation. If a
// trace failed on such state and the worker found no match either, the selected rule is traced again with the new
// state.
func (e *Explainer) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	// A pseudo packet is made up by the pipeline, for example at the end of a flow.
	if !p.Pseudo {
		e.out.Packets++
	}
	traces := e.trace(p, f, dir)
	e.matched = false
	e.alerted = false
	e.worker.Packet(p, f, dir)
	if e.matched {
		e.out.Matches++
	} else if slices.ContainsFunc(traces, func(t *ruleTrace) bool { return t.failedOnState }) {
		traces = e.trace(p, f, dir)
	}
	for _, t := range traces {
		e.recordAttempt(t, p, f, dir)
	}
	e.chunks = e.chunks[:0]
	e.txViews = e.txViews[:0]
}

// recordAttempt stores an attempt. If there is one for the same flow or transaction, it keeps the better of the two.
func (e *Explainer) recordAttempt(t *ruleTrace, p *packet.Packet, f *flow.Flow, dir flow.Direction) {
	// A packet that does not match the rule's header is only counted.
	if t.headerMismatch != "" {
		e.misfitCounts[t.headerMismatch]++
		return
	}
	a := &Attempt{
		Packet:      p.Number,
		At:          p.Time,
		Src:         netip.AddrPortFrom(p.Src, p.SrcPort),
		Dst:         netip.AddrPortFrom(p.Dst, p.DstPort),
		Proto:       p.ProtoName(),
		ToClient:    dir == flow.ToClient,
		Tx:          t.txLabel,
		Tried:       1,
		Steps:       t.steps,
		stepsPassed: t.heldCount(),
	}
	if f != nil && f.App.Known() {
		a.Proto += "/" + f.App.String()
	}
	// The worker's match belongs to this trace if no step failed, or only a condition on stored state did.
	a.Matched = e.matched && t.mayHaveMatched()
	if a.Matched {
		a.Alerted = e.alerted
		a.Steps = e.stepsWithOutcome(t, a)
	} else if t.failedStep() == nil {
		// No step of the trace failed, so explain why the worker still found no match.
		a.Steps = append(a.Steps, ExplainStep{
			What:   "all of it holds here",
			Detail: "but the rule is not due yet: more of the buffer may come, or it has matched on this side before",
		})
	}
	// Duplicate marks the copy of a bidirectional rule that has source and destination swapped.
	key := attemptKey{dir: dir, reversed: t.traced.sig.Duplicate, tx: t.txID, hasTx: t.txLabel != ""}
	if f != nil {
		key.flow = f.ID
	}
	existing := e.attempts[key]
	switch {
	case existing == nil && len(e.attempts) >= explainAttemptsMax:
		// There is no space for another attempt, so only count it as omitted.
		e.out.Overlooked++
	case existing == nil:
		e.attempts[key] = a
		e.attemptsInOrder = append(e.attemptsInOrder, a)
	case a.isBetterThan(existing):
		a.Tried += existing.Tried
		*existing = *a
	default:
		existing.Tried++
	}
}

// isBetterThan reports whether a got further than other.
func (a *Attempt) isBetterThan(other *Attempt) bool {
	if a.Alerted != other.Alerted {
		return a.Alerted
	}
	if a.Matched != other.Matched {
		return a.Matched
	}
	return a.stepsPassed > other.stepsPassed
}

// stepsWithOutcome returns the steps of a trace that matched, followed by one step for the outcome: an alert, or the
// reason why there was none.
func (e *Explainer) stepsWithOutcome(t *ruleTrace, a *Attempt) []ExplainStep {
	s := t.traced.sig
	var step ExplainStep
	switch {
	case a.Alerted:
		step = ExplainStep{What: "alert", Held: true}
	case s.NoAlert:
		step = ExplainStep{What: "noalert", Held: true, Detail: "the rule only leaves marks for other rules"}
	case s.Action == Pass:
		step = ExplainStep{What: "pass", Held: true, Detail: "the flow is let go; nothing alerts"}
	case len(s.suppressions) > 0 || s.filter != nil || len(s.thresholds) > 0:
		step = ExplainStep{
			// limits is the text of the rule's thresholds, detection filter and suppressions.
			What:   t.traced.limits,
			Detail: "the rule matched, but its limit kept this match from becoming an alert",
		}
	default:
		step = ExplainStep{What: "alert", Detail: "a pass rule came before it, or the packet had raised its 15 alerts"}
	}
	return append(t.steps, step)
}

// Hits returns the attempts that matched, in traffic order. all is false if attempts were omitted because of
// explainAttemptsMax, so that the list may be incomplete.
func (e *Explainer) Hits() (list []Attempt, all bool) {
	for _, a := range e.attemptsInOrder {
		if a.Matched {
			list = append(list, *a)
		}
	}
	return list, e.out.Overlooked == 0
}

// Explain returns the findings so far.
func (e *Explainer) Explain() *Explanation {
	out := e.out
	for reason, n := range e.misfitCounts {
		out.Misfits = append(out.Misfits, Misfit{reason, n})
	}
	slices.SortFunc(out.Misfits, func(a, b Misfit) int {
		return cmp.Or(cmp.Compare(b.Packets, a.Packets), cmp.Compare(a.Reason, b.Reason))
	})
	list := slices.Clone(e.attemptsInOrder)
	slices.SortStableFunc(list, func(a, b *Attempt) int {
		switch {
		case a.isBetterThan(b):
			return -1
		case b.isBetterThan(a):
			return 1
		}
		return 0
	})
	for _, a := range list[:min(len(list), explainListedMax)] {
		out.Attempts = append(out.Attempts, *a)
	}
	out.Overlooked += uint64(max(len(list)-explainListedMax, 0))
	return &out
}
