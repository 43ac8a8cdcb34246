package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fengsui/federation/ledger"
)

// KindDisclosure is the command that says that somebody was shown what few may see. The number is a file format.
const KindDisclosure uint16 = 530

// KindSearch is the command that says that somebody has searched raw logs, or taken events into a file.
const KindSearch uint16 = 531

// KindEvent is the command that says that something has happened which changes nothing: a call was refused, the audit was read.
const KindEvent uint16 = 532

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindDisclosure, KindSearch, KindEvent} }

// Disclosure is what was shown to whoever asked for the command, and why. It is committed before anything is shown.
type Disclosure struct {
	Object string `json:"object"` // what it is about: an alert, a site
	What   string `json:"what"`   // what of it was shown
	Why    string `json:"why"`    // as the person said
}

// reasonBytesMax bounds a reason.
const reasonBytesMax = 500

// Encode is the body of KindDisclosure. The error says what is wrong with the reason.
func (d *Disclosure) Encode() ([]byte, error) {
	if err := d.check(); err != nil {
		return nil, err
	}
	b, err := json.Marshal(d)
	if err != nil {
		return nil, fmt.Errorf("a disclosure: %w", err)
	}
	return b, nil
}

func (d *Disclosure) check() error {
	switch {
	case d.Why == "":
		return errors.New("say why: it is written into the audit")
	case len(d.Why) > reasonBytesMax:
		return fmt.Errorf("the reason has %d bytes, at most %d are kept", len(d.Why), reasonBytesMax)
	case d.What == "":
		return errors.New("a disclosure of nothing")
	}
	return nil
}

// Search is what was looked for by whoever asked for the command.
type Search struct {
	Where string `json:"where"`          // the store, and the sites
	What  string `json:"what"`           // what was done: searched, exported as csv
	Query string `json:"query"`          // … for this; personal data in it is sealed
	Why   string `json:"why,omitempty"`  // as the person said, who need not
	More  uint64 `json:"more,omitempty"` // so many times again, since the line before
}

// queryBytesMax bounds what a line says of a query.
const queryBytesMax = 2000

// Encode is the body of KindSearch.
func (s *Search) Encode() ([]byte, error) {
	short := *s
	short.Query, short.Why = clip(s.Query, queryBytesMax), clip(s.Why, reasonBytesMax)
	b, err := json.Marshal(short)
	if err != nil {
		return nil, fmt.Errorf("a search: %w", err)
	}
	return b, nil
}

func clip(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	return strings.ToValidUTF8(s[:limit], "") + "…"
}

func (s *Search) check() error {
	if s.Where == "" || s.What == "" || len(s.Query) > queryBytesMax+8 || len(s.Why) > reasonBytesMax+8 {
		return errors.New("a search without a place, or one that is too long")
	}
	return nil
}

func (s *Search) describe() string {
	text := s.What
	if s.Query != "" {
		text += " " + s.Query
	}
	if s.More > 0 {
		text += fmt.Sprintf(" (%d times more)", s.More)
	}
	if s.Why != "" {
		text += ": " + s.Why
	}
	return text
}

func (s Search) withRepeats(times uint64) Search {
	s.More = times
	return s
}

// Event is the body of KindEvent. Its words are the program's, never a caller's.
type Event struct {
	Object  string `json:"object,omitempty"`
	What    string `json:"what"`
	Refused string `json:"refused,omitempty"` // why
}

// Encode returns the body.
func (e Event) Encode() ([]byte, error) { return json.Marshal(e) }

func (e Event) withRepeats(times uint64) Event {
	if times > 0 {
		e.What += fmt.Sprintf(" (%d times more)", times)
	}
	return e
}

// Table takes disclosures, searches and events. It keeps nothing: the line that every command by a person leaves in the audit is all there is to it.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply checks the command.
func (*Table) Apply(_ *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if !slices.Contains(Kinds(), c.Kind) || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to the audit: upgrade this node", c.Kind, c.Version)
	}
	if c.Kind == KindEvent {
		return nil, json.Unmarshal(c.Body, &Event{})
	}
	if c.Kind == KindSearch {
		var s Search
		if err := json.Unmarshal(c.Body, &s); err != nil {
			return nil, fmt.Errorf("a search: %w", err)
		}
		return nil, s.check()
	}
	var d Disclosure
	if err := json.Unmarshal(c.Body, &d); err != nil {
		return nil, fmt.Errorf("a disclosure: %w", err)
	}
	return nil, d.check()
}

// describeCommand says of a disclosure or a search what its line tells.
func describeCommand(kind uint16, body []byte) (object, action string) {
	if kind == KindSearch {
		var s Search
		if json.Unmarshal(body, &s) != nil {
			return "", ""
		}
		return s.Where, s.describe()
	}
	var d Disclosure
	if json.Unmarshal(body, &d) != nil {
		return "", ""
	}
	return d.Object, d.What + ": " + d.Why
}
