package cases

import (
	"slices"
	"strings"
	"time"

	"fengsui/analyze/evidence"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/approval"
	"fengsui/node/soc/plan"
)

// Row is a case in a list. A case is an incident, a ticket, a warning, a period or a register. A ticket asks a unit,
// which is an organisation that a site looks after, to fix a problem. A period is a time of heightened protection (重保)
// or an exercise. A register is a list of records that the site must keep.
//
// In this file, "the plan" is the emergency plan under which a case is handled, and a Clause cites a clause of that
// plan. A clock is a deadline. A Word is a term in Chinese and English. Staff are the users who work at the site's
// security centre, as opposed to the users of a unit.
type Row struct {
	Number  string        `json:"number" example:"440106-2026-0042"`
	Kind    Kind          `json:"kind" enum:"incident,ticket,warning,period,register"`
	Title   string        `json:"title"`
	Site    identity.Site `json:"site"`
	Unit    Unit          `json:"unit,omitzero"`
	Address string        `json:"address,omitempty"`
	// Source says how the matter was found, such as "alert".
	Source string `json:"source,omitempty"`
	// Groups lists the alert groups that belong to the case.
	Groups      []string `json:"groups,omitempty"`
	Drill       bool     `json:"drill,omitempty"`
	Class       Word     `json:"class,omitzero"`
	ParentClass Word     `json:"family,omitzero" doc:"the class above it"`
	ClassCode   string   `json:"class_code,omitempty" example:"02009" doc:"in GB/T 20986-2023"`
	// Level is the level that was decided. For a warning, it is the level that corresponds to the warning's Colour.
	Level  Level `json:"level,omitzero" doc:"as decided; of a warning, that of its colour"`
	Colour Word  `json:"colour,omitzero"`
	// Severity is the severity of a ticket, from 1 (critical) to 4 (low).
	Severity int  `json:"severity,omitempty"`
	Stage    Word `json:"stage"`
	Active   bool `json:"active,omitempty" doc:"a warning or period that is in force"`
	// Mode is the kind of a period, such as "exercise".
	Mode     string    `json:"mode,omitempty"`
	From     time.Time `json:"from,omitzero"`
	Until    time.Time `json:"until,omitzero"`
	Occurred time.Time `json:"occurred,omitzero"`
	Opened   time.Time `json:"opened"`
	Sent     time.Time `json:"sent,omitzero" doc:"when a ticket, warning or period first went out"`
	// Delivery shows staff which people the notice of a sent ticket has reached.
	Delivery Delivery `json:"reach,omitzero" doc:"of a ticket that was sent, for staff: whom it has reached"`
	// Answered is when the case was verified, or when the unit first responded.
	Answered time.Time `json:"answered,omitzero" doc:"verified, or first answered by the unit"`
	Changed  time.Time `json:"changed"`
	Closed   time.Time `json:"closed,omitzero" doc:"from then on it is read-only"`
	Outcome  string    `json:"outcome,omitempty" doc:"of a case that was dismissed: false alarm, handed over, withdrawn"`
	// Late counts the deadlines that were met late or are overdue.
	Late         int    `json:"late,omitempty" doc:"clocks that were met late, or have run out"`
	NextDeadline *Clock `json:"urgent,omitempty" doc:"the open clock that ends first"`
	// NextReport is the open clock of a report that ends first.
	NextReport *Clock `json:"-"`
	// ReportingStats shows how punctually each party has reported.
	ReportingStats []ReportingStats `json:"conduct,omitempty"`

	// SourceIPs holds the sources in the case's attack path. TargetIPs holds the targets in that path and the case's
	// own address. These two fields and AssetNames are shown only to staff.
	SourceIPs []string `json:"source_ips,omitempty" doc:"the sources of its path; this and the next two are for staff"`
	TargetIPs []string `json:"target_ips,omitempty" doc:"its address, and the targets of its path"`
	// AssetNames holds the names of the assets at TargetIPs.
	AssetNames []string `json:"asset_names,omitempty" doc:"what stands at these"`

	Incident      string         `json:"incident,omitempty" doc:"of a ticket to a whole site: the incident of a site above"`
	CampaignHosts []CampaignHost `json:"campaign_hosts,omitempty" doc:"for staff: its hosts in an intrusion across sites"`
}

// CampaignHost is a host in an intrusion across sites. It has no ID if its site had not listed it yet.
type CampaignHost struct {
	ID      string        `json:"id,omitempty"`
	Site    identity.Site `json:"site"`
	Address string        `json:"address,omitempty"`
	Name    string        `json:"name,omitempty"`
	// Evidence is opaque to this package.
	Evidence []string `json:"evidence,omitempty" doc:"what the sender knew when it gave the host"`

	Key      string      `json:"key,omitempty" doc:"names the host in an answer; it changes when the host is given again"`
	Outcome  HostOutcome `json:"outcome,omitempty" enum:"cleaned,isolated,harmless,not_found,open" doc:"of a ticket's host"`
	Answered time.Time   `json:"answered,omitzero" doc:"when the work on it was reported as ended, with or without an outcome"`
}

// HasName reports whether a text is the host's key, address or name.
func (h CampaignHost) HasName(text string) bool {
	return text != "" && (oneOf(text, h.Key, h.Address) || strings.EqualFold(text, h.Name))
}

// IsSame reports whether both are one host. An address may pass to another host, so it counts only without an ID.
func (h CampaignHost) IsSame(other CampaignHost) bool {
	if h.ID != "" && other.ID != "" {
		return h.ID == other.ID
	}
	return h.Site == other.Site && (h.Address != "" && h.Address == other.Address || h.Name != "" && h.Name == other.Name)
}

// HasCampaignHost reports whether the case names a host.
func (r *Row) HasCampaignHost(h CampaignHost) bool {
	return slices.ContainsFunc(r.CampaignHosts, h.IsSame)
}

// Listing is a page of cases, the newest first. Open counts the open cases that match the filter, on all pages.
type Listing struct {
	Rows []Row  `json:"rows"`
	Open int    `json:"open" doc:"open cases that fit, on all pages"`
	Next string `json:"next,omitempty"`
}

// Level is a severity level of the plan.
type Level struct {
	Rank int    `json:"rank" doc:"1 is the gravest"`
	Key  string `json:"key" example:"III"`
	Name Word   `json:"name"`
}

// View is the full state of a case, derived from its events, for one caller at one time.
type View struct {
	Row
	Now  time.Time `json:"now"`
	Text string    `json:"text,omitempty"`
	// Notice is set only when a case is opened or read.
	Notice string `json:"notice,omitempty" doc:"why what is done here reaches the case's site late or never"`
	// Informant names the person who reported the matter.
	Informant string   `json:"informant,omitempty"`
	Asset     Asset    `json:"asset,omitzero"`
	Plan      PlanName `json:"plan"`
	// Facts holds the properties of the incident that the plan asks for, from which the level is advised.
	Facts    map[string]string `json:"facts,omitempty"`
	Advice   Advice            `json:"advice,omitzero"`
	Stages   []Phase           `json:"stages,omitempty"`
	Clocks   []Clock           `json:"clocks,omitempty" doc:"open ones first, the soonest first"`
	Timeline []Line            `json:"timeline" doc:"the oldest first"`
	Path     []Hop             `json:"path,omitempty"`
	Tasks    []Task            `json:"tasks,omitempty"`
	Chains   []Chain           `json:"chains,omitempty"`
	Forms    []Form            `json:"forms,omitempty" doc:"this site's drafts"`
	// Reports holds the documents that were sent. For a warning or notice, the last one is the current text.
	Reports   []Report   `json:"reports,omitempty" doc:"papers that were sent; the last is what a warning or notice says now"`
	Members   []Member   `json:"members,omitempty"`
	Files     []File     `json:"files,omitempty"`
	Receivers []Receiver `json:"receivers,omitempty" doc:"of a warning or period: sites from this one down, and their units"`
	// DeliveryPreview shows whom an open ticket would reach if it were sent now.
	DeliveryPreview Delivery `json:"reach_if_sent,omitzero" doc:"of an open ticket, for the staff of its own site: whom it would reach now; pending or nobody"` //nolint:lll // a tag cannot be wrapped
	// ConfirmBy is the time by which the receivers should confirm a warning.
	ConfirmBy time.Time `json:"confirm_by,omitzero"`
	// Indicators is the name of the list of threat indicators that belongs to a warning.
	Indicators string `json:"indicators,omitempty"`
	Public     Public `json:"public,omitzero"`
	// Offers lists the further entries that the plan allows now.
	Offers       []Offer `json:"offers,omitempty" doc:"what else the plan lets happen now"`
	SimilarCases []Row   `json:"like,omitempty" doc:"closed incidents of the same class"`

	Assets []AffectedAsset `json:"assets,omitempty" doc:"of an incident, for staff: all of the site's hosts that it concerns"`

	// InCharge is the group of roles that currently leads an incident.
	InCharge        InCharge        `json:"in_charge,omitzero" doc:"of an incident"`
	Confirmations   []Confirmation  `json:"people,omitempty" doc:"of a warning or period: who was notified at this site, or has confirmed here"`
	Vulnerabilities []Vulnerability `json:"vulnerabilities,omitempty"`
	// Attackers lists the addresses of an exercise's attacking team. It is hidden from the sites below the exercise's
	// site.
	Attackers []string `json:"attackers,omitempty" doc:"of an exercise; not shown below its site"`
	Summary   string   `json:"summary,omitempty" doc:"of a period"`
	// Obligations lists the unmet duties. Closing the case turns each open one into a missing one.
	Obligations []Obligation `json:"owed,omitempty" doc:"of an incident or period, for staff: what is open, waived or missing"`
	// Seal compares this site's copy of a closed case with the copy of the site that closed it.
	Seal Seal `json:"seal,omitzero" doc:"of a closed incident or ticket"`
}

// Asset is the directory's entry for the address at the time the case was opened. CII marks critical information
// infrastructure. Data is the most sensitive kind of data that the asset holds, as a term of the plan.
type Asset struct {
	Name      string `json:"name,omitempty"`
	System    string `json:"system,omitempty"`
	Place     string `json:"place,omitempty"`
	Unit      string `json:"unit,omitempty"`
	CII       bool   `json:"cii,omitempty"`
	Important bool   `json:"important,omitempty"`
	Vital     bool   `json:"vital,omitempty" doc:"especially important"`
	Data      string `json:"data,omitempty" doc:"the gravest kind that it holds, in the words of plans"`
}

// PlanName identifies an edition of a plan. For a case from a site below, Conflict says how its plan conflicts with the
// plans in force at this site.
type PlanName struct {
	ID      string `json:"id"`
	Name    Word   `json:"name"`
	Version int    `json:"version"`
	Digest  string `json:"digest"`

	Conflict string `json:"conflict,omitempty" doc:"of a case from below: where its plan departs from the plans in force here"`
}

// Advice is the level that the plan's tables recommend for a set of facts. Because lists the facts that determine the
// level. Unanswered lists the missing facts that could each raise the level.
type Advice struct {
	Level   Level  `json:"level,omitzero"`
	Clause  string `json:"clause,omitempty"`
	Because []Word `json:"because,omitempty" doc:"the answers that decide"`

	Unanswered []Word `json:"unanswered,omitempty" doc:"questions whose answer alone may raise the level"`
}

// Phase is a stage in the progress of a case. At is when the stage was passed, and Now marks the current stage. Missed
// marks the notice stage of a ticket whose notice has reached nobody.
type Phase struct {
	Name   Word      `json:"name"`
	At     time.Time `json:"at,omitzero" doc:"when it was passed"`
	Now    bool      `json:"now,omitempty"`
	Missed bool      `json:"missed,omitempty" doc:"a ticket was sent, and has reached nobody"`
}

// Offer is an action that the caller can take on a case. It holds a prefilled Entry, which is a request to record an
// event.
type Offer struct {
	Name  Word  `json:"name"`
	Entry Entry `json:"entry"`
	// EntryZH has the same effect as Entry.
	EntryZH *Entry `json:"entry_zh,omitempty" doc:"the same entry in Chinese terms"`
	// Prompts lists the keys of Entry.Attrs that the user must fill in.
	Prompts []string `json:"ask,omitempty" doc:"keys of said for the person to fill: level, class, facts, reason, result, colour, until, answered, outcome"`
	// Form names the form whose draft is submitted with the entry.
	Form string `json:"form,omitempty" doc:"whose draft goes with it"`
	// Sign means that the user must sign the entry with their personal key.
	Sign bool `json:"sign,omitempty" doc:"is signed with the person's own key"`
	// OnBehalf means that the caller does not hold the role, so Entry.DecidedBy must name the person who decided.
	OnBehalf bool `json:"foreign,omitempty" doc:"the role is not the caller's: it takes stated"`
	// Refusal says why the entry cannot be submitted yet. It is nil if it can.
	Refusal *Refusal `json:"refusal,omitempty" doc:"why not yet"`
}

// States of a clock.
const (
	Running = "running"
	Paused  = "paused"  // suspended by an event that the plan names
	Overdue = "overdue" // the deadline has passed, and the obligation has not been met
	OnTime  = "on time"
	Late    = "late"    // the obligation was met after the deadline
	Delayed = "delayed" // sent before the deadline but received after it
	Unclear = "unclear" // too close to the deadline to decide, given the error of the system clocks
)

// Clock is a deadline for an obligation, open or past. What is the required action, From the party that must act, To
// the receivers, and Via the channel. After is the kind of event that started the clock, and Within is the time
// allowed.
type Clock struct {
	ID     string `json:"id" doc:"of its rule"`
	What   Word   `json:"what"`
	From   Word   `json:"from,omitzero"`
	To     []Word `json:"to,omitempty"`
	Via    Word   `json:"via,omitzero"`
	After  Word   `json:"after,omitzero"`
	Within Word   `json:"within,omitzero"`
	// Period is the reporting period of a recurring obligation, such as 2026-03 for a monthly report.
	Period string    `json:"period,omitempty"`
	Start  time.Time `json:"start,omitzero"`
	// Due is zero if the plan gives no numeric limit, as with "at once".
	Due time.Time `json:"due,omitzero" doc:"absent where the plan prints no number"`
	// Alarm is the site's own measure of a limit in words, such as "at once". After it the clock is late.
	Alarm         time.Time `json:"alarm,omitzero" doc:"the site's own measure: when a clock without a number is late"`
	NextReportDue time.Time `json:"again,omitzero" doc:"when the next progress report is expected"`
	Done          time.Time `json:"done,omitzero"`
	Received      time.Time `json:"received,omitzero" doc:"by the receiver's site"`
	// Unproven means that no receipt or answered call confirms Done yet.
	Unproven bool          `json:"unproven,omitempty" doc:"done is the sender's word so far"`
	State    string        `json:"state" enum:"running,paused,overdue,on time,late,delayed,unclear,waived"`
	LateBy   time.Duration `json:"late_by_ns,omitempty"`
	// Optional means that the action is allowed but not required.
	Optional bool `json:"may,omitempty" doc:"a right, not a duty"`
	// Past means that the clock was restarted or the case has ended, so State is final.
	Past bool `json:"past,omitempty" doc:"it was started anew or the case has ended; the verdict stands"`
	// Provisional means that Due may change, because the holiday calendar does not cover it yet.
	Provisional bool   `json:"provisional,omitempty" doc:"the calendar does not reach that far"`
	Clause      string `json:"clause,omitempty"`
	// Offer is the entry that records that the obligation was met.
	Offer *Offer `json:"offer,omitempty"`
	// Extend is the entry that moves the deadline.
	Extend *Offer `json:"extend,omitempty"`

	Receipts []Acknowledgement `json:"receipts,omitempty" doc:"of a report to units or outside parties: one for each receiver"`
}

// Due is an open clock with its case.
type Due struct {
	Case  Row   `json:"case"`
	Clock Clock `json:"clock"`
}

// Line is an event on the timeline. At is when it happened, and Entered is when it was recorded. What is the kind of
// event, By the role that acted, and To the receivers. Who is the user who entered the event, and is zero if the
// program did. DecidedBy names the person on whose behalf it was entered. Corrected means that a later event has
// corrected it.
type Line struct {
	ID        string          `json:"id"`
	At        time.Time       `json:"at"`
	Entered   time.Time       `json:"entered"`
	Site      identity.Site   `json:"site"`
	Who       Person          `json:"who,omitzero" doc:"absent: the program"`
	OfUnit    bool            `json:"of_unit,omitempty" doc:"entered by a unit's user"`
	What      Word            `json:"what"`
	By        Word            `json:"by,omitzero"`
	To        []Word          `json:"to,omitempty"`
	Attrs     map[string]Word `json:"said,omitempty"`
	Text      string          `json:"text,omitempty"`
	DecidedBy string          `json:"stated,omitempty"`
	Corrected bool            `json:"corrected,omitempty"`
	Unsigned  bool            `json:"unsigned,omitempty" doc:"it came without the signature of its site"`
	// Objection is set if the plan would have refused the event, given all events now known. The event still counts.
	Objection *Refusal `json:"objection,omitempty" doc:"it stands, but by what is known now the plan would have refused it"`
}

// Hop is one step of an attack. Source is the attacker and Target the victim, if the alerts distinguish them. Asset
// names the asset at Target, Description describes the step, and Group is the alert group that it comes from.
type Hop struct {
	At          time.Time `json:"at"`
	Source      string    `json:"source" doc:"the attacker, where the alerts tell"`
	Target      string    `json:"target" doc:"the victim, likewise"`
	Asset       string    `json:"asset,omitempty" doc:"what stands at the target"`
	Description string    `json:"how"`
	Count       uint64    `json:"count,omitempty"`
	Level       int       `json:"level,omitempty" doc:"of the alerts: 1 critical to 4 low"`
	Group       string    `json:"group,omitempty"`

	Outcome    string `json:"outcome,omitempty" enum:"attempt,failed,likely_succeeded"`
	OwnAddress string `json:"own,omitempty" doc:"the site's own host, where the alerts tell"`
	// SourceCompromised is set if the attacker is another of the site's hosts, and the alerts show it as compromised.
	SourceCompromised bool        `json:"source_compromised,omitempty" doc:"the source is a compromised host of the site"`
	Evidence          HopEvidence `json:"-"`

	SourceAsset string `json:"source_asset,omitempty" doc:"what stands at the source, if that is a host of the site"`
	// Activity and Proves keep what Evidence showed when the hop was added, because its alerts expire.
	Activity string            `json:"activity,omitempty" doc:"what happened to the site's own host, in Chinese"`
	Proves   evidence.Strength `json:"proves,omitempty" enum:"suspicious,conclusive" doc:"that this host is compromised"`

	// HostCompromised and WayIn keep the verdict on the site's own host, which rests on all of its alerts.
	HostCompromised bool   `json:"host_compromised,omitempty" doc:"the list of hosts shows this host as compromised"`
	WayIn           string `json:"way_in,omitempty" doc:"how the intruder came in, in Chinese"`

	// Of the hops of one host, that with the latest TracesAt has its current Traces.
	Traces   string    `json:"traces,omitempty" doc:"the intruder's documents, files, servers, tasks and accounts, in Chinese"`
	TracesAt time.Time `json:"traces_at,omitzero" doc:"when they were read"`
}

// Task is a step of a procedure, a duty from the plan, or a task that a user has added.
type Task struct {
	ID          string    `json:"id"`
	Description Word      `json:"do"`
	Owner       string    `json:"owner,omitempty"`
	Due         time.Time `json:"due,omitzero"`
	Done        time.Time `json:"done,omitzero"`
	Who         Person    `json:"who,omitzero"`
	Clause      string    `json:"clause,omitempty"`
	// Offer is the entry that marks the task as done. Its Refusal is set while the task is blocked.
	Offer *Offer `json:"offer,omitempty" doc:"its refusal is the lock"`

	// Act names the response action that the site's devices carry out when the task is marked as done. ResponseAction
	// is its full definition.
	Act            string    `json:"act,omitempty" enum:"block,isolate" doc:"what the site's devices do when it is ticked off"`
	ResponseAction *plan.Act `json:"-"`
}

// Chain is an approval chain, whose steps are signed in order.
type Chain struct {
	Subject Word   `json:"subject"`
	Steps   []Step `json:"steps"`
	Clause  string `json:"clause,omitempty"`
}

// Step is one step of a Chain. Offer is set on the next step to be taken, and on a step that still has to be signed.
type Step struct {
	What      Word      `json:"what"`
	Role      Word      `json:"role"`
	At        time.Time `json:"at,omitzero"`
	Who       Person    `json:"who,omitzero"`
	DecidedBy string    `json:"stated,omitempty"`
	// Offline is set if the approval was given on paper or by telephone, and Who has recorded it.
	Offline *approval.OfflineApproval `json:"offline,omitempty"`
	// Unsigned means that the step was recorded, but still has to be signed.
	Unsigned  bool       `json:"unsigned,omitempty" doc:"is owed a signature"`
	Signature *Signature `json:"signature,omitempty"`
	Offer     *Offer     `json:"offer,omitempty" doc:"of the next step, and of one that is owed a signature"`
}

// Signature is a person's signature over a document. Digest is the SM3 hash of the printed document. Proof holds the
// signer's key, the signature, and the evidence that authenticates them.
type Signature struct {
	Digest string `json:"digest" doc:"SM3 of the printed paper"`
	Proof  []byte `json:"proof" doc:"key, signature and what vouches for them"`
}

// Form is this site's draft of a form. Begun means that someone has written in it. Digest identifies its text, and an
// approval counts only for the text that was approved.
type Form struct {
	Name      Word       `json:"name"`
	Clause    string     `json:"clause,omitempty"`
	Fields    []FormItem `json:"fields"`
	Missing   []string   `json:"missing,omitempty"`
	Begun     bool       `json:"begun,omitempty" doc:"somebody has written into it"`
	Digest    string     `json:"digest" doc:"of its text; approvals of another text do not count"`
	Approvals []Step     `json:"approvals,omitempty"`
	// Send has an offer for each party that must send the form. After sending, it offers to send a new version.
	Send []Offer `json:"send,omitempty" doc:"one for each who owes it; once it was sent, for a new version"`
}

// FormItem is one field of a form. If the program filled it in, Source names the data that it used, in the plan's
// notation. Merged means that two people edited the field at the same time, so that it holds both texts.
type FormItem struct {
	Name    string    `json:"name"`
	Value   string    `json:"value"`
	Source  string    `json:"source,omitempty" doc:"where the program took it from, as the plan says: 资产.单位"`
	Who     Person    `json:"who,omitzero"`
	At      time.Time `json:"at,omitzero"`
	Version int       `json:"version,omitempty"`
	Merged  bool      `json:"merged,omitempty" doc:"two people wrote at once: it holds both texts"`
}

// Report is a document as it was sent.
type Report struct {
	ID        string        `json:"id" doc:"of its event"`
	Form      Word          `json:"form"`
	Version   int           `json:"version"`
	At        time.Time     `json:"at"`
	Site      identity.Site `json:"site"`
	Who       Person        `json:"who"`
	By        Word          `json:"by,omitzero"`
	To        []Word        `json:"to,omitempty"`
	Fields    []FormItem    `json:"fields"`
	Changed   []string      `json:"changed,omitempty" doc:"fields that differ from the version before"`
	Approvals []Step        `json:"approvals,omitempty"`
	Receipts  []Receipt     `json:"receipts,omitempty"`
	// Offer is the entry that acknowledges receipt of the report.
	Offer *Offer `json:"offer,omitempty" doc:"to sign for it"`
}

// Receipt records that a site has received a report, or that a person there has signed for it.
type Receipt struct {
	Site identity.Site `json:"site"`
	At   time.Time     `json:"at"`
	Who  Person        `json:"who,omitzero"`
}

// Document is a draft, a report or a decision in the form that is printed and signed.
type Document struct {
	Report
	Case     Row
	Template string // the plan's text for the form, if it has one
	Draft    bool

	// These form the annex of an investigation report.
	Assets          []AffectedAsset
	Cleanups        []Cleanup
	Path            []Hop
	Vulnerabilities []Vulnerability
}

// Cleanup is an entry that says what was removed from a system.
type Cleanup struct {
	At   time.Time
	Text string
}

// Member is a member of a working group.
type Member struct {
	Name   string `json:"name"`
	Duty   string `json:"duty,omitempty"`
	Office string `json:"office,omitempty"`
	Phone  string `json:"phone,omitempty"`
}

// File is evidence attached to a case. Its content stays at the site where it was attached.
type File struct {
	Name       string        `json:"name"`
	SM3        string        `json:"sm3"`
	Bytes      int64         `json:"bytes"`
	Text       string        `json:"text,omitempty"`
	At         time.Time     `json:"at"`
	Who        Person        `json:"who"`
	Site       identity.Site `json:"site"`
	StoredHere bool          `json:"here,omitempty" doc:"it can be fetched from this site"`

	record string // in a register, the ID of the first version of its record
}

// Receiver is a site or unit that a warning or period is addressed to. Unit is zero if the receiver is the site itself.
// Delivered is when the announcement reached the receiver's site, and Confirmed is when the receiver acknowledged it.
// Via is empty if the confirmation was made on the platform. Done lists the IDs of the completed tasks.
//
// A warning's colour shows its severity, and the receiver must confirm the warning again whenever the colour changes.
type Receiver struct {
	Site      identity.Site `json:"site"`
	Unit      Unit          `json:"unit,omitzero" doc:"absent: the site itself"`
	Delivered time.Time     `json:"delivered,omitzero"`
	Confirmed time.Time     `json:"confirmed,omitzero"`
	Who       string        `json:"who,omitempty"`
	Via       string        `json:"via,omitempty" doc:"absent: on the platform"`
	Reminded  []time.Time   `json:"reminded,omitempty"`
	Done      []string      `json:"done,omitempty" doc:"IDs of tasks"`
}

// Public is a text for the public, which needs its own approval.
type Public struct {
	Text     string `json:"text"`
	Who      Person `json:"who"`
	Approval *Step  `json:"approval,omitempty"`
}

// ReportingStats counts the reports of an office (a government body) or a unit by outcome. Missing counts the required
// reports that were not made.
type ReportingStats struct {
	Site    identity.Site `json:"site"`
	Who     Word          `json:"who"`
	OnTime  int           `json:"on_time,omitempty"`
	Delayed int           `json:"delayed,omitempty" doc:"sent in time, received after it"`
	Late    int           `json:"late,omitempty" doc:"迟报"`
	Missing int           `json:"missing,omitempty" doc:"漏报"`
	// False counts reports that a site above found to be false, and Withheld those that it found were concealed.
	False    int `json:"false,omitempty" doc:"谎报"`
	Withheld int `json:"withheld,omitempty" doc:"瞒报"`
	Waived   int `json:"waived,omitempty" doc:"not made, for a stated reason"`
	// Cases lists the newest cases in which the party's reporting was at fault.
	Cases []string `json:"cases,omitempty" doc:"the newest with a fault"`
}

// RecordList is a register: a list of records that the plan requires a site to keep.
type RecordList struct {
	ID      string   `json:"id"`
	What    Word     `json:"what"`
	Fields  []string `json:"fields,omitempty"`
	Cycle   Word     `json:"cycle,omitzero"`
	Clause  string   `json:"clause,omitempty"`
	Count   int      `json:"count"`
	Clocks  []Clock  `json:"clocks,omitempty" doc:"the open ones"`
	Records []Record `json:"records,omitempty" doc:"the newest first; only where one register was asked for"`
	// RecordListDetails is derived from the register's rules. It is filled only if a single register is requested.
	RecordListDetails
}

// Record is one record of a register.
type Record struct {
	ID     string            `json:"id"`
	At     time.Time         `json:"at"`
	Who    Person            `json:"who,omitzero"`
	By     Word              `json:"by,omitzero"`
	Text   string            `json:"text,omitempty"`
	Fields map[string]string `json:"fields,omitempty"`
	Late   bool              `json:"late,omitempty"`
	RecordDetails
}

// Vocabulary lists the terms that a plan offers for selection. Colours is ordered from the most severe.
type Vocabulary struct {
	Plan    PlanName `json:"plan"`
	Classes []Choice `json:"classes" doc:"each with its sub-classes"`
	Facts   []Choice `json:"facts"`
	Levels  []Level  `json:"levels"`
	Colours []Word   `json:"colours" doc:"from the gravest down"`
	Roles   []Choice `json:"roles" doc:"kind is the tier"`
	Events  []Word   `json:"events"`
	Forms   []Choice `json:"forms" doc:"kind is that of the cases it serves, values are its fields"`
}

// Choice is a term with its possible values. The meaning of Kind and Values depends on the term. For a class, Values
// lists its subclasses. For a fact, Kind is its type. For a role, Kind is its administrative tier. For a form, Kind is
// the kind of case that uses it, and Values lists its fields.
type Choice struct {
	Name   Word   `json:"name"`
	Kind   string `json:"kind,omitempty" doc:"of a fact: choice, yes or no, number"`
	Values []Word `json:"values,omitempty"`
}
