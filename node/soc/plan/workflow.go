package plan

import (
	"slices"
	"strconv"
	"strings"
)

// readGates reads the gates of an emergency plan from the YAML value n. A gate is a precondition for recording an event
// in a case.
//
// The key "for" names the events that the gate guards. The gate applies only after an event in "after", and only to
// cases of the severities in "levels". "needs" names the required events and facts, and "needs_any" holds several such
// lists, of which one must be met. A required event stops counting once an event in "since" has followed it. "by" names
// the permitted roles, "reason" demands a reason, and "say" is the message with which an event is refused.
//
// Here and below, r.readTerm reads a term in Chinese and English, and its first argument is the term's namespace.
// r.patterns reads event patterns, r.conds reads conditions, and r.readTimeLimit reads a time limit.
func (r *reader) readGates(n *node) {
	// A rule with a "rows" key expands to one rule for each row, which inherits the rule's other keys.
	for _, rule := range expandRows(n) {
		var g Gate
		// r.sourceHandlers handles the keys that say where the rule comes from, such as a clause of a regulation. An
		// "id" is accepted but not stored.
		r.readMap(rule, "a gate", append(r.sourceHandlers(rule, &g.Source), []handler{
			{"id", func(*node) {}},
			{"for", func(n *node) { g.For = r.patterns(n) }},
			{"after", func(n *node) { g.After = r.patterns(n) }},
			{"since", func(n *node) { g.Since = r.patterns(n) }},
			{"levels", func(n *node) { g.Levels = r.levelList(n) }},
			{"needs", func(n *node) { g.Needs = r.needs(n) }},
			{"needs_any", func(n *node) {
				for _, i := range n.items() {
					g.NeedsAny = append(g.NeedsAny, r.needs(i))
				}
			}},
			{"by", func(n *node) { g.By = r.readRoleList(n) }},
			{"reason", func(n *node) { g.Reason = r.boolean(n) }},
			{"say", func(n *node) { g.Say = r.readTerm("say", n) }},
		}...))
		// A gate needs the events that it applies to, and at least one requirement.
		hasRequirement := g.Needs != nil || g.NeedsAny != nil || g.By != nil || g.Reason
		if g.For == nil || !hasRequirement {
			r.addProblem(rule, "a gate wants for, and what it waits for: needs, needs_any, by or reason")
		}
		r.plan.Gates = append(r.plan.Gates, g)
	}
}

// needs reads a list of events that must have happened and facts that must be true. Names are unique, so the plan's
// author need not mark which is which.
func (r *reader) needs(n *node) []Need {
	var all []Need
	for _, i := range n.items() {
		if f, ok := r.plan.Fact(i.text); ok && i.isScalar {
			if f.Kind != FactBool {
				r.addProblem(i, "%s is not answered by yes or no", f.ZH)
			}
			all = append(all, Need{Fact: f.EN, Word: f.Word})
			continue
		}
		for _, p := range r.patterns(i) {
			// A Word is a term in Chinese and English. The pattern holds the event's English name, so look up the
			// Chinese one.
			all = append(all, Need{Event: &p, Word: Word{r.plan.ChineseName(namespaceEvent, p.Event), p.Event}})
		}
	}
	return all
}

// readFlow reads the states of the case workflow. Each state names the events that lead to it ("after"), and the action
// to take in that state ("next").
func (r *reader) readFlow(n *node) {
	for _, i := range n.items() {
		var s State
		r.readMap(i, "a state", []handler{
			{"after", func(n *node) { s.After = r.patterns(n) }},
			{"state", func(n *node) { s.State = r.readTerm("state", n) }},
			{"next", func(n *node) { s.Next = r.readTerm("next", n) }},
		})
		r.plan.Flow = append(r.plan.Flow, s)
	}
}

// chainSteps reads the steps of an approval chain, each an event and a role.
func (r *reader) chainSteps(n *node) []ApprovalStep {
	var all []ApprovalStep
	for _, i := range n.items() {
		for _, m := range i.members {
			event := r.event(m.key)
			for _, who := range r.readRoleList(m.value) {
				name := Word{ZH: r.plan.ChineseName(namespaceEvent, event), EN: event}
				all = append(all, ApprovalStep{Event: name, Who: who})
			}
		}
	}
	return all
}

// readChains reads the approval chains. A chain lists the approvals ("steps") that its subject requires. "then" lists
// the events that are allowed once all steps are signed.
func (r *reader) readChains(n *node) {
	for _, rule := range expandRows(n) {
		var c Chain
		r.readMap(rule, "a chain", append(r.sourceHandlers(rule, &c.Source), []handler{
			{"id", func(*node) {}},
			{"subject", func(n *node) { c.Subject = r.readTerm("subject", n) }},
			{"levels", func(n *node) { c.Levels = r.levelList(n) }},
			{"if", func(n *node) { c.If = r.conds(n) }},
			{"steps", func(n *node) { c.Steps = r.chainSteps(n) }},
			{"then", func(n *node) { c.Then = r.chainSteps(n) }},
		}...))
		r.requireKeys(rule, "a chain", "subject", "steps")
		// A subject such as 启动响应 (start the response) is also the name of the event that the chain allows.
		// r.plan.words gives the English name of a Chinese term.
		c.Event = r.plan.words[namespaceEvent][c.Subject.ZH]
		r.plan.Chains = append(r.plan.Chains, c)
	}
}

// readWarning reads the rules for early warnings: their colours, which stand for severity levels, the tables that
// choose a level, the reminder interval, and the approval chains.
func (r *reader) readWarning(n *node) {
	w := &r.plan.Warning
	colours := func(n *node) []Level {
		var all []Level
		for _, i := range n.items() {
			c, ok := r.plan.Colour(r.text(i))
			if !ok {
				r.addProblem(i, "%s is no colour of this plan", i.text)
			}
			all = append(all, c.Level)
		}
		return all
	}
	r.readMap(n, "warning", []handler{
		{"colours", func(n *node) {
			for _, m := range n.members {
				w.Colours = append(w.Colours, Colour{r.readTerm("colour", m.key), r.level(m.value)})
			}
		}},
		{"tables", func(n *node) { w.Tables = r.tables(n, r.level) }},
		{"confirm", func(n *node) {
			if t := n.get("remind"); t != nil {
				w.Remind = r.readTimeLimit(t)
			}
		}},
		{"chains", func(n *node) {
			for _, rule := range expandRows(n) {
				var c Chain
				r.readMap(rule, "a chain of warnings", append(r.sourceHandlers(rule, &c.Source), []handler{
					{"colours", func(n *node) { c.Levels = colours(n) }},
					{"if", func(n *node) { c.If = r.conds(n) }},
					{"steps", func(n *node) { c.Steps = r.chainSteps(n) }},
				}...))
				w.Chains = append(w.Chains, c)
			}
		}},
	})
}

// Colour looks up a warning colour by its Chinese or English name.
func (p *Plan) Colour(name string) (Colour, bool) {
	for _, c := range p.Warning.Colours {
		if c.ZH == name || c.EN == name {
			return c, true
		}
	}
	return Colour{}, false
}

// readTasks reads the duties ("do") that are active from an event in "after" until one in "until", or during a mode,
// such as a period of heightened protection.
func (r *reader) readTasks(n *node) {
	for _, rule := range expandRows(n) {
		var t Task
		r.readMap(rule, "a task", append(r.sourceHandlers(rule, &t.Source), []handler{
			{"id", func(*node) {}},
			{"after", func(n *node) { t.After = r.patterns(n) }},
			{"until", func(n *node) { t.Until = r.patterns(n) }},
			{"during", func(n *node) { t.During = r.readTerm(namespaceMode, n).EN }},
			{"levels", func(n *node) { t.Levels = r.levelList(n) }},
			{"do", func(n *node) { t.Do = r.readTerms("task", n) }},
		}...))
		hasTrigger := t.After != nil || t.During != ""
		if !hasTrigger || t.Do == nil {
			r.addProblem(rule, "a task wants after or during, and do")
		}
		r.plan.Tasks = append(r.plan.Tasks, t)
	}
}

// readProcedures reads the lists of steps for classes of incidents, with their deadlines, which the plan calls clocks.
// With "order: numbered", the steps must be done in order.
func (r *reader) readProcedures(n *node) {
	for _, rule := range n.items() {
		var p Procedure
		r.readMap(rule, "a procedure", append(r.sourceHandlers(rule, &p.Source), []handler{
			{"id", func(n *node) { p.ID = r.text(n) }},
			{"name", func(n *node) { p.Name = r.readTerm("procedure", n) }},
			{"if", func(n *node) { p.If = r.conds(n) }},
			{"order", func(n *node) {
				p.Numbered = n.text == "numbered"
				if !p.Numbered {
					r.addProblem(n, "the order is numbered, or not given")
				}
			}},
			{"steps", func(n *node) {
				for i, s := range n.items() {
					p.Steps = append(p.Steps, r.step(s, &p, i+1))
				}
			}},
			{"clocks", func(n *node) {
				for _, c := range r.clocks(n) {
					c.Procedure = p.ID
					r.plan.Clocks = append(r.plan.Clocks, c)
				}
			}},
		}...))
		r.requireKeys(rule, "a procedure", "id", "if", "steps")
		r.plan.Procedures = append(r.plan.Procedures, p)
	}
}

// step reads one step of a procedure. "do" describes the step, "by" lists the roles that perform it, and "may" marks it
// as optional. "act" is a response action that is triggered when the step is completed.
//
// The preconditions in "needs" become an ordinary gate. That gate guards the completion of this step, and any further
// events in "for".
func (r *reader) step(n *node, p *Procedure, number int) Step {
	var s Step
	if n.isScalar {
		s.Do = r.readTerm("step", n)
		return s
	}
	isThisStep := Cond{Key: "step", In: []string{strconv.Itoa(number)}}
	g := Gate{
		Procedure: p.ID,
		Step:      number,
		For:       []Pattern{{Event: StepDone, Where: []Cond{isThisStep}}},
	}
	g.Clause = StepClause(p.Clause, number)
	r.readMap(n, "a step", []handler{
		{"do", func(n *node) { s.Do = r.readTerm("step", n) }},
		{"for", func(n *node) { g.For = append(g.For, r.patterns(n)...) }},
		{"act", func(n *node) { s.Act = r.readStepAct(n, p, number) }},
		{"may", func(n *node) { s.May = r.boolean(n) }},
		{"by", func(n *node) { s.By = r.readRoleList(n) }},
		{"needs", func(n *node) { g.Needs = r.needs(n) }},
		{"say", func(n *node) { g.Say = r.readTerm("say", n) }},
	})
	if g.Needs != nil {
		r.plan.Gates = append(r.plan.Gates, g)
	}
	return s
}

// StepClause returns the citation for a step of a procedure, such as J2-5.1 (6).
func StepClause(clause string, number int) string {
	return strings.TrimSpace(clause + " (" + strconv.Itoa(number) + ")")
}

// StepDone is the built-in event 步骤完成.
const StepDone = "step done"

// readForms reads the forms, each of which lists the fields that an event must include.
func (r *reader) readForms(n *node) {
	for _, m := range n.members {
		f := Form{Word: r.readTerm(namespaceForm, m.key)}
		r.readMap(m.value, "a form", append(r.sourceHandlers(m.value, &f.Source), []handler{
			{"for", func(n *node) { f.For = r.patterns(n) }},
			{"fields", func(n *node) {
				for _, field := range n.members {
					f.Fields = append(f.Fields, FormItem{field.key.text, r.text(field.value)})
				}
			}},
			{"approve", func(n *node) { f.Approve = r.approvals(n) }},
		}...))
		r.requireKeys(m.value, "a form", "for", "fields")
		r.plan.Forms = append(r.plan.Forms, f)
	}
}

// approvals reads the approval steps of a form. The first step may name the drafter, which needs no role and no
// signature.
func (r *reader) approvals(n *node) []ApprovalStep {
	var all []ApprovalStep
	for i, item := range n.items() {
		for _, m := range item.members {
			// A first step that names no known role is the drafter, and is skipped.
			if _, ok := r.plan.Role(m.value.text); !ok && i == 0 {
				continue
			}
			for _, who := range r.readRoleList(m.value) {
				all = append(all, ApprovalStep{r.readTerm("approval", m.key), who})
			}
		}
	}
	return all
}

// readRegisters reads the registers. A register is a list of records that a site must keep, with a recurring deadline
// for updating it.
//
// "what" names the duty, which the roles in "from" owe to the roles in "to". "done" lists the events that fulfil it,
// and "every" is the time allowed since it was last fulfilled. "each" makes it due once in each day (日), month (月) or
// year (年), and "before" gives the due day.
//
// A record can also have a deadline of its own. "expires" names the field that holds the record's expiry date, and
// "lasts" is the validity of a record without such a date. "settled" names the field that ends the deadline once it is
// filled in. "rules" defines the contents of each record, and the deadlines, approvals and summaries that are derived
// from the records.
func (r *reader) readRegisters(n *node) {
	for _, rule := range expandRows(n) {
		var register RecordList
		r.readMap(rule, "a register", append(r.sourceHandlers(rule, &register.Source), []handler{
			{"id", func(n *node) { register.ID = r.text(n) }},
			{"what", func(n *node) { register.What = r.readTerm(namespaceClock, n) }},
			{"done", func(n *node) { register.Done = r.patterns(n) }},
			{"from", func(n *node) { register.From = r.readRoleList(n) }},
			{"to", func(n *node) { register.To = r.readRoleList(n) }},
			{"every", func(n *node) { register.Every = r.readTimeLimit(n) }},
			{"each", func(n *node) {
				register.Each = map[string]Period{"日": EachDay, "月": EachMonth, "年": EachYear}[r.text(n)]
				if register.Each == "" {
					r.addProblem(n, "a register is due each 日, 月 or 年")
				}
			}},
			{"before", func(n *node) { register.Before = r.text(n) }},
			{"during", func(n *node) { register.During = r.readTerm(namespaceMode, n).EN }},
			{"fields", func(n *node) { register.Fields = r.texts(n) }},
			{"expires", func(n *node) { register.Expires = r.text(n) }},
			{"lasts", func(n *node) { register.Lasts = r.readTimeLimit(n) }},
			{"settled", func(n *node) { register.Settled = r.text(n) }},
			{"rules", func(*node) {}}, // read by assignRecordRules below, which also runs if the key is absent
		}...))
		r.requireKeys(rule, "a register", "id", "what")
		for _, name := range []string{register.Expires, register.Settled} {
			if name != "" && !slices.Contains(register.Fields, name) {
				r.addProblem(rule, "%s is none of the register's fields", name)
			}
		}
		r.assignRecordRules(rule, &register)
		r.plan.Registers = append(r.plan.Registers, register)
	}
}
