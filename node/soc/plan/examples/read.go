package examples

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"fengsui/analyze/document/uservalue"
	"fengsui/capture/yamltext"
	"fengsui/internal/chinatime"
	"fengsui/node/soc/plan"
	"fengsui/node/soc/plan/eval"
)

// sizeMax bounds the text of an example.
const sizeMax = 1 << 20

// Scenario is one example that tests an emergency plan. It gives the facts and events of a case, and the results that
// the plan must yield. Its format is described in docs/en/plan.md.
type Scenario struct {
	File  string `yaml:"-"`
	Title string `yaml:"title"`
	Plan  string `yaml:"plan"`
	// Source and Reading are notes for human readers: where the example comes from, and how the plan's official text
	// was interpreted. They are not checked.
	Source  []string         `yaml:"source"`
	Reading []string         `yaml:"reading"`
	Facts   map[string]any   `yaml:"facts"`
	Events  []map[string]any `yaml:"events"`
	Expect  *Expect          `yaml:"expect"`
	Rows    []Row            `yaml:"rows"`
}

// Row is one row of a table of examples: facts and their expected results. LevelClause is the clause of the plan that
// must yield Level. Clause is the clause of the procedure if the row lists Steps, and otherwise stands in for
// LevelClause.
type Row struct {
	Facts       map[string]any `yaml:"facts"`
	Level       string         `yaml:"level"`
	LevelClause string         `yaml:"because"`
	Clause      string         `yaml:"clause"`
	Steps       []string       `yaml:"steps"`
	Procedure   *Procedure     `yaml:"procedure"`
	Code        *Code          `yaml:"code"`
	Warning     *Warning       `yaml:"warning"`
}

// Expect holds the expected state after the last event. Refused, Escalations and Unconfirmed must list every item. They
// are pointers, so that an empty list differs from an omitted one. For the other fields, only the listed values are
// checked.
type Expect struct {
	Level *Level `yaml:"level"`
	// Clocks lists the obligations with deadlines that must exist. The plan calls such an obligation a clock.
	Clocks []Clock `yaml:"clocks"`
	// Absent lists clocks that must not exist.
	Absent   []Clock   `yaml:"absent"`
	Verdicts []Verdict `yaml:"judged"`
	// Missed lists the clocks whose deadline must have been missed. NotMissed lists those whose deadline must not have
	// been missed.
	Missed      []Clock        `yaml:"missing"`
	NotMissed   []Clock        `yaml:"not_missing"`
	Refused     *[]Refused     `yaml:"refused"`
	Chain       []ApprovalStep `yaml:"chain"`
	Escalations *[]Escalation  `yaml:"escalations"`
	Warning     *Warning       `yaml:"warning"`
	// Unconfirmed lists the recipients that have not confirmed the warning.
	Unconfirmed *[]string  `yaml:"unconfirmed"`
	Procedure   *Procedure `yaml:"procedure"`
	Steps       []string   `yaml:"steps"`
	// Duties lists the plan's duties that must have begun.
	Duties []string `yaml:"duties"`
	// State is the case's state in the plan's workflow, and Next is the step that the plan names for that state.
	State string `yaml:"state"`
	Next  string `yaml:"next"`
	Code  *Code  `yaml:"code"`
}

// Level is the expected severity level (Is), with the clause of the decision table row that yields it.
type Level struct {
	Is     string `yaml:"is"`
	Clause string `yaml:"because"`
}

// Clock is an expected obligation with its deadline. The role From must do What by the time Due. It must reach all of
// To, or one of ToAny, by the means Via. Only the fields that are set are compared.
type Clock struct {
	What     string `yaml:"what"`
	From     string `yaml:"from"`
	To       names  `yaml:"to"`
	ToAny    names  `yaml:"to_any"`
	Via      string `yaml:"via"`
	Start    string `yaml:"start"`
	Due      string `yaml:"due"`
	Remind   string `yaml:"remind"`
	Clause   string `yaml:"clause"`
	Optional *bool  `yaml:"optional"`
	// Day, Month and Year name the period of a recurring obligation. At most one of them is set.
	Day   string `yaml:"day"`
	Month string `yaml:"month"`
	Year  string `yaml:"year"`
}

// Verdict is the expected timeliness of an event. Is holds the verdict, and LateBy the delay of a late event.
type Verdict struct {
	Event  string `yaml:"event"`
	Is     string `yaml:"is"`
	LateBy string `yaml:"late_by"`
}

// Refused is an event that must be refused, for the reason Why. Missing lists the items that it lacks. Needs is only
// for human readers and is not compared.
type Refused struct {
	Event   string `yaml:"event"`
	Why     string `yaml:"why"`
	Missing names  `yaml:"missing"`
	Needs   any    `yaml:"needs"`
	Clause  string `yaml:"clause"`
}

// ApprovalStep is one step of an approval chain.
type ApprovalStep struct {
	Who  string `yaml:"who"`
	Does string `yaml:"does"`
}

// Escalation is an expected notification after a deadline has passed.
type Escalation struct {
	At     string `yaml:"at"`
	To     names  `yaml:"to"`
	Clause string `yaml:"because"`
}

// Warning is the expected warning. Is holds its state, such as whether it is in force or only advised.
type Warning struct {
	Is     string `yaml:"is"`
	Colour string `yaml:"colour"`
	Level  string `yaml:"level"`
}

// Procedure is the procedure that is expected to open, with its number of steps.
type Procedure struct {
	Clause string `yaml:"clause"`
	Steps  int    `yaml:"steps"`
}

// Code is the expected class and subclass (Sub) of the incident, as letter codes.
type Code struct {
	Class string `yaml:"class"`
	Sub   string `yaml:"sub"`
}

// names is one name or several.
type names []string

// UnmarshalYAML accepts one name or a list of names.
func (n *names) UnmarshalYAML(text []byte) error {
	var many []string
	if err := yaml.Unmarshal(text, &many); err == nil {
		*n = many
		return nil
	}
	var one string
	if err := yaml.Unmarshal(text, &one); err != nil {
		return errors.New("a name or a list of names is wanted")
	}
	*n = []string{one}
	return nil
}

// Read reads one example.
func Read(file string, r io.Reader) (*Scenario, error) {
	text, err := io.ReadAll(io.LimitReader(r, sizeMax+1))
	if err != nil {
		return nil, fmt.Errorf("read the example %s: %w", file, err)
	}
	if len(text) > sizeMax {
		return nil, fmt.Errorf("%s is larger than %d bytes: an example should be one short scenario", file, sizeMax)
	}
	if _, err := yamltext.Parse(text); err != nil { // enforces limits that the decoder lacks
		return nil, fmt.Errorf("%s:%w", file, err)
	}
	s := &Scenario{File: file}
	if err := yaml.NewDecoder(bytes.NewReader(text), yaml.Strict()).Decode(s); err != nil {
		firstLine, _, _ := strings.Cut(err.Error(), "\n")
		return nil, fmt.Errorf("%s: %s", file, firstLine)
	}
	hasExpectations := s.Expect != nil || s.Rows != nil
	if s.Title == "" || s.Plan == "" || !hasExpectations {
		return nil, fmt.Errorf("%s: an example has a title, a plan, and expect or rows", file)
	}
	return s, nil
}

// PlanID returns the id of the scenario's plan. A scenario may name a shipped plan by a short name: C for the default
// plan, J1 and J2 for the two plans of the city of Jincheng, and L for that of human resources and social security.
func (s *Scenario) PlanID() string {
	if id := map[string]string{"C": "default", "J1": "j1", "J2": "j2", "L": "l"}[s.Plan]; id != "" {
		return id
	}
	return s.Plan
}

// initialCase builds a case from the facts known at the start. The type of a value decides its meaning.
//
// A map with the keys "from" and "until" gives the time span of a mode, such as a period of heightened protection. Any
// other map holds several facts, each named name.key. A list names the case's units, which are the organisations that
// each have their own obligations. Any other value is a single fact.
func initialCase(facts map[string]any) (eval.Case, error) {
	c := eval.Case{Facts: map[string]string{}, Modes: map[string]eval.Span{}}
	for name, v := range facts {
		switch v := v.(type) {
		case map[string]any:
			if from, until := v["from"], v["until"]; from != nil && until != nil {
				span, err := readSpan(fmt.Sprint(from), fmt.Sprint(until))
				if err != nil {
					return c, fmt.Errorf("%s: %w", name, err)
				}
				c.Modes[name] = span
				continue
			}
			for sub, subValue := range v {
				c.Facts[name+"."+sub] = fmt.Sprint(subValue)
			}
		case []any:
			for _, unit := range v {
				c.Units = append(c.Units, fmt.Sprint(unit))
			}
		default:
			c.Facts[name] = fmt.Sprint(v)
		}
	}
	return c, nil
}

func readSpan(from, until string) (eval.Span, error) {
	start, fromErr := parseTime(from)
	end, untilErr := parseTime(until)
	return eval.Span{From: start, Until: end}, errors.Join(fromErr, untilErr)
}

func parseTime(text string) (time.Time, error) {
	if date, err := uservalue.ParseDate(text, chinatime.Zone()); err == nil {
		return date.In(chinatime.Zone()), nil
	}
	return time.Time{}, fmt.Errorf(`%q is not a time; write "2026-05-09 14:00"`, text)
}

// parseEvent parses one event. Terms that the plan defines may be in Chinese or English.
func parseEvent(p *plan.Plan, fields map[string]any, number int) (eval.Event, error) {
	e := eval.Event{Number: uint64(number), Attrs: map[string]string{}}
	var err error
	for key, v := range fields {
		text := fmt.Sprint(v)
		switch key {
		case "at":
			e.At, err = parseTime(text)
		case "what":
			e.Kind = p.StoredName("event", text)
		case "id":
			e.ID = text
		case "by":
			e.By = roleName(p, text)
		case "to":
			for _, to := range stringList(v) {
				e.To = append(e.To, roleName(p, to))
			}
		case "lacks": // the fields of the event's form that were left empty
			e.EmptyFields = stringList(v)
		default:
			// Any other key is an attribute. Answer checks the value against those that the plan allows, and returns
			// its stored form.
			e.Attrs[p.StoredName("fact", key)], err = p.Answer(key, text)
		}
		if err != nil {
			return e, fmt.Errorf("event %d: %w", number, err)
		}
	}
	if e.Kind == "" || e.At.IsZero() {
		return e, fmt.Errorf("event %d says neither what happened nor when", number)
	}
	return e, nil
}

// roleName returns the stored name of a role. A role that stands for a kind of unit may be given in the plural. A name
// that is no role is that of a unit or a person.
func roleName(p *plan.Plan, name string) string {
	name = p.StoredName("role", name)
	if _, ok := p.Role(name); !ok {
		if r, ok := p.Role(strings.TrimSuffix(name, "s")); ok && r.IsUnitKind() {
			return r.EN
		}
	}
	return name
}

func stringList(v any) []string {
	list, ok := v.([]any)
	if !ok {
		return []string{fmt.Sprint(v)}
	}
	var all []string
	for _, item := range list {
		all = append(all, fmt.Sprint(item))
	}
	return all
}
