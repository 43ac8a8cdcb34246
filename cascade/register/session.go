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

// countsCommitInterval is the minimum interval between commits of summaries that differ only in counts. A change of
// sites, nodes or links is committed with the next heartbeat.
const countsCommitInterval = 10 * time.Second

// session is the server side of the heartbeat stream of one child site. A heartbeat may carry a summary: the sites and
// nodes of the child's subtree, with their record counts and health. The session commits the summaries to the ledger,
// the site's replicated state.
//
// The session also maintains the child's link. A link is the ledger's record of whether a child is online, and of the
// node and session through which it is connected.
type session struct {
	*Server
	peer      identity.Peer
	id        [wire.IDBytes]byte
	pending   *wire.Summary // received but not yet committed
	committed *wire.Summary
	linked    bool // this session has taken over the link from any earlier session
	isRefused bool // the child's release is too old
}

// serveSession serves a heartbeat session. The session ends if the child is silent for wire.HeartbeatLost, the stream
// breaks, or the child is revoked or too old. The link is then marked offline, unless another session has taken it over.
func (s *Server) serveSession(ctx context.Context, c *wire.Conn, peer identity.Peer, first *wire.Heartbeat) error {
	if _, err := wire.CheckVersion(first.GetVersion()); err != nil {
		return err
	}
	// An empty role means that the topology does not allow the peer to connect to this site as a child.
	if s.cfg.Tree.Document().RoleOf(s.cfg.Site, peer.Site) == "" {
		return wire.Refuse(wire.CodeForbidden, "%s is not below %s", peer, s.cfg.Site)
	}
	se := &session{Server: s, peer: peer}
	if _, err := rand.Read(se.id[:]); err != nil {
		return fmt.Errorf("session id: %w", err)
	}
	if err := CheckChild(s.cfg.Ledger, peer); err != nil {
		return err
	}
	s.stats.sessions.Add(1)
	s.trackSession(peer.Site, se.id, true /* open */)
	defer func() {
		s.trackSession(peer.Site, se.id, false /* open */)
		if se.isRefused && !se.linked {
			return
		}
		cleanupCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), wire.HeartbeatEvery)
		defer cancel()
		if err := se.commitLink(cleanupCtx, false /* online */); err != nil {
			s.cfg.Logger.Warn("register: link not noted as offline yet", "child", peer.Site, "err", err)
		}
	}()
	beat := first
	for {
		if err := se.checkChildRelease(ctx, beat.GetSummary()); err != nil {
			se.isRefused = true
			return err
		}
		if err := se.handleHeartbeat(ctx, c, beat); err != nil {
			return err
		}
		var up wire.RegisterUp
		if err := c.ReadWithin(wire.HeartbeatLost, &up); err != nil {
			return err
		}
		beat = up.GetHeartbeat()
		if beat == nil {
			return wire.Refuse(wire.CodeMalformed, "heartbeat: another request inside a heartbeat session")
		}
	}
}

// handleHeartbeat replies at once, and then commits any changes.
func (se *session) handleHeartbeat(ctx context.Context, c *wire.Conn, h *wire.Heartbeat) error {
	reply := &wire.HeartbeatReply{
		Number: h.GetNumber(),
		SentAt: h.GetSentAt(),
		Time:   se.cfg.Now().UnixNano(),
		Nodes:  se.cfg.Nodes(),
	}
	reply.ClockTrusted = se.cfg.ClockTrusted != nil && se.cfg.ClockTrusted()
	if se.cfg.Levels != nil {
		reply.Levels = se.cfg.Levels()
	}
	if s := h.GetSummary(); s != nil {
		if err := se.acceptSummary(s); err != nil {
			return err
		}
	}
	if err := c.Write(&wire.RegisterDown{Body: &wire.RegisterDown_Heartbeat{Heartbeat: reply}}); err != nil {
		return err
	}
	// The commits below have a timeout. If the ledger is unavailable, the session continues, and they are retried at
	// the next heartbeat. Any other error ends the session.
	ctx, cancel := context.WithTimeout(ctx, wire.HeartbeatEvery)
	defer cancel()
	member, err := readMember(se.cfg.Ledger, wire.PurposeSite, se.peer.Site, "")
	if err == nil && member.GetState() != wire.EnrolApproved {
		return wire.Refuse(wire.CodeRevoked, "%s is %s", se.peer.Site, stateName(member.GetState()))
	}
	if err == nil && (!se.linked || !member.GetLink().GetOnline()) {
		err = se.commitLink(ctx, true /* online */)
		se.linked = err == nil
	}
	if err == nil {
		err = se.commitSummary(ctx)
	}
	switch wire.CodeOf(err) {
	case wire.CodeOK:
		return nil
	case wire.CodeUnavailable:
		se.cfg.Logger.Warn("register: heartbeat not committed yet", "child", se.peer.Site, "err", err)
		return nil
	default:
		return err
	}
}

// acceptSummary keeps a summary for the next commit, unless it is too large.
func (se *session) acceptSummary(s *wire.Summary) error {
	if identity.Site(s.Site) != se.peer.Site {
		return wire.Refuse(wire.CodeOutOfScope, "heartbeat.summary.site: %s, from %s", s.Site, se.peer.Site)
	}
	if size := proto.Size(s); size > wire.SummaryBytesMax {
		// Count the summary as a refused request. The previous summary stays in effect.
		se.sessionEnds.CountRefused()
		se.cfg.Logger.Warn("register: a summary is too large and is left out", "child", se.peer.Site, "bytes", size)
		return nil
	}
	se.pending = s
	se.cacheSummary(se.peer.Site, s)
	return nil
}

// commitLink records in the ledger that this session's link to the child is online or offline.
func (se *session) commitLink(ctx context.Context, online bool) error {
	_, err := se.propose(ctx, KindLink, &wire.CommandLink{
		Site:    string(se.peer.Site),
		Node:    se.cfg.Node,
		Session: se.id[:],
		Online:  online,
	})
	if wire.CodeOf(err) == wire.CodeNotFound {
		return nil // revoked in the meantime, which already marked the link offline
	}
	return err
}

// commitSummary commits the pending summary if it is due. An urgent summary is due sooner. The session's first summary
// is urgent, and so is a change of sites, nodes or links. A change in the health problems that the sites report is
// urgent only as often as a rate limit allows.
func (se *session) commitSummary(ctx context.Context) error {
	now := se.cfg.Now()
	if se.pending == nil {
		return nil
	}
	urgent := se.committed == nil || !sameShape(se.pending, se.committed)
	if !urgent && !sameProblems(se.pending, se.committed) {
		urgent = se.allowUrgentCommit(se.peer.Site, now)
	}
	if !se.reserveSummaryCommit(se.peer.Site, now, urgent) {
		return nil
	}
	if _, err := se.propose(ctx, KindSummary, se.pending); err != nil {
		return err
	}
	se.committed = se.pending
	se.pending = nil
	return nil
}

// sameShape reports whether two summaries have the same shape, that is, the same sites, nodes and links. It ignores
// counts, backlog and health.
func sameShape(a, b *wire.Summary) bool {
	shape := func(s *wire.Summary) *wire.Summary {
		s = proto.Clone(s).(*wire.Summary)
		for _, site := range s.Sites {
			site.Counts = nil
			site.Backlog = 0
			site.Health = nil
		}
		return s
	}
	return proto.Equal(shape(a), shape(b))
}

// reserveSummaryCommit reports whether a child's summary may be committed now, and if so records the time. An urgent
// summary has a shorter minimum interval. The time is kept across sessions, for the lifetime of the server.
func (s *Server) reserveSummaryCommit(site identity.Site, now time.Time, urgent bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	elapsed := now.Sub(s.lastSummaryAt[site])
	if elapsed < shapeCommitInterval {
		return false
	}
	if !urgent && elapsed < countsCommitInterval {
		return false
	}
	s.lastSummaryAt[site] = now
	return true
}

// trackSession records that a session has opened or closed. Closing a child's last session drops its cached summary.
func (s *Server) trackSession(site identity.Site, id [wire.IDBytes]byte, open bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if open {
		if s.sessions[site] == nil {
			s.sessions[site] = map[[wire.IDBytes]byte]bool{}
		}
		s.sessions[site][id] = true
		return
	}
	delete(s.sessions[site], id)
	if len(s.sessions[site]) == 0 {
		delete(s.sessions, site)
		delete(s.latestSummaries, site)
	}
}

// Run marks links offline whose session no longer exists: sessions from an earlier run of this node and, on the leader,
// sessions of nodes that are down. It blocks until ctx ends and then returns nil.
func (s *Server) Run(ctx context.Context) error {
	tick := time.NewTicker(wire.HeartbeatEvery)
	defer tick.Stop()
	for {
		if err := s.reapDeadLinks(ctx); err != nil && ctx.Err() == nil {
			s.cfg.Logger.Warn("register: dead links not noted as offline yet", "err", err)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
	}
}

// reapBatchSize is how many links are marked offline concurrently. The ledger combines concurrent proposals into one
// commit. That matters after a restart, when all links must be marked at once.
const reapBatchSize = 128

// reapDeadLinks marks offline every link that is recorded as online but whose session no longer exists.
func (s *Server) reapDeadLinks(ctx context.Context) error {
	children, err := readMembers(s.cfg.Ledger, wire.PurposeSite)
	if err != nil {
		return err
	}
	children = slices.DeleteFunc(children, func(m *wire.Member) bool {
		return !m.GetLink().GetOnline() || !s.isLinkDead(m, m.Link)
	})
	for batch := range slices.Chunk(children, reapBatchSize) {
		var proposing task.Group
		errs := make([]error, len(batch))
		for i, m := range batch {
			proposing.Go(func() {
				_, err := s.propose(ctx, KindLink, &wire.CommandLink{
					Site:    m.Site,
					Node:    m.Link.Node,
					Session: m.Link.Session,
					Online:  false,
				})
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

// HasSession reports whether this node serves a heartbeat session of a child.
func (s *Server) HasSession(child identity.Site) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.sessions[child]) > 0
}

// isLinkDead reports whether the session that holds l no longer exists. Only the leader decides this for another node's
// session, by whether that node is alive.
func (s *Server) isLinkDead(m *wire.Member, l *wire.Link) bool {
	if l.Node != s.cfg.Node {
		// Leads reports whether this node is the leader.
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
