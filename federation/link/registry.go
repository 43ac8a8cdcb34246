package link

import (
	"bytes"
	"sync"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// peerKey is who is at the other end. A guest's names are its own claim, so guests are told apart by key and never
// found by name.
type peerKey struct {
	site          identity.Site
	node          string
	selfSignedKey gmcrypto.Fingerprint
}

func keyOf(p identity.Peer) peerKey {
	if p.Role != identity.RoleNode {
		return peerKey{selfSignedKey: p.Key.Fingerprint()}
	}
	return peerKey{site: p.Site, node: p.Node}
}

// dialKey groups dials: one at a time for a named node, otherwise one for each address and site.
type dialKey struct {
	peer peerKey
	addr string
}

func dialKeyOf(t Target) dialKey {
	if t.isSingleNode() {
		return dialKey{peer: peerKey{site: t.Site, node: t.Node}}
	}
	return dialKey{peer: peerKey{site: t.Site, node: t.Node}, addr: t.Addr}
}

// peerConns is everything known about one peer.
type peerConns struct {
	// primary takes new streams; nil when none stands.
	primary *conn
	// spare is an accepted connection told to wait because ours to the same peer goes first.
	spare *conn
	all   map[*conn]struct{}
	// changed is closed and replaced when primary changes.
	changed chan struct{}
}

func (p *peerConns) setPrimary(c *conn) {
	p.primary = c
	close(p.changed)
	p.changed = make(chan struct{})
}

// registry knows every authenticated connection and every dial under way, and settles which connection a pair uses.
//
// When both sides of a pair have dialled, the connection dialled by the side with the lower key fingerprint is used:
// both sides come to the same verdict without a word. The other connection is, best case, never used (its dialler is
// told to wait), otherwise retired: no new streams, closed when the last has ended. When one side has dialled twice the
// newer connection is used, because a node only dials when it knows of none. A connection of an earlier instance of
// the peer's process is dead and closed at once.
type registry struct {
	mu    sync.Mutex
	self  gmcrypto.Fingerprint
	peers map[peerKey]*peerConns
	dials map[dialKey]*dialCall
	total int
	// selfSigned are the connections guests have dialled; sites is what each other site uses.
	selfSigned map[*conn]struct{}
	sites      map[identity.Site]*siteUsage
}

func (r *registry) init(self gmcrypto.Fingerprint) {
	r.self = self
	r.peers = make(map[peerKey]*peerConns)
	r.dials = make(map[dialKey]*dialCall)
	r.selfSigned = make(map[*conn]struct{})
	r.sites = make(map[identity.Site]*siteUsage)
}

func (r *registry) snapshot() (conns []*conn, dialing int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	conns = make([]*conn, 0, r.total)
	for _, p := range r.peers {
		for c := range p.all {
			conns = append(conns, c)
		}
	}
	return conns, len(r.dials)
}

// ourDialWins reports whether, of two connections of the pair, the one we dialled is used.
func (r *registry) ourDialWins(c *conn) bool {
	return bytes.Compare(r.self[:], c.fingerprint[:]) < 0
}

// deferredActions are what a decision wants done to other connections, outside the lock.
type deferredActions []func()

func (a deferredActions) run() {
	for _, f := range a {
		f()
	}
}

// enrol adds an authenticated connection to its pair and drops those of the peer's earlier instances.
// It reports false when a bound is reached.
func (r *registry) addLocked(c *conn) (*peerConns, deferredActions, bool) {
	if r.total >= connectionsMax || !r.acquireSiteSlotLocked(c) {
		return nil, nil, false
	}
	p := r.peers[c.key]
	if p == nil {
		p = &peerConns{all: make(map[*conn]struct{}), changed: make(chan struct{})}
		r.peers[c.key] = p
	}
	var actions deferredActions
	if c.isSelfSigned() && !c.dialed {
		actions = r.evictSelfSignedLocked(c)
		r.selfSigned[c] = struct{}{}
	}
	for o := range p.all {
		if o.instance != c.instance {
			actions = append(actions, func() { o.supersede() })
			r.dropLocked(p, o)
		}
	}
	r.peers[c.key] = p // dropping the last of the old ones has taken the pair out
	p.all[c] = struct{}{}
	r.total++
	return p, actions, true
}

// dropLocked takes a connection out of its pair; harmless when it is not in.
func (r *registry) dropLocked(p *peerConns, c *conn) {
	if _, in := p.all[c]; !in {
		return
	}
	delete(p.all, c)
	r.total--
	delete(r.selfSigned, c)
	r.releaseSiteSlotLocked(c)
	if p.spare == c {
		p.spare = nil
	}
	if p.primary == c {
		next := p.spare
		p.spare = nil
		for o := range p.all {
			if next == nil && o.usable() {
				next = o
			}
		}
		p.setPrimary(next)
	}
	if len(p.all) == 0 {
		delete(r.peers, c.key)
	}
}

// remove takes a closed connection out.
func (r *registry) remove(c *conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.peers[c.key]; p != nil {
		r.dropLocked(p, c)
	}
}

// registerAccepted decides about a connection the peer dialled: whether it is admitted, and whether its dialler shall wait.
func (r *registry) registerAccepted(c *conn, flags byte) (wait, ok bool) {
	r.mu.Lock()
	p, actions, ok := r.addLocked(c)
	if !ok {
		r.mu.Unlock()
		return false, false
	}
	old := p.primary
	switch {
	case old == nil || !old.usable():
		call := r.findDialLocked(c.key)
		if call != nil && r.ourDialWins(c) {
			p.spare, wait = c, true
			break
		}
		p.setPrimary(c)
		if call != nil {
			actions = append(actions, func() { call.finish(c, nil) })
		}
	case flags&helloReplaces != 0:
		p.setPrimary(c)
		actions = append(actions, old.supersede)
	case old.dialed && r.ourDialWins(c) && time.Since(old.createdAt) < simultaneousDialWindow && !old.isSuspect():
		p.spare, wait = c, true
	case !old.dialed && old.serial > c.serial:
		actions = append(actions, c.retire)
	default:
		p.setPrimary(c)
		actions = append(actions, old.retire)
	}
	r.mu.Unlock()
	actions.run()
	return wait, true
}

// registerDialed decides about a connection we dialled and the peer admitted. It returns the connection to use, which is
// another one when the peer's own goes first; nil when a bound is reached. replaces: our earlier connections are lost
// to us. yield: the peer asked to use its own connection if that stands.
func (r *registry) registerDialed(c *conn, replaces, yield bool) *conn {
	r.mu.Lock()
	p, actions, ok := r.addLocked(c)
	if !ok {
		r.mu.Unlock()
		return nil
	}
	chosen, old := c, p.primary
	switch {
	case old == nil || !old.usable():
	case replaces:
		actions = append(actions, old.supersede)
	case old.dialed && old.serial < c.serial, !old.dialed && r.ourDialWins(c) && !yield:
		actions = append(actions, old.retire)
	default:
		chosen = old
		actions = append(actions, c.retire)
	}
	if chosen == c {
		p.setPrimary(c)
	}
	if s := p.spare; s != nil && s != chosen {
		p.spare = nil
		actions = append(actions, s.retire)
	}
	r.mu.Unlock()
	actions.run()
	return chosen
}

// promoteSpare makes an accepted connection that was to wait the pair's, unless a better one stands.
func (r *registry) promoteSpare(c *conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[c.key]
	if p == nil || p.spare != c {
		return
	}
	p.spare = nil
	if p.primary == nil || !p.primary.usable() || p.primary.isSuspect() {
		p.setPrimary(c)
	}
}

// watchPrimary gives the pair's present primary, if it is usable and not c, and a channel closed at the next change.
func (r *registry) watchPrimary(c *conn) (other *conn, changed <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[c.key]
	if p == nil {
		p = &peerConns{all: make(map[*conn]struct{}), changed: make(chan struct{})}
		r.peers[c.key] = p
	}
	if p.primary != nil && p.primary != c && p.primary.usable() && p.primary.instance == c.instance {
		return p.primary, p.changed
	}
	return nil, p.changed
}

// removeIfEmpty removes a pair that watchPrimary made and nobody joined.
func (r *registry) removeIfEmpty(k peerKey) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.peers[k]; p != nil && len(p.all) == 0 {
		delete(r.peers, k)
	}
}

// find gives the connection a target's streams go to, nil when none stands. For a target without a name it is one we
// dialled at that address or whose packets come from it; inside a site the address a node advertises counts too.
func (r *registry) find(t Target) *conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t.isSingleNode() {
		if p := r.peers[peerKey{site: t.Site, node: t.Node}]; p != nil && p.primary != nil && p.primary.usable() {
			return p.primary
		}
		return nil
	}
	for _, p := range r.peers {
		c := p.primary
		if c == nil || !c.usable() || !t.accepts(c.peer) {
			continue
		}
		if t.Addr == "" || c.dialAddr == t.Addr || c.remote == t.Addr || t.Site != "" && c.advertise == t.Addr {
			return c
		}
	}
	return nil
}

// findDialLocked gives a dial under way whose peer is known to be k.
func (r *registry) findDialLocked(k peerKey) *dialCall {
	for _, call := range r.dials {
		if call.peer == k {
			return call
		}
	}
	return nil
}

// joinDial gives the dial under way for a target, or makes one; made tells which.
func (r *registry) joinDial(t Target, replaces *conn) (call *dialCall, created bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	k := dialKeyOf(t)
	if call = r.dials[k]; call != nil {
		return call, false
	}
	call = &dialCall{target: t, key: k, replaces: replaces, done: make(chan struct{})}
	if t.isSingleNode() {
		call.peer = k.peer
	}
	r.dials[k] = call
	return call, true
}

// setDialPeer notes whom an unnamed dial has turned out to reach.
func (r *registry) setDialPeer(call *dialCall, k peerKey) {
	r.mu.Lock()
	defer r.mu.Unlock()
	call.peer = k
}

// endDial ends a dial. When it failed while the peer's own connection was waiting for it, that one is promoted and
// returned.
func (r *registry) endDial(call *dialCall, failed bool) *conn {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.dials[call.key] == call {
		delete(r.dials, call.key)
	}
	p := r.peers[call.peer]
	if !failed || p == nil {
		return nil
	}
	if s := p.spare; s != nil {
		p.spare = nil
		if p.primary == nil || !p.primary.usable() {
			p.setPrimary(s)
			return s
		}
	}
	if p.primary != nil && p.primary.usable() && !p.primary.isSuspect() {
		return p.primary
	}
	return nil
}
