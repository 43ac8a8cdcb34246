// Package report produces a site's daily, weekly, monthly, half-yearly and yearly reports, and its reports on key
// periods (declared times of heightened protection). All come from one definition (sections.go). Each can be made for
// one unit, and then holds that unit's data alone and goes to nobody else (unit.go). A provider's first analysis and
// acceptance report have further sections (special.go).
//
// A draft holds the statistics from package stats and a text for each section, which is generated until a user edits
// it. Texts refer to numbers by placeholders such as {告警}, so they stay correct when the statistics are computed again.
// Submitting computes the statistics once more and freezes the document. An approver then reviews it and a leader (a
// senior official) issues it, each signing its digest. An issued report never changes: a correction is a new version.
// Instead of both steps, a user can record an approval that was given by telephone or on paper (recorded.go).
//
// A site's own reports are stored encrypted in a table of its ledger. An issued report and its read receipts travel up
// and down the tree of sites (distribute.go). They are carried by package acts, which replicates users' actions between
// sites.
//
// # Who can change what unnoticed
//
// The personal signatures cover the frozen document, which is what is printed, and the report's ID. A receiver shows no
// report whose document or signatures were changed. The list columns, statistics, section texts and steps beside the
// document are covered only by the issuing site's signature on the acts that carry them, so that site can change them,
// and no site on the way can. The issuing site also attests its people's keys, and can therefore sign in their names. A
// site on the way can withhold a report, and its receipt is then missing. A printed file has no signature of its own.
//
// A Service is safe for concurrent use, at any node of the site.
package report

import (
	"errors"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user/signature"
	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

// States of a report.
const (
	Draft     = "draft"
	Submitted = "submitted"
	Reviewed  = "reviewed"
	Issued    = "issued"
)

// Actions on a report. Recount computes the statistics again, and Discard deletes a draft. Submit, Review and Issue
// advance the report to the next state. Read acknowledges that a receiver has read it. Correct starts the draft of a
// new version of an issued report.
const (
	Recount = "recount"
	Discard = "discard"
	Submit  = "submit"
	Return  = "return" // back to a draft
	Review  = "review"
	Issue   = "issue"
	Record  = "record" // issue on an approval that was given by telephone or on paper
	Send    = "send"   // resend an issued report that has not been sent
	Read    = "read"
	Correct = "correct"
)

// ErrUnknown means that the report or section does not exist, or is not visible to the caller. A forbidden action
// yields a *cases.Refusal.
var ErrUnknown = errors.New("there is no such report or section")

func refusal(zh, en string) error { return &cases.Refusal{Message: cases.Word{ZH: zh, EN: en}} }

// Caller is the user who makes a request. Package cases, which handles incidents and warnings, provides the types for
// users, refusals and bilingual text (Word).
type Caller struct {
	cases.Caller
	Leader bool // the user is a senior official, who may issue reports
}

// Head is the summary of a report, as shown in a list.
type Head struct {
	ID      string        `json:"id" example:"440106-2026-12"`
	Site    identity.Site `json:"site"`
	Issuer  string        `json:"issuer"`
	Title   cases.Word    `json:"title"`
	Period  stats.Period  `json:"period"`
	Version int           `json:"version"`
	State   string        `json:"state" enum:"draft,submitted,reviewed,issued"`
	Unit    cases.Unit    `json:"unit,omitzero" doc:"the one unit that it is about and goes to; absent: the site and all below"`
}

// Text is the text of a section. Version is 0 while the text is the generated one. Who and At record the last edit.
// Merged is set if two users edited the text at the same time, in which case Body holds the paragraphs of both.
type Text struct {
	Body    string       `json:"body"`
	Version int          `json:"version" doc:"0: as the program suggests it"`
	Who     cases.Person `json:"who,omitzero"`
	At      time.Time    `json:"at,omitzero"`
	Merged  bool         `json:"merged,omitempty" doc:"two people wrote at once: it holds the paragraphs of both"`
}

// Step is an action that a user has taken on a report.
type Step struct {
	Action string       `json:"action"`
	Who    cases.Person `json:"who"`
	At     time.Time    `json:"at"`
	Reason string       `json:"reason,omitempty"`
	// Approval is set for the action Record. Who is then the user who recorded it.
	Approval *approval.OfflineApproval `json:"approval,omitempty" doc:"of the action record"`
}

// Receiver is a site, or a unit (an organization that a site monitors), that must read a report. Unit is the unit's ID,
// or "" if the receiver is the site itself. Read and Who record when the report was read, and by whom.
type Receiver struct {
	Site identity.Site `json:"site"`
	Unit string        `json:"unit,omitempty" doc:"its ID; absent: the site itself"`
	Name string        `json:"name"`
	Read time.Time     `json:"read,omitzero"`
	Who  string        `json:"who,omitempty"`
}

// report is the stored form of a report. It is stored in the ledger, the site's replicated database. The statistics are
// kept apart from the workflow, because they are large and do not change when a text is edited.
type report struct {
	Workflow workflow `json:"course"`
	Content  *content `json:"matter"`

	revision uint32 // revision of the stored entry; 0 for a report that is new or belongs to another site
}

// workflow is the part of a report that changes as it is edited and approved. If the report was sent back for revision,
// Returned is the step that did so.
type workflow struct {
	Head
	Texts      map[string]Text        `json:"texts"` // by section
	Steps      []Step                 `json:"steps,omitempty"`
	Returned   Step                   `json:"returned,omitzero"`
	Authors    []string               `json:"authors,omitempty"` // accounts that have edited its texts
	Signatures []*signature.Signature `json:"signatures,omitempty"`
	Receivers  []Receiver             `json:"receivers,omitempty"`
	// EarlierReview is the signature of a review after which an approval was recorded.
	EarlierReview *signature.Signature `json:"earlier_review,omitempty"`
}

// content is the part of a report that does not change when a text is edited.
type content struct {
	Stats       stats.Summary      `json:"figures"`
	Attachments []cases.Attachment `json:"attachments,omitempty"`
	// Special holds the sections that only a first analysis or an acceptance report has.
	Special []specialSection `json:"special,omitempty"`
	// Frozen is the document as it was submitted. It is stored so that later program versions cannot reword it.
	Frozen *printdoc.Document `json:"frozen,omitempty"`
}

// View is a report as presented to one caller.
//
// Attachments are records from the site's registers, the lists that its emergency plan requires it to keep. Numbers are
// the values of the placeholders in the texts. Returned is the step that turned the report back into a draft, if any.
// Digest is the SM3 hash of the document, which the approver and the leader sign.
type View struct {
	Head
	Stats       stats.Summary      `json:"figures"`
	Attachments []cases.Attachment `json:"attachments,omitempty" doc:"what the registers of its site attach"`
	Sections    []Section          `json:"sections"`
	Numbers     []Number           `json:"numbers"`
	Steps       []Step             `json:"steps,omitempty"`
	Returned    Step               `json:"returned,omitzero" doc:"why it is a draft again"`
	Digest      string             `json:"digest" doc:"SM3 of the document: what is signed"`
	Receivers   []Receiver         `json:"receivers,omitempty"`
	// AllowedActions lists the actions that the caller may take now.
	AllowedActions []string `json:"may" doc:"the actions that are the caller's to take now"`
	NoApprover     bool     `json:"no_approver,omitempty" doc:"no account here could issue it: record an approval instead"`
}

// Section is one section of a View.
type Section struct {
	ID    string     `json:"id"`
	Title cases.Word `json:"title"`
	Text
	// Incomplete is the reason why this section prevents submission. It is empty if the section is complete.
	Incomplete cases.Word `json:"gap,omitzero" doc:"what keeps the report from being submitted"`
	LeftOut    bool       `json:"left_out,omitempty" doc:"a unit's report does not have it, and its body says so"`
	// Tables belong to the sections of a first analysis or an acceptance report. Other sections show View.Stats.
	Tables []cases.Attachment `json:"tables,omitempty" doc:"of a section that only a first or acceptance report has"`
}

// Edit replaces the text of a section. BaseVersion is the version of the text that the user started from.
type Edit struct {
	Body        string `json:"body" maxLength:"8000"`
	BaseVersion int    `json:"seen" doc:"the version that was edited"`
}

// Request asks for an action. Digest applies to Review, Issue and Record, and is the digest of the document that the
// user has read. Reason applies to Return and Correct.
type Request struct {
	Action string `json:"action" enum:"recount,discard,submit,return,review,issue,send,read,correct,record"`
	Digest string `json:"digest,omitempty" maxLength:"64" doc:"to review, issue and record: of the document that was read"`
	Reason string `json:"reason,omitempty" maxLength:"500" doc:"to return and correct"`
	// Issuer applies to Submit. It is the issuing authority that is printed under the masthead.
	Issuer string `json:"issuer,omitempty" maxLength:"40" doc:"to submit: the office under the masthead"`
	// ToUnits applies to Submit. It adds the site's units as receivers, which lets them see each other's statistics.
	ToUnits bool `json:"units,omitempty" doc:"to submit: the site's units get it too, and so read of each other"`
	// Approval applies to Record. For a draft, Record takes Issuer and ToUnits too.
	Approval *approval.OfflineApproval `json:"approval,omitempty" doc:"to record"`
}
