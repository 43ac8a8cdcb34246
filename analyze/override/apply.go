package override

import (
	"fmt"
	"slices"
	"strings"

	"fengsui/analyze/sigma"
	"fengsui/analyze/signature"
	"fengsui/analyze/signature/rule"
)

// Outcome summarizes the effect of one change. A change is one override: it selects rules, and disables, enables or
// modifies them, or sets their level or threshold. A change with the action Class defines a classtype instead.
type Outcome struct {
	Matched int    // rules that it selects; for a modify, those that it alters
	Kept    int    // of these, disabled rules that keep running because others need them
	Failed  int    // of these, left unchanged because the engine would reject them
	Reason  string // of the first failure
}

// Place is the location of a signature: the index of its source from 0, and its first line from 1.
type Place struct{ Source, Line int }

// Effect is the result of all changes on one signature.
type Effect struct {
	On      bool   // it raises alerts, unless it has noalert itself
	Silent  bool   // it is disabled, but still runs to set flowbits for other rules
	Text    string // with level, threshold and modifications; not commented out
	Changes []int  // indexes of the changes that determine the result
}

// Result holds the rules with the changes applied.
type Result struct {
	Sources  []signature.Source // every rule keeps its line number
	Options  signature.Options  // with the classtypes of sources and changes
	Outcomes []Outcome          // one for each change
	Effects  map[Place]Effect
}

// Apply applies changes to signatures. Compile Result.Sources with Result.Options.
func Apply(sources []signature.Source, opt signature.Options, changes []Change) Result {
	res := Result{Sources: sources, Options: opt, Outcomes: make([]Outcome, len(changes)), Effects: map[Place]Effect{}}
	// The classtypes that the sources and changes define take precedence over those in opt.
	if classes := Classes(sources, changes); classes != nil {
		for name, class := range opt.Classes {
			if _, defined := classes[name]; !defined {
				classes[name] = class
			}
		}
		res.Options.Classes = classes
	}
	// There is nothing more to do if no change is for signatures.
	if !slices.ContainsFunc(changes, func(c Change) bool { return !c.ForSigma() && !c.ForAlerts() }) {
		return res
	}
	a := applier{changes: changes, outcomes: res.Outcomes, opt: res.Options, modified: map[*entry]*rule.Rule{}}
	// The applier compiles rules only to check them. These trial compilations need no thresholds, and must not add to
	// Names, the numbering of flowbits that the running rule sets share.
	a.opt.Names = nil
	a.opt.Thresholds = ""
	for i, s := range sources {
		a.entries = append(a.entries, parseEntries(i, s.Name, s.Text)...)
	}
	a.matchChanges()
	a.applyModifications()
	a.enableCommentedRules()
	a.keepBitSetters()
	res.Sources = a.writeSources(sources, res.Effects)
	return res
}

// applier applies changes to entries, each of which is one signature in a source. An entry's enabledInSource is false
// if the signature is commented out there, whereas its field enabled includes the effect of the changes.
type applier struct {
	changes  []Change
	outcomes []Outcome
	opt      signature.Options
	entries  []*entry
	modified map[*entry]*rule.Rule
}

// matchChanges finds the changes that select each signature, and records them in its entry. Of several changes of one
// type the last wins, except that all modifications apply. Selectors see the rule as it is in its source.
func (a *applier) matchChanges() {
	bySID := map[uint32][]int{}
	// Changes that list single ids are looked up by sid. Each such id is stored as a range of one, so id.first is its
	// sid. All other changes must be tried on every rule, including Class changes, which select by classtype.
	changesToTry := []int{}
	for i, c := range a.changes {
		if c.selects.matches != nil || c.Action == Class {
			changesToTry = append(changesToTry, i)
		}
		for _, id := range c.selects.ids {
			bySID[id.first] = append(bySID[id.first], i)
		}
	}
	for _, e := range a.entries {
		var selecting []int
		for _, i := range bySID[e.sid] {
			if slices.ContainsFunc(a.changes[i].selects.ids, func(r idRange) bool { return r.contains(e) }) {
				selecting = append(selecting, i)
			}
		}
		for _, i := range changesToTry {
			if a.changes[i].selectsByPattern(e) {
				selecting = append(selecting, i)
			}
		}
		slices.Sort(selecting)
		for _, i := range slices.Compact(selecting) {
			switch a.changes[i].Action {
			case Disable, Enable:
				e.enabled = a.changes[i].Action == Enable
				// switchChange is the change that switched the rule on or off. Entries store 1-based change numbers, so
				// that 0 means none.
				e.switchChange = i + 1
			case Level:
				e.levelChange = i + 1
			case Threshold:
				e.thresholdChange = i + 1
			case Modify:
				e.modifyChanges = append(e.modifyChanges, i+1)
				continue // modifyOne counts the match, and only if the pattern occurs in the rule
			}
			a.outcomes[i].Matched++
		}
		// Free the cached lower-case text.
		e.lowerText = ""
	}
}

func (c *Change) selectsByPattern(e *entry) bool {
	switch {
	case c.Action == Class:
		return strings.EqualFold(e.option("classtype"), c.Selector)
	case c.Action == Enable && !e.enabledInSource && strings.HasSuffix(e.file, "deleted.rules"):
		// These rules were withdrawn by their authors. suricata-update ignores them too.
		return false
	case c.Action == Threshold && (e.option("threshold") != "" || e.option("detection_filter") != ""):
		// As with threshold.config, a rule that has its own threshold keeps it.
		return false
	}
	return c.selects.matches(e)
}

// fail records that the change with the given 1-based number could not be applied to e.
func (a *applier) fail(changeNumber int, e *entry, reason string) {
	o := &a.outcomes[changeNumber-1]
	o.Failed++
	if o.Reason == "" {
		o.Reason = fmt.Sprintf("sid %d: %s", e.sid, reason)
	}
}

// currentRule returns a signature with its modifications.
func (a *applier) currentRule(e *entry) *rule.Rule {
	if r := a.modified[e]; r != nil {
		return r
	}
	return e.rule
}

// compileErrors returns the reason for each of these signatures that the engine would reject. Their ids must differ.
func (a *applier) compileErrors(list []*entry) map[*entry]string {
	reasons := map[*entry]string{}
	if len(list) == 0 {
		return reasons
	}
	var text strings.Builder
	for _, e := range list {
		text.WriteString(a.currentRule(e).Text + "\n")
	}
	_, refusals := signature.Compile([]signature.Source{{Text: text.String()}}, a.opt)
	// Each rule is on a line of its own, so the line number identifies the entry.
	for _, r := range refusals {
		if r.Line >= 1 && r.Line <= len(list) {
			reasons[list[r.Line-1]] = strings.TrimPrefix(r.Keyword+": "+r.Reason, ": ")
		}
	}
	return reasons
}

// ruleBytesMax limits the size of a modified rule, because each modification could multiply its length.
const ruleBytesMax = 64 << 10

// applyModifications applies the modify changes to the enabled rules. It reverts all modifications of a rule that no
// longer compiles.
func (a *applier) applyModifications() {
	var altered []*entry
	for _, e := range a.entries {
		// Apply each modification in turn, and keep in the list only those that altered the rule. A modification may
		// disable the rule, and the remaining ones are then dropped.
		e.modifyChanges = slices.DeleteFunc(e.modifyChanges, func(n int) bool {
			if !e.enabled {
				return true
			}
			changed := a.modifyOne(e, n)
			return !changed
		})
		if a.modified[e] != nil {
			altered = append(altered, e)
		}
	}
	reasons := a.compileErrors(altered)
	for _, e := range altered {
		if reason, bad := reasons[e]; bad {
			for _, n := range e.modifyChanges {
				a.fail(n, e, reason)
			}
			delete(a.modified, e)
			e.modifyChanges = nil
		}
	}
}

// modifyOne applies the change with the given 1-based number to a rule, and reports whether it altered the rule.
func (a *applier) modifyOne(e *entry, changeNumber int) bool {
	c := &a.changes[changeNumber-1]
	before := a.currentRule(e).Text
	matchCount := len(c.pattern.FindAllStringIndex(before, -1))
	if matchCount == 0 {
		return false
	}
	a.outcomes[changeNumber-1].Matched++
	if matchCount*len(c.template) > ruleBytesMax {
		a.fail(changeNumber, e, "the rule would be too long")
		return false
	}
	after := strings.TrimSpace(c.pattern.ReplaceAllString(before, c.template))
	if strings.HasPrefix(after, "#") { // Oinkmaster's way to disable a rule
		e.enabled = false
		e.switchChange = changeNumber
		return false
	}
	next := entry{rule: parseRule(after)}
	switch {
	// The result must still be a rule, with the same id and at least the same revision.
	case next.rule == nil || !next.readIDs():
		a.fail(changeNumber, e, "what comes out is no rule")
	case next.id() != e.id() || next.rev < e.rev:
		a.fail(changeNumber, e, "it would change the rule's id, or lower its rev")
	default:
		a.modified[e] = next.rule
		return true
	}
	return false
}

// enableCommentedRules checks the commented-out rules that a change has enabled. It disables them again if they have an
// enabled copy, or if the engine rejects them.
func (a *applier) enableCommentedRules() {
	idInUse := a.enabledSourceIDs()
	var uncommented []*entry
	for _, e := range a.entries {
		if e.enabled && !e.enabledInSource {
			e.enabled = !idInUse[e.id()]
			if e.enabled {
				idInUse[e.id()] = true
				uncommented = append(uncommented, e)
			}
		}
	}
	reasons := a.compileErrors(uncommented)
	for _, e := range uncommented {
		if reason, bad := reasons[e]; bad {
			a.fail(e.switchChange, e, reason)
			e.enabled = false
		}
	}
}

func (a *applier) enabledSourceIDs() map[[2]uint32]bool {
	ids := map[[2]uint32]bool{}
	for _, e := range a.entries {
		if e.enabledInSource {
			ids[e.id()] = true
		}
	}
	return ids
}

// keepBitSetters keeps disabled rules running, without alerts, if they change a bit (such as a flowbit) that a running
// rule tests. A setter that is commented out in its source is restored only if the testing rule was commented out too.
// Otherwise the source is left as shipped.
func (a *applier) keepBitSetters() {
	setters := map[string][]*entry{}
	idInUse := a.enabledSourceIDs()
	var queue, uncommented []*entry
	for _, e := range a.entries {
		if e.enabled {
			idInUse[e.id()] = true
			queue = append(queue, e)
			continue
		}
		changed, _ := bitsOf(e.rule)
		for _, name := range changed {
			setters[name] = append(setters[name], e)
		}
	}
	// The queue grows, because a setter that is kept may itself test bits.
	for i := 0; i < len(queue); i++ {
		_, tested := bitsOf(a.currentRule(queue[i]))
		for _, name := range tested {
			for _, e := range setters[name] {
				if e.silent {
					continue // already kept
				}
				if !e.enabledInSource {
					// A commented-out setter stays off if the testing rule was enabled in its source, if the
					// setter's ID is in use, or if its authors withdrew it.
					if queue[i].enabledInSource || idInUse[e.id()] || strings.HasSuffix(e.file, "deleted.rules") {
						continue
					}
					uncommented = append(uncommented, e)
				}
				e.silent = true
				idInUse[e.id()] = true
				queue = append(queue, e)
			}
		}
	}
	// A restored setter stays off if it does not compile.
	for e := range a.compileErrors(uncommented) {
		e.silent = false
	}
}

// finalText returns the text of the signature as it will be compiled.
func (a *applier) finalText(e *entry) string {
	r := a.currentRule(e)
	if e.silent {
		// The rule runs only for its bits, so drop the options that have other visible effects.
		// rewrite takes the rule's new action, the options to drop, and the options to append.
		dropped := []string{"alert", "noalert", "tag", "filestore", "bypass"}
		return rewrite(r, "alert", dropped, "noalert;")
	}
	var without, with []string
	if e.levelChange != 0 {
		l := levels[a.changes[e.levelChange-1].Value]
		without = append(without, "priority", severityKey)
		with = append(with, "priority:"+l.priority+";", "metadata:"+severityKey+" "+l.severity+";")
	}
	if e.thresholdChange != 0 {
		without = append(without, "threshold", "detection_filter")
		with = append(with, "threshold:"+a.changes[e.thresholdChange-1].Value+";")
	}
	if with == nil {
		return r.Text
	}
	return rewrite(r, r.Action.Text, without, with...)
}

// writeSources returns the sources with the final text of each changed rule, and fills in effects. It pads with empty
// lines, so that every rule keeps its line number.
func (a *applier) writeSources(sources []signature.Source, effects map[Place]Effect) []signature.Source {
	texts := make([]strings.Builder, len(sources))
	// copied holds, for each source, the offset up to which its text has been written.
	copied := make([]int, len(sources))
	for _, e := range a.entries {
		var deciding []int
		for _, n := range append([]int{e.switchChange, e.levelChange, e.thresholdChange}, e.modifyChanges...) {
			if n != 0 {
				deciding = append(deciding, n-1)
			}
		}
		if deciding == nil && !e.silent {
			continue
		}
		text := a.finalText(e)
		place := Place{Source: e.sourceIndex, Line: e.firstLine}
		effects[place] = Effect{On: e.enabled, Silent: e.silent, Text: text, Changes: deciding}
		if e.silent && e.switchChange != 0 {
			a.outcomes[e.switchChange-1].Kept++
		}
		if !e.enabled && !e.silent {
			text = "# " + text
		}
		b := &texts[e.sourceIndex]
		b.WriteString(sources[e.sourceIndex].Text[copied[e.sourceIndex]:e.start])
		b.WriteString(text + strings.Repeat("\n", e.lineCount-1))
		copied[e.sourceIndex] = e.end
	}
	out := slices.Clone(sources)
	for i := range out {
		if copied[i] > 0 {
			texts[i].WriteString(out[i].Text[copied[i]:])
			out[i].Text = texts[i].String()
		}
	}
	return out
}

// ApplySigma applies changes to a set of Sigma rules that has not evaluated an event yet. It returns one outcome for
// each change.
func ApplySigma(set *sigma.Set, changes []Change) []Outcome {
	outcomes := make([]Outcome, len(changes))
	set.Disable(func(r *sigma.Rule) bool {
		lastToggle := -1 // index of the last enable or disable that selects r
		for i := range changes {
			c := &changes[i]
			if c.selects.sigma == nil || !c.selects.sigma(r.Rule) {
				continue
			}
			outcomes[i].Matched++
			if c.Action == Level {
				r.Level = c.Value
				r.Routine = 0 // a level that the site has chosen is not lowered
			} else {
				lastToggle = i
			}
		}
		off := lastToggle >= 0 && changes[lastToggle].Action == Disable
		// A disabled rule keeps running if a correlation counts it, unless it is itself a correlation. Window is set
		// only for correlations.
		if off && r.FeedsCorrelation() && r.Window == nil {
			outcomes[lastToggle].Kept++
		}
		return off
	})
	return outcomes
}

// ForSigma reports whether the change is for Sigma rules.
func (c Change) ForSigma() bool { return c.selects.sigma != nil }
