package register

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// countsEvery is how often a summary is committed that differs in counts only. A change of
// sites, nodes or links is committed with the next heartbeat.
const countsEvery = 10 * time.Second

// session is one child's heartbeats.
type session struct {
	*Server
	peer      identity.Peer
	id        [wire.IDBytes]byte
	pending   *wire.Summary // told and not committed yet
	committed *wire.Summary
	linked    bool // the link has been taken over from whoever held it
}

// heartbeats serves a session: silence for HeartbeatLost, a broken stream or a revocation end
// it, and the link is then offline unless another session has taken over.
func (s *Server) heartbeats(ctx context.Context, c *wire.Conn, peer identity.Peer, first *wire.Heartbeat, tooOld bool) error {
	if _, err := wire.CheckVersion(first.GetVersion()); err != nil {
		return err
	}
	if s.cfg.Tree.Chart().RoleOf(s.cfg.Site, peer.Site) == "" {
		return wire.Refuse(wire.CodeForbidden, "%s is not below %s", peer, s.cfg.Site)
	}
	v := &session{Server: s, peer: peer}
	if _, err := rand.Read(v.id[:]); err != nil {
		return fmt.Errorf("session id: %w", err)
	}
	if err := Child(s.cfg.Ledger, peer); err != nil {
		return err
	}
	s.stats.sessions.Add(1)
	s.hold(peer.Site, v.id, true)
	defer func() {
		s.hold(peer.Site, v.id, false)
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), wire.HeartbeatEvery)
		defer cancel()
		if err := v.link(last, false); err != nil {
			s.cfg.Logger.Warn("register: link not noted as offline yet", "child", peer.Site, "err", err)
		}
	}()
	for beat := first; ; {
		if tooOld {
			markTooOld(beat.GetSummary())
		}
		if err := v.beat(ctx, c, beat); err != nil {
			return err
		}
		var up wire.RegisterUp
		if err := c.ReadWithin(wire.HeartbeatLost, &up); err != nil {
			return err
		}
		if beat = up.GetHeartbeat(); beat == nil {
			return wire.Refuse(wire.CodeMalformed, "heartbeat: another request inside a heartbeat session")
		}
	}
}

// beat answers at once, and then commits what is new.
func (v *session) beat(ctx context.Context, c *wire.Conn, h *wire.Heartbeat) error {
	reply := &wire.HeartbeatReply{Number: h.GetNumber(), SentAt: h.GetSentAt(), Time: v.cfg.Now().UnixNano(), Nodes: v.cfg.Nodes()}
	reply.ClockTrusted = v.cfg.ClockTrusted != nil && v.cfg.ClockTrusted()
	if s := h.GetSummary(); s != nil {
		if identity.Site(s.Site) != v.peer.Site {
			return wire.Refuse(wire.CodeOutOfScope, "heartbeat.summary.site: %s, from %s", s.Site, v.peer.Site)
		}
		if size := proto.Size(s); size > wire.SummaryBytesMax {
			v.ends.Refuse() // the older one stands
			v.cfg.Logger.Warn("register: a summary is too large and is left out", "child", v.peer.Site, "bytes", size)
		} else {
			v.pending = s
			v.remember(v.peer.Site, s)
		}
	}
	if err := c.Write(&wire.RegisterDown{Body: &wire.RegisterDown_Heartbeat{Heartbeat: reply}}); err != nil {
		return err
	}
	// A ledger that cannot commit now must not end the session: it is tried again next time.
	ctx, cancel := context.WithTimeout(ctx, wire.HeartbeatEvery)
	defer cancel()
	m, err := readMember(v.cfg.Ledger, wire.PurposeSite, v.peer.Site, "")
	if err == nil && m.GetState() != wire.EnrolApproved {
		return wire.Refuse(wire.CodeRevoked, "%s is %s", v.peer.Site, stateWord(m.GetState()))
	}
	if err == nil && (!v.linked || !m.GetLink().GetOnline()) {
		err = v.link(ctx, true)
		v.linked = err == nil
	}
	if err == nil {
		err = v.summary(ctx)
	}
	switch wire.CodeOf(err) {
	case wire.CodeOK:
	case wire.CodeUnavailable:
		v.cfg.Logger.Warn("register: heartbeat not committed yet", "child", v.peer.Site, "err", err)
	default:
		return err
	}
	return nil
}

func (v *session) link(ctx context.Context, online bool) error {
	_, err := v.propose(ctx, KindLink, &wire.CommandLink{Site: string(v.peer.Site), Node: v.cfg.Node, Session: v.id[:], Online: online})
	if wire.CodeOf(err) == wire.CodeNotFound {
		return nil // revoked meanwhile, which has set the link offline already
	}
	return err
}

func (v *session) summary(ctx context.Context) error {
	now := v.cfg.Now()
	if v.pending == nil {
		return nil
	}
	soon := v.committed == nil || !sameShape(v.pending, v.committed) || !sameProblems(v.pending, v.committed) && v.urgent(v.peer.Site, now)
	if !v.summaryDue(v.peer.Site, now, soon) {
		return nil
	}
	if _, err := v.propose(ctx, KindSummary, v.pending); err != nil {
		return err
	}
	v.committed, v.pending = v.pending, nil
	return nil
}

// sameShape compares summaries without their counts and health.
func sameShape(a, b *wire.Summary) bool {
	shape := func(s *wire.Summary) *wire.Summary {
		s = proto.Clone(s).(*wire.Summary)
		for _, x := range s.Sites {
			x.Counts, x.Backlog, x.Health = nil, 0, nil
		}
		return s
	}
	return proto.Equal(shape(a), shape(b))
}

// summaryDue tells whether a child's summary may be committed now. Its pace is kept for as long as the server lives.
func (s *Server) summaryDue(site identity.Site, now time.Time, shape bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if since := now.Sub(s.paces[site]); since < shapesEvery || !shape && since < countsEvery {
		return false
	}
	s.paces[site] = now
	return true
}

func (s *Server) hold(site identity.Site, id [wire.IDBytes]byte, on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if on {
		if s.sessions[site] == nil {
			s.sessions[site] = map[[wire.IDBytes]byte]bool{}
		}
		s.sessions[site][id] = true
		return
	}
	delete(s.sessions[site], id)
	if len(s.sessions[site]) == 0 {
		delete(s.sessions, site)
		delete(s.heard, site)
	}
}

// Run sets links offline that nobody holds any more: sessions of this node's former life, and,
// on the leader, those of nodes that are gone. It blocks until ctx ends and then returns nil.
func (s *Server) Run(ctx context.Context) error {
	tick := time.NewTicker(wire.HeartbeatEvery)
	defer tick.Stop()
	for {
		if err := s.reap(ctx); err != nil && ctx.Err() == nil {
			s.cfg.Logger.Warn("register: dead links not noted as offline yet", "err", err)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
	}
}

// reapAtOnce is how many links are set offline together, and so in one commit: after a restart all of them are dead.
const reapAtOnce = 128

func (s *Server) reap(ctx context.Context) error {
	children, err := readMembers(s.cfg.Ledger, wire.PurposeSite)
	if err != nil {
		return err
	}
	children = slices.DeleteFunc(children, func(m *wire.Member) bool { return !m.GetLink().GetOnline() || !s.dead(m, m.Link) })
	for some := range slices.Chunk(children, reapAtOnce) {
		var proposing task.Group
		errs := make([]error, len(some))
		for i, m := range some {
			proposing.Go(func() {
				_, err := s.propose(ctx, KindLink, &wire.CommandLink{Site: m.Site, Node: m.Link.Node, Session: m.Link.Session})
				if wire.CodeOf(err) != wire.CodeNotFound {
					errs[i] = err
				}
			})
		}
		proposing.Wait()
		if err := cmp.Or(errs...); err != nil {
			return err
		}
	}
	return nil
}

func (s *Server) dead(m *wire.Member, l *wire.Link) bool {
	if l.Node != s.cfg.Node {
		return s.cfg.Leads != nil && s.cfg.Alive != nil && s.cfg.Leads() && !s.cfg.Alive(l.Node)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.sessions[identity.Site(m.Site)] {
		if bytes.Equal(id[:], l.Session) {
			return false
		}
	}
	return true
}
