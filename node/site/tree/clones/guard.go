// Package clones notices two running copies of a node or a child site, and lets one of them keep the link.
//
// A new process always takes over at once, because it is usually a restart. Two things prove a copy: a process comes
// back after another with the same key has replaced it, or a heartbeat session goes on beside a later one. The earlier
// process then becomes the holder of the link. That is stored in the ledger, so that every node of this site refuses
// the child's other processes for as long as the holder sends heartbeats.
//
// Copies of this site's own nodes are only reported, because the count of starts in the ledger stops one of them.
package clones

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/docstore"
)

const (
	maxNodes      = 16 << 10 // nodes whose processes are remembered
	checkInterval = wire.HeartbeatEvery
	// overlapLimit is how long two sessions of a child may overlap. A dead one ends sooner.
	overlapLimit = 2 * wire.HeartbeatLost
	// reconnectGrace is how long a holder may be without a session.
	reconnectGrace = 3 * time.Second
	// quietPeriod is how long after its last attempt a copy counts as stopped.
	quietPeriod = time.Minute
	// renewalAge is the age at which a node that still refuses a copy renews the hold.
	renewalAge = 10 * time.Minute
)

// Config holds the dependencies of a Guard. All fields are required.
type Config struct {
	Site    identity.Site
	Node    string
	Docs    *docstore.Store
	Raise   func(*alert.Alert)
	IsAlive func(node string) bool
	// ListLinkedElsewhere returns the children whose latest heartbeat session is with another node of this site.
	ListLinkedElsewhere func() (map[identity.Site]bool, error)
}

// hold gives a child's link to one process. Its ID is the child's code.
type hold struct {
	docstore.Head
	Process  string `json:"process"`
	Addr     string `json:"addr"`
	Node     string `json:"node"`                // the node of this site that the process is connected to
	CopyAddr string `json:"copy_addr,omitempty"` // set once a copy has been refused
}

type session struct {
	link.Process
	hangUp      func()
	overtakenAt time.Time // since when a later session exists
}

// succession holds the last two processes that have connected with one key.
type succession struct{ previousID, currentID, currentAddr string }

type refusal struct {
	addr        string
	holder      string // the process that kept the link
	firstAt, at time.Time
}

// Guard watches the processes that connect to one node.
type Guard struct {
	cfg   Config
	holds *docstore.Collection[*hold]
	wake  chan struct{}

	mu          sync.Mutex
	successions map[string]succession        // by key fingerprint
	sessions    map[identity.Site][]*session // oldest first
	claims      map[identity.Site]*hold      // holds that are not stored yet
	holderSeen  map[identity.Site]time.Time
	refusals    map[identity.Site]refusal
	reported    map[string]time.Time // when a copy of each of this site's nodes was last reported
}

// New returns a Guard.
func New(cfg Config) *Guard {
	return &Guard{
		cfg:         cfg,
		holds:       docstore.Open[*hold](cfg.Docs, "holders of links", wire.SummarySitesMax),
		wake:        make(chan struct{}, 1),
		successions: map[string]succession{},
		sessions:    map[identity.Site][]*session{},
		claims:      map[identity.Site]*hold{},
		holderSeen:  map[identity.Site]time.Time{},
		refusals:    map[identity.Site]refusal{},
		reported:    map[string]time.Time{},
	}
}

// Accepts reports whether a process may connect. It is the screen of the transport.
func (g *Guard) Accepts(p link.Process) bool {
	holds, _ := g.holds.All() // An unreadable ledger is reported elsewhere.
	site := p.Peer.Site
	g.mu.Lock()
	defer g.mu.Unlock()
	if h := cmp.Or(holds[site.String()], g.claims[site]); h != nil {
		if h.Process != p.ID {
			g.noteRefusal(p, h)
		}
		return h.Process == p.ID
	}
	key := p.Peer.Key.Fingerprint().String()
	last := g.successions[key]
	if last.currentID == p.ID {
		return true
	}
	if len(g.successions) >= maxNodes {
		clear(g.successions)
	}
	g.successions[key] = succession{previousID: last.currentID, currentID: p.ID, currentAddr: p.Addr}
	switch {
	case last.previousID != p.ID:
	case site != g.cfg.Site:
		g.claimLink(p)
	case time.Since(g.reported[p.Peer.Node]) > quietPeriod:
		g.reported[p.Peer.Node] = time.Now()
		g.raiseAlert(site.String()+"/"+p.Peer.Node, last.currentAddr, p.Addr)
	}
	return true
}

func (g *Guard) noteRefusal(p link.Process, h *hold) {
	r := g.refusals[p.Peer.Site]
	if r.holder != h.Process || time.Since(r.at) > quietPeriod {
		r = refusal{holder: h.Process, firstAt: time.Now()}
	}
	r.addr = p.Addr
	r.at = time.Now()
	g.refusals[p.Peer.Site] = r
}

func (g *Guard) claimLink(p link.Process) {
	site := p.Peer.Site
	g.claims[site] = &hold{Head: docstore.Head{ID: site.String()}, Process: p.ID, Addr: p.Addr, Node: g.cfg.Node}
	g.holderSeen[site] = time.Now()
	task.Signal(g.wake)
}

// TrackSession notes a heartbeat session until end is called. hangUp closes its connection.
func (g *Guard) TrackSession(p link.Process, hangUp func()) (end func()) {
	site := p.Peer.Site
	s := &session{Process: p, hangUp: hangUp}
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.sessions) == 0 {
		task.Signal(g.wake)
	}
	g.sessions[site] = append(g.sessions[site], s)
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.sessions[site] = slices.DeleteFunc(g.sessions[site], func(other *session) bool { return other == s })
		if len(g.sessions[site]) == 0 {
			delete(g.sessions, site)
		}
	}
}

// Job returns the guard's recurring work.
func (g *Guard) Job() background.Job {
	return background.Job{
		Name:      "keep one link to each child",
		Pass:      g.updateHolds,
		EveryNode: true,
		NoAlarm:   true, // It fails only with the ledger.
		Watch:     []background.Watch{background.OnSignal(g.wake), g.holds.Watch},
		Retry:     task.Backoff{First: checkInterval / 10, Max: checkInterval},
	}
}

func (g *Guard) updateHolds(ctx context.Context) (time.Duration, error) {
	elsewhere, linksErr := g.cfg.ListLinkedElsewhere()
	holds, err := g.holds.All()
	if err = errors.Join(err, linksErr); err != nil {
		return 0, err
	}
	g.mu.Lock()
	g.claimOvertaken(elsewhere, holds)
	claims := maps.Clone(g.claims)
	isIdle := len(g.sessions)+len(holds) == 0
	g.mu.Unlock()
	for site, claim := range claims {
		if holds[claim.ID] == nil {
			err = errors.Join(err, g.cfg.Docs.Commit(ctx, "site "+claim.ID, "link kept for one copy", g.holds.Put(claim)))
		}
		g.mu.Lock()
		delete(g.claims, site)
		g.mu.Unlock()
	}
	for _, h := range holds {
		err = errors.Join(err, g.enforceHold(ctx, *h))
	}
	if isIdle {
		return 0, err
	}
	return checkInterval, err
}

// claimOvertaken claims the link for each session that has lasted too long beside a later one.
func (g *Guard) claimOvertaken(elsewhere map[identity.Site]bool, holds map[string]*hold) {
	for site, list := range g.sessions {
		oldest := list[0]
		isOvertaken := elsewhere[site] || list[len(list)-1].ID != oldest.ID
		switch {
		case !isOvertaken || holds[site.String()] != nil:
			oldest.overtakenAt = time.Time{}
		case oldest.overtakenAt.IsZero():
			oldest.overtakenAt = time.Now()
		case time.Since(oldest.overtakenAt) > overlapLimit:
			g.claimLink(oldest.Process)
		}
	}
}

// enforceHold disconnects the copies, reports them, and ends a hold that is no longer needed.
func (g *Guard) enforceHold(ctx context.Context, h hold) error {
	site := identity.Site(h.ID)
	var copies []*session
	g.mu.Lock()
	for _, s := range g.sessions[site] {
		if s.ID == h.Process {
			g.holderSeen[site] = time.Now()
		} else {
			copies = append(copies, s)
		}
	}
	isHolderGone := time.Since(g.holderSeen[site]) > reconnectGrace
	refused := g.refusals[site]
	g.mu.Unlock()
	if h.Node != g.cfg.Node {
		isHolderGone = !g.cfg.IsAlive(h.Node)
	}
	age := time.Since(h.Changed)
	isFirstRefusal := h.CopyAddr == ""
	if isHolderGone || age > renewalAge+quietPeriod || isFirstRefusal && age > quietPeriod {
		return g.cfg.Docs.Commit(ctx, "site "+h.ID, "link free again", g.holds.Remove(&h))
	}
	for _, s := range copies {
		s.hangUp()
	}
	isStillRefused := refused.at.After(h.Changed) && time.Since(refused.at) < quietPeriod
	// A holder that has restarted is refused too, until its dead session ends.
	hasHolderSurvived := time.Since(refused.firstAt) > overlapLimit
	if !isStillRefused || !hasHolderSurvived || !isFirstRefusal && age < renewalAge {
		return nil
	}
	h.CopyAddr = refused.addr
	err := g.cfg.Docs.Commit(ctx, "site "+h.ID, "second copy refused", g.holds.Put(&h))
	if err == nil && isFirstRefusal {
		g.raiseAlert(h.ID, h.Addr, h.CopyAddr)
	}
	return err
}

func (g *Guard) raiseAlert(name, holderAddr, copyAddr string) {
	title := fmt.Sprintf("%s 有两份副本同时运行：%s 保持连接，%s 被断开", name, holderAddr, copyAddr)
	g.cfg.Raise(&alert.Alert{
		Detector: alert.Collection,
		Rule:     "site-runs-twice",
		Class:    "Two running copies",
		Severity: 2,
		Entity:   "site:" + name,
		Msg:      sitehealth.TwoCopies.Sprint(name, holderAddr, copyAddr),
		Metadata: map[string][]string{"title_zh": {title}},
	})
}

// Check is degraded while this node refuses a copy.
func (g *Guard) Check(context.Context) []telemetry.Problem {
	holds, _ := g.holds.All() // An unreadable ledger is reported elsewhere.
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, code := range slices.Sorted(maps.Keys(holds)) {
		if refused := g.refusals[identity.Site(code)]; holds[code].CopyAddr != "" && time.Since(refused.at) < quietPeriod {
			return sitehealth.TwoCopies.Degraded(code, holds[code].Addr, refused.addr)
		}
	}
	return nil
}
