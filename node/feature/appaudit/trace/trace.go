package trace

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/business"
	"fengsui/capture/event"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/terminal"
)

// Row is a stored event: its values by field name. It is unrelated to the Rows fields below, which count the rows of
// business data that were read.
type Row = map[string]string

// Trace is the result of investigating an alert or a query in one business system. It lists the user sessions that were
// involved, with their accounts, people and machines.
type Trace struct {
	System string `json:"system"`
	Title  string `json:"title"`
	// Sessions lists the sessions of people before those of programs, and those that read the most rows first.
	Sessions []*Session `json:"sessions" doc:"those of people first, and of them who read most"`
	// Gaps lists what the trace could not determine.
	Gaps []Gap `json:"gaps" enum:"events,cut,person,machine"`
	// Events is the number of events that the trace is based on.
	Events int `json:"events" doc:"how many it rests on"`

	eventsByID map[string]Row  // the supporting events, by ID
	sessionIDs map[string]bool // the full IDs of the sessions
}

// Gap names information that a trace could not determine.
type Gap string

// Kinds of gaps; gapMessages explains them.
const (
	NoEvents Gap = "events"
	// Cut means that the trace is incomplete, because a limit was reached or a node did not answer.
	Cut       Gap = "cut"
	NoPerson  Gap = "person"
	NoMachine Gap = "machine"
)

var gapMessages = map[Gap]string{
	NoEvents:  "no stored event fits: they may not have arrived yet, or are no longer kept",
	Cut:       "there are more events than were read, or a node has not answered: amounts are at least these",
	NoPerson:  "neither the directory nor the log says whose an account is",
	NoMachine: "neither a DHCP lease nor the assets say which machine had an address",
}

// Session is one period of activity of one account. Person and Unit name the account's owner and that person's
// organization. IsProgram means that the account is used by a program.
type Session struct {
	// ID is a prefix of the business system's own session ID. If it is empty, the actions were grouped into a session
	// by address and time.
	ID        string `json:"id,omitempty" doc:"how the system's own begins; without one, acts were joined by address and time"`
	Account   string `json:"account,omitempty"`
	Role      string `json:"role,omitempty"`
	IsProgram bool   `json:"program,omitempty"`
	Person    string `json:"person,omitempty"`
	Unit      string `json:"unit,omitempty"`
	// Inferred means that the session is linked to the traced alert or query only by its time and its row count.
	Inferred    bool       `json:"inferred,omitempty" doc:"tied to the question by time and amount only"`
	From        time.Time  `json:"from"`
	To          time.Time  `json:"to"`
	ActionCount int        `json:"acts"`
	Rows        int64      `json:"rows" doc:"read"`
	Machines    []*Machine `json:"machines"`
	Steps       []Step     `json:"steps"`
}

// Machine is a client machine that a session came from. Host and MAC come from a DHCP lease, and Leased is the time of
// that lease. Asset and Place are the name and the location under which the machine is registered.
type Machine struct {
	Address   string    `json:"address"`
	Host      string    `json:"host,omitempty"`
	MAC       string    `json:"mac,omitempty"`
	Leased    time.Time `json:"leased,omitzero" doc:"the DHCP lease that gave host and MAC"`
	Asset     string    `json:"asset,omitempty"`
	Place     string    `json:"place,omitempty"`
	UserAgent string    `json:"agent,omitempty"`
}

// Step aggregates the similar actions of a session.
type Step struct {
	// At and Event are the time and the event.id of the first action.
	At    time.Time `json:"at" doc:"of the first"`
	Event string    `json:"event" doc:"its event.id"`
	// Store names the event store that holds that event: "logs" or "events".
	Store    string        `json:"store"`
	Verb     business.Verb `json:"verb"`
	Resource string        `json:"resource"`
	// Table means that Resource is a database table.
	Table   bool `json:"table,omitempty"`
	Refused bool `json:"refused,omitempty"`
	// IsSeed means that the step contains an action that the trace started from.
	IsSeed bool `json:"asked,omitempty" doc:"the question led here"`
	// Inferred means that the step is a database statement that was linked to an export only by time and row count.
	Inferred    bool  `json:"inferred,omitempty" doc:"a statement of the application at the time of an export"`
	ActionCount int   `json:"acts"`
	Rows        int64 `json:"rows"`
}

// MaskFields replaces each value that came from an event or the directory with the result of mask, which is given the
// corresponding event field.
func (t *Trace) MaskFields(mask func(field event.Name, text string) string) {
	maskField := func(field event.Name, text *string) {
		if *text != "" {
			*text = mask(field, *text)
		}
	}
	for _, s := range t.Sessions {
		maskField(event.UserName, &s.Account)
		maskField(event.UserFullName, &s.Person)
		for _, m := range s.Machines {
			maskField(event.SourceIP, &m.Address)
			maskField(event.SourceMAC, &m.MAC)
			maskField(event.DHCPHostname, &m.Host)
			maskField(event.UserAgentOriginal, &m.UserAgent)
		}
		for i := range s.Steps {
			maskField(event.URLPath, &s.Steps[i].Resource)
		}
	}
}

// Files returns the files of an evidence package, by name. It applies mask to each event, and then shortens every
// session ID in the event to a prefix, which is enough to find the session but not to hijack it. If mask is nil, the
// events are written unchanged.
func (t *Trace) Files(mask func(Row) Row) (map[string][]byte, error) {
	var replacements []string
	for sessionID := range t.sessionIDs {
		replacements = append(replacements, sessionID, shortID(sessionID))
	}
	shorten := strings.NewReplacer(replacements...)
	var events bytes.Buffer
	out := json.NewEncoder(&events)
	out.SetEscapeHTML(false)
	for _, id := range slices.Sorted(maps.Keys(t.eventsByID)) {
		row := t.eventsByID[id]
		if mask != nil {
			row = mask(row)
			for name, text := range row {
				row[name] = shorten.Replace(text)
			}
		}
		if err := out.Encode(row); err != nil {
			return nil, fmt.Errorf("write event %s: %w", id, err)
		}
	}
	traceJSON, err := json.MarshalIndent(t, "", "  ")
	return map[string][]byte{
		"events.jsonl": events.Bytes(),
		"trace.json":   traceJSON,
		"report.txt":   []byte(t.String()),
	}, err
}

// String returns the trace as a human-readable report.
func (t *Trace) String() string { return t.Report(func(text string) string { return text }) }

// Report is like String, but translates its labels and formats.
func (t *Trace) Report(translate func(string) string) string {
	var b strings.Builder
	line := func(name string, parts ...string) {
		text := strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), ", ")
		quoted := fmt.Sprintf("%q", text) // escaped, so that log content cannot inject lines into the report
		// Print the label in a column of width 9, and then the escaped text without its quotation marks.
		fmt.Fprintf(&b, "%s %s\n", terminal.Pad(translate(name), 9), quoted[1:len(quoted)-1])
	}
	formatTime := func(at time.Time) string { return beijing.Format(at, time.DateTime) }
	line("system", t.System, t.Title, fmt.Sprintf(translate("%d events"), t.Events), translate("Beijing time"))
	for _, s := range t.Sessions {
		b.WriteByte('\n')
		line("session", s.ID, fmt.Sprintf(translate("%s to %s"), formatTime(s.From), formatTime(s.To)),
			fmt.Sprintf(translate("%d acts, %d rows read"), s.ActionCount, s.Rows),
			textIf(s.Inferred, translate("inferred from time and amount")))
		line("account", cmp.Or(s.Account, translate("none")), s.Role, textIf(s.IsProgram, translate("a program")),
			s.Person, s.Unit)
		for _, m := range s.Machines {
			line("machine", m.Address, m.Host, m.MAC,
				textIf(!m.Leased.IsZero(), fmt.Sprintf(translate("leased %s"), formatTime(m.Leased))), m.Asset, m.Place,
				m.UserAgent)
		}
		for _, step := range s.Steps {
			seedMarker := textIf(step.IsSeed, "▶ ")
			verb := translate(string(step.Verb))
			resource := textIf(step.Table, translate("table ")) + step.Resource
			line(beijing.Format(step.At, time.TimeOnly), seedMarker+verb+" "+resource,
				textIf(step.ActionCount > 1, fmt.Sprintf(translate("%d times"), step.ActionCount)),
				textIf(step.Rows > 0, fmt.Sprintf(translate("%d rows"), step.Rows)),
				textIf(step.Refused, translate("refused")), textIf(step.Inferred, translate("inferred")))
		}
	}
	for _, g := range t.Gaps {
		line("gap", translate(gapMessages[g]))
	}
	return b.String()
}

func textIf(cond bool, text string) string {
	if cond {
		return text
	}
	return ""
}
