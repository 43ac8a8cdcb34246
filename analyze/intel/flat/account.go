package flat

import (
	"strings"

	"fengsui/analyze/document"
	"fengsui/analyze/intel/threat"
)

// faultsMax bounds the rows that an account names; Losses counts them all.
const faultsMax = 100

const notValid = "not a valid value of a known type"

// Fault is a row or a line of which something was not taken.
type Fault struct {
	Place string `json:"place" doc:"such as: line 7; sheet 域名, row 7"`
	Value string `json:"value"`
	Text  string `json:"text"`
}

// Account is what became of the rows of a table or the lines of a list.
type Account struct {
	Rows    int     `json:"rows,omitempty" doc:"of a table or a list, without headings and comments"`
	Skipped int     `json:"skipped,omitempty" doc:"rows that were not read, or only in part"`
	Faults  []Fault `json:"faults,omitempty" doc:"the first 100"`
}

// Reader adds the indicators of one table or list to a collection.
type Reader struct {
	Account
	Taken int // values

	into           *threat.Collection
	losses         *document.Losses
	labels         labels
	plans          []*plan
	sheets         map[string]*plan // of the last row
	markColumns    map[string]bool
	verdictColumns map[string]bool
	subjects       map[string]subject // by sheet
	place          func() string
	faulty         bool // the row is counted in Skipped
	light          string
	by             string // the text that states light
}

// NewReader returns a reader for one file.
func NewReader(c *threat.Collection, losses *document.Losses) *Reader {
	return &Reader{
		into: c, losses: losses, labels: labels{}, sheets: map[string]*plan{},
		markColumns: map[string]bool{}, verdictColumns: map[string]bool{}, subjects: map[string]subject{},
	}
}

// Title looks for a sharing mark in a line outside the rows, such as a title. It holds for the whole file, so call it before reading the rows.
func (r *Reader) Title(text string) {
	light := threat.MarkInText(text)
	if light == "" && len(text) < 40 && !isASCII(text) {
		light = threat.MarkOfTag(text)
	}
	if threat.Stricter(r.light, light) != r.light {
		r.light, r.by = light, strings.TrimSpace(text)
	}
}

// Err says whether the file has too many values.
func (r *Reader) Err() error {
	if r.Taken > threat.ObjectsMax {
		return threat.ErrTooMany
	}
	return r.into.Err()
}

func (r *Reader) begin(place func() string) { r.Rows, r.place, r.faulty = r.Rows+1, place, false }

// skip reports what may be an indicator and was not read, which makes the reading incomplete.
func (r *Reader) skip(what, why, value string) {
	r.into.Skip(r.losses, what, why, r.note(why, value))
}

// leave reports what was understood, and is no indicator.
func (r *Reader) leave(what, why, value string) { r.losses.Add(what, why, r.note(why, value)) }

func (r *Reader) note(why, value string) (example string) {
	if !r.faulty {
		r.Skipped, r.faulty = r.Skipped+1, true
	}
	if len(r.Faults) < faultsMax {
		r.Faults = append(r.Faults, Fault{r.place(), threat.Brief(value), why})
	}
	return r.place() + ": " + value
}

// report tells what a phrase holds beside its values.
func (r *Reader) report(what string, p phrase) {
	for _, text := range p.broken {
		r.skip(what, notValid, text)
	}
	for _, text := range p.unsure {
		r.skip("value", "nothing says that it is hostile; put it on a line of its own if it is", text)
	}
	for _, text := range p.others {
		r.leave("value", "left out: a victim's or a contact's", text)
	}
	if p.values != nil && p.remarks != nil {
		r.losses.Add("words behind a value", document.NotRead, strings.Join(p.remarks, " "))
	}
}

// mark is a light with the text that states it.
type mark struct{ light, text string }

// marksBeside finds the sharing marks in the words of a line or a cell.
func marksBeside(text string, p phrase) []mark {
	if isBare(text) {
		return nil
	}
	marks := []mark{{threat.MarkInText(text), text}}
	for _, word := range p.remarks {
		if !isASCII(word) {
			marks = append(marks, mark{threat.MarkOfTag(word), word})
		}
	}
	return marks
}

func (r *Reader) mark(o threat.Object, marks []mark) {
	for _, m := range marks {
		o.Mark(m.light, m.text, r.losses)
	}
}

func (r *Reader) add(o threat.Object, values ...threat.Observable) {
	if len(values) > 0 {
		o["pattern"] = threat.AnyOf(values...)
	}
	o.Mark(r.light, r.by, r.losses)
	r.Taken += max(1, len(values))
	if old := r.into.Get(o.ID()); old != nil { // of two rows with one value, the stricter mark stays
		light := threat.Stricter(r.into.TLP(old), r.into.TLP(o))
		old.Mark(light, light, r.losses)
		o.Mark(light, light, r.losses)
	}
	r.into.Add(o, r.losses)
}
