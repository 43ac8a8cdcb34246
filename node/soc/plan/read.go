package plan

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// languageVersion is the newest version of the plan language that this program reads.
const languageVersion = 1

// Resolver looks up a base plan by its id.
type Resolver func(id string) (*Plan, error)

// reader converts a YAML document into an emergency plan, and collects all its problems. A node is a YAML value with
// its position.
type reader struct {
	plan     *Plan
	problems Problems
}

// Read parses and validates a plan. The error is of type Problems, which gives the position of each problem.
func Read(file string, text []byte, resolve Resolver) (*Plan, error) {
	root, err := parse(file, text)
	if err != nil {
		return nil, err
	}
	r := &reader{plan: &Plan{Document: text, root: root, words: map[string]map[string]string{}}}
	if err := r.inherit(resolve); err != nil {
		return nil, err
	}
	r.readMap(r.plan.root, "the plan", r.chapters())
	r.requireKeys(r.plan.root, "the plan", "id", "plan", "roles", "events", "levels", "clocks")
	if len(r.problems) == 0 {
		r.check()
	}
	if len(r.problems) > 0 {
		return nil, sortProblems(r.problems)
	}
	return r.plan, nil
}

// handler reads the value of one key.
type handler struct {
	key  string
	read func(*node)
}

// chapters returns the handlers of the chapters, which are the top-level keys of a plan. They run in this order,
// regardless of the order in the file, because rules use the terms that the first chapters define.
func (r *reader) chapters() []handler {
	p := r.plan
	ignore := func(*node) {}
	return []handler{
		{"id", func(n *node) { p.ID = r.text(n) }},
		{"language", func(n *node) {
			if v := r.number(n); v > languageVersion {
				r.addProblem(n, "the plan is written in language %d; this program reads up to %d: upgrade it first", v,
					languageVersion)
			}
		}},
		{"plan", func(n *node) { p.Name = r.readTerm("plan", n) }},
		{"version", func(n *node) { p.Version = r.number(n) }},
		{"timezone", r.readTimezone},
		// calendar and review are accepted but not interpreted here. inherit has already read based_on, take and drop.
		{"calendar", ignore},
		{"review", ignore},
		{"based_on", ignore},
		{"take", ignore},
		{"drop", ignore},
		// fixed and tighten constrain the plans of child sites. fixed lists the chapters that must stay equal, and
		// tighten the deadlines that may only be shortened.
		{"fixed", func(n *node) { p.fixed = r.texts(n) }},
		{"tighten", func(n *node) { p.tighten = r.texts(n) }},
		{"roles", r.readRoles},
		{"events", r.readEvents},
		{"words", r.readVocabulary},
		// at_once sets when a deadline that has no number, such as "at once", is shown as overdue.
		{"at_once", func(n *node) {
			r.readMap(n, "at_once", []handler{
				{"alarm_after", func(n *node) { p.Alarm = r.readTimeLimit(n) }}, {"product", ignore},
			})
		}},
		// sign_within is the time allowed for signing an approval that was given by telephone.
		{"sign_within", func(n *node) { p.SignWithin = r.readTimeLimit(n) }},
		{"facts", r.facts},
		{"classes", r.classes},
		{"levels", r.levels},
		{"forms", r.readForms},
		// The remaining chapters mostly hold rules. clocks set deadlines. linkage lists response actions on devices.
		// gates are preconditions for events. flow lists the states of a case. chains are sequences of approvals.
		// registers are lists of records that a site must keep.
		{"clocks", func(n *node) { p.Clocks = append(p.Clocks, r.clocks(n)...) }},
		{"procedures", r.readProcedures},
		{"linkage", r.readResponseRules},
		{"gates", r.readGates},
		{"flow", r.readFlow},
		{"chains", r.readChains},
		{"warning", r.readWarning},
		{"tasks", r.readTasks},
		{"registers", r.readRegisters},
		{"notify", r.notify},
		{"texts", func(n *node) {
			for _, m := range n.members {
				p.Texts = append(p.Texts, Text{m.key.text, r.text(m.value)})
			}
		}},
	}
}

func (r *reader) addProblem(n *node, format string, args ...any) {
	r.problems = append(r.problems, n.problem(format, args...))
}

// readMap reads the members of a map, each by its handler in known. what names the map in error messages.
func (r *reader) readMap(n *node, what string, known []handler) {
	if n == nil || (n.isScalar && n.text == "") {
		return
	}
	if !n.isMap {
		r.addProblem(n, "%s wants members: %s", what, keysOf(known))
		return
	}
	for _, m := range n.members {
		if !slices.ContainsFunc(known, func(h handler) bool { return h.key == m.key.text }) {
			r.addProblem(m.key, "%s knows no %q; it has %s", what, m.key.text, keysOf(known))
		}
	}
	for _, h := range known {
		if v := n.get(h.key); v != nil {
			h.read(v)
		}
	}
}

// requireKeys adds a problem for each of the keys that rule lacks.
func (r *reader) requireKeys(rule *node, what string, keys ...string) {
	for _, key := range keys {
		if rule.get(key) == nil {
			r.addProblem(rule, "%s wants %s", what, key)
		}
	}
}

func keysOf(known []handler) string {
	keys := make([]string, len(known))
	for i, h := range known {
		keys[i] = h.key
	}
	return strings.Join(keys, ", ")
}

func (r *reader) text(n *node) string {
	if !n.isScalar {
		r.addProblem(n, "a text is wanted here")
	}
	return n.text
}

func (r *reader) texts(n *node) []string {
	var all []string
	for _, i := range n.items() {
		all = append(all, r.text(i))
	}
	return all
}

func (r *reader) number(n *node) int {
	v, err := strconv.Atoi(r.text(n))
	if err != nil {
		r.addProblem(n, "%q is no whole number", n.text)
	}
	return v
}

func (r *reader) boolean(n *node) bool {
	if n.text != "true" && n.text != "false" {
		r.addProblem(n, "write true or false")
	}
	return n.text == "true"
}

func (r *reader) readTimezone(n *node) {
	at, err := time.Parse("-07:00", r.text(n))
	_, offset := at.Zone()
	if err != nil || max(offset, -offset) >= 24*60*60 { // times with such an offset cannot be serialized
		r.addProblem(n,
			"%q is no fixed difference; write \"+08:00\". Names of zones are not taken: their rules differ between machines",
			n.text)
		return
	}
	r.plan.Zone = time.FixedZone(n.text, offset)
}

// readTerm reads a term, which is a name in Chinese and English that the plan defines, such as that of a role or an
// event. It records the term in the given namespace. A term is written "中文 | English" where it is defined, and may be
// written as just 中文 after that.
func (r *reader) readTerm(namespace string, n *node) Word {
	zh, en, hasEnglish := strings.Cut(r.text(n), "|")
	w := Word{strings.TrimSpace(zh), strings.TrimSpace(en)}
	englishNames := r.plan.words[namespace]
	switch {
	case !n.isScalar:
		return w
	case w.ZH == "", hasEnglish && w.EN == "":
		r.addProblem(n, "a word and its English name are wanted: 核实 | verified")
	case !hasEnglish && englishNames[w.ZH] != "":
		w.EN = englishNames[w.ZH]
	case !hasEnglish && isASCII(w.ZH):
		w.EN = w.ZH
	case !hasEnglish:
		r.addProblem(n, "%s has no English name yet; write \"%s | …\" where it stands first", w.ZH, w.ZH)
	default:
		// This is a definition. Check that no other term has the same English name.
		for otherZH, otherEN := range englishNames {
			if otherEN == w.EN && otherZH != w.ZH && slices.Contains(uniqueNameNamespaces, namespace) {
				r.addProblem(n, "%q already stands for %s", otherEN, otherZH)
			}
		}
	}
	if englishNames == nil {
		englishNames = map[string]string{}
		r.plan.words[namespace] = englishNames
	}
	englishNames[w.ZH] = w.EN
	return w
}

// These are the namespaces of the terms that other code looks up.
const (
	namespaceRole  = "role"
	namespaceEvent = "event"
	namespaceFact  = "fact"
	namespaceValue = "value"
	namespaceForm  = "form"
	namespaceClass = "class"
	namespaceMode  = "mode"
	namespaceDue   = "due"
	namespaceClock = "clock"
	namespaceAlias = "alias" // a second English name for a term of any namespace
)

// uniqueNameNamespaces are the namespaces in which an English name may belong to only one Chinese term, because events
// and roles are stored by that name.
var uniqueNameNamespaces = []string{
	namespaceRole, namespaceEvent, namespaceFact, namespaceClass,
	namespaceForm, namespaceMode, namespaceClock, namespaceAlias,
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r > 126 })
}

func (r *reader) readTerms(namespace string, n *node) []Word {
	var all []Word
	for _, i := range n.items() {
		all = append(all, r.readTerm(namespace, i))
	}
	return all
}

// readRoles reads the roles chapter. Its keys say where a role is held: at this site (here), one to three tiers above
// it (up1 to up3), at each of the organisations that the site oversees (units), or elsewhere (outside).
func (r *reader) readRoles(n *node) {
	for _, m := range n.members {
		if !slices.Contains([]string{"here", "up1", "up2", "up3", tierUnits, "outside"}, m.key.text) {
			r.addProblem(m.key, "%q is no place of a role; there are here, up1, up2, up3, units and outside",
				m.key.text)
		}
		for _, w := range r.readTerms(namespaceRole, m.value) {
			r.plan.Roles = append(r.plan.Roles, Role{w, m.key.text})
		}
	}
}

// readRoleList reads a list of roles that the plan defines, and returns their English names.
func (r *reader) readRoleList(n *node) []string {
	var all []string
	for _, i := range n.items() {
		role, ok := r.plan.Role(r.text(i))
		if !ok {
			r.addProblem(i, "%s is no role of this plan; name it under roles", i.text)
		}
		all = append(all, role.EN)
	}
	return all
}

// readEvents reads the events chapter, which maps the name of each group of events to the events in it.
func (r *reader) readEvents(n *node) {
	for _, m := range n.members {
		r.readTerm("group", m.key)
		r.plan.Events = append(r.plan.Events, r.readTerms(namespaceEvent, m.value)...)
	}
}

// readVocabulary reads the words chapter, which defines further terms by namespace.
func (r *reader) readVocabulary(n *node) {
	for _, m := range n.members {
		r.readTerms(m.key.text, m.value)
	}
}

// readTimeLimit reads a time limit: a number with a unit, or a term such as "at once" that the plan has defined.
func (r *reader) readTimeLimit(n *node) Span {
	if s, ok := readSpan(r.text(n)); ok {
		return s
	}
	if en := r.plan.words[namespaceDue][n.text]; en != "" {
		return Span{Word: en}
	}
	r.addProblem(n, "%q is no span; write 20分钟, 72小时, 30天, 7个工作日, 1个月, 1年, or one of the words under words.due", n.text)
	return Span{}
}

// sourceHandlers records the position of rule in s, and returns the handlers for the keys that say where the rule comes
// from. The key clause cites a clause of a regulation. The key reading gives an interpretation of an unclear clause.
// The key product marks a decision of this product that rests on no regulation.
func (r *reader) sourceHandlers(rule *node, s *Source) []handler {
	s.at = rule
	return []handler{
		{"clause", func(n *node) { s.Clause = r.text(n) }},
		{"reading", func(n *node) { s.Reading = r.text(n) }},
		{"product", func(n *node) { s.Product = r.text(n) }},
	}
}

// inherit merges chapters of the base plan, which based_on names, into the plan's own chapters. The key take lists the
// chapters to inherit, and drop lists the rules to leave out of them.
func (r *reader) inherit(resolve Resolver) error {
	root := r.plan.root
	from := root.get("based_on")
	if from == nil {
		return nil
	}
	if resolve == nil {
		return Problems{from.problem("the plan is based on %s, which is not at hand", from.text)}
	}
	base, err := resolve(from.text)
	if err != nil {
		return Problems{from.problem("the plan is based on %s: %v", from.text, err)}
	}
	r.plan.BasedOn, r.plan.Zone, r.plan.Alarm = base.ID, base.Zone, base.Alarm
	for namespace, words := range base.words {
		r.plan.words[namespace] = maps.Clone(words)
	}
	take := r.texts(root.get("take").orEmpty())
	drop := r.texts(root.get("drop").orEmpty())
	merged := &node{
		file:    root.file,
		line:    root.line,
		column:  root.column,
		isMap:   true,
		members: slices.Clone(root.members),
	}
	var errs []error
	for _, m := range base.root.members {
		// A chapter is inherited if take names it, or if take says "all" and the chapter is inheritable.
		takenByName := slices.Contains(take, m.key.text)
		takenWithAll := slices.Contains(take, "all") && !slices.Contains(nonInheritedChapters, m.key.text)
		if !takenByName && !takenWithAll {
			continue
		}
		inherited := withoutRules(m.value, drop)
		// If the plan has this chapter too, merge the two. Otherwise add the inherited chapter.
		if own := root.get(m.key.text); own != nil {
			i := slices.IndexFunc(merged.members, func(o member) bool { return o.key.text == m.key.text })
			merged.members[i].value = mergeNodes(inherited, own, m.key.text)
		} else {
			merged.members = append(merged.members, member{m.key, inherited})
		}
	}
	for _, name := range take {
		if name != "all" && base.root.get(name) == nil {
			errs = append(errs, root.get("take").problem("%s has no chapter %q to take", base.ID, name))
		}
	}
	r.plan.root = merged
	return errors.Join(errs...)
}

// nonInheritedChapters are left out when a plan takes "all" chapters of its base plan.
var nonInheritedChapters = []string{"id", "language", "plan", "version", "based_on", "take", "drop", "fixed", "tighten"}

func (n *node) orEmpty() *node {
	if n == nil {
		return &node{isScalar: true}
	}
	return n
}

// String returns the node's position as file:line:column.
func (n *node) String() string { return fmt.Sprintf("%s:%d:%d", n.file, n.line, n.column) }

func (p Problem) Error() string { return p.String() }
