package scenario

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario/internal/beacon"
	"fengsui/analyze/scenario/internal/logins"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
)

// Detector runs scenarios. A scenario is a sequence of steps, each of which matches events, and raises an alert when
// its last step completes.
type Detector struct {
	site  Site
	model *dnswatch.Model
	set   *sigma.Set
	steps []*activeStep // indexed by the number of each step's rule in set

	census  *beacon.Census // records which hosts use each server, so that widely used servers can be ignored
	answers *beacon.Answers
	tunnels *proxyTunnels
	logins  *logins.Tracker // nil if no step counts logins
}

// activeStep is a step of a scenario together with its runtime state. Events are grouped by a key, such as an address
// or account. For each key, the step's table holds a gauge, which accumulates matching events until it triggers. The
// key has then completed the step.
type activeStep struct {
	*table
	scenario      *Scenario
	step          *step
	previousTable *table // the table of the scenario's previous step; nil for the first step
	idleTTL       time.Duration
	maxKeys       int
	// reservedKeys is how many keys the step may always hold. Further keys, up to maxKeys, count against spareKeys,
	// which all steps share.
	reservedKeys int
	spareKeys    *atomic.Int64
	// calls turns events into calls, the contacts of a host with a server. It is nil unless the step has a "beacon"
	// gauge, which looks for command-and-control traffic in the timing and sizes of calls.
	calls *beacon.Reader
	// countsLogins is set if the step sees failed logins in place of the lines that report them.
	countsLogins bool

	// These are the Memory's counters of evicted keys, and of logs that were dated long before their key's newest
	// event.
	evicted, backdated *atomic.Uint64
}

// NewDetector returns a detector that runs all the given scenarios, even disabled ones; use [Enabled] to filter them
// first. The scenarios continue with the gauges that memory already holds for them. The gauges of all other scenarios
// are dropped from memory.
func NewDetector(scenarios []*Scenario, site Site, model *dnswatch.Model, memory *Memory) *Detector {
	memory.mu.Lock()
	defer memory.mu.Unlock()
	d := &Detector{site: site, model: model, census: &memory.census, answers: &memory.answers, tunnels: newProxyTunnels()}
	tables := map[string]*table{}
	for _, s := range scenarios {
		var previousTable *table
		for i, st := range s.steps {
			t := cmp.Or(memory.tables[s.id(i)], newTable(st.gauge))
			d.steps = append(d.steps, &activeStep{
				table:         t,
				scenario:      s,
				step:          st,
				previousTable: previousTable,
				idleTTL:       st.idleTTL(),
				evicted:       &memory.evicted,
				backdated:     &memory.backdated,
			})
			tables[s.id(i)] = t
			previousTable = t
		}
	}
	slices.Reverse(d.steps) // Later steps come first, so that one event never completes two consecutive steps.
	var matches []*rule.Expr
	// Scenarios may declare domains as common, which makes beacon detection ignore them.
	commonDomains := collectCommonDomains(scenarios)
	// Share the limit on keys among the steps. This sets their maxKeys, reservedKeys and spareKeys.
	divideKeys(d.steps, cmp.Or(memory.KeysMax, keysMax))
	for _, as := range d.steps {
		if as.step.gauge == "beacon" {
			as.calls = &beacon.Reader{Census: d.census, Answers: d.answers, Model: model, Common: commonDomains}
		}
		as.countsLogins = namesRepetition(as.step.match)
		if as.countsLogins {
			d.logins = &memory.logins
		}
		matches = append(matches, as.step.match)
	}
	memory.tables, d.set = tables, sigma.SetOf(matches)
	return d
}

// Enabled returns the scenarios that are not disabled. Off holds the reason why a scenario is disabled.
func Enabled(scenarios []*Scenario) []*Scenario {
	return slices.DeleteFunc(slices.Clone(scenarios), func(s *Scenario) bool { return s.Off != "" })
}

// Name implements engine.Detector.
func (d *Detector) Name() string { return Name }

// NewJudge implements engine.EventDetector. It returns a new evaluator of events.
func (d *Detector) NewJudge(emit func(*alert.Alert)) engine.EventEvaluator {
	ev := &evaluator{
		steps:   d.steps,
		matcher: d.set.NewEvaluator(),
		emit:    emit,
		tunnels: d.tunnels,
		logins:  d.logins,
		current: eventView{site: &d.site, model: d.model, census: d.census, answers: d.answers},
	}
	ev.matcher.Restrict(ev.fitsDirection)
	return ev
}

// NewFilter returns a function that reports whether any step selects an event. Other events have no effect on the
// scenarios. The function counts nothing, and belongs to one goroutine.
func (d *Detector) NewFilter() func(*event.Event) bool {
	matcher := d.set.NewEvaluator()
	isSelected := false
	matcher.Restrict(func(*sigma.Rule) bool { return !isSelected }) // one step is enough
	return func(e *event.Event) bool {
		// A beacon step selects such a flow if it turns out to be a tunnel through a proxy.
		view := eventView{Event: e}
		isSelected = view.isHTTPFlow() || view.isDNSAnswer() || d.logins != nil && logins.IsSuccess(e)
		if !isSelected {
			matcher.Evaluate(e, func(*sigma.Rule) { isSelected = true })
		}
		return isSelected
	}
}

type evaluator struct {
	steps   []*activeStep
	matcher *sigma.Evaluator
	emit    func(*alert.Alert)
	tunnels *proxyTunnels
	current eventView

	logins    *logins.Tracker
	failures  []logins.Failure // reused for each event, like loginCopy
	loginCopy event.Event
}

// Event implements engine.EventEvaluator.
func (ev *evaluator) Event(e *event.Event) {
	ev.current.setEvent(e)
	if ev.current.isDNSAnswer() {
		ev.recordAnswer()
	}
	if ev.logins != nil && logins.IsSuccess(e) {
		ctx := ev.current.loginContext()
		ev.logins.AddSuccess(e, &ctx)
	}
	direct, isProxied := ev.tunnels.resolve(&ev.current)
	isFailedLogin := false
	// Beacon steps see proxied traffic as if it went straight to its server. The other steps see it as it is.
	ev.evaluate(func(as *activeStep) bool {
		isFailedLogin = isFailedLogin || as.countsLogins
		return !as.countsLogins && (!isProxied || as.calls == nil)
	})
	if isFailedLogin {
		ev.evaluateFailure(e)
	}
	if direct != nil {
		ev.current.setEvent(direct)
		ev.evaluate(func(as *activeStep) bool { return as.calls != nil })
	}
}

// evaluate passes the current event to the steps that match it and for which isWanted returns true.
func (ev *evaluator) evaluate(isWanted func(*activeStep) bool) {
	ev.matcher.Evaluate(ev.current.Event, func(r *sigma.Rule) {
		as := ev.steps[r.Number]
		if !isWanted(as) {
			return
		}
		if completed := as.observe(&ev.current); completed != nil && as.step.isLast {
			ev.emit(as.alert(&ev.current, completed))
		}
	})
}

// fitsDirection reports whether the current event goes in the direction that the step of r asks for.
func (ev *evaluator) fitsDirection(r *sigma.Rule) bool {
	wanted := ev.steps[r.Number].step.direction
	return wanted == "" || wanted == ev.current.direction()
}

// observe adds a matching event to the gauge of its key. If the gauge triggers, observe returns the record that the key
// has completed this step. Otherwise it returns nil.
func (as *activeStep) observe(view *eventView) *completion {
	// A "beacon" gauge ignores events that are no relevant call, and a "tunnel" gauge ignores DNS queries that cannot
	// carry tunnelled data. Drop these before a key is created for them.
	if !as.readCall(view) {
		return nil
	}
	if as.step.gauge == "tunnel" && !view.mayCarryData() {
		return nil
	}
	if as.step.gauge == "sweep" && !view.outside(view.address(event.DestinationIP)) {
		return nil
	}
	if as.step.gauge == "mail" && view.mailSigns().Verdict() != as.step.mailVerdict {
		return nil
	}
	if as.step.request != "" && !requestFilters[as.step.request](view) {
		return nil
	}
	key := as.step.key(view)
	if len(key) == 0 {
		return nil
	}
	// Any step but the first counts an event only if the key has completed the previous step recently enough.
	previousCompletion := &completion{}
	if as.previousTable != nil {
		previousCompletion = as.previousTable.findCompletion(key, view.at, as.scenario.maxStepInterval)
		if previousCompletion == nil {
			return nil
		}
	}
	as.mu.Lock()
	defer as.mu.Unlock()
	state := as.findOrCreateKey(key, view.at)
	// One event may stand for several identical ones.
	state.count += sigma.Repeats(view.Event)
	// A log that is dated long before the key's newest event is counted in a separate state, so that it cannot reset
	// the key's gauge.
	state = as.stateForEvent(state, view)
	// Remember the sequence numbers of the latest events, as evidence for the alert.
	if view.Sequence != 0 {
		state.events = append(keepLast(state.events, as.step.maxEvidence()-1), view.Sequence)
	}
	reason := state.gauge.add(as.step, view)
	// Stop if the gauge did not trigger, or if this key raised an alert within the scenario's quiet period.
	if reason == nil {
		return nil
	}
	alertedBefore := as.step.isLast && state.lastCompletion != nil && !state.lastCompletion.wasSuppressed
	if alertedBefore && state.lastCompletion.isUnconfirmed() && reason.labels[LabelUnconfirmed] == "" {
		alertedBefore = false // a low alert must not silence the real one
	}
	if alertedBefore && state.lastSeen.Sub(state.lastCompletion.keyLastSeen).Abs() < as.scenario.suppressFor {
		return nil
	}
	state.lastCompletion = &completion{
		triggeredAt: view.earliest(), // the event's time, or a log's arrival time if that is earlier
		keyLastSeen: state.lastSeen,
		reasons:     append(slices.Clone(previousCompletion.reasons), *reason),
		events:      keepLast(slices.Concat(previousCompletion.events, state.events), alert.EventsMax),
	}
	return state.lastCompletion
}

// keepLast returns the last n elements of events. It modifies events.
func keepLast(events []uint64, n int) []uint64 {
	return slices.Delete(events, 0, max(0, len(events)-n))
}

// maxEvidence returns how many of its latest events a step contributes to the alert. That depends on the kind of gauge:
// "once" triggers on any event, "habit" on one event with an unusual value, and "bucket" is a leaky bucket that
// triggers at st.count events.
func (st *step) maxEvidence() int {
	if st.gauge == "once" || st.gauge == "habit" || st.gauge == "mail" {
		return 1
	}
	if st.gauge == "bucket" {
		return min(st.count, alert.EventsMax)
	}
	return alert.EventsMax / 2
}

// key returns the key under which an event counts. The key consists of the values of st.keyFields, shortened and in
// lower case. It is empty if the event lacks one of the fields. The next call overwrites the key.
func (st *step) key(view *eventView) []byte {
	key := view.keyBuffer[:0]
	for _, f := range st.keyFields {
		start := len(key)
		key = f.appendValue(key, view)
		if len(key) == start {
			return nil
		}
		key = append(key, 0)
	}
	view.keyBuffer = key
	return key
}

func (as *activeStep) alert(view *eventView, completed *completion) *alert.Alert {
	// AlertFromEvent returns an alert that is filled in from the event.
	sc, a := as.scenario, sigma.AlertFromEvent(view.Event)
	a.Detector = Name
	a.Rule = sc.Name
	a.Msg = sc.Title
	a.Class = Name
	a.Grade = sc.Level
	for _, r := range completed.reasons {
		// A step's reason may cap the alert's severity at maxLevel. A larger number is less severe, and 0 sets no cap.
		a.Grade = max(a.Grade, r.maxLevel)
	}
	a.Severity = max(int(a.Grade)-1, 1) // Suricata's scale: 1 for critical and high, 2 for medium, 3 for low
	a.Time = view.alertTime()
	a.First, a.Last = a.Time, a.Time
	a.Entity = as.step.entity(view)
	a.Events = slices.Clone(completed.events)
	if as.step.gauge == "mail" { // the protocol tells which end gets the mail
		a.AppProto = view.Text(event.NetworkProtocol)
	}
	a.Target = sc.Target
	a.Outcome = sc.Outcome
	addLabel := func(name, value string) {
		if value != "" {
			a.SetLabel(name, append(a.Metadata[name], value)...)
		}
	}
	addLabel("title_zh", sc.TitleZH)
	if sc.NoAttack { // the scenario reports a breach of policy or a weak setting, so it has no attack stage
		addLabel(correlate.LabelStage, correlate.NoAttack)
	} else {
		addLabel(correlate.LabelStage, string(sc.Stage))
	}
	if sc.SourceOnly { // the destination address is only one of many, so leave it out
		a.Dst = netip.AddrPortFrom(netip.Addr{}, a.Dst.Port())
	}
	for _, technique := range sc.Techniques {
		addLabel(correlate.LabelTechnique, technique)
	}
	for _, cve := range sc.CVEs {
		addLabel("cve", cve)
	}
	for _, r := range completed.reasons {
		addLabel(LabelWhy, r.en)
		addLabel(LabelWhyZH, r.zh)
		for name, value := range r.labels {
			addLabel(name, value)
		}
	}
	as.linkCause(a, view, completed)
	return a
}

// entity returns the subject of the alert. It consists of the host and the key fields, except for those that the alert
// already shows, such as source and destination. The values are written as in the event, rather than in lower case as
// in the key, because the masking of personal data searches for them in that form.
func (st *step) entity(view *eventView) string {
	var parts []string
	if host := view.host(); host != "" {
		parts = append(parts, "host:"+clip(host))
	}
	for _, f := range st.keyFields {
		omitted := slices.Contains([]string{
			"source.ip", "source.port", "destination.ip", "destination.port", "client", "target", "host.name", "dns.id",
			"mail",
		}, f.name)
		if !omitted {
			parts = append(parts, strings.TrimSuffix(f.name, ".name")+":"+clip(f.read(view)))
		}
	}
	return strings.Join(parts, ", ")
}

func clip(text string) string { return strings.ToValidUTF8(text[:min(len(text), textMax)], "?") }
