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
	Rule    string // as written
	Meta    Meta
	Packets uint64 // seen
	TxRule  bool   // the rule inspects transactions
	Looked  uint64 // number of requests and responses seen in the rule's protocols
	Matches uint64 // times the whole rule matched
	Alerts  uint64 // matches that became alerts
	// Misfits lists the reasons why the rule's header did not match, the most frequent first.
	Misfits    []Misfit
	Attempts   []Attempt // sorted so that the attempts that got furthest come first
	Overlooked uint64    // attempts that are not listed, because of explainAttemptsMax or explainListedMax
}

// Misfit is a reason why the rule's header did not match, with the number of packets affected.
type Misfit struct {
	Reason  string
	Packets uint64
}

// Attempt summarizes the evaluations of the rule on the packets of one flow and direction, or on one side (request or
// response) of a transaction. It shows the packet that satisfied the most conditions.
type Attempt struct {
	Packet      uint64 // its position in the capture, 0 at the end of a flow
	At          time.Time
	Src, Dst    netip.AddrPort
	Proto       string // "TCP/http"
	ToClient    bool
	Tx          string // "transaction 3 (http)"; "" if the rule does not inspect transactions
	Tried       int    // packets it was tried on
	Matched     bool
	Alerted     bool
	Steps       []ExplainStep // in order, up to and including the one that failed
	stepsPassed int
}

// ExplainStep is one condition of the rule and its result. Held reports whether the condition was true.
type ExplainStep struct {
	What   string // the keyword as written, "header", …
	Buffer string // the buffer that it inspects; "" for other conditions
	Held   bool
	Detail string // where it was found, or why it did not hold
	// excerpt of the buffer around the place where the keyword matched or failed; nil if there is none to show
	Data   []byte
	Offset int    // the position of Data in the buffer
	Mark   [2]int // start and end of that place within Data; empty if there is none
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
	// During compilation, collect a description of each rule with this SID.
	opt.watch = collector.recordOption
	set, refusals := Compile(sources, opt)
	e := &Explainer{misfitCounts: map[string]uint64{}, attempts: map[attemptKey]*Attempt{}}
	var description *ruleDescription
	// a bidirectional (<>) rule is compiled to two rules, and only one of them may have the description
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
// all rules on the packet. Another rule may set state, such as a flowbit, during that evaluation. If the trace failed
// only on such state, the selected rule is therefore traced again.
func (e *Explainer) Packet(p *packet.Packet, f *flow.Flow, dir flow.Direction) {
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
		Proto:       protoName(p),
		ToClient:    dir == flow.ToClient,
		Tx:          t.txLabel,
		Tried:       1,
		Steps:       t.steps,
		stepsPassed: t.heldCount(),
	}
	if f != nil && f.App.Known() {
		a.Proto += "/" + f.App.String()
	}
	a.Matched = e.matched && t.mayHaveMatched()
	if a.Matched {
		a.Alerted = e.alerted
		a.Steps = e.stepsWithOutcome(t, a)
	} else if t.failedStep() == nil {
		a.Steps = append(a.Steps, ExplainStep{
			What:   "all of it holds here",
			Detail: "but the rule is not due yet: more of the buffer may come, or it has matched on this side before",
		})
	}
	key := attemptKey{dir: dir, reversed: t.traced.sig.Duplicate, tx: t.txID, hasTx: t.txLabel != ""}
	if f != nil {
		key.flow = f.ID
	}
	existing := e.attempts[key]
	switch {
	case existing == nil && len(e.attempts) >= explainAttemptsMax:
		// Overlooked counts the attempts that are not listed.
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

// stepsWithOutcome appends a step for the result of a match: an alert, or the reason why there was none.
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
			What:   t.traced.limits,
			Detail: "the rule matched, but its limit kept this match from becoming an alert",
		}
	default:
		step = ExplainStep{What: "alert", Detail: "a pass rule came before it, or the packet had raised its 15 alerts"}
	}
	return append(t.steps, step)
}

// Hits returns the attempts that matched, in traffic order, and whether all attempts were kept.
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
