package compromise

import (
	"cmp"
	"slices"
	"time"

	"fengsui/analyze/activity"
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/evidence"
	"fengsui/internal/timeutil"
	"fengsui/node/soc/triage"
)

// Certainty is how sure it is that a host is compromised.
type Certainty string

// Certainties.
const (
	Compromised   Certainty = "compromised"
	HighlySuspect Certainty = "highly_suspect"
	Suspect       Certainty = "suspect"
)

var certainties = []Certainty{Compromised, HighlySuspect, Suspect}

// State is how far a host has been handled.
type State string

// States.
const (
	Open          State = "open"
	Contained     State = "contained"
	Cleaned       State = "cleaned"
	FalsePositive State = "false"
)

// IsClosed reports whether nothing remains to be done.
func (s State) IsClosed() bool { return s == Cleaned || s == FalsePositive }

// suspicionTTL is how long a suspicious finding counts after its last alert. It outlasts the longest public holiday. A
// finding summarises the alerts of one detection.
const suspicionTTL = 14 * 24 * time.Hour

// verdict is the conclusion about one host. Its certainty is empty if all suspicions have expired.
type verdict struct {
	certainty Certainty
	state     State
	// grounds lists the findings that support the verdict, the strongest first. It is not empty if certainty is set.
	grounds   []ground
	level     int  // the most severe alert level of the grounds; a lower number is more severe
	confirmed bool // a person has confirmed the compromise
	reopened  bool // activity has resumed after the host was cleaned
	// unverified is set if the certainty depends on senders that are neither the host nor a declared relay.
	unverified bool

	first, last time.Time
	// firstHappened and lastHappened are earlier than first and last if old logs have been read.
	firstHappened, lastHappened time.Time

	statement *HostDecision // set if the host is contained only because a person says so
	contained time.Time
	closed    time.Time
	expires   time.Time // when the first of the grounds stops counting; zero for never
}

// ground is a finding that counts toward a verdict. A finding belongs to an entry, which is the record of one of the
// host's addresses or names.
type ground struct {
	*finding
	entry *entry
	// fromCompromised is set for remote execution whose source is a compromised host.
	fromCompromised bool
	retracted       bool // all of the finding's senders have been retracted
}

// strength returns the finding's strength, raised to at least Suspicious. This matters for a finding that has no
// strength of its own and counts only because of fromCompromised.
func (g ground) strength() evidence.Strength { return g.Strength.Stronger(evidence.Suspicious) }

// compareGrounds sorts the strongest evidence first. Family.EN is set if the malware family is known.
func compareGrounds(a, b ground) int {
	return cmp.Or(
		cmp.Compare(strengthRank(a.strength()), strengthRank(b.strength())),
		compareTrueFirst(a.isGraveSuspicion(), b.isGraveSuspicion()),
		cmp.Compare(a.Threat.Kind.Rank(), b.Threat.Kind.Rank()),
		compareTrueFirst(a.Threat.Family.EN != "", b.Threat.Family.EN != ""),
		cmp.Compare(a.Level, b.Level),
		a.First.Compare(b.First),
		cmp.Compare(a.Key, b.Key),
	)
}

func compareTrueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// evaluate computes a host's verdict. It reads the verdicts of other hosts only to see whether they are compromised,
// which never depends on a third host.
func (ix *index) evaluate(h *host, now time.Time) verdict {
	var current, cleaned, dismissed []ground
	var v verdict
	wasConfirmed := false // the compromise had been confirmed when the host was marked as cleaned
	v.confirmed = slices.ContainsFunc(h.entries, func(e *entry) bool { return ix.decisionsOn(e.id).confirmedBy != "" })
	for _, e := range h.entries {
		d := ix.decisionsOn(e.id)
		wasConfirmed = wasConfirmed || d.wasConfirmed
		for i := range e.record().Findings {
			g, isFalse := ix.weigh(e, &e.record().Findings[i], v.confirmed)
			switch {
			case g.Strength == evidence.None && !g.fromCompromised: // no sign of compromise, so ignore it
			case isFalse:
				dismissed = append(dismissed, g)
			case !g.Last.After(d.cleanedUpTo), g.mayLookBack() && !g.lastHappened().After(d.cleanedUpTo):
				cleaned = append(cleaned, g)
			default:
				current = append(current, g)
			}
		}
	}
	current = slices.DeleteFunc(current, func(g ground) bool { return g.isBrokenChain(dismissed) })
	current = ix.dropEchoes(current, dismissed, cleaned)
	cleaned = ix.dropEchoes(cleaned, dismissed, nil)
	dismissed = ix.dropEchoes(dismissed, nil, nil)
	v.contained, v.statement = ix.findContainment(h, current)
	// Findings do not expire while the host is confirmed, is contained or has conclusive evidence against it.
	isKept := v.confirmed || !v.contained.IsZero() || slices.ContainsFunc(current, isConclusive)
	if !isKept {
		current = slices.DeleteFunc(current, func(g ground) bool { return now.Sub(g.Last) >= suspicionTTL })
		for _, g := range current {
			v.expires = timeutil.Earlier(v.expires, g.Last.Add(suspicionTTL))
		}
	}
	switch {
	case len(current) > 0 && !v.contained.IsZero():
		v.state, v.grounds = Contained, current
	case len(current) > 0:
		v.state, v.grounds = Open, current
	case len(cleaned) > 0:
		v.state, v.grounds = Cleaned, cleaned
		v.confirmed = wasConfirmed
	case len(dismissed) > 0:
		v.state, v.grounds = FalsePositive, dismissed
		v.confirmed = false
	default:
		return verdict{}
	}
	slices.SortFunc(v.grounds, compareGrounds)
	v.certainty = certaintyOf(v.grounds, v.confirmed)
	ix.weighSenders(h, &v)
	ix.setTimes(&v)
	return v
}

// weigh returns a finding of the entry e as a ground, without what its retracted senders have added. isFalse reports
// whether users have dismissed the finding. A retraction does not apply to a host that a person has confirmed.
func (ix *index) weigh(e *entry, f *finding, isConfirmed bool) (g ground, isFalse bool) {
	remaining := f
	if !isConfirmed {
		remaining = ix.withoutRetracted(e, f)
	}
	g = ground{finding: cmp.Or(remaining, f), entry: e, retracted: remaining == nil}
	g.fromCompromised = g.isRemoteExecution() && ix.wasCompromised(g.PeerID, g.First)
	hasFalseGroups := ix.areAllFalse(f.Groups, "" /* sender */)
	return g, g.retracted || hasFalseGroups || slices.Contains(ix.decisionsOn(e.id).falseFindings, f.Key)
}

func (g ground) isLead() bool { return g.Source == sourceLead }

// mayLookBack reports whether a ground may come from a search of the past, and so counts with the time of what it has
// found. Any other log may claim an old time because its host's clock is wrong, which must not hide a new intrusion.
func (g ground) mayLookBack() bool {
	return g.isLead() || g.Source == sourceCheck || g.Source == sourceIntel
}

// isSharedFact reports whether a ground is a lead that rests on another host's fact.
func (g ground) isSharedFact() bool { return g.isLead() && !g.AsAttacker && !g.IsSighting }

// restsOnChecks reports whether all grounds come from checked files, which do not show the present.
func (v *verdict) restsOnChecks() bool {
	return !slices.ContainsFunc(v.grounds, func(g ground) bool { return g.Source != sourceCheck })
}

func isConclusive(g ground) bool { return g.Strength == evidence.Conclusive }

// certaintyOf derives the certainty from the grounds. Evidence that is not conclusive weighs more if it spans several
// attack stages or detection sources. Each detection counts once, however often it has fired.
func certaintyOf(grounds []ground, confirmed bool) Certainty {
	if confirmed || slices.ContainsFunc(grounds, isConclusive) {
		return Compromised
	}
	stages, sources := countStagesAndSources(grounds)
	sufficesAlone := func(g ground) bool { return g.fromCompromised || g.IsGrave }
	if stages > 1 || sources > 1 || slices.ContainsFunc(grounds, sufficesAlone) {
		return HighlySuspect
	}
	return Suspect
}

func countStagesAndSources(grounds []ground) (stageCount, sourceCount int) {
	var stages, sources []string
	hasIndicator := slices.ContainsFunc(grounds, func(g ground) bool { return g.Source == sourceIntel })
	for i, g := range grounds {
		// A detection may have a finding in several records of a host.
		if slices.ContainsFunc(grounds[:i], func(other ground) bool { return other.Key == g.Key }) {
			continue
		}
		// Once a shared fact is issued as an indicator, the lead and the indicator's alert rest on the same event.
		if hasIndicator && g.isSharedFact() {
			continue
		}
		// A correlation may have counted the same steps as a sum.
		if g.IsSum && slices.ContainsFunc(grounds, func(other ground) bool { return !other.IsSum && haveCommon(other.Chains, g.Chains) }) {
			continue
		}
		stages = appendNew(stages, string(g.Stage))
		switch {
		case g.Source == sourceCheck: // a check may have read the same logs as the site
		case g.IsSighting: // the site's own sensor may have seen the same packets
			sources = appendNew(sources, sourceTraffic)
		default:
			sources = appendNew(sources, g.Source)
		}
	}
	return len(stages), len(sources)
}

// appendNew appends an item unless it is the zero value or already in the list.
func appendNew[T comparable](list []T, item T) []T {
	var zero T
	if item == zero || slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// setTimes fills in the level and the times of a verdict whose state and grounds are set.
func (ix *index) setTimes(v *verdict) {
	v.level = int(alert.Low)
	for _, g := range v.grounds {
		d := ix.decisionsOn(g.entry.id)
		first := g.First
		if !v.state.IsClosed() && !d.cleanedUpTo.IsZero() {
			v.reopened = v.reopened || isConclusive(g)
			first = g.firstAfter(d.cleanedUpTo)
		}
		v.level = min(v.level, g.Level)
		v.first = timeutil.Earlier(v.first, first)
		v.last = timeutil.Later(v.last, g.Last)
		v.firstHappened = timeutil.Earlier(v.firstHappened, cmp.Or(g.FirstLogged, first))
		v.lastHappened = timeutil.Later(v.lastHappened, g.lastHappened())
		if v.state == Cleaned {
			v.contained = timeutil.Later(v.contained, d.containedAt)
		}
		if v.state.IsClosed() {
			v.closed = timeutil.Later(v.closed, cmp.Or(d.closedAt, g.Last))
		}
	}
}

// firstAfter returns the time of the earliest known alert after t.
func (f *finding) firstAfter(t time.Time) time.Time {
	first := f.Last
	for _, g := range f.Groups {
		for _, at := range []time.Time{g.First, g.Last} {
			if at.After(t) {
				first = timeutil.Earlier(first, at)
			}
		}
	}
	return first
}

// areAllFalse reports whether all the alert groups are marked as false positives. A mark that a retraction has made
// counts only for its own sender, because a true alert may join such a group later.
func (ix *index) areAllFalse(groups []groupSpan, sender string) bool {
	return !slices.ContainsFunc(groups, func(g groupSpan) bool {
		id := g.ID
		if ix.falseGroups[g.Original] {
			id = g.Original
		}
		limitedTo := ix.markedSenders[id]
		return !ix.falseGroups[id] || limitedTo != "" && limitedTo != sender
	})
}

// wasCompromised reports whether a host is known to be compromised, and had not been cleaned by the given time.
func (ix *index) wasCompromised(id ID, at time.Time) bool {
	e := ix.entries[id]
	if e == nil {
		return false
	}
	v := &e.host.verdict
	return v.certainty == Compromised && (!v.state.IsClosed() || v.state == Cleaned && at.Before(v.closed))
}

// isGraveSuccess reports whether a group shows a severe attack that has worked. That alone makes both its victim and
// the host that did it highly suspect.
func isGraveSuccess(g *triage.Group) bool {
	switch {
	case g.LowConfidence, g.Outcome == alert.OutcomeFailed, g.Proof.Victim == evidence.None:
		return false
	case g.Proof.Victim == evidence.Conclusive:
		return true
	case g.Detector == sourceCheck: // the level carries the certainty of the check
		return g.Level <= int(alert.High)
	case g.Level != int(alert.Critical):
		return false
	case g.Detector == alert.Sigma:
		return isLoggedAct(g)
	}
	// For another device, success may mean no more than the HTTP status 200.
	return g.Outcome == alert.OutcomeSucceeded && g.Detector != alert.Device && g.Detector != sourcePlatform
}

// isLoggedAct reports whether a built-in log rule has seen an act take place, with nothing that weakens its proof. A
// script may not have run, and other rules also match administrators.
func isLoggedAct(g *triage.Group) bool {
	detection, isBuiltIn := catalog.Find(g.Rule)
	if !isBuiltIn || detection.Title.EN != g.Msg || detection.Proves.Kind != g.Proof.Kind {
		return false
	}
	execution := activity.Execution(g.Context.ExecutionOrNone())
	return execution != activity.Scripted && execution != activity.Loaded
}

// isEvidenceAgainstAttacker reports whether a group counts against its attacker, if that is a host of the site.
// isSessionSource says that the attacker is only the address from which a logon session was opened.
func isEvidenceAgainstAttacker(g *triage.Group, isSessionSource bool) bool {
	switch {
	case g.Proof.Attacker != evidence.None:
		return true
	case !isGraveSuccess(g):
		return false
	// In a network logon, the source itself makes each request. Other sessions may run anybody's program.
	case isSessionSource:
		return g.Context.SessionKind == "network" && len(g.Context.Lineage) == 0
	}
	// Malware also uses honest servers, such as the site's mail server.
	return g.Called != triage.CalledService
}

func (f *finding) isGraveSuspicion() bool { return f.IsGrave && f.Strength != evidence.Conclusive }
