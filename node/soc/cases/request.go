package cases

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/internal/bilingual"
)

// Kind is the kind of a case. A case is a matter that a site handles under its emergency plan, which defines the roles,
// deadlines and forms.
type Kind string

// Kinds of cases. Cases of the kinds KindWarning and KindPeriod are broadcast to the sites below. A case of any other
// kind is known at its own site and at the sites above.
const (
	KindIncident Kind = "incident"
	KindTicket   Kind = "ticket" // a request to a unit (an organisation) to fix something
	KindWarning  Kind = "warning"
	KindPeriod   Kind = "period" // a key period (重保), which is a time of heightened protection, or an exercise
	// A register is a list of records that the emergency plan requires a site to keep.
	KindRegister Kind = "register"
)

func (k Kind) isBroadcast() bool { return k == KindWarning || k == KindPeriod }

// Word is a term in Chinese and English. The English term is the one that is stored and used in requests.
type Word bilingual.Text

// Person identifies the author of an event. The zero Person is the program itself.
type Person struct {
	Name     string `json:"name,omitempty" doc:"of the account"`
	FullName string `json:"full,omitempty"`
}

// Caller identifies the user who makes a request.
type Caller struct {
	Person
	Staff   bool     // is on the site's own staff; other callers see only the cases of their Units
	CanSign bool     // is logged in personally, with a signing key; approvals by other callers must be signed later
	Units   []string // IDs of the caller's units
	Roles   []string // the caller's current roles in the emergency plan, according to the directory

	// OwnsAddress reports whether an address is the caller's own. If it is nil, none is.
	OwnsAddress func(netip.Addr) (bool, error)
	// HasColleague reports whether another account of this site could approve in a role, which may be "". If it is nil,
	// one could.
	HasColleague func(role string) (bool, error)
}

// Unit is an organisation that a site looks after.
type Unit struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// OpenRequest is a request to open a new case. In the descriptions of its fields, "the plan" is the site's emergency
// plan.
type OpenRequest struct {
	Kind  Kind   `json:"kind" enum:"incident,ticket,warning,period"`
	Title string `json:"title,omitempty" maxLength:"200" doc:"default: proposed from the alerts"`
	// Text describes the finding. For a warning, it is the assessment of the threat.
	Text string `json:"text,omitempty" maxLength:"4000" doc:"what was found; of a warning, the assessment"`
	// Site is the site that the case belongs to: this site or one below. The default is the site of the alerts, or else
	// this site.
	Site    identity.Site `json:"site,omitempty" maxLength:"12" doc:"whose case it is: this site or one below; default: that of the alerts, or this one"`
	Unit    string        `json:"unit,omitempty" maxLength:"100" doc:"ID or name; default: the owner of the address"`
	Address string        `json:"address,omitempty" format:"host" maxLength:"64" doc:"of the asset concerned; default: the alerts' target"`
	// Source is how the matter was found: through alerts ("alert"), by manual entry ("hand"), from a site above
	// ("above"), from a report by a unit, the public or another department, as a vulnerability ("weakness"), or in an
	// inspection ("check").
	Source string `json:"source,omitempty" enum:",alert,hand,above,unit,public,department,weakness,check"`
	// Informant names the person who reported the matter, with contact details. It never leaves this site.
	Informant string   `json:"informant,omitempty" maxLength:"200" doc:"who told of it, and how to reach them; no other site can read it"`
	Groups    []string `json:"groups,omitempty" maxItems:"50" doc:"IDs of alert groups"`
	Class     string   `json:"class,omitempty" maxLength:"100" doc:"default of an incident: proposed from the alerts"`
	// Facts holds the inputs that the plan asks for, by name.
	Facts    map[string]string `json:"facts,omitempty" maxProperties:"32" doc:"answers to the plan's questions"`
	Occurred time.Time         `json:"occurred,omitzero" doc:"default: the first alert, or now"`
	Severity int               `json:"severity,omitempty" minimum:"0" maximum:"4" doc:"of a ticket: 1 critical to 4 low"`
	// Colour is the intended level of a warning. Warning levels are named by colours.
	Colour     string          `json:"colour,omitempty" maxLength:"32" doc:"that a warning is meant to have"`
	Targets    []identity.Site `json:"targets,omitempty" maxItems:"200" doc:"subtrees that a warning or period is for; default: all"`
	Indicators string          `json:"indicators,omitempty" maxLength:"64" doc:"name of an issued indicator list that belongs to a warning"`
	// Mode, From and Until apply to a case of KindPeriod. Mode is the type of period, and From and Until are its first
	// and last days.
	Mode  string    `json:"mode,omitempty" maxLength:"64" doc:"of a period: key_period (default), exercise, special_check, or another of the plan"` //nolint:lll // a tag cannot be wrapped
	From  time.Time `json:"from,omitzero" format:"future-time" doc:"first day of a period"`
	Until time.Time `json:"until,omitzero" format:"future-time" doc:"its last day"`
	// Tasks lists tasks in addition to those that the plan prescribes.
	Tasks []string `json:"tasks,omitempty" maxItems:"50" doc:"what is to be done, beyond what the plan says"`
	// Fields holds values for the form with which a warning or a ticket is sent. A ticket is sent at once if its form
	// is complete.
	//nolint:lll // a tag cannot be wrapped
	Fields map[string]string `json:"fields,omitempty" maxProperties:"64" doc:"of the warning's or the notice's form. A ticket is sent at once when that is complete"`
	Drill  bool              `json:"drill,omitempty"`
	// Verified records the caller's verdict that the finding is true. Without it, no verdict is recorded.
	Verified bool `json:"verified,omitempty" doc:"of a ticket or warning: the caller has verified it, and text is the conclusion"`
	// Unverified holds a ticket back even under a plan that asks for no verdict.
	Unverified bool `json:"unverified,omitempty" doc:"of a ticket: do not send it at once, whatever the plan allows"`

	// Only the program sets these, for an intrusion across sites. A ticket with an Incident goes to the duty officer of
	// its site instead of a unit, and ignores the Fields that its form lacks. Its Until is when the answer is due.
	Incident      string         `json:"-"`
	CampaignHosts []CampaignHost `json:"-"`
}

// Entry is a request to record an event in a case. The view of a case offers prefilled entries; see Offer.
type Entry struct {
	// What is the kind of event. It is either defined by the emergency plan or built into the program.
	What string `json:"what" maxLength:"100" doc:"an event of the plan, or one of the program's own"`
	// By is the role that acted. The default is one of the caller's roles that is allowed to record the event.
	By string `json:"by,omitempty" maxLength:"100" doc:"the role in which it was done; default: one of the caller's that may"`
	// To lists the recipients, normally as roles. For a reminder or a confirmation by telephone, it lists site codes or
	// unit IDs instead.
	To []string  `json:"to,omitempty" maxItems:"200" doc:"roles; of a reminder or a confirmation by telephone, codes of sites or IDs of units"`
	At time.Time `json:"at,omitzero" doc:"when it happened; default: now"`
	// Attrs holds the event's attributes by name. Which names apply depends on the kind of event.
	Attrs map[string]string `json:"said,omitempty" maxProperties:"48" doc:"level, class, via, subject, result, colour, reason, until, clock, step, task, event, form, answered, facts …"`
	Text  string            `json:"text,omitempty" maxLength:"4000"`
	// DecidedBy is required if the caller does not hold the role in By. The caller then records a decision that someone
	// in that role has made, and DecidedBy names that person.
	DecidedBy string `json:"stated,omitempty" maxLength:"100" doc:"the role is not the caller's: who of that office said so, by telephone or on paper"`
	// An entry may come with a form, such as a report, for which the case holds a draft. Fields overrides values of
	// that draft.
	Fields map[string]string `json:"fields,omitempty" maxProperties:"64" doc:"of its form, over those of the draft"`
	// Groups lists the IDs of the alert groups to add, if What is "alerts added".
	Groups []string `json:"groups,omitempty" maxItems:"50" doc:"alert groups, with \"alerts added\""`
	// Hosts may go with the answer to a ticket, or with a note in it. An answer that leaves a host open is stored as a note.
	//nolint:lll // a tag cannot be wrapped
	Hosts map[string]string `json:"hosts,omitempty" maxProperties:"1000" doc:"by the key, address or name of a ticket's host: cleaned, isolated, harmless, not_found or open"`
}

// Edit changes fields of a draft. If another person has changed a field in the meantime, both texts are kept.
type Edit struct {
	Fields map[string]string `json:"fields" maxProperties:"64"`
	// Seen holds, for each field, the version on which the edit is based.
	Seen map[string]int `json:"seen,omitempty" maxProperties:"64" doc:"by field, the version that was edited"`
}

// Upload is a file for a case. A file that is too large for the ledger (the site's replicated state), such as a disk
// image, is entered by digest and size only.
type Upload struct {
	Name    string `json:"name" minLength:"1" maxLength:"200"`
	Content []byte `json:"content,omitempty" doc:"at most 8 MiB"`
	SM3     string `json:"sm3,omitempty" pattern:"^([0-9a-f]{64})?$" doc:"compared with the content, if both are given"`
	Bytes   int64  `json:"bytes,omitempty" minimum:"0"`
	Text    string `json:"text,omitempty" maxLength:"1000" doc:"what it is, and where the original is kept"`
	Record  string `json:"record,omitempty" maxLength:"100" doc:"in a register, the ID of the record that it belongs to"`
}

// Filter selects cases.
type Filter struct {
	Kind  Kind   `query:"kind" enum:"incident,ticket,warning,period"`
	State string `query:"state" enum:"open,closed"`
	// Scope selects a site and its subtree. With a trailing "!", it selects the site alone.
	Scope string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site with all below it; with ! alone"`
	Unit  string `query:"unit" maxLength:"100"`
	Class string `query:"class" maxLength:"100"`
	Group string `query:"group" maxLength:"64" doc:"ID of an alert group"`
	// Text is searched for in a case's number, title, unit and address.
	Text string    `query:"q" maxLength:"200" doc:"in number, title, unit or address"`
	From time.Time `query:"from" doc:"opened at or after"`
	To   time.Time `query:"to" doc:"opened before"`
	// Drill selects drills instead of real cases.
	Drill bool `query:"drill" doc:"drills in the place of live cases"`
	// After is the Next cursor of the previous page.
	After string `query:"after" maxLength:"100" doc:"next of the page before"`
	Limit int    `query:"limit" minimum:"0" maximum:"500" doc:"default 50"`

	// Level selects cases by the rank of their level, where 1 is the most severe. 0 selects all levels.
	Level int `query:"level" minimum:"0" maximum:"16" doc:"by its rank: 1 is the gravest"`
	// Source is the address or network of an attacker. Only staff may use Source, Target and Asset.
	Source string `query:"source" format:"address-range" maxLength:"64" doc:"of an attacker; this and the next two are for staff"`
	// Target is the address or network of a victim, or of the case's own asset.
	Target string `query:"target" format:"address-range" maxLength:"64" doc:"likewise of a victim, or of the case itself"`
	// Asset is searched for in the names of assets.
	Asset string `query:"asset" maxLength:"200" doc:"in the name of an asset"`
}

// These errors, like a Refusal, mean that nothing was written.
var (
	ErrInvalid = errors.New("invalid")
	ErrUnknown = errors.New("not found")

	ErrDuplicate = errors.New("an open case already covers this intrusion")
)

func invalidf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// Refusal explains why an entry is not allowed, in the plan's wording if it has one.
type Refusal struct {
	Message Word `json:"say"`
	// Needs names the step that must be taken before the entry is allowed.
	Needs Word `json:"needs,omitzero" doc:"what must come first"`
	// Missing lists the fields of the form that still have to be filled in.
	Missing []string `json:"missing,omitempty" doc:"fields of the form"`
	// Clause cites the clause of the plan that causes the refusal.
	Clause string `json:"clause,omitempty"`
}

func refusal(zh, en string) *Refusal { return &Refusal{Message: Word{zh, en}} }

func (r *Refusal) Error() string { return r.sentence(r.Message.EN, ": ", r.Needs.EN, ", ") }

// Chinese returns the Error text in Chinese.
func (r *Refusal) Chinese() string { return r.sentence(r.Message.ZH, "：", r.Needs.ZH, "、") }

func (r *Refusal) sentence(message, colon, needs, comma string) string {
	needs += strings.Join(r.Missing, comma)
	if needs != "" {
		message += colon + needs
	}
	if r.Clause != "" {
		message += " (" + r.Clause + ")"
	}
	return message
}
