package plan

import (
	"cmp"
	"slices"
	"time"
)

// Word is a term of a plan: ZH is displayed, and EN is the name that is stored.
type Word struct {
	ZH, EN string
}

// Level is a severity: 1 is the most severe, and 0 means none.
type Level int

// Plan is an emergency plan: the rules by which a site grades, reports and handles incidents. Its source document is
// divided into chapters, which are its top-level sections. BasedOn is the ID of the plan from which it inherits
// chapters.
//
// The rules refer to events, which are the entries in the history of a case, such as a report or an approval. Events
// lists the kinds of events. Clocks are the deadlines, Gates the preconditions of events, Flow the states of a case,
// and Chains the approval chains.
type Plan struct {
	ID      string
	Name    Word
	Version int
	Zone    *time.Location // a fixed offset, so that all nodes compute the same deadlines
	BasedOn string

	Roles      []Role
	Events     []Word
	Facts      []Fact
	Classes    []Class
	Levels     Levels
	Clocks     []Clock
	Gates      []Gate
	Flow       []State
	Chains     []Chain
	Warning    Warning
	Tasks      []Task
	Procedures []Procedure
	// Linkage holds the rules for response actions on devices, such as blocking an address.
	Linkage    []Act
	Forms      []Form
	Registers  []RecordList
	Notify     Notify // the recipients and channels of notifications
	Texts      []Text
	Alarm      Span // time after which a duty that is due "at once" is late
	SignWithin Span // time allowed for signing an approval given by telephone

	Document []byte // the source text

	// fixed and tighten constrain the plans of child sites: fixed lists the chapters that must be equal, and tighten
	// the deadlines that may only be shortened.
	fixed, tighten []string
	root           *node                        // syntax tree, merged with the chapters inherited from the base plan
	words          map[string]map[string]string // English names, by chapter and Chinese term
}

// Role is an office or a kind of unit. A unit is an organization that the site looks after.
type Role struct {
	Word
	Tier string // "here" (this site), "up1", "up2" … (that many tiers above), "units" or "outside"
}

// IsUnitKind reports whether the role stands for a kind of unit. Each such unit must meet the role's obligations
// separately.
func (r Role) IsUnitKind() bool { return r.Tier == tierUnits }

const tierUnits = "units"

// Roles to which the program gives a meaning.
const (
	// NoticeApprover is the role that approves the notice that is sent for a ticket. The approval is required only if
	// somebody holds the role, so the role is never reported as vacant.
	NoticeApprover = "notice approver"
	AllUnits       = "units concerned" // every unit in the site's directory of organizations
)

// Fact is a property of a case that the user enters, and from which the case's level is decided.
type Fact struct {
	Word
	Kind   FactKind
	Values []Word // for FactChoice
}

// FactKind is the type of a fact's value.
type FactKind string

// Kinds of facts.
const (
	FactChoice FactKind = "choice"
	FactBool   FactKind = "yes or no" // 是否 in the source text
	FactNumber FactKind = "number"    // 数 in the source text
)

// Class is a class of incidents. Code and Sub are the letter codes of its class and subclass in the standard LD/T
// 04-2022.
type Class struct {
	Word
	Group     Word // the parent class
	Code, Sub string
}

// Levels defines the severity levels of incidents and how they are decided. An event that matches DecidedBy sets the
// level of a case. Before such an event, UntilDecided is the level that is assumed.
type Levels struct {
	Names        []LevelName // most severe first
	DecidedBy    []Pattern
	UntilDecided Level
	Tables       []Table
}

// LevelName is the name of a level. Key is its Roman numeral, such as I, and Word is its name, such as 特别重大.
type LevelName struct {
	Key string
	Word
}

// Table is a decision table. The first matching row gives the level.
type Table []Row

// Row is a row of a decision table. It matches if all conditions in If hold, or always if Else is set.
type Row struct {
	Level Level
	If    []Cond
	Else  bool
	Source
}

// Source records the basis of a rule. Clause cites a clause of a regulation, and Reading is the interpretation of an
// unclear clause. Product explains a decision of this product that rests on no regulation. at is the rule's position in
// the syntax tree.
type Source struct {
	Clause, Reading string
	Product         string
	at              *node
}

// Cond is a condition: the value of Key is one of In, or is a number no smaller than Least.
type Cond struct {
	Key   string
	In    []string
	Least int // minimum, used if In is empty
}

// Pattern matches events of one kind that meet the conditions in Where.
type Pattern struct {
	Event string
	Where []Cond
}

// Clock is a deadline rule. It starts with an event in After. The roles in From then have the time Within to fulfil the
// duty What, such as a report to the roles in To. Via is the required channel, such as telephone. Levels and If
// restrict the cases to which the rule applies. Remind is the time from the start until a reminder.
type Clock struct {
	ID       string
	What     Word
	After    []Pattern
	Done     []Pattern // events that fulfil it; empty means a report
	Until    []Pattern // events that end it permanently
	From, To []string  // roles; each of From has its own deadline
	Any      bool      // one of To is enough
	Via      string
	Within   Span
	Levels   []Level
	If       []Cond
	May      bool // the action is optional: a right, not a duty
	Remind   Span
	// Again is the interval at which the report must be repeated.
	Again  Span
	Extend *Extend
	// SetBy lists the events that set the due time explicitly.
	SetBy []Pattern
	// An event in PauseFrom pauses the deadline, and an event in PauseTo resumes it.
	PauseFrom []Pattern
	PauseTo   []Pattern
	Tell      []string // roles notified automatically when it expires
	Procedure string   // ID of the procedure that it belongs to
	Source
}

// Extend defines which roles may extend a deadline, and whether they must give a reason.
type Extend struct {
	Reason bool
	By     []string
}

// Gate is a precondition on the events in For. It may require earlier events or facts (Needs and NeedsAny), that the
// actor has one of the roles in By, or that a reason is stated (Reason). Levels restricts the cases to which it
// applies. If the gate is the precondition of a procedure's step, Procedure is the ID of that procedure and Step is the
// number of the step.
type Gate struct {
	For      []Pattern
	After    []Pattern // the gate applies only after one of these
	Since    []Pattern // after one of these, the required events must happen again
	Levels   []Level
	Needs    []Need   // all of them
	NeedsAny [][]Need // all needs of any one list
	By       []string
	Reason   bool
	// Say is the message with which an event is refused.
	Say       Word
	Procedure string
	Step      int
	Source
}

// Need is an event that must have happened, or a fact that must be true. Word is the name of that event or fact.
type Need struct {
	Event *Pattern
	Fact  string
	Word
}

// State is a rule of the case workflow. After one of the events in After, the case is in State, and Next is the action
// to take.
type State struct {
	After []Pattern
	State Word
	Next  Word
}

// Chain is an approval chain. Its steps are signed in order. If the action to approve (Subject) is itself a kind of
// event, such as starting the response, Event is the stored name of that kind. Levels and If restrict the cases to
// which the chain applies.
type Chain struct {
	Subject Word // the action to approve; "" for warnings
	Event   string
	Levels  []Level
	If      []Cond
	Steps   []ApprovalStep
	Then    []ApprovalStep // events allowed once all steps are signed
	Source
}

// ApprovalStep is one step of an approval chain: an event, and the role that performs it.
type ApprovalStep struct {
	Event Word
	Who   string
}

// Warning defines the warning colours, and the roles that issue each.
type Warning struct {
	Colours []Colour // most severe first
	Tables  []Table  // suggest a warning's level from the facts
	Chains  []Chain  // their Levels refer to the levels of Colours
	Remind  Span     // time after which a reminder is due if recipients have not confirmed a warning
}

// Colour is the colour of a warning, with its level.
type Colour struct {
	Word
	Level Level
}

// Task is a list of duties (Do) that become active in every descendant site. They are active from an event in After
// until one in Until, or while the mode During is in effect.
type Task struct {
	After, Until []Pattern
	During       string // a mode, such as a period of heightened protection
	Levels       []Level
	Do           []Word
	Source
}

// Procedure is a list of steps for a class of incidents. If Numbered is set, the steps must be done in order.
type Procedure struct {
	ID       string
	Name     Word
	If       []Cond
	Numbered bool
	Steps    []Step
	Source
}

// Step is a step of a procedure. Do describes it, By lists the roles that perform it, and May marks it as optional.
type Step struct {
	Do  Word
	May bool
	By  []string
	Act *Act // response action triggered when the step is completed
}

// Form lists the fields that the events in For must include.
type Form struct {
	Word
	For     []Pattern
	Fields  []FormItem
	Approve []ApprovalStep // approvals needed before it leaves the site, in order
	Source
}

// FormItem is a field of a form, and the source from which it is filled.
type FormItem struct {
	Name, From string
}

// RecordList is a register: a list of records that a site must keep. It also defines the recurring deadline by which
// the list must be updated. What, From and To are as in Clock, and During is as in Task. Fields names the fields of a
// record. The embedded RecordRules define the contents of each record, and the deadlines, approvals and summaries that
// are derived from the records.
type RecordList struct {
	ID       string
	What     Word
	Done     []Pattern // events that fulfil it; empty means a new record
	From, To []string
	Every    Span   // the time allowed since the deadline was last fulfilled
	Each     Period // if set, it is due once in each calendar period
	Before   string // with Each, the due day: MM-DD for a yearly deadline, or a day of the next month for a monthly one
	During   string
	Fields   []string
	Expires  string // the field that holds a record's expiry date
	Lasts    Span   // how long a record without an expiry date stays valid after its last change
	Settled  string // the field that ends a record's deadline once it is filled
	RecordRules
	Source
}

// Period is a calendar period.
type Period string

// Periods.
const (
	EachDay   Period = "day"
	EachMonth Period = "month"
	EachYear  Period = "year"
)

// Text is the template of an official document, with {fields} as placeholders.
type Text struct {
	Form, Body string
}

// Level looks up a level by its key, such as III, or by its name.
func (p *Plan) Level(key string) (Level, bool) {
	for i, n := range p.Levels.Names {
		if n.Key == key || n.ZH == key || n.EN == key || normalizeRoman(key) == n.Key {
			return Level(i + 1), true
		}
	}
	return 0, false
}

// LevelKey returns the printed key of a level, or "" for none.
func (p *Plan) LevelKey(l Level) string {
	if l < 1 || int(l) > len(p.Levels.Names) {
		return ""
	}
	return p.Levels.Names[l-1].Key
}

// normalizeRoman converts the Unicode characters for Roman numerals to ASCII letters.
func normalizeRoman(key string) string {
	switch key {
	case "Ⅰ":
		return "I"
	case "Ⅱ":
		return "II"
	case "Ⅲ":
		return "III"
	case "Ⅳ":
		return "IV"
	}
	return key
}

// Role looks up a role by its Chinese or English name.
func (p *Plan) Role(name string) (Role, bool) { return findRole(p.Roles, name) }

func findRole(roles []Role, name string) (Role, bool) {
	for _, r := range roles {
		if r.EN == name || r.ZH == name {
			return r, true
		}
	}
	return Role{}, false
}

// Class looks up a class of incidents by its Chinese or English name.
func (p *Plan) Class(name string) (Class, bool) {
	i := slices.IndexFunc(p.Classes, func(c Class) bool { return c.ZH == name || c.EN == name })
	if i < 0 {
		return Class{}, false
	}
	return p.Classes[i], true
}

// Fact looks up a fact by its Chinese or English name.
func (p *Plan) Fact(name string) (Fact, bool) {
	i := slices.IndexFunc(p.Facts, func(f Fact) bool { return f.EN == name || f.ZH == name })
	if i < 0 {
		return Fact{}, false
	}
	return p.Facts[i], true
}

// StoredName returns the stored English name for a Chinese term or an alias in a chapter. Any other word is returned
// unchanged.
func (p *Plan) StoredName(chapter, word string) string {
	if en, ok := p.words[chapter][word]; ok {
		return en
	}
	// An alias is a second English name of a Chinese term. Find that term, and return its main English name.
	for zh, alias := range p.words[namespaceAlias] {
		if en := p.words[chapter][zh]; alias == word && en != "" {
			return en
		}
	}
	return word
}

// ChineseName returns the Chinese term for a stored name in a chapter, or name itself if there is none. If several
// terms have that name, it returns the one that sorts first, so that the result is deterministic.
func (p *Plan) ChineseName(chapter, name string) string {
	found := ""
	for zh, en := range p.words[chapter] {
		if en == name && (found == "" || zh < found) {
			found = zh
		}
	}
	return cmp.Or(found, name)
}
