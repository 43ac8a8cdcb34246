package handback

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/issue"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/site/thirdparty"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/restores"
)

// RevokeFunc repeats a revocation that was made after the backup, and reports whether that changed anything.
type RevokeFunc func(ctx context.Context, name, reason string, restored time.Time) (bool, error)

// outcome is the result of a hand-back, in which the parent site returns the data that this site lost when it was
// restored from a backup. Both lists hold messages for operators. recoveredChanges describes the data that was
// recovered or is still kept by the sites above. needsReview describes the changes that need a manual check.
type outcome struct {
	recoveredChanges, needsReview []string
	policies                      []restores.Policy // the last version of each policy that was signed
}

// accountState is the final state of one account according to the lost audit entries.
type accountState struct {
	user.Change
	disabledByUnsigned bool // the entry that disabled the account is unsigned
}

// replayer replays the lost audit entries (of type audit.Line) that remove rights. Entries that grant rights are only
// reported, because a later entry that removed those rights may never have reached the parent.
//
// An entry counts as signed if this site's signature covers it. An unsigned entry could have been forged by the parent.
type replayer struct {
	*Service
	restored    time.Time
	accounts    map[uint32]*accountState
	notReplayed []string    // changes that are not replayed
	consents    []lostEntry // the choices on remote management, from the last signed one on
	outcome
}

// lostEntry is a lost audit entry with its time.
type lostEntry struct {
	audit.Line
	at time.Time
}

const (
	replayReason      = "repeated after the restore"
	maxListedChanges  = 10
	maxListedPolicies = 1000
)

// replay applies the data that the parent returned to a site that was restored at the given time. It repeats
// revocations and account restrictions, and recovers the signed filings. A filing is a record of a change to the site's
// directory of organisational units and assets. replay lists everything else for review.
func (s *Service) replay(ctx context.Context, lost lostData, restored time.Time) (outcome, error) {
	r := &replayer{Service: s, restored: restored, accounts: map[uint32]*accountState{}}
	var filings [][]byte
	unsignedFilings := 0
	for _, rec := range lost.records {
		if rec.Type == directory.RecordType && rec.signed {
			filings = append(filings, rec.Payload())
		} else if rec.Type == directory.RecordType {
			unsignedFilings++
		} else if entry, err := audit.Decode(rec.Payload()); err == nil && !entry.Refused() {
			if err := r.replayEntry(ctx, entry, time.Unix(0, rec.At), rec.signed); err != nil {
				return outcome{}, err
			}
		}
	}
	for _, number := range slices.Sorted(maps.Keys(r.accounts)) {
		if err := r.restrict(ctx, number, r.accounts[number]); err != nil {
			return outcome{}, err
		}
	}
	if err := r.restrictAccess(ctx); err != nil {
		return outcome{}, err
	}
	recovered, err := s.RecoverDirectory(ctx, filings, restored)
	if err != nil {
		return outcome{}, err
	}
	addCount := func(to *[]string, n int, what string) {
		if n > 0 {
			*to = append(*to, fmt.Sprint(what, ": ", n))
		}
	}
	addCount(&r.recoveredChanges, recovered.Changed, "entries of the directory")
	addCount(&r.recoveredChanges, int(lost.alerts), "alerts that stay at the sites above")
	// Personal data is masked before it leaves the site, so the parent can return an asset's owner only in masked form.
	addCount(&r.needsReview, recovered.Masked, "assets whose owner came back masked")
	addCount(&r.needsReview, recovered.Rejected+unsignedFilings,
		"entries of the directory that are not signed or no longer fit")
	// Gaps stand for records that were dropped before they reached the parent.
	addCount(&r.needsReview, lost.gaps, "audit lines and filings that were given up on the way")
	if n := len(r.notReplayed); n > 0 {
		r.needsReview = append(r.needsReview, fmt.Sprintf("changes that are not repeated: %d (%s)", n,
			strings.Join(r.notReplayed[:min(n, maxListedChanges)], "; ")))
	}
	return r.outcome, nil
}

// replayEntry handles one lost audit entry. A revocation is repeated only if the entry is signed. Account changes are
// collected for restrict.
func (r *replayer) replayEntry(ctx context.Context, entry audit.Line, at time.Time, signed bool) error {
	var revoke RevokeFunc
	objectKind, name, _ := strings.Cut(entry.Object, " ")
	switch {
	case entry.Kind == user.KindAccount && user.NumberOf(entry.Object) != 0:
		r.trackAccountChange(entry, at, signed)
		return nil
	case entry.Kind == issue.KindCommit:
		r.trackPolicy(entry)
		return nil
	case entry.Kind == docstore.KindChange && entry.Object == remotemgmt.AuditObject:
		// Only a signed choice cancels a restriction, because the parent gains by that.
		if signed {
			r.consents = nil
		}
		r.consents = append(r.consents, lostEntry{Line: entry, at: at})
		return nil
	case entry.Kind == docstore.KindChange && objectKind == "authorisation" && entry.Action == "withdrawn":
		revoke = r.RevokePermit
	// Package register keeps the table of enrolled sites and nodes. An object without "/" is a site rather than a node.
	case entry.Kind == register.KindDecide && strings.HasPrefix(entry.Action, "revoked") &&
		!strings.Contains(entry.Object, "/"):
		revoke = r.RevokeSite
		objectKind = "site"
		name = entry.Object
	case entry.Kind == thirdparty.KindRevoke:
		revoke = r.RevokePlatform
	case entry.Kind == docstore.KindChange && objectKind == "host" && entry.Action == "revoke":
		revoke = r.RevokeHost
	case entry.Kind == user.KindAdmission && entry.Action == "ended":
		revoke = r.endAdmission
	default:
		r.reportChange(entry)
		return nil
	}
	if !signed {
		r.needsReview = append(r.needsReview,
			fmt.Sprintf("%.60s was revoked, says a line that this site had not signed yet", objectKind+" "+name))
		// Bound the list, because the parent could send any number of unsigned entries.
		r.needsReview = r.needsReview[:min(len(r.needsReview), 10*maxListedChanges)]
		return nil
	}
	changed, err := revoke(ctx, name, replayReason, r.restored)
	if changed && err == nil {
		r.recoveredChanges = append(r.recoveredChanges, objectKind+" "+name+" is revoked")
	}
	return err
}

// trackPolicy notes a version that this site has signed, so that health can name it if it does not come back.
func (r *replayer) trackPolicy(entry audit.Line) {
	var signed restores.Policy
	kindAndName, isOwn := strings.CutPrefix(entry.Object, r.Site.String()+"/")
	_, err := fmt.Sscanf(entry.Action, "version %d", &signed.Version)
	if err != nil || !isOwn || len(kindAndName) > 2*wire.NameBytesMax+1 {
		return
	}
	signed.Kind, signed.Name, _ = strings.Cut(kindAndName, "/")
	r.policies = slices.DeleteFunc(r.policies, func(p restores.Policy) bool {
		return p.Kind == signed.Kind && p.Name == signed.Name
	})
	if len(r.policies) < maxListedPolicies {
		r.policies = append(r.policies, signed)
	}
}

// restrictAccess repeats the last withdrawal of consent to remote management.
func (r *replayer) restrictAccess(ctx context.Context) error {
	for _, entry := range slices.Backward(r.consents) {
		changed, err := r.Access.RepeatRestriction(ctx, entry.Action, entry.at)
		if err != nil {
			return err
		}
		if changed {
			r.recoveredChanges = append(r.recoveredChanges, "remote management is restricted again")
			break
		}
		r.reportChange(entry.Line)
	}
	return nil
}

// reportChange lists a notable change by a user or operator for manual review.
func (r *replayer) reportChange(entry audit.Line) {
	objectKind, _, _ := strings.Cut(entry.Object, " ")
	madeByPerson := entry.Actor == ledger.ActorUser || entry.Actor == ledger.ActorOperator
	if !madeByPerson || !slices.Contains(entry.Topics(), audit.TopicNotable) {
		return
	}
	// Skip logins, and the commands that only write an audit entry.
	if slices.Contains(entry.Topics(), audit.TopicLogin) || slices.Contains(audit.Kinds(), entry.Kind) {
		return
	}
	// Skip actions on cases and triage decisions, which are recovered separately.
	if entry.Kind == acts.KindAppend || entry.Kind == acts.KindAppendLasting {
		return
	}
	// Skip units and assets, which are recovered from the directory filings.
	if entry.Kind == docstore.KindChange && slices.Contains([]string{"unit", "units", "asset", "assets"}, objectKind) {
		return
	}
	// Skip the indicators that come back with the catalogue. One that is named by its hash may never have left the site.
	if entry.Kind == docstore.KindChange && objectKind == "indicator" && !strings.HasPrefix(entry.Object, "indicator #") {
		return
	}
	object := entry.Object
	if a, err := r.Users.Account(user.NumberOf(object)); err == nil {
		object = "account " + a.Name
	}
	r.notReplayed = append(r.notReplayed, fmt.Sprintf("%.60s: %.60s", object, entry.Action))
}

// trackAccountChange records a change of an account. An unsigned entry is trusted only if it disables the account. A
// site signs its entries within seconds, but its machine may be lost in that time, so a genuine entry can be unsigned.
// Disabling an account by mistake is easy to undo.
func (r *replayer) trackAccountChange(entry audit.Line, at time.Time, signed bool) {
	number := user.NumberOf(entry.Object)
	change := user.ParseChange(entry.Action)
	if known, err := r.Users.Account(number); err != nil || known.Made.After(at) {
		r.reportChange(entry) // the account was created after the backup
		return
	}
	state := r.accounts[number]
	if state == nil {
		state = &accountState{}
		r.accounts[number] = state
	}
	// DisabledReason is nil if unchanged, "" to enable the account, and otherwise the reason for disabling it.
	disables := change.DisabledReason != nil && *change.DisabledReason != ""
	enables := change.DisabledReason != nil && !disables
	if disables || (enables && signed) {
		state.DisabledReason = change.DisabledReason
		state.disabledByUnsigned = !signed
	}
	if signed && change.Roles != nil {
		state.Roles = change.Roles
	}
	if signed && change.Groups != nil {
		state.Groups = change.Groups
	}
	// Any other change may have granted a right, which is never replayed, so list it for review.
	if !disables {
		r.reportChange(entry)
	}
}

// intersect returns the elements of have that are also in want. It returns nil, meaning no change, if want is nil or
// contains all of them.
func intersect[T comparable](have, want []T) []T {
	kept := slices.DeleteFunc(append([]T{}, have...), func(element T) bool { return !slices.Contains(want, element) })
	if want == nil || len(kept) == len(have) {
		return nil
	}
	return kept
}

// restrict disables an account, or removes its roles and groups, as the lost entries did. It never adds a right.
func (r *replayer) restrict(ctx context.Context, number uint32, lost *accountState) error {
	current, err := r.Users.Account(number)
	if err != nil {
		return err
	}
	if lost.DisabledReason != nil && *lost.DisabledReason == user.RemovedReason {
		// A removal cannot be undone, so it is left to a person. The account is disabled meanwhile.
		lost.DisabledReason = new("removed after the backup")
		r.notReplayed = append(r.notReplayed, "account "+current.Name+" was removed: remove it again")
	}
	var change user.Change
	message := "account " + current.Name + " has lost roles or groups"
	// Only a local account, whose Source is empty, has roles and groups to remove here. Own lists the roles that it was
	// given directly.
	if current.Source == "" {
		change.Roles = intersect(current.Own, lost.Roles)
		change.Groups = intersect(current.Groups, lost.Groups)
	}
	disabledAfterBackup := lost.DisabledReason != nil && *lost.DisabledReason != ""
	// Stopped holds the reason why an account is disabled.
	isEnabled := current.Stopped == ""
	if disabledAfterBackup && isEnabled {
		change.DisabledReason = new(fmt.Sprintf("%.200s", *lost.DisabledReason))
		message = "account " + current.Name + " is stopped"
	}
	if change.Roles == nil && change.Groups == nil && change.DisabledReason == nil {
		return nil
	}
	_, err = r.Users.Update(ctx, number, change)
	_, refused := errors.AsType[*ledger.Refusal](err)
	switch {
	case refused:
		r.needsReview = append(r.needsReview, fmt.Sprintf(
			"account %s was stopped or restricted after the backup, which cannot be repeated: %v", current.Name, err))
	case err != nil:
		return err
	case lost.disabledByUnsigned && change.DisabledReason != nil:
		r.needsReview = append(r.needsReview, message+" by a line that this site had not signed yet: check that")
	default:
		r.recoveredChanges = append(r.recoveredChanges, message)
	}
	return nil
}

// endAdmission is the RevokeFunc for an admission, which lets users of another site log in here.
func (r *replayer) endAdmission(ctx context.Context, id, _ string, _ time.Time) (bool, error) {
	all, err := r.Users.Admissions()
	if err != nil || !slices.ContainsFunc(all, func(a user.Admission) bool { return a.ID == id }) {
		return false, err
	}
	return true, r.Users.EndAdmission(ctx, id)
}
