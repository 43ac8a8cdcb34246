package eval

import (
	"slices"
	"time"

	"fengsui/node/soc/plan"
)

// View is the state of a case at one point in time, derived from the case's events and the emergency plan. The plan is
// the set of rules by which incidents are handled, and a clause is a citation from its text.
//
// Level is the case's severity. State names the stage that the case has reached, and Next describes the next thing to
// do. Each is a plan.Word, which is a text in Chinese and English. A Clock is one deadline of the case. Warning is the
// early warning that is in force or that the plan advises.
type View struct {
	Level       plan.Level
	LevelClause string // clause by which the plan advises a level for the case's facts
	Code, Sub   string // the incident's class and subclass, as letter codes of the standard LD/T 04-2022
	State       plan.Word
	Next        plan.Word
	Clocks      []Clock // the deadlines that are running, and those that were met
	Past        []Clock // the deadlines that were restarted or permanently ended
	// Registers holds the deadlines for entries in registers. A register is a list of records, such as of meetings,
	// that the plan requires a site to keep.
	Registers   []Clock
	Verdicts    map[string]Verdict // by event ID
	Escalations []Escalation       // automatic notifications of expired deadlines
	Duties      []Duty
	Procedures  []Procedure
	Chains      []Chain
	Warning     Warning
	Unanswered  []UnansweredFact
	NextChange  time.Time // when the view next changes through time alone; zero means never
}

// UnansweredFact is a fact that has no answer yet, although the deadline of Clause depends on it.
type UnansweredFact struct{ Fact, Clause string }

// Verdict records whether an event met its deadline.
type Verdict struct {
	Late   bool
	LateBy time.Duration // how late
	Days   int           // days late, if the deadline is the end of a day rather than an exact time
	// Uncertain is set if the event is so close to the deadline that the clock error of its site could change the
	// outcome. Such an event does not count as late.
	Uncertain bool
	ClockID   string
}

// Escalation is the automatic notification of some roles that a deadline has expired.
type Escalation struct {
	At     time.Time
	To     []string
	Clause string
}

// Duty is a task of the plan that has become active.
type Duty struct {
	plan.Word
	Since  time.Time
	Ended  bool
	Clause string
}

// Procedure is a procedure of the plan. Done holds the numbers of the steps that were taken.
type Procedure struct {
	*plan.Procedure
	Done map[int]bool
}

// Chain is an approval chain: a sequence of steps in which given roles sign off an action. Signed has one element per
// step.
type Chain struct {
	*plan.Chain
	Signed []bool
}

// Derive computes the state of a case at the time now. The result depends only on the arguments.
//
// The evaluator refers to events by index. Many of its methods take an index, and answer for the case as it was after
// that event. ev.lastEventIndex() is the index of the newest event, so it asks for the current state. A method that
// looks for an event returns -1 if there is none.
func Derive(p *plan.Plan, calendar *plan.Calendar, c Case, now time.Time) *View {
	c.Events = slices.DeleteFunc(slices.Clone(c.Events), func(e Event) bool { return e.At.After(now) })
	ev := newEvaluator(p, calendar, c)
	v := &View{Level: ev.level(ev.lastEventIndex()), Verdicts: map[string]Verdict{}, Warning: ev.warning()}
	// Facts are the details that users enter about a case. The rows of the plan's decision tables map facts to an
	// advised level.
	if row := ev.advisedRow(p.Levels.Tables, ev.lastEventIndex()); row != nil {
		v.LevelClause = row.Clause
	}
	facts := ev.factsAt(ev.lastEventIndex())
	// The code of the case's class, if the plan defines that class, takes precedence over a code that is given as a
	// fact.
	v.Code = facts["code"]
	if class, ok := p.Class(facts["class"]); ok {
		v.Code = class.Code
		v.Sub = class.Sub
	}
	// p.Flow lists the states of a case in order, each with the events (After) that begin it. The case is in the last
	// state that has begun.
	for _, s := range p.Flow {
		if ev.latestMatch(s.After, ev.lastEventIndex()) >= 0 {
			v.State, v.Next = s.State, s.Next
		}
	}
	// A run is one instance of a deadline, such as that of the report for March.
	for i := range p.Clocks {
		ev.addClocks(v, ev.clockRuns(&p.Clocks[i]), now)
	}
	for _, r := range ev.registerRuns(now) {
		ev.addVerdicts(v, &r)
		v.Registers = append(v.Registers, r.Clock)
		v.updateNextChange(now, r.Clock)
	}
	ev.addDuties(v, now)
	// List the procedures whose conditions the case meets. The steps taken are counted for the case as a whole, so each
	// procedure gets the same numbers.
	for _, procedure := range ev.procedures(ev.lastEventIndex()) {
		v.Procedures = append(v.Procedures, Procedure{Procedure: procedure, Done: ev.stepsDone(ev.lastEventIndex())})
	}
	ev.addChains(v)
	v.Unanswered = ev.findUnansweredFacts()
	return v
}

// addClocks adds the runs of one deadline rule to v. A run is one instance of the deadline, from its starting event
// until the deadline is restarted. The newest run for each responsible role goes to v.Clocks. Earlier and ended runs go
// to v.Past, and still give verdicts on their events.
func (ev *evaluator) addClocks(v *View, runs []clockRun, now time.Time) {
	for n := range runs {
		r := &runs[n]
		ev.addVerdicts(v, r)
		// r.endIndex is the index of the run's last event, so a run that does not reach the newest event has been
		// restarted. r.Cancelled means that an event has cancelled the deadline for good.
		if r.endIndex != ev.lastEventIndex() || r.Cancelled {
			v.Past = append(v.Past, r.Clock)
			continue
		}
		// Escalate if the deadline has passed and was not met in time. An "at once" deadline passes when it starts.
		if len(r.EscalateTo) > 0 {
			dueAt := r.Due.LastInstant() // zero if the deadline has no fixed time
			// Due.Word holds the plan's wording if the plan gives no number for the deadline.
			if r.Due.Word == plan.AtOnce {
				dueAt = r.Start
			}
			hasPassed := !dueAt.IsZero() && !now.Before(dueAt)
			metInTime := r.Done() && !r.MetAt.After(dueAt)
			if hasPassed && !metInTime {
				v.Escalations = append(v.Escalations, Escalation{At: dueAt, To: r.EscalateTo, Clause: r.Clause})
			}
		}
		v.Clocks = append(v.Clocks, r.Clock)
		v.updateNextChange(now, r.Clock)
	}
}

// updateNextChange sets NextChange to c's due or reminder time, if that is in the future and comes sooner.
func (v *View) updateNextChange(now time.Time, c Clock) {
	if c.Done() || c.Paused {
		return
	}
	for _, t := range []time.Time{c.Limit(), c.Remind.At} {
		if t.After(now) && (v.NextChange.IsZero() || t.Before(v.NextChange)) {
			v.NextChange = t
		}
	}
}

// addVerdicts adds a verdict for each event that fulfilled the run. An event is never late for a deadline that has no
// limit. An Optional run, whose action is permitted but not required, gives no verdicts.
func (ev *evaluator) addVerdicts(v *View, r *clockRun) {
	// metIndexes holds the index of the fulfilling event for each recipient, or -1 if there is none yet.
	for _, i := range r.metIndexes {
		if i < 0 || r.Optional {
			continue
		}
		e := &ev.events[i]
		verdict := Verdict{ClockID: r.ID}
		if dueAt := r.Limit(); !dueAt.IsZero() {
			verdict.LateBy = e.At.Sub(dueAt)
			// e.Error is how far the clock of the event's site may have been off.
			verdict.Uncertain = e.Error > 0 && verdict.LateBy.Abs() <= e.Error
			verdict.Late = verdict.LateBy > 0 && !verdict.Uncertain
			if verdict.Late && r.Due.WholeDay {
				verdict.Days = int(plan.Midnight(e.At).Sub(r.Due.At).Hours()) / 24
			}
		}
		if !verdict.Late {
			verdict.LateBy = 0
		}
		// An event that fulfils several deadlines keeps the verdict with the longest delay.
		old, hasVerdict := v.Verdicts[e.ID]
		if e.ID != "" && (!hasVerdict || verdict.LateBy > old.LateBy) {
			v.Verdicts[e.ID] = verdict
		}
	}
}

// addDuties adds the duties of the plan's tasks that have begun. A task applies either during a mode, or from one event
// (t.After) until another (t.Until). A mode is a range of days, such as a period of heightened protection.
func (ev *evaluator) addDuties(v *View, now time.Time) {
	for i := range ev.Tasks {
		t := &ev.Tasks[i]
		d := Duty{Clause: t.Clause}
		if t.During != "" {
			if !ev.modeStarted(t.During, now) {
				continue
			}
			d.Since = ev.modes[t.During].From
			// Until is the mode's last day, which is included.
			d.Ended = now.After(ev.modes[t.During].Until.AddDate(0, 0, 1))
		} else {
			startIndex := ev.latestTrigger(t.After)
			// Skip the task if its starting event has not happened, or if the task is meant for other levels. ruleLevel
			// returns the case's current level or, if the starting event is a warning, the level of that warning.
			if startIndex < 0 || !levelMatches(ev.ruleLevel(startIndex, ev.lastEventIndex()), t.Levels) {
				continue
			}
			d.Since = ev.events[startIndex].At
			d.Ended = ev.latestMatch(t.Until, ev.lastEventIndex()) > startIndex
		}
		// Add a copy of d for each duty of the task.
		for _, description := range t.Do {
			d.Word = description
			v.Duties = append(v.Duties, d)
		}
	}
}

// addChains adds the approval chains that apply now: the chain for the latest early warning, and one chain for each
// subject. A subject is an action that needs approval. Subjects and kinds of events are identified by their English
// names (EN).
func (ev *evaluator) addChains(v *View) {
	seen := map[*plan.Chain]bool{}
	add := func(c *plan.Chain, signed func(step int) bool) {
		if c == nil || seen[c] {
			return
		}
		seen[c] = true
		chain := Chain{Chain: c}
		for n := range c.Steps {
			chain.Signed = append(chain.Signed, signed(n))
		}
		v.Chains = append(v.Chains, chain)
	}
	if warningIndex := ev.latestWarning(ev.lastEventIndex()); warningIndex >= 0 {
		c := ev.warningChain(warningIndex)
		// A step is signed if a holder of the step's role (Who) has entered the step's event.
		add(c, func(n int) bool {
			return slices.ContainsFunc(ev.events, func(e Event) bool {
				return e.Kind == c.Steps[n].Event.EN && ev.hasRole(e.By, c.Steps[n].Who)
			})
		})
	}
	for n := range ev.Plan.Chains {
		subject := ev.Plan.Chains[n].Subject.EN
		c := ev.chainFor(subject, ev.lastEventIndex())
		// isStepTaken considers the events before the given index, so len(ev.events) includes them all.
		add(c, func(step int) bool { return ev.isStepTaken(c, subject, step, len(ev.events)) })
	}
}
