package compromise

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/compromise/fact"
	"fengsui/node/soc/triage"
)

// entry is a record in the index. A record holds the findings (evidence of compromise) about one address or host name.
type entry struct {
	id ID
	// reported is the record as its own site wrote it. derived is the substitute that this site builds from the alerts
	// of a site below whose software is too old to keep records. At least one of the two is set. Both are set for a
	// while after that site has been upgraded.
	reported, derived *record
	// merged is the result of addStandIns.
	merged *record
	host   *host
}

func (e *entry) record() *record { return cmp.Or(e.merged, e.reported, e.derived) }

// addStandIns returns the reported record with the sightings that its site has yet to report, or nil if there are none.
func (e *entry) addStandIns() *record {
	if e.reported == nil || e.derived == nil || !e.derived.hasSighting() {
		return nil
	}
	merged := *e.reported
	standIns := slices.DeleteFunc(slices.Clone(e.derived.Findings), func(f finding) bool { return !f.IsSighting })
	merged.Findings = slices.Concat(merged.Findings, standIns)
	return &merged
}

// host groups the records that describe one machine, and so have the same host key. Its verdict states whether the
// machine is compromised.
type host struct {
	hostKey
	entries []*entry // the one with the earliest finding first
	verdict verdict
	// cachedFacts is filled by ListHostFacts, and is valid until the verdict is computed again.
	cachedFacts []fact.Fact
}

type hostKey struct {
	site identity.Site
	key  string
}

func (h *host) id() ID { return h.entries[0].id }

// change identifies a stored record that has changed.
type change struct {
	id      ID
	derived bool
}

// index holds all records and verdicts in memory. It applies changes when it is next read.
type index struct {
	log    actlog.Log // the replicated log of users' actions (acts), which include their decisions about records
	alerts Triage
	// listIsolations is nil in a check of files.
	listIsolations func() (map[blockstate.Key]*blockstate.Effect, error)

	// The store calls noteChange while holding its own lock, so noteChange queues changes in pending without taking mu.
	pendingMu  sync.Mutex
	pending    map[change]*record // nil for a deleted record
	invalid    atomic.Uint64      // counts the records that were dropped as invalid
	hasRecords atomic.Bool
	changed    chan struct{} // closed at the next change; nil while nobody watches

	mu          sync.Mutex
	entries     map[ID]*entry
	hosts       map[hostKey]*host
	decisions   map[ID]*decisions
	isolations  map[blockstate.Key]*blockstate.Effect
	falseGroups map[triage.ID]bool // alert groups that are marked as false positives
	// pastDecisions overrides decisions in an index that rewind has made.
	pastDecisions map[ID]*decisions
	// markedSenders holds, for the falseGroups that a retraction has marked, the sender to which the mark is limited.
	markedSenders map[triage.ID]string
	// hasRetractions is set once decisions holds one about a sender.
	hasRetractions bool
	// dependents are the hosts with findings of remote execution, whose verdicts depend on those of other hosts.
	dependents map[*host]bool
	stale      map[*host]bool // hosts whose verdicts must be computed again
	// These are the positions in the log of acts up to which decisions and falseGroups are current.
	decisionPosition, triagePosition uint64
	evaluatedAt, nextExpiry          time.Time
}

func newIndex(log actlog.Log, alerts Triage) *index {
	return &index{
		log:           log,
		alerts:        alerts,
		pending:       map[change]*record{},
		entries:       map[ID]*entry{},
		hosts:         map[hostKey]*host{},
		decisions:     map[ID]*decisions{},
		falseGroups:   map[triage.ID]bool{},
		markedSenders: map[triage.ID]string{},
		dependents:    map[*host]bool{},
		stale:         map[*host]bool{},
	}
}

func (ix *index) noteChange(c change, r *record) {
	ix.pendingMu.Lock()
	ix.pending[c] = r
	ix.hasRecords.Store(true)
	ix.pendingMu.Unlock()
	ix.wakeWatchers()
}

func (ix *index) wakeWatchers() {
	ix.pendingMu.Lock()
	defer ix.pendingMu.Unlock()
	if ix.changed != nil {
		close(ix.changed)
		ix.changed = nil
	}
}

// WatchHosts returns a channel that is closed when a record next changes, or a verdict is computed again.
func (svc *Service) WatchHosts() <-chan struct{} {
	ix := svc.index
	ix.pendingMu.Lock()
	defer ix.pendingMu.Unlock()
	if ix.changed == nil {
		ix.changed = make(chan struct{})
	}
	return ix.changed
}

var undecided = &decisions{}

func (ix *index) decisionsOn(id ID) *decisions {
	return cmp.Or(ix.pastDecisions[id], ix.decisions[id], undecided)
}

// read brings the verdicts up to date and calls f, which must not keep a host or write to the store.
func (ix *index) read(now time.Time, f func()) error {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	ix.applyPending()
	// Most sites have no records for most of the time, and need not read the log of acts.
	if len(ix.entries) > 0 {
		if err := errors.Join(ix.readDecisions(), ix.readFalseGroups(), ix.readIsolations()); err != nil {
			return err
		}
	}
	ix.reevaluate(now)
	f()
	return nil
}

func (ix *index) applyPending() {
	ix.pendingMu.Lock()
	pending := ix.pending
	if len(pending) > 0 {
		ix.pending = map[change]*record{}
	} else {
		pending = nil
	}
	ix.pendingMu.Unlock()
	for c, r := range pending {
		if r != nil && !r.isValid(c.id) {
			ix.invalid.Add(1)
			r = nil
		}
		e := ix.entries[c.id]
		if e == nil {
			e = &entry{id: c.id}
		} else {
			ix.unlink(e)
		}
		if c.derived {
			e.derived = r
		} else {
			e.reported = r
		}
		e.merged = e.addStandIns()
		if e.record() != nil {
			ix.link(e)
		}
	}
}

func (ix *index) unlink(e *entry) {
	h := e.host
	h.entries = slices.DeleteFunc(h.entries, func(other *entry) bool { return other == e })
	delete(ix.entries, e.id)
	ix.stale[h] = true
}

// maxRecordsPerHost bounds the work for one verdict. Further records with the same host key are hosts of their own.
const maxRecordsPerHost = 64

// link adds an entry to its host. A record that is joined with no other has no HostKey, and uses the key in its own ID.
func (ix *index) link(e *entry) {
	site, ownKey := e.id.split()
	key := hostKey{site: site, key: cmp.Or(e.record().HostKey, ownKey)}
	if h := ix.hosts[key]; h != nil && len(h.entries) == maxRecordsPerHost {
		key.key = ownKey
	}
	h := ix.hosts[key]
	if h == nil {
		h = &host{hostKey: key}
		ix.hosts[key] = h
	}
	e.host = h
	h.entries = append(h.entries, e)
	slices.SortFunc(h.entries, func(a, b *entry) int {
		return cmp.Or(a.record().firstSeen().Compare(b.record().firstSeen()), cmp.Compare(a.id, b.id))
	})
	ix.entries[e.id] = e
	ix.stale[h] = true
}

func (r *record) firstSeen() (first time.Time) {
	for i := range r.Findings {
		first = timeutil.Earlier(first, r.Findings[i].First)
	}
	return first
}

// readDecisions reloads the decisions on the records that have new acts. The log groups acts by actlog.Case. Each case
// under this package's topic stands for one record: Home is the record's site, and Key is the rest of its ID. A case
// may also stand for a sender of logs; see senderID.
func (ix *index) readDecisions() error {
	changed := map[actlog.Case]bool{}
	position, err := ix.log.Changes(ix.decisionPosition, func(c actlog.Case, _ identity.Site) {
		if c.Topic == topic {
			changed[c] = true
		}
	})
	if err != nil {
		return err
	}
	hasNewRetraction := false
	for c := range changed {
		hasNewRetraction = hasNewRetraction || strings.HasPrefix(c.Key, senderKeyPrefix)
		lists, err := ix.log.Read(c) // one list of acts for each case passed
		if err != nil {
			return err
		}
		id := ID(c.Home.String() + "-" + c.Key)
		ix.decisions[id] = deriveDecisions(lists[0])
		if e := ix.entries[id]; e != nil {
			ix.stale[e.host] = true
		}
	}
	if hasNewRetraction {
		ix.hasRetractions = true
		for _, h := range ix.hosts {
			ix.stale[h] = true
		}
	}
	ix.decisionPosition = position
	return nil
}

func (ix *index) readFalseGroups() error {
	verdicts, position, err := ix.alerts.Verdicts(ix.triagePosition)
	if err != nil {
		return err
	}
	ix.triagePosition = position
	changed := map[triage.ID]bool{}
	for _, v := range verdicts {
		if v.FalsePositive == ix.falseGroups[v.Group] && v.Sender == ix.markedSenders[v.Group] {
			continue
		}
		changed[v.Group] = true
		delete(ix.markedSenders, v.Group)
		if v.Sender != "" {
			ix.markedSenders[v.Group] = v.Sender
		}
		if v.FalsePositive {
			ix.falseGroups[v.Group] = true
		} else {
			delete(ix.falseGroups, v.Group)
		}
	}
	if len(changed) == 0 {
		return nil
	}
	for _, e := range ix.entries {
		for _, f := range e.record().Findings {
			if slices.ContainsFunc(f.Groups, func(g groupSpan) bool { return changed[g.ID] || changed[g.Original] }) {
				ix.stale[e.host] = true
			}
		}
	}
	return nil
}

// reevaluate computes the verdicts that may have changed.
func (ix *index) reevaluate(now time.Time) {
	clockWentBack := now.Before(ix.evaluatedAt.Add(-time.Minute))
	someVerdictExpired := !ix.nextExpiry.IsZero() && !now.Before(ix.nextExpiry)
	if clockWentBack || someVerdictExpired {
		ix.nextExpiry = time.Time{}
		for _, h := range ix.hosts {
			if expires := h.verdict.expires; clockWentBack || !expires.IsZero() && !now.Before(expires) {
				ix.stale[h] = true
			} else {
				ix.nextExpiry = timeutil.Earlier(ix.nextExpiry, expires)
			}
		}
	}
	ix.evaluatedAt = now
	if len(ix.stale) == 0 {
		return
	}
	for h := range ix.stale {
		delete(ix.dependents, h)
		if len(h.entries) == 0 {
			delete(ix.hosts, h.hostKey)
		} else if h.hasRemoteExecution() {
			ix.dependents[h] = true
		}
	}
	// The dependents come last, when it is known which hosts are compromised.
	for _, h := range slices.AppendSeq(slices.Collect(maps.Keys(ix.stale)), maps.Keys(ix.dependents)) {
		h.verdict = ix.evaluate(h, now)
		h.cachedFacts = nil
		ix.nextExpiry = timeutil.Earlier(ix.nextExpiry, h.verdict.expires)
	}
	ix.stale = map[*host]bool{}
	ix.wakeWatchers()
}

func (h *host) hasRemoteExecution() bool {
	return slices.ContainsFunc(h.entries, func(e *entry) bool {
		return slices.ContainsFunc(e.record().Findings, func(f finding) bool { return f.isRemoteExecution() })
	})
}
