package link

import (
	"errors"
	"time"

	"fengsui/gmcrypto/identity"
)

// Revocation is a peer's word that it does not let this node in (any more).
type Revocation struct {
	By identity.Site
	At time.Time
}

// Revoked is the last such word, nil when a connection with that site has stood since.
func (t *Transport) Revoked() *Revocation { return t.revokedBy.Load() }

// noteRevoked remembers who would not have us, clearRevoked that somebody does.
func (t *Transport) noteRevoked(by identity.Site) {
	t.revokedBy.Store(&Revocation{By: by, At: time.Now()})
}

func (t *Transport) clearRevoked(by identity.Site) {
	if r := t.revokedBy.Load(); r != nil && r.By == by {
		t.revokedBy.CompareAndSwap(r, nil)
	}
}

// Renewed says that this node has another identity from now on than its connections with other sites were made with: they
// take no new streams, and the next ones are made afresh.
func (t *Transport) Renewed() {
	t.renewals.Add(1)
	conns, _ := t.registry.snapshot()
	for _, c := range conns {
		if c.isOtherSite {
			c.retire()
		}
	}
}

// Readmit asks Verify and Admit again about every standing connection and every stream that a peer has open, and ends
// what would not be let in now. Whoever changes what Admit answers calls it; without a call it happens once a minute.
func (t *Transport) Readmit() {
	conns, _ := t.registry.snapshot()
	t.readmit(conns)
}

func (t *Transport) readmit(conns []*conn) {
	for _, c := range conns {
		p, err := t.cfg.Verify(c.peer.Chain)
		if err == nil && (p.Site != c.peer.Site || p.Node != c.peer.Node || p.Role != c.peer.Role) {
			err = ErrUntrusted
		}
		if err == nil {
			err = t.admit(p, KindLink)
		}
		if errors.Is(err, ErrNotReady) {
			t.log.Info("link closed: this node must catch up first", "peer", c.name())
			c.close(codeNotReady)
			continue
		}
		if err != nil {
			t.stats.revoked.Add(1)
			t.log.Warn("link closed: the peer is no longer let in", "peer", c.name(), "err", err)
			c.close(codeRevoked)
			continue
		}
		for _, s := range c.servedStreams() {
			if err := t.admit(p, s.kind); err != nil {
				t.stats.revoked.Add(1)
				t.log.Warn("stream ended: the peer may no longer have it", "peer", c.name(), "kind", s.kind, "err", err)
				s.reset(streamKindRefused)
			}
		}
	}
}

// admissionError ends an exchange with a peer that the door does not let in, or not yet.
func admissionError(err error) *handshakeError {
	if errors.Is(err, ErrNotReady) {
		return &handshakeError{reasonBusy, codeNotReady, err}
	}
	return &handshakeError{reasonUntrusted, codeRevoked, err}
}

// servedStreams lists the peer's streams that have been let in and not ended.
func (c *conn) servedStreams() []*Stream {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := make([]*Stream, 0, len(c.served))
	for s := range c.served {
		list = append(list, s)
	}
	return list
}

// admitStream asks the door for an accepted stream and notes it, so that Readmit finds it. The door is asked after the stream
// has been noted: a change between the two is seen by one of them.
func (c *conn) admitStream(s *Stream) error {
	c.mu.Lock()
	c.served[s] = struct{}{}
	c.mu.Unlock()
	return c.t.admit(c.peer, s.kind)
}

func (c *conn) untrackStream(s *Stream) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.served, s)
}

// MarkInvitationVerified tells the link that a guest has proved an invitation. Before that it is one of many strangers and has three
// seconds; afterwards it may wait ten minutes for a decision. For other peers it does nothing.
func (s *Stream) MarkInvitationVerified() {
	if s.conn.isSelfSigned() {
		s.conn.t.registry.markInvitationVerified(s.conn).run()
	}
}

// closeIfExpired ends a guest's connection whose time is over.
func (c *conn) closeIfExpired(now time.Time) {
	if !c.isSelfSigned() || c.dialed {
		return
	}
	limit := uninvitedTimeout
	if c.invitationVerified.Load() {
		limit = invitedTimeout
	}
	if now.Sub(c.createdAt) > limit {
		c.close(codeTimeout)
	}
}

// evictSelfSignedLocked names the guests that must go so that c may stay: the oldest stranger of c's address, or of all. So nobody
// keeps a newcomer out by holding places.
func (r *registry) evictSelfSignedLocked(c *conn) deferredActions {
	var oldest, oldestSameIP *conn
	total, sameIP := 0, 0
	for o := range r.selfSigned {
		if o == c || o.invitationVerified.Load() != c.invitationVerified.Load() {
			continue
		}
		if total++; oldest == nil || o.createdAt.Before(oldest.createdAt) {
			oldest = o
		}
		if o.ip != c.ip {
			continue
		}
		if sameIP++; oldestSameIP == nil || o.createdAt.Before(oldestSameIP.createdAt) {
			oldestSameIP = o
		}
	}
	switch {
	case !c.invitationVerified.Load() && sameIP >= uninvitedPerIPMax:
		return deferredActions{func() { oldestSameIP.close(codeBusy) }}
	case total >= selfSignedConnectionsMax:
		return deferredActions{func() { oldest.close(codeBusy) }}
	}
	return nil
}

// markInvitationVerified moves a guest from the strangers to those who have proved an invitation.
func (r *registry) markInvitationVerified(c *conn) deferredActions {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, in := r.selfSigned[c]; !in || c.invitationVerified.Swap(true) {
		return nil
	}
	return r.evictSelfSignedLocked(c)
}
