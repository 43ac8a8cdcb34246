package audit

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"fengsui/cascade/acts"
	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/query/deferred"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/storage/docstore"
)

// Type is the record type of audit entries.
const Type = "audit"

// Line is the audit entry for one command, which is a change to the ledger, the site's replicated database. It is a
// file format: fields are only ever added. Roles has one bit for each built-in role that the actor held.
type Line struct {
	Kind   uint16           `json:"kind"`             // the kind of command
	Actor  ledger.ActorType `json:"actor"`            // the kind of actor
	Number uint32           `json:"number,omitempty"` // the actor's number: an account number, or an operator's uid
	Roles  uint16           `json:"roles,omitempty"`
	Object string           `json:"object,omitempty"` // the object of the command
	Action string           `json:"what,omitempty"`   // the requested action
	Code   uint32           `json:"code,omitempty"`   // refusal code; 0: success
	Text   string           `json:"text,omitempty"`   // the refusal as text
	Digest string           `json:"digest"`           // SM3 of the command's body
}

// Decode parses an audit entry.
func Decode(b []byte) (l Line, err error) {
	if err = json.Unmarshal(b, &l); err != nil {
		err = fmt.Errorf("invalid audit record: %w", err)
	}
	return l, err
}

// Refused reports whether the command had no effect.
func (l Line) Refused() bool { return l.Code != 0 || l.Text != "" }

// isAlwaysAudited reports whether commands of this kind get an audit entry even if no person issued them. Other
// automatic commands get no entry. They are accounted for by comparing record counts instead.
func isAlwaysAudited(kind uint16, subjects map[uint16]Subject) bool {
	// The register kinds change the enrolment of sites and nodes. The journal kinds begin a new generation of a site's
	// records, remove stored records or hold them against removal, or halt or resume a stream of records.
	// issue.KindCommit stores a policy. KindDisclosure and KindSearch record that a person saw restricted data or
	// searched raw logs.
	switch kind {
	case register.KindInvite, register.KindDecide, register.KindWithdraw, register.KindKeys, register.KindRenew,
		register.KindTopology,
		journal.KindNewEpoch, journal.KindExpire, journal.KindShed, journal.KindHold, journal.KindTrimmed,
		journal.KindHalt, journal.KindResume, issue.KindCommit, KindDisclosure, KindSearch:
		return true
	}
	// KindEvent records something that changes no state, such as a refused call.
	return subjects[kind].Always || kind == KindEvent || slices.Contains(user.Kinds(), kind)
}

// Subject configures the auditing of one kind of command. Packages that depend on this one supply a Subject for each of
// their own commands, because this package cannot import them.
type Subject struct {
	Always bool // the commands get an entry regardless of their actor
	// Describe returns the object and the action of a command, for its audit entry.
	Describe func(body []byte) (object, what string)
}

// Trail returns the audit hook of a site's state machine; see fsm.Spec. Given an applied command and its result, the
// hook returns a second command that stores the audit entry, or nil if no entry is needed. subjects is keyed by command
// kind.
func Trail(site identity.Site, subjects map[uint16]Subject) func(*ledger.Command, ledger.Result) *ledger.Command {
	return func(c *ledger.Command, result ledger.Result) *ledger.Command {
		byPerson := c.Actor.Type == ledger.ActorUser || c.Actor.Type == ledger.ActorOperator
		// The staged chunks of a policy need no entries, because the commit that follows them is audited.
		auditedForActor := byPerson && c.Kind != issue.KindStage
		if !isAlwaysAudited(c.Kind, subjects) && !auditedForActor {
			return nil
		}
		b, err := json.Marshal(lineOf(c, result, subjects[c.Kind]))
		if err != nil {
			return nil // cannot happen: every Line is encodable
		}
		// A note is a record that the ledger appends to the journal itself, in the same transaction as the audited
		// command.
		n := journal.Note{Origin: site, Class: wire.ClassAudit, Type: Type, What: b}
		return &ledger.Command{Kind: journal.KindNote, Body: n.Encode()}
	}
}

// lineOf builds the audit entry for a command and its result.
func lineOf(c *ledger.Command, result ledger.Result, subject Subject) Line {
	sum := gmcrypto.SM3(c.Body)
	l := Line{
		Kind:   c.Kind,
		Actor:  c.Actor.Type,
		Number: c.Actor.Number,
		Roles:  c.Actor.Roles,
		Digest: hex.EncodeToString(sum[:]),
	}
	code := wire.CodeOK
	switch {
	// Kinds 100 to 199 belong to package register, which manages the enrolment of sites and nodes.
	case c.Kind >= 100 && c.Kind < 200:
		var outcome *wire.Outcome
		l.Object, l.Action, outcome = register.DescribeCommand(c.Kind, c.Body, result.Value)
		code = outcome.GetCode()
		l.Text = outcome.GetText()
	case c.Kind == journal.KindHalt || c.Kind == journal.KindResume:
		l.Object, l.Action = journal.About(c.Kind, c.Body)
	// Package acts stores the actions that people take on cases, such as tickets and incidents. The Lasting variant is
	// for actions that never expire.
	case c.Kind == acts.KindAppend:
		l.Object, l.Action = acts.About(c.Body)
	case c.Kind == acts.KindAppendLasting:
		l.Object, l.Action = acts.AboutLasting(c.Body)
	// These commands pin this site to one version of a policy, or name a set of sites.
	case c.Kind == issue.KindHold || c.Kind == issue.KindLabel:
		l.Object, l.Action = issue.DescribeLocal(c.Kind, c.Body)
	// A deferred query is one that is kept open for the sites that have yet to answer.
	case c.Kind == deferred.KindSave:
		l.Object, l.Action = deferred.DescribeCommand(c.Body)
	case c.Kind == issue.KindCommit:
		l.Object, l.Action, code = issue.DescribeCommit(c.Body, result.Value)
	case c.Kind == KindDisclosure || c.Kind == KindSearch:
		l.Object, l.Action = describeCommand(c.Kind, c.Body)
	case subject.Describe != nil:
		l.Object, l.Action = subject.Describe(c.Body)
	case c.Kind == docstore.KindChange:
		l.Object, l.Action = docstore.Describe(c.Body)
	case c.Kind == KindEvent:
		var e Event
		_ = json.Unmarshal(c.Body, &e) // the state machine has already refused a malformed body
		l.Object = e.Object
		l.Action = e.Action
		// Refused is the reason for a refusal, or empty.
		l.Text = e.Refused
	case c.Kind == approval.KindStep:
		l.Object, l.Action = approval.DescribeCommand(c.Body, result.Value)
	case slices.Contains(user.Kinds(), c.Kind):
		l.Object, l.Action = user.DescribeCommand(c.Kind, c.Body, result.Value)
	}
	// A pending or duplicate command does not count as refused.
	if code != wire.CodeOK && code != wire.CodePending && code != wire.CodeDuplicate {
		l.Code = uint32(code)
		if l.Text == "" {
			l.Text = code.String()
		}
	}
	if result.Err != nil {
		r := ledger.RefusalOf(result.Err)
		l.Code, l.Text = r.Code, wire.Clip(r.Text)
	}
	return l
}
