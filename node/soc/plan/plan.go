package plan

import (
	"cmp"
	"slices"
	"time"
)

// Word is one term of a plan: what people read, and the name that is stored.
type Word struct {
	ZH, EN string
}

// Level is how grave something is: 1 is the gravest, 0 is none.
type Level int

// Plan is an emergency plan.
type Plan struct {
	ID      string
	Name    Word
	Version int
	Zone    *time.Location // a fixed difference: every node must count alike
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
	Linkage    []Act
	Forms      []Form
	Registers  []RecordList
	Notify     Notify
	Texts      []Text
	Alarm      Span // when a clock without a number turns red
	SignWithin Span // how long the signature under an approval by telephone may take

	Document []byte // as written

	fixed, tighten []string
	root           *node                        // as written, with what was taken from the plan it is based on
	words          map[string]map[string]string // chapter, Chinese word: English name
}

// Role is an office or a kind of unit.
type Role struct {
	Word
	Tier string // here, up1, up2 …, units, outside
}

// IsUnitKind tells that a role is a kind of unit, each of which owes its own.
func (r Role) IsUnitKind() bool { return r.Tier == tierUnits }

const tierUnits = "units"

// Roles to which the program gives a meaning.
const (
	NoticeApprover = "notice approver" // approves a ticket's notice only where somebody holds the role, so it is never vacant
	AllUnits       = "units concerned" // every unit of the directory
)

// Fact is a question that grading asks.
type Fact struct {
	Word
	Kind   FactKind
	Values []Word // of a choice
}

// FactKind says how a fact is answered.
type FactKind string

// Kinds of facts.
const (
	FactChoice FactKind = "choice"
	FactBool   FactKind = "yes or no" // 是否
	FactNumber FactKind = "number"    // 数
)

// Class is a class of incidents, with its letters in LD/T 04-2022.
type Class struct {
	Word
	Group     Word // the class above it
	Code, Sub string
}

// Levels says how bad an incident is.
type Levels struct {
	Names        []LevelName // from the gravest down
	DecidedBy    []Pattern
	UntilDecided Level
	Tables       []Table
}

// LevelName is a level as printed: I, 特别重大.
type LevelName struct {
	Key string
	Word
}

// Table gives the level of the first row that fits.
type Table []Row

// Row of a decision table.
type Row struct {
	Level Level
	If    []Cond
	Else  bool
	Source
}

// Source says what a rule rests on: a clause, a reading of an unclear one, or on no text at all.
type Source struct {
	Clause, Reading string
	Product         string
	at              *node
}

// Cond asks for one of some values, or for a number that is reached.
type Cond struct {
	Key   string
	In    []string
	Least int // with In empty
}

// Pattern fits events of a kind.
type Pattern struct {
	Event string
	Where []Cond
}

// Clock says who owes what to whom by when.
type Clock struct {
	ID        string
	What      Word
	After     []Pattern
	Done      []Pattern // none: the report
	Until     []Pattern // ends it for good
	From, To  []string  // roles; each of From owes its own
	Any       bool      // one of To is enough
	Via       string
	Within    Span
	Levels    []Level
	If        []Cond
	May       bool // a right, not a duty
	Remind    Span
	Again     Span
	Extend    *Extend
	SetBy     []Pattern
	PauseFrom []Pattern
	PauseTo   []Pattern
	Tell      []string // who is told by itself when it runs out
	Procedure string   // whose clock it is
	Source
}

// Extend says who may lengthen a clock.
type Extend struct {
	Reason bool
	By     []string
}

// Gate says what may not happen yet, or not by you.
type Gate struct {
	For       []Pattern
	After     []Pattern // it stands only after one of these
	Since     []Pattern // each of these undoes the events that it needs
	Levels    []Level
	Needs     []Need   // all of them
	NeedsAny  [][]Need // all of one of these
	By        []string
	Reason    bool
	Say       Word
	Procedure string
	Step      int
	Source
}

// Need is an event that must have happened, or a fact that must be true.
type Need struct {
	Event *Pattern
	Fact  string
	Word
}

// State is what a case is in after an event.
type State struct {
	After []Pattern
	State Word
	Next  Word
}

// Chain is signed from top to bottom.
type Chain struct {
	Subject Word // what is asked for; "" for warnings
	Event   string
	Levels  []Level
	If      []Cond
	Steps   []Sign
	Then    []Sign // what the signatures allow
	Source
}

// Sign is one step of a chain.
type Sign struct {
	Event Word
	Who   string
}

// Warning says who issues which colour.
type Warning struct {
	Colours []Colour // from the gravest down
	Tables  []Table
	Chains  []Chain // Levels are those of the colours
	Remind  Span    // of who has not confirmed
}

// Colour of a warning.
type Colour struct {
	Word
	Level Level
}

// Task opens in every site below.
type Task struct {
	After, Until []Pattern
	During       string // a mode
	Levels       []Level
	Do           []Word
	Source
}

// Procedure is a list of steps for a class of incidents.
type Procedure struct {
	ID       string
	Name     Word
	If       []Cond
	Numbered bool
	Steps    []Step
	Source
}

// Step of a procedure.
type Step struct {
	Do  Word
	May bool
	By  []string
	Act *Act // what devices do when it is ticked off
}

// Form names the fields that an event must bring.
type Form struct {
	Word
	For     []Pattern
	Fields  []FormItem
	Approve []Sign // before it leaves the site, in this order
	Source
}

// FormItem of a form, and where it is filled from.
type FormItem struct {
	Name, From string
}

// RecordList is a list that is kept, with its clock.
type RecordList struct {
	ID       string
	What     Word
	Done     []Pattern // none: a new record
	From, To []string
	Every    Span   // from the last time on
	Each     Period // once in each
	Before   string // its last day: MM-DD of a year, a day of the next month
	During   string
	Fields   []string
	Expires  string // the field with the day on which a record runs out
	Lasts    Span   // or, without such a day, how long it holds from its last change on
	Settled  string // the field that ends a record's clock once it is filled
	RecordRules
	Source
}

// Period is one that the calendar counts.
type Period string

// Periods.
const (
	EachDay   Period = "day"
	EachMonth Period = "month"
	EachYear  Period = "year"
)

// Text of a paper, with {fields}.
type Text struct {
	Form, Body string
}

// Level returns the level that a key (III) stands for.
func (p *Plan) Level(key string) (Level, bool) {
	for i, n := range p.Levels.Names {
		if n.Key == key || n.ZH == key || n.EN == key || normalizeRoman(key) == n.Key {
			return Level(i + 1), true
		}
	}
	return 0, false
}

// LevelKey is how a level is printed; "" for none.
func (p *Plan) LevelKey(l Level) string {
	if l < 1 || int(l) > len(p.Levels.Names) {
		return ""
	}
	return p.Levels.Names[l-1].Key
}

// normalizeRoman turns the single characters for Roman numerals into letters.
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

// Role returns the role of a name, in either language.
func (p *Plan) Role(name string) (Role, bool) {
	for _, r := range p.Roles {
		if r.EN == name || r.ZH == name {
			return r, true
		}
	}
	return Role{}, false
}

// Class returns the class of incidents of a name.
func (p *Plan) Class(name string) (Class, bool) {
	i := slices.IndexFunc(p.Classes, func(c Class) bool { return c.ZH == name || c.EN == name })
	if i < 0 {
		return Class{}, false
	}
	return p.Classes[i], true
}

// Fact returns a question by its name.
func (p *Plan) Fact(name string) (Fact, bool) {
	i := slices.IndexFunc(p.Facts, func(f Fact) bool { return f.EN == name || f.ZH == name })
	if i < 0 {
		return Fact{}, false
	}
	return p.Facts[i], true
}

// StoredName returns the stored name of a word of some chapter, which may already be one.
func (p *Plan) StoredName(chapter, word string) string {
	if en, ok := p.words[chapter][word]; ok {
		return en
	}
	for zh, alias := range p.words[chapterAlias] {
		if en := p.words[chapter][zh]; alias == word && en != "" {
			return en
		}
	}
	return word
}

// ChineseName returns what people read for a stored name of some chapter.
func (p *Plan) ChineseName(chapter, name string) string {
	found := ""
	for zh, en := range p.words[chapter] {
		if en == name && (found == "" || zh < found) {
			found = zh
		}
	}
	return cmp.Or(found, name)
}
