package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"fengsui/federation/ledger"
	"fengsui/internal/strutil"
)

// KindDisclosure is the command that records that restricted data was shown to a person. A command is an entry in the
// ledger, the site's replicated database, and its actor is the person who issued it. The number is part of the file
// format.
const KindDisclosure uint16 = 530

// KindSearch is the command that records a search of raw logs, or an export of events to a file.
const KindSearch uint16 = 531

// KindEvent is the command that records an event that changes nothing, such as a refused call or a read of the audit.
const KindEvent uint16 = 532

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindDisclosure, KindSearch, KindEvent} }

// Disclosure records which data was shown to the command's actor, and why. It is committed before the data is shown.
type Disclosure struct {
	Object string `json:"object"` // the subject, such as an alert or a site
	What   string `json:"what"`   // the part that was shown
	Why    string `json:"why"`    // the reason that the person gave
}

const reasonBytesMax = 500

// Encode returns the body of a KindDisclosure command. It fails if the reason is missing or too long.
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

// Search records a search by the command's actor.
type Search struct {
	Where   string `json:"where"`          // the store and the sites
	What    string `json:"what"`           // the action: searched, exported as csv
	Query   string `json:"query"`          // personal data in it is encrypted
	Why     string `json:"why,omitempty"`  // the optional reason that the person gave
	Repeats uint64 `json:"more,omitempty"` // how often the search was repeated since its previous audit entry
}

// queryBytesMax limits the length of a query in an audit entry.
const queryBytesMax = 2000

// Encode returns the body of a KindSearch command.
func (s Search) Encode() ([]byte, error) {
	short := s
	short.Query = strutil.Shorten(s.Query, queryBytesMax)
	short.Why = strutil.Shorten(s.Why, reasonBytesMax)
	b, err := json.Marshal(short)
	if err != nil {
		return nil, fmt.Errorf("a search: %w", err)
	}
	return b, nil
}

func (s *Search) check() error {
	// The 8 extra bytes leave room for the ellipsis that clip appends.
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
	if s.Repeats > 0 {
		text += fmt.Sprintf(" (%d times more)", s.Repeats)
	}
	if s.Why != "" {
		text += ": " + s.Why
	}
	return text
}

// withRepeats returns the search with the number of times that it was repeated.
func (s Search) withRepeats(times uint64) repeatable {
	s.Repeats = times
	return s
}

// Event is the body of KindEvent. Its texts come from the program. A caller's words appear only in quotes.
type Event struct {
	Object  string `json:"object,omitempty"`
	Action  string `json:"what"`
	Refused string `json:"refused,omitempty"` // reason for the refusal
}

// Encode returns the body.
func (e Event) Encode() ([]byte, error) { return json.Marshal(e) }

// withRepeats returns the event with the number of its repeats appended to its text.
func (e Event) withRepeats(times uint64) repeatable {
	if times > 0 {
		e.Action += fmt.Sprintf(" (%d times more)", times)
	}
	return e
}

// Table accepts disclosures, searches and events. It stores nothing: their only effect is the audit entry that each
// command produces.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply checks the command.
func (*Table) Apply(_ *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if !slices.Contains(Kinds(), c.Kind) || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to the audit: upgrade this node", c.Kind,
			c.Version)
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

// describeCommand returns the object and the action of a disclosure or a search, for its audit entry.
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
