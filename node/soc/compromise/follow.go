package compromise

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/evidence"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api/alertview"
	"fengsui/node/infra/background"
	"fengsui/node/site/siteranges"
	"fengsui/node/soc/compromise/stepsum"
	"fengsui/node/soc/compromise/trace"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/lwwstore/observation"
)

const (
	// Passes over new alerts are passInterval apart unless many are waiting, and at most idleInterval.
	passInterval = 200 * time.Millisecond
	idleInterval = 3 * time.Second
	// After a pass with at least stormAlerts, the next waits for stormInterval. In a storm of alerts, each pass rewrites
	// the same records, and detection needs the time.
	stormAlerts   = 32
	stormInterval = time.Second
	// lookBack is how far back a site reads its alerts if it has no stored checkpoint, as after an upgrade.
	lookBack = 7 * 24 * time.Hour
	// progressMargin covers differences between the clocks of a site's nodes, which stamp the alerts.
	progressMargin = 10 * time.Minute
	// progressAlerts is how many alerts are read between two checkpoints. Reading them again is harmless.
	progressAlerts = 10_000
	// progressKey is the key of the checkpoint, which is the time up to which all alerts have been processed.
	progressKey = "read-until"
	// recheckInterval is how long the alerts of a site below are skipped once that site is known to keep its own
	// records.
	recheckInterval = time.Minute
	// maxAlertsPerUpdate keeps an update short, because queries and a node that is stopping wait for its end.
	maxAlertsPerUpdate = 250
	// maxGroupsPerPass limits a pass to about 10 MB and a second. The next pass reads on.
	maxGroupsPerPass = 5000
	// maxBatchSize limits the records in one write, which holds the store's lock.
	maxBatchSize = 2000
	// maxHeldExecutions limits the remote executions that are held in case their source turns out to be compromised.
	maxHeldExecutions = 10_000
	// retention is how long a finding is kept for a closed host, which an analyst has marked as cleaned or as a false
	// positive. It is shorter than decisionRetention, after which earlier releases forget that decision.
	retention         = 366 * 24 * time.Hour
	decisionRetention = 400 * 24 * time.Hour
	pruneInterval     = time.Hour
)

// Run turns alerts into records while this node is the leader, until ctx ends. A record holds the findings about one
// address or name of a host. A finding summarises the alerts of one detection that indicate a compromise.
// The other jobs run alongside.
func (svc *Service) Run(ctx context.Context, others ...background.Job) error {
	var f *follower
	followAlerts := func(ctx context.Context) error {
		if f == nil {
			f = svc.newFollower()
		}
		if err := f.pass(ctx); err != nil {
			f = nil // the next follower reads the same alerts again
			return err
		}
		pause := passInterval
		if f.alertsInPass >= stormAlerts {
			pause = stormInterval
		}
		f.feed.Gather(ctx, pause)
		return nil
	}
	jobs := append(slices.Clone(others),
		background.Job{
			Name:  "update compromised hosts",
			Pass:  background.Every(idleInterval, followAlerts),
			Begin: func(context.Context) { f = nil },
			Watch: []background.Watch{svc.cfg.WatchLedger},
		},
		background.Job{
			Name:      "load the timelines of hosts",
			Pass:      background.Every(idleInterval, svc.loadStories),
			EveryNode: true,
			Delay:     idleInterval,
		},
		svc.newTraceJob(),
		svc.newAdoptionJob(),
		svc.newReleaseJob(),
	)
	svc.cfg.Jobs.Run(ctx, jobs...)
	return nil
}

// loadStories makes the triage service load new alerts, so that a host's timeline in the console need not wait for
// them. A site without records skips this, to save memory.
func (svc *Service) loadStories(ctx context.Context) error {
	if !svc.index.hasRecords.Load() {
		return nil
	}
	return svc.cfg.Triage.CatchUp(ctx)
}

// follower follows the feed of alerts during one term as leader. It is not a follower in the sense of Raft.
type follower struct {
	*Service
	feed  AlertFeed
	since time.Time
	// alertsRead counts the alerts since the last checkpoint.
	alertsRead   int
	alertsInPass int // read in the latest pass
	readNewestAt time.Time
	// keepsRecords holds, for the sites below that keep their own records, when an alert last showed that.
	keepsRecords map[identity.Site]time.Time
	// heldExecutions are remote executions that prove nothing as long as their source is not compromised.
	heldExecutions map[triage.ID]heldExecution
	// heldSteps holds, by chain, the alerts that prove nothing unless the chain turns out to be an intruder's.
	heldSteps *heldSteps
	rollouts  Rollouts
	sums      stepsum.Table
	// hasEarlierSteps is set until sums has got the steps from before the checkpoint.
	hasEarlierSteps bool

	hostsVersion uint64
	prunedAt     time.Time
	announcer    announcer
	// floods holds the senders about whose new hosts an alert has been raised.
	floods map[senderDay]bool

	confirmedCrossings uint64          // at the last call of correctAttackers
	ranges             *siteranges.Map // likewise
	disclaimed         map[disclaimedVictim]bool
}

type heldExecution struct {
	group      *triage.Group
	source     ID
	sourceHost hostKey
}

func (svc *Service) newFollower() *follower {
	f := &follower{
		Service:        svc,
		since:          svc.cfg.Clock.Now().Add(-lookBack),
		keepsRecords:   map[identity.Site]time.Time{},
		heldExecutions: map[triage.ID]heldExecution{},
		heldSteps:      newHeldSteps(),
		prunedAt:       time.Now(),
		announcer:      announcer{notifier: svc.cfg.Notifier, sent: map[string]bool{}},
	}
	// Without a readable checkpoint, the whole of lookBack is read.
	if readUntil, ok, _ := svc.cfg.Storage.Progress.Get(svc.cfg.Site, progressKey); ok {
		f.since = timeutil.Later(f.since, readUntil.Add(-progressMargin))
		f.hasEarlierSteps = true
	}
	// The feed skips the alerts of the sites for which the function returns true.
	f.feed = svc.cfg.NewFeed(func(site identity.Site) bool {
		return time.Since(f.keepsRecords[site]).Abs() < recheckInterval
	})
	return f
}

// pass reads the new alerts, and writes the records that have changed.
func (f *follower) pass(ctx context.Context) error {
	// If the clock has been set back, new alerts get times before f.since and would be skipped.
	if now := time.Now(); now.Before(f.since) {
		f.since = now.Add(-progressMargin)
	}
	if err := f.followDisclaimers(ctx); err != nil {
		return err
	}
	if f.feed.CountUnread() >= minBacklog {
		if err := f.addNewestEvidence(ctx); err != nil {
			return err
		}
	}
	readBefore := f.alertsRead
	groups, readUntil, err := f.readEvidence(ctx)
	if err != nil {
		return err
	}
	f.alertsInPass = f.alertsRead - readBefore
	if len(groups) > 0 {
		_ = f.cfg.FlushHosts() // the claims are applied even if they cannot be stored
	}
	f.readNewestAt = time.Now()
	for chunk := range slices.Chunk(groups, maxAlertsPerUpdate) {
		if time.Since(f.readNewestAt) >= stormInterval {
			if err := f.addNewestEvidence(ctx); err != nil {
				return err
			}
		}
		// Recalling waits until all alert groups are loaded, so the newest evidence goes without it.
		if f.hasEarlierSteps && slices.ContainsFunc(chunk, stepsum.IsStep) {
			if err := f.recallSteps(ctx); err != nil {
				return err
			}
		}
		if err := f.addEvidence(ctx, chunk); err != nil {
			return err
		}
	}
	if err := f.correctAttackers(ctx, groups); err != nil {
		return err
	}
	if f.readRanges().HasRanges() && f.cfg.Storage.Derived.Len() > 0 {
		if err := f.update(ctx, (*batch).dropStandIns); err != nil {
			return err
		}
	}
	// This is a further update, because the others may have made a source compromised.
	if err := f.update(ctx, func(b *batch) { b.addHeldExecutions() }); err != nil {
		return err
	}
	// When the table of hosts has changed, assign the records to their hosts again. A site without records of its own
	// need not load that table.
	if f.cfg.Storage.Reported.Len() > 0 && f.cfg.Hosts.Version() != f.hostsVersion {
		f.hostsVersion = f.cfg.Hosts.Version()
		if err := f.update(ctx, (*batch).rejoin); err != nil {
			return err
		}
	}
	if time.Since(f.prunedAt).Abs() >= pruneInterval {
		f.prunedAt = time.Now()
		if err := f.update(ctx, (*batch).prune); err != nil {
			return err
		}
	}
	if f.alertsRead < progressAlerts {
		return nil
	}
	f.alertsRead = 0
	return f.cfg.Storage.Progress.Put(progressKey, readUntil)
}

// addEvidence stores the findings of groups, and the chains that they complete.
func (f *follower) addEvidence(ctx context.Context, groups []*triage.Group) error {
	var linked []ID
	if err := f.update(ctx, func(b *batch) { linked = b.addGroups(groups) }); err != nil {
		return err
	}
	// Chains are found among the grounds of a verdict, so they need the stored findings.
	if err := f.update(ctx, func(b *batch) { b.addHeldSteps(linked) }); err != nil {
		return err
	}
	return f.update(ctx, func(b *batch) { b.addChains(linked) })
}

// readEvidence returns the new alerts that indicate a compromise and that this site must record, with repeats merged.
// An alert's Proof names the kind of threat, and the strength of the evidence against the victim and the attacker.
func (f *follower) readEvidence(ctx context.Context) (groups []*triage.Group, readUntil time.Time, err error) {
	collected := newEvidenceList()
	readCtx, stopReading := context.WithCancel(ctx)
	defer stopReading()
	missed, err := f.feed.ReadNew(readCtx, f.since, func(g *triage.Group) {
		f.alertsRead++
		readUntil = timeutil.Later(readUntil, g.Received)
		if f.noteOwnRecords(g) {
			return
		}
		f.noteFloodAlert(g)
		collected.add(g)
		if len(collected.groups) >= maxGroupsPerPass {
			stopReading()
		}
	})
	if errors.Is(err, context.Canceled) && len(collected.groups) >= maxGroupsPerPass {
		err = ctx.Err()
	}
	if !missed.IsZero() {
		f.cfg.Logger.Warn("some alerts were not examined for compromised hosts: they were gone, or too many were waiting",
			"until", missed)
	}
	return collected.groups, readUntil, err
}

// NeedsGroup reports whether an alert may be evidence, a step of a chain, or the alert about a sender's flood.
func NeedsGroup(a *alertview.Alert) bool {
	isLinked := len(a.Metadata[alert.LabelChain]) > 0 || len(a.Metadata[alert.LabelFiles]) > 0
	return a.Proof.Kind != "" || isLinked || a.Detector == alert.Collection
}

// noteOwnRecords reports whether a group comes from a site below that kept its own records when it raised the
// alert. For any other, such as a third-party platform, this site derives the records.
func (f *follower) noteOwnRecords(g *triage.Group) bool {
	keepsRecords := g.Origin != f.cfg.Site && !g.ProofInferred
	if keepsRecords {
		f.keepsRecords[g.Origin] = time.Now()
	}
	return keepsRecords
}

// evidenceList collects the groups that may be evidence, and merges repeats.
type evidenceList struct {
	groups   []*triage.Group
	repeats  map[repeatKey]*triage.Group
	triggers map[repeatKey][]trace.Trigger
}

type repeatKey struct {
	id    triage.ID
	host  string // hosts that all call themselves "localhost" share their groups
	proof evidence.Proof

	isGrave                                 bool
	sender, input, trust, execution, domain string
	files                                   string // of a step, which adds up with the others of its file
	// An address may belong to another host in another VLAN, or a minute later.
	vlan   uint16
	minute time.Time
}

func newEvidenceList() *evidenceList {
	return &evidenceList{repeats: map[repeatKey]*triage.Group{}, triggers: map[repeatKey][]trace.Trigger{}}
}

func (l *evidenceList) add(g *triage.Group) {
	if g.Proof.Kind == "" && !mayBeStep(g) && !stepsum.IsStep(g) {
		return
	}
	g.ID = g.ComputeID()
	key := repeatKey{
		g.ID, g.Host, g.Proof, isGraveSuccess(g), g.Sender, g.Input, g.SenderTrust, g.Context.ExecutionOrNone(),
		g.HostDomain, "", g.VLAN,
		time.Time{},
	}
	if stepsum.IsStep(g) {
		key.files = strings.Join(g.Context.Files, " ")
	}
	if g.Host == "" {
		key.minute = happenedAt(g).UTC().Truncate(time.Minute)
	}
	// The first few processes and pages stay apart, because each leads to its own facts.
	known := l.triggers[key]
	if len(known) < trace.MaxTriggers {
		l.triggers[key] = trace.MergeTriggers(known, []trace.Trigger{trace.NewTrigger(g, false /* asAttacker */)})
	}
	if first := l.repeats[key]; first != nil && len(l.triggers[key]) == len(known) {
		first.First = timeutil.Earlier(first.First, g.First)
		first.Last = timeutil.Later(first.Last, g.Last)
		first.Received = timeutil.Later(first.Received, g.Received)
		first.Context = MergeRepeat(first.Context, g.Context)
		return
	}
	l.repeats[key] = g
	l.groups = append(l.groups, g)
}

// MergeRepeat merges the contexts of two alerts. The result keeps the process of the first, whose time the group keeps.
func MergeRepeat(first, repeat *triage.LogContext) *triage.LogContext {
	if first == nil || len(first.Lineage) == 0 {
		return first.Merge(repeat)
	}
	merged := *first.Merge(repeat)
	merged.Lineage = first.Lineage
	return &merged
}

// batch collects changes to records while the index is locked.
type batch struct {
	*follower
	ix      *index
	changes map[ID]*record // nil for a record to delete
	added   int            // records that are new
	stored  map[*observation.Collection[*record]]int64

	listed   map[senderDay]int        // see countListed
	reported map[siteAddress][]*entry // see listReported
	alerts   []*alert.Alert           // to be raised once the index is unlocked
}

// update lets edit change records, stores them, and notifies the duty officer of the consequences.
func (f *follower) update(ctx context.Context, edit func(*batch)) error {
	changed, err := f.write(ctx, edit)
	if len(changed) > 0 {
		f.announce(ctx, changed)
	}
	return err
}

// write lets edit change records, stores them, and returns their IDs.
func (f *follower) write(ctx context.Context, edit func(*batch)) ([]ID, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	f.writing.Lock()
	defer f.writing.Unlock()
	b := &batch{follower: f, changes: map[ID]*record{}}
	err := f.read(func(ix *index) { b.ix = ix; edit(b) })
	for _, a := range b.alerts {
		f.cfg.Raise(a)
	}
	if err != nil || len(b.changes) == 0 {
		return nil, err
	}
	changed := slices.Collect(maps.Keys(b.changes))
	for ids := range slices.Chunk(changed, maxBatchSize) {
		reported := map[string]*record{}
		derived := map[string]*record{}
		for _, id := range ids {
			if site, key := id.split(); site == f.cfg.Site {
				reported[key] = b.changes[id]
			} else {
				derived[string(id)] = b.changes[id]
			}
		}
		if err := errors.Join(f.store(f.cfg.Storage.Reported, reported), f.store(f.cfg.Storage.Derived, derived)); err != nil {
			return nil, err
		}
	}
	return changed, nil
}

func (f *follower) store(to *observation.Collection[*record], records map[string]*record) error {
	if len(records) == 0 {
		return nil
	}
	var deleted []string
	for key, r := range records {
		if r == nil {
			deleted = append(deleted, key)
			delete(records, key)
		}
	}
	err := errors.Join(to.Delete(deleted...), to.PutAll(records))
	// A full store counts the records that it refuses, and its health check warns about them. No error is returned,
	// because reading the alerts again would not help.
	if errors.Is(err, observation.ErrFull) {
		f.refused.Add(1)
		return nil
	}
	return err
}

// writable returns the version of a record that this site may change, or nil if there is none.
func (b *batch) writable(id ID) *record {
	if r, ok := b.changes[id]; ok {
		return r
	}
	e := b.ix.entries[id]
	if e == nil {
		return nil
	}
	if e.host.site == b.cfg.Site {
		return e.reported
	}
	return e.derived
}

// addGroups adds the findings of alert groups. It returns the records whose new findings belong to a chain.
func (b *batch) addGroups(groups []*triage.Group) (linked []ID) {
	isLinked := map[ID]bool{}
	for _, original := range groups {
		g := withSessionSource(original)
		b.addStandIn(g)
		victim, hasVictim := b.victimOf(g)
		hasVictim = hasVictim && !b.isDisclaimed(g)
		attacker, hasAttacker := b.attackerOf(g)
		var victimID, attackerID ID
		if hasVictim {
			victimID = b.findRecord(g, victim)
		}
		if hasAttacker {
			attackerID = b.findRecord(g, attacker)
		}
		if hasAttacker && isEvidenceAgainstAttacker(g, g != original) {
			b.addFinding(g, attacker, newFinding(g, true /* asAttacker */, victimID))
		}
		switch {
		case hasVictim && b.noteRollout(g, victimID): // it is no evidence by itself
		case hasVictim && g.Proof.Victim != evidence.None:
			b.addFinding(g, victim, newFinding(g, false /* asAttacker */, attackerID))
		case hasVictim && hasAttacker && g.Proof.Kind == evidence.RemoteExecution:
			b.holdExecution(g, attackerID)
		}
		if hasVictim && stepsum.IsStep(g) {
			b.addSums(g, victim, victimID)
		}
		if hasVictim && mayBeStep(g) {
			b.holdStep(g)
			isLinked[victimID] = true
		}
		if !hasVictim || g.Proof.Victim == evidence.None || g.Context == nil {
			continue
		}
		isLinked[victimID] = true
		if hasAttacker && g != original && g.Proof.Kind != evidence.RemoteExecution {
			b.holdExecution(asRemoteSession(g), attackerID)
		}
	}
	return slices.Sorted(maps.Keys(isLinked))
}

func (b *batch) holdExecution(g *triage.Group, source ID) {
	if len(b.heldExecutions) >= maxHeldExecutions {
		// Drop the older half.
		held := slices.SortedFunc(maps.Values(b.heldExecutions), func(x, y heldExecution) int {
			return x.group.Last.Compare(y.group.Last)
		})
		for _, h := range held[:len(held)/2] {
			delete(b.heldExecutions, h.group.ID)
		}
	}
	attacker, _ := b.attackerOf(g)
	key := b.identify(g.Origin, attacker)
	b.heldExecutions[g.ID] = heldExecution{group: g, source: source, sourceHost: hostKey{site: g.Origin, key: key}}
}

func (b *batch) addHeldExecutions() {
	// The order decides which group a finding shows, so it must be the same in every run.
	for _, id := range slices.Sorted(maps.Keys(b.heldExecutions)) {
		held := b.heldExecutions[id]
		g := held.group
		if source := b.findSource(held); b.ix.wasCompromised(source, g.First) {
			victim, _ := b.victimOf(g)
			b.addFinding(g, victim, newFinding(g, false /* asAttacker */, source))
			delete(b.heldExecutions, id)
		}
	}
}

// findSource returns a record of the host that an execution came from. Logs may have named that host, and not its
// address.
func (b *batch) findSource(held heldExecution) ID {
	if h := b.ix.hosts[held.sourceHost]; h != nil && len(h.entries) > 0 && b.ix.entries[held.source] == nil {
		return h.id()
	}
	return held.source
}

func (b *batch) addFinding(g *triage.Group, p party, f finding) {
	id := b.findRecord(g, p)
	if g.Sender != "" {
		f.Senders = []contribution{b.contributionOf(g, p, &f)}
	}
	r := b.writable(id)
	if r == nil {
		r = &record{Subject: p.subject, BehindRelay: p.behindRelay, Name: p.subject.Name}
		if !b.hasSpace(g.Origin, f.Strength) || !b.chargeSender(g, &f, r) {
			b.refused.Add(1)
			return
		}
		b.added++
		if p.subject.Address.IsValid() && arePlausible(happenedAt(g).UTC()) {
			r.SeenAt = happenedAt(g).UTC()
		}
	}
	// A finding whose time advances by less than resolution is not written again. After an analyst has cleaned or
	// contained the host, however, the first new activity must be written at once.
	resolution := activityResolution
	if b.ix.decisions[id] != nil && !b.isActiveSinceDecision(id, r) {
		resolution = 0
	}
	updated := r.withFinding(f, resolution)
	if updated == nil {
		if vlan := ownVLANOf(g); vlan == 0 || slices.Contains(r.VLANs, vlan) || len(r.VLANs) == maxVLANs {
			return
		}
		unchanged := *r
		updated = &unchanged
	}
	updated.noteReference(g)
	if f.AsAttacker {
		updated.Asset = truncate(cmp.Or(g.AttackerAsset, r.Asset))
	} else {
		updated.Asset = truncate(cmp.Or(g.VictimAsset, r.Asset))
		updated.Role = r.Role.Graver(roleOfVictim(g))
	}
	b.setIdentity(g.Origin, updated)
	b.changes[id] = updated
}

// isActiveSinceDecision reports whether every finding of a record already shows activity after the last decision.
func (b *batch) isActiveSinceDecision(id ID, r *record) bool {
	d := b.ix.decisions[id]
	decidedAt := timeutil.Later(d.cleanedUpTo, d.containedAt)
	return !slices.ContainsFunc(r.Findings, func(f finding) bool { return !f.Last.After(decidedAt) })
}

// hasSpace reports whether another record may be added. Mere suspicions have a lower limit, so that a flood of them
// cannot hide a compromised host.
func (b *batch) hasSpace(site identity.Site, strength evidence.Strength) bool {
	if b.cfg.Storage.Reported == nil { // the batch is from Assess, which stores nothing
		return true
	}
	collection := b.cfg.Storage.Derived
	if site == b.cfg.Site {
		collection = b.cfg.Storage.Reported
	}
	stored := b.countStored(collection)
	if strength == evidence.Conclusive {
		return int(stored)+b.added < maxRecords
	}
	return int(stored)+b.added < maxSuspectRecords
}

// countStored reads the size of a collection once for each batch, because that takes a transaction.
func (b *batch) countStored(collection *observation.Collection[*record]) int64 {
	if b.stored == nil {
		b.stored = map[*observation.Collection[*record]]int64{}
	}
	if _, isKnown := b.stored[collection]; !isKnown {
		b.stored[collection] = collection.Len()
	}
	return b.stored[collection]
}

// rejoin updates the host keys and addresses of this site's records. Records with the same key belong to one host.
func (b *batch) rejoin() {
	for id, e := range b.ix.entries {
		if e.host.site != b.cfg.Site || e.reported == nil {
			continue
		}
		updated := *e.reported
		b.setIdentity(b.cfg.Site, &updated)
		old := e.reported
		if updated.HostKey != old.HostKey || updated.Address != old.Address || updated.Name != old.Name ||
			updated.Ambiguity != old.Ambiguity {
			b.changes[id] = &updated
		}
	}
}

// prune deletes the findings that no longer count and are past their retention.
func (b *batch) prune() {
	for id, e := range b.ix.entries {
		r := b.writable(id)
		if r == nil {
			continue
		}
		v := &e.host.verdict
		keepFor := retention
		if v.certainty == "" { // all suspicions about the host have expired
			keepFor = suspicionTTL
		}
		updated := *r
		updated.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f finding) bool {
			// The grounds are the findings on which the host's verdict rests.
			counts := !v.state.IsClosed() && slices.ContainsFunc(v.grounds, func(g ground) bool { return g.Key == f.Key })
			return !counts && b.cfg.Clock.Age(f.Last) > keepFor
		})
		switch len(updated.Findings) {
		case 0:
			b.changes[id] = nil
		case len(r.Findings): // nothing was deleted
		default:
			b.changes[id] = &updated
		}
	}
}

const (
	// minBacklog is the number of unread alerts from which a pass begins with the newest.
	minBacklog = 5000
	// maxNewestGroups is how many of the newest alerts go first at a time, both of the urgent ones and of the others.
	maxNewestGroups = 250
)

// addNewestEvidence lets the newest evidence overtake a backlog, such as the alerts that a new leader reads again. It
// all comes once more in its turn, which changes nothing.
func (f *follower) addNewestEvidence(ctx context.Context) error {
	var urgent, others []*triage.Group
	err := f.feed.ReadNewest(ctx, f.since, func(g *triage.Group) {
		switch {
		case f.noteOwnRecords(g):
		case isUrgent(g):
			urgent = keepNewest(append(urgent, g), 2*maxNewestGroups)
		default:
			others = keepNewest(append(others, g), 2*maxNewestGroups)
		}
	})
	if err != nil {
		return err
	}
	collected := newEvidenceList()
	for _, g := range slices.Concat(keepNewest(urgent, maxNewestGroups), keepNewest(others, maxNewestGroups)) {
		collected.add(g)
	}
	if len(collected.groups) > 0 {
		_ = f.cfg.FlushHosts() // the claims are applied even if they cannot be stored
		err = f.addEvidence(ctx, collected.groups)
	}
	f.readNewestAt = time.Now()
	return err
}

// keepNewest cuts a list to its last maxNewestGroups if it has more than limit.
func keepNewest(groups []*triage.Group, limit int) []*triage.Group {
	if len(groups) <= limit {
		return groups
	}
	return slices.Delete(groups, 0, len(groups)-maxNewestGroups)
}

// isUrgent reports whether a group proves a compromise by itself, or may do so with the other steps of its chain.
func isUrgent(g *triage.Group) bool {
	return g.ProvesCompromise() || g.Proof.Victim == evidence.Conclusive || g.Context != nil && len(g.Context.Chains) > 0
}
