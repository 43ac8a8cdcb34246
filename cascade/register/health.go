package register

import (
	"bytes"
	"context"
	"net"
	"slices"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// urgentBurst is the burst size of the rate limit on urgent commits. A child site's reports are committed to the
// ledger, which is this site's replicated state. Routine reports, in which only counts have changed, are committed at
// most once per countsCommitInterval. A report is urgent if the problems in the child's subtree have changed, and up to
// urgentBurst such reports in a row are committed sooner.
const urgentBurst = 3

// EncodeHealth returns the wire encoding of h, or nil if h is nil. A reader refuses a report that is too large, so the
// last problems of such a report lose their arguments, which their details repeat.
func EncodeHealth(h *wire.SiteHealth) []byte {
	const maxBytes = wire.HealthBytesMax - 64 // the parent may add the link's carrier
	if proto.Size(h) > maxBytes {
		h = proto.CloneOf(h)
		for i := len(h.Problems) - 1; i >= 0 && proto.Size(h) > maxBytes; i-- {
			h.Problems[i].Args = nil
		}
	}
	b, _ := proto.Marshal(h) // fails only on invalid UTF-8; the health then reads as unknown
	return b
}

// DecodeHealth decodes a site's health. It returns nil if b is empty, too large or invalid.
func DecodeHealth(b []byte) *wire.SiteHealth {
	h := &wire.SiteHealth{}
	if len(b) == 0 || len(b) > wire.HealthBytesMax || proto.Unmarshal(b, h) != nil || h.Check() != nil {
		return nil
	}
	return h
}

// briefHealth returns the encoded health b without the node names, details and arguments of its problems.
func briefHealth(b []byte) []byte {
	h := DecodeHealth(b)
	for _, p := range h.GetProblems() {
		p.Node = ""
		p.Detail = ""
		p.Args = nil
	}
	return EncodeHealth(h)
}

// sameProblems reports whether two summaries list the same problems, ignoring statistics and details. A summary is a
// child's report on the state of each site in its subtree. Both summaries must list the same sites in the same order.
func sameProblems(a, b *wire.Summary) bool {
	return slices.EqualFunc(a.Sites, b.Sites, func(x, y *wire.SiteState) bool {
		if bytes.Equal(x.Health, y.Health) {
			return true
		}
		hx := DecodeHealth(x.Health)
		hy := DecodeHealth(y.Health)
		bothOrNeitherKnown := (hx == nil) == (hy == nil)
		return bothOrNeitherKnown &&
			slices.EqualFunc(hx.GetProblems(), hy.GetProblems(), func(p, q *wire.SiteProblem) bool {
				return p.Id == q.Id && p.Level == q.Level && p.Code == q.Code
			})
	})
}

// allowUrgentCommit reports whether the rate limit lets a change to the problems of a child's subtree be committed
// before countsCommitInterval has passed.
func (s *Server) allowUrgentCommit(site identity.Site, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.urgentLimiters[site] == nil {
		const refillInterval = 3 * countsCommitInterval // time to regain one commit of the burst
		s.urgentLimiters[site] = rate.NewLimiter(rate.Every(refillInterval), urgentBurst)
	}
	return s.urgentLimiters[site].AllowN(now, 1)
}

// cacheSummary keeps a child's newest summary in memory while the child has a session on this node.
func (s *Server) cacheSummary(site identity.Site, summary *wire.Summary) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latestSummaries[site] = summary
}

// Refresh updates the health and the links of the sites below in summary, which is this site's own summary. It is meant
// for times when this site cannot commit to its ledger, so that the children's reports in the ledger are stale.
//
// Refresh takes both from the latest heartbeats that this node has received. It clears the health of a site if
// the child that reports on it has no session on this node.
func (s *Server) Refresh(summary *wire.Summary) {
	// The key includes the reporting child, so a child can report only on its own subtree.
	type reportKey struct{ child, site string }
	reported := map[reportKey]*wire.SiteState{}
	s.mu.Lock()
	for child, latest := range s.latestSummaries {
		for _, state := range latest.Sites {
			reported[reportKey{child: string(child), site: state.Site}] = state
		}
	}
	s.mu.Unlock()
	// The first entry is this site. Parents come before their children, so one pass finds the direct child that each
	// site is below.
	below := summary.Sites[1:]
	directChildOf := map[string]string{}
	for _, state := range below {
		directChildOf[state.Site] = directChildOf[state.Parent]
		if state.Parent == summary.Site {
			directChildOf[state.Site] = state.Site
		}
		latest := reported[reportKey{child: directChildOf[state.Site], site: state.Site}]
		// A child is no witness of its own link.
		if latest != nil && state.Parent != summary.Site {
			state.Online = latest.Online
			state.Since = latest.Since
		}
		state.Health = latest.GetHealth()
		if len(state.Health) > wire.HealthBytesMax {
			state.Health = nil
		}
	}
}

// ReportHealth sends a site's health to its parent. It is used while the site has no leader, because heartbeats, which
// normally carry the health, are sent only by the leader. It closes conn.
func ReportHealth(ctx context.Context, conn net.Conn, site identity.Site, health []byte) error {
	// Close conn when ctx ends or this function returns.
	defer wire.Bind(ctx, conn)()
	c := wire.NewConn(conn)
	summary := &wire.Summary{Site: string(site), Sites: []*wire.SiteState{{Site: string(site), Health: health}}}
	// The report has the form of a heartbeat. Heartbeats are numbered, and this is the only one on the connection.
	if err := c.Write(&wire.RegisterUp{
		Body: &wire.RegisterUp_Heartbeat{
			Heartbeat: &wire.Heartbeat{Version: wire.Version, Number: 1, Summary: summary},
		},
	}); err != nil {
		return err
	}
	var down wire.RegisterDown
	if err := c.ReadWithin(wire.HeartbeatLost, &down); err != nil {
		return err
	}
	if end := down.GetEnd(); end != nil {
		return end.Err()
	}
	return nil
}

// ServeHealth handles one ReportHealth call and closes conn. The report does not mark the child's link as online. If
// the link is already online, the child does have a leader. The report then comes from nodes that are cut off from that
// leader, and is ignored.
func (s *Server) ServeHealth(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		reported := up.GetHeartbeat().GetSummary()
		// The first entry of a summary is the reporting site itself.
		if reported.GetSite() != string(peer.Site) || DecodeHealth(reported.Sites[0].Health) == nil {
			return errWrongStream("the sender's own health")
		}
		if err := CheckChild(s.cfg.Ledger, peer); err != nil {
			return err
		}
		if err := s.commitOfflineHealth(ctx, peer.Site, reported.Sites[0].Health); err != nil {
			return err
		}
		return c.Write(&wire.RegisterDown{
			Body: &wire.RegisterDown_Heartbeat{Heartbeat: &wire.HeartbeatReply{Number: 1}},
		})
	})
}

// commitOfflineHealth commits an offline child's last summary again, with the new health. It does nothing if the child
// is online, the health is unchanged, or the previous commit is too recent.
func (s *Server) commitOfflineHealth(ctx context.Context, site identity.Site, health []byte) error {
	// Read the registration of the child site as a whole, not that of one of its nodes.
	m, err := readMember(s.cfg.Ledger, wire.PurposeSite, site, "" /* node */)
	if err != nil || m.GetLink().GetOnline() {
		return err
	}
	summary := &wire.Summary{Site: string(site), Sites: []*wire.SiteState{{Site: string(site), Name: m.GetName()}}}
	// The stored summary, if there is one, replaces this minimal one.
	if err := readSummary(s.cfg.Ledger, summary); err != nil {
		return err
	}
	if bytes.Equal(summary.Sites[0].Health, health) {
		return nil
	}
	const urgent = false
	if !s.reserveSummaryCommit(site, s.cfg.Now(), urgent) {
		return nil
	}
	summary.Sites[0].Health = health
	_, err = s.propose(ctx, KindSummary, summary)
	return err
}
