package sharing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/threat"
	"fengsui/node/feature/threatintel"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

const (
	// findingsMax limits the shared findings from honeypots and file analysis. Without it, the addresses of scanners
	// could fill the outbox (the items that this site shares with other sites), leaving no space for findings that
	// users confirm.
	findingsMax     = 1500
	maxFindingAge   = 7 * claim.Day  // older alerts and triage actions are not shared
	addressTTL      = 30 * claim.Day // counted from when an attacker was last seen
	refreshInterval = time.Hour      // an ongoing finding is reported again after this
	rereadMax       = 5000           // maximum number of alerts or triage actions that a new leader reads again
)

// Finding is an alert from a honeypot or from file analysis, represented as a group of one alert.
type Finding struct {
	triage.Group
	Family string // malware family, if known
}

// BasisOf returns the basis of a detector's findings, or "" if its findings are not shared. The basis tells other sites
// how a finding was obtained. "decoy" is the name of the honeypot detector. The names are literals rather than imported
// constants, so that a build may leave out either detector's package.
func BasisOf(detector string) string {
	return map[string]string{"decoy": BasisHoneypot, "file": BasisFile}[detector]
}

// indicator returns the malicious value that a group identifies: a file's digest, or the attacker's address.
func (f *Finding) indicator() (claim.Claim, error) {
	// Parties returns the attacker and the victim, or the source and the target if those roles are unknown.
	address, _ := f.Parties()
	switch {
	case BasisOf(f.Detector) == BasisFile:
		return claim.Parse("sha256", f.Indicator)
	case address == "":
		return claim.Claim{}, errors.New("the alerts name no attacker")
	case f.AttackerInside || (address == f.Source && f.SourceInside):
		return claim.Claim{}, fmt.Errorf("%s is an address of %s itself", address, f.Origin)
	}
	return claim.Parse(threat.IP, address)
}

// outgoingFromFinding converts a finding to an outbox item. It returns an error if the finding must not leave the site.
// withholdReason returns the reason why an indicator (a Claim) must not be shared, or "" if it may be.
func (s *Service) outgoingFromFinding(
	f *Finding, basis string, withholdReason func(*claim.Claim) string,
) (o outgoing, err error) {
	c, err := f.indicator()
	if err != nil {
		return o, docstore.Invalidf("%v", err)
	}
	if s.cfg.Intel.IsPrivate(c.Key()) {
		return o, docstore.Invalidf("it is TLP:RED or in a private source, and stays at this site")
	}
	if reason := withholdReason(&c); reason != "" {
		return o, docstore.Invalidf("%s is %s", c.Value, reason)
	}
	c.Name = cmp.Or(f.TitleZH, f.Msg)
	c.Family = f.Family
	c.Severity = min(max(f.Level, 2), 4) // from high (2) to low (4); never critical (1)
	c.Seen = f.Last
	// BasisAlert is the basis of an alert that a user has confirmed, explicitly or by blocking its attacker.
	confidenceByBasis := map[string]int{BasisHoneypot: 80, BasisFile: 85, BasisAlert: 90}
	c.Confidence = confidenceByBasis[basis]
	if c.Kind == threat.IP {
		c.Until = f.Last.Add(addressTTL)
	}
	evidence := threatintel.Evidence{
		Basis:   basis,
		Alert:   string(f.ID),
		Title:   f.Msg,
		TitleZH: f.TitleZH,
		First:   f.First,
		Last:    f.Last,
	}
	return outgoing{Item: item{Indicator: &c, Evidence: evidence}, Since: f.Last}, nil
}

// addFinding adds an automatic finding to the outbox. It never overrides a user's decision. An existing item for the
// same indicator is live if it is neither withdrawn nor expired. On entry, o.Since is the time of the finding. In a
// stored item, Since is when the item was first shared.
func (e *outboxEdit) addFinding(o outgoing) {
	old := e.get(indicatorKind.id(o.Item.key()))
	basis := o.Item.Evidence.Basis
	oldEvidence, oldIsLive := old.Item.Evidence, old.Item.isLive(e.now)
	decidedByUser := old.ByUser && (oldIsLive || old.Item.Withdrawn)
	restsOnUserAction := oldEvidence.Basis == BasisManual || oldEvidence.Basis == BasisImport ||
		oldEvidence.Basis == BasisAlert
	reportedRecently := oldIsLive && o.Since.Sub(oldEvidence.Last) < refreshInterval
	predatesWithdrawal := old.Item.Withdrawn && o.Since.UnixNano() <= old.Item.Version // Version is a timestamp
	switch {
	// Keep the existing item if a user has shared or withdrawn it. Also keep a live item that a user entered, imported
	// or caused by a block.
	case decidedByUser, oldIsLive && restsOnUserAction:
		return
	case basis == BasisAlert:
		// BasisAlert marks an attacker that a user has blocked. Store the item without further checks: it replaces an
		// automatic finding, and is not subject to findingsMax.
	case reportedRecently, predatesWithdrawal:
		return
	case oldIsLive:
		// Refresh the existing item, but keep the times at which it was first shared and first seen.
		o.Since = old.Since
		o.Item.Evidence.First = oldEvidence.First
	// The item is new and there is no space for it. Unshared counts the findings that were dropped over quota.
	case e.liveCounts[BasisHoneypot]+e.liveCounts[BasisFile] >= findingsMax:
		e.s.Unshared.Add(1)
		return
	}
	if e.put(indicatorKind, o) != nil {
		e.s.Unshared.Add(1)
	}
}

// advanceBookmark continues reading from the named bookmark, which is a stored position in the alerts or the triage
// actions. It runs on the site's Raft leader. It calls read with that position, and read returns the next position. To
// change the outbox, read calls openEdit, which begins an edit on first use.
//
// The changes are committed together with the new position. If there are no changes, the position is committed only
// once it has advanced by more than rereadMax/2. Until then it is kept in memory.
func (l *leader) advanceBookmark(
	ctx context.Context,
	name string,
	read func(from uint64, openEdit func() (*outboxEdit, error)) (uint64, error),
) error {
	stored, err := l.bookmark(name)
	if err != nil {
		return err
	}
	var e *outboxEdit
	editOnDemand := func() (_ *outboxEdit, err error) {
		if e == nil {
			e, err = l.beginEdit()
		}
		return e, err
	}
	next, err := read(max(stored.Position, l.positions[name]), editOnDemand)
	if err != nil {
		return err
	}
	var changes []docstore.Change
	if e != nil {
		changes = e.changes()
	}
	if len(changes) > 0 || next > stored.Position+rereadMax/2 {
		stored.Position = next
		err = l.commit(ctx, "shared intelligence", "updated", append(changes, l.bookmarks.Put(&stored)))
	}
	if err == nil {
		l.positions[name] = next
	}
	return err
}

// gatherFindings shares the sources of attacks on honeypots, and the digests of malicious files.
func (l *leader) gatherFindings(ctx context.Context) error {
	rules, err := l.Rules()
	if err != nil {
		return err
	}
	return l.advanceBookmark(ctx, "findings", func(from uint64, openEdit func() (*outboxEdit, error)) (uint64, error) {
		var editErr error
		withholdReason := l.cfg.Intel.GuardFunc()
		// A limit of 0 reads all alerts after the position.
		limit := uint64(0)
		if from == 0 { // on the first run, read only the newest alerts instead of the site's whole history
			limit = rereadMax
		}
		next, err := l.cfg.Ledger.Findings(ctx, from, limit, func(f Finding) {
			basis := BasisOf(f.Detector)
			// Withhold lists the bases that the site has chosen not to share.
			if editErr != nil || slices.Contains(rules.Withhold, basis) ||
				l.cfg.Docs.Clock.Age(f.Last) > maxFindingAge {
				return
			}
			if o, notShareable := l.outgoingFromFinding(&f, basis, withholdReason); notShareable == nil {
				var e *outboxEdit
				e, editErr = openEdit()
				if editErr == nil {
					e.addFinding(o)
				}
			}
		})
		return next, errors.Join(err, editErr)
	})
}

// gatherVerdicts shares the attackers that users have blocked, and withdraws those that they have unblocked or marked
// as false positives.
func (l *leader) gatherVerdicts(ctx context.Context) error {
	rules, err := l.Rules()
	if err != nil {
		return err
	}
	return l.advanceBookmark(ctx, "verdicts", func(from uint64, openEdit func() (*outboxEdit, error)) (uint64, error) {
		verdicts, next, err := l.cfg.Triage.VerdictsInHistory(from)
		verdicts = slices.DeleteFunc(verdicts, func(v triage.Verdict) bool {
			return l.cfg.Docs.Clock.Age(v.At) > maxFindingAge
		})
		if err != nil || len(verdicts) == 0 {
			return next, err
		}
		e, err := openEdit()
		if err != nil {
			return next, err
		}
		// A verdict is the decision of users on an alert group. Its Blocked field is the address that is blocked for
		// the group, or "".
		sharedByGroup := map[triage.ID]*outgoing{}
		withholdReason := l.cfg.Intel.GuardFunc()
		for _, o := range e.stored {
			sharedByGroup[triage.ID(o.Item.Evidence.Alert)] = o
		}
		for _, v := range verdicts {
			// First check the item that was shared for this alert group. Withdraw it if the group was marked as a false
			// positive after the item was shared. Also withdraw it if it was shared automatically for a block that has
			// now been lifted.
			if o := sharedByGroup[v.Group]; o != nil {
				refuted := v.FalsePositive && !v.At.Before(o.Since)
				blockLifted := v.Blocked == "" && o.Item.Evidence.Basis == BasisAlert && !o.ByUser
				if refuted || blockLifted {
					// A withdrawal by a user keeps later automatic findings from sharing the indicator again.
					byUser := v.FalsePositive
					e.withdraw(o.ID, byUser)
					continue
				}
			}
			// A false positive may also refute an automatic finding that was shared for another group. A block may be a
			// new finding. applyVerdict handles both.
			mayWithdrawFinding := v.FalsePositive && e.liveCounts[BasisHoneypot]+e.liveCounts[BasisFile] > 0
			mayShareBlock := !v.FalsePositive && v.Blocked != "" && !slices.Contains(rules.Withhold, BasisAlert)
			if mayWithdrawFinding || mayShareBlock {
				err = errors.Join(err, e.applyVerdict(ctx, v, withholdReason))
			}
		}
		return next, err
	})
}

// applyVerdict loads the alert group of a user's verdict. It withdraws the group's indicator after a false positive,
// and shares it after a block.
func (e *outboxEdit) applyVerdict(
	ctx context.Context, v triage.Verdict, withholdReason func(*claim.Claim) string,
) error {
	g, _, err := e.s.cfg.Triage.Group(ctx, v.Group)
	if errors.Is(err, triage.ErrUnknown) {
		return nil
	} else if err != nil {
		return err
	}
	o, notShareable := e.s.outgoingFromFinding(&Finding{Group: g}, BasisAlert, withholdReason)
	if notShareable != nil {
		return nil
	}
	switch {
	case v.FalsePositive:
		// The indicator may have been shared for another alert group of the same ongoing finding.
		old := e.get(indicatorKind.id(o.Item.key()))
		sameBasis := old.Item.Evidence.Basis == BasisOf(g.Detector)
		if g.Origin == e.s.cfg.Site && old.Item.isLive(e.now) && sameBasis {
			const byUser = true
			e.withdraw(old.ID, byUser)
		}
	case g.Detector != alert.Intel && o.Item.Indicator.Value == v.Blocked:
		// Share the blocked attacker. Alerts of the intelligence detector are excluded, because a hit on an indicator
		// is not independent evidence for it.
		o.Since = v.At
		e.addFinding(o)
	}
	return nil
}

// Confirm shares the attacker or the file of a group of alerts at a user's request, and returns its key.
func (s *Service) Confirm(ctx context.Context, id triage.ID) (string, error) {
	g, _, err := s.cfg.Triage.Group(ctx, id)
	switch {
	case errors.Is(err, triage.ErrUnknown):
		return "", fmt.Errorf("%w: %w", docstore.ErrUnknown, err)
	case err != nil:
		return "", err
	case g.State == triage.StateFalsePositive:
		return "", docstore.Invalidf("these alerts are marked as false positives")
	case g.Detector == alert.Intel:
		return "", docstore.Invalidf(
			"these alerts are hits on a known indicator, and the sites above see them as sightings")
	}
	o, err := s.outgoingFromFinding(&Finding{Group: g}, BasisAlert, s.cfg.Intel.GuardFunc())
	if err != nil {
		return "", err
	}
	if !o.Item.isLive(time.Now()) {
		return "", docstore.Invalidf("the attacker was last seen more than 30 days ago")
	}
	o.Since = time.Now().UTC()
	o.ByUser = true
	return o.Item.key(), docstore.Retry(func() error {
		e, err := s.beginEdit()
		if err == nil {
			err = e.put(indicatorKind, o)
		}
		if err != nil {
			return err
		}
		return s.commit(ctx, "indicator "+o.Item.key(), "shared", e.changes())
	})
}
