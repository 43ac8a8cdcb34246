package acts

import (
	"context"
	"crypto/subtle"
	"net"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// commitPause is the delay between two commits of one session. It limits the load that a flooding peer can put on the
// ledger.
const commitPause = 20 * time.Millisecond

// Serve exchanges acts with a child site until the stream or ctx ends. The caller must have authorized the child.
//
// An act is an action that a person takes on a case. Its origin is the site that made it, and its home is the site that
// the case belongs to.
func (l *Log) Serve(ctx context.Context, conn net.Conn, child identity.Peer) error {
	return l.exchange(ctx, conn, child.Site)
}

// Uplink exchanges acts with the parent, one session after another, until ctx ends. It should run on the site's leader.
func (l *Log) Uplink(ctx context.Context, parent identity.Site, open func(context.Context) (net.Conn, error)) error {
	// wire.Keep runs the first function repeatedly, with backoff. Because that function returns false, the backoff is
	// reset only after a session that stayed up for a while.
	wire.Keep(ctx, func(ctx context.Context) (bool, error) {
		conn, err := open(ctx)
		if err != nil {
			return false, err
		}
		return false, l.exchange(ctx, conn, parent)
	}, func(err error) {
		if !wire.Ended(err) {
			l.Logger.Warn("acts: session with the parent ended, will open another", "err", err)
		}
	})
	return nil
}

// session is one end of a stream on which two neighbouring sites exchange acts. Each side tracks its position in the
// other's log. A position (LogPlace) is a sequence number and a head. The head is the digest of the log up to that
// number.
//
// If Log.Lasting is set, the log is a lasting log: its acts never expire. The two sides of such a log also acknowledge
// how far they have committed each other's acts.
type session struct {
	*Log
	conn         *wire.Conn
	peer         identity.Site
	peerIsParent bool               // the peer is the parent
	ackedHead    []byte             // digest of the last acknowledged position in the peer's log
	topology     *topology.Document // the session ends when the topology changes
	// routingScope encodes the child's routes in the topology, which decide which acts are sent and trusted. A log
	// position is valid only for one scope; see togglePositionMask.
	routingScope []byte

	warned bool // an untrusted act has been logged
}

// session returns the state for one exchange with peer, under the current topology.
func (l *Log) session(conn *wire.Conn, peer identity.Site) *session {
	s := &session{
		Log:          l,
		conn:         conn,
		peer:         peer,
		peerIsParent: topology.Outranks(peer, l.Site),
		topology:     l.Tree.Document(),
	}
	child := peer
	if s.peerIsParent {
		child = l.Site
	}
	s.routingScope = s.topology.Scope(child)
	return s
}

// helloFrame returns a hello. held is the position up to which this site has committed the peer's log.
func helloFrame(held *wire.LogPlace) *wire.ActsFrame {
	return &wire.ActsFrame{Body: &wire.ActsFrame_Hello{Hello: &wire.ActsHello{Version: wire.Version, Held: held}}}
}

// exchange runs one session: after the handshake, it sends and receives acts concurrently until either direction ends.
func (l *Log) exchange(ctx context.Context, conn net.Conn, peer identity.Site) error {
	// Cancel ctx when the topology changes.
	ctx, unbind := l.Tree.Bind(ctx)
	defer unbind()
	ctx, cancel := context.WithCancelCause(ctx)
	// Close conn when ctx ends, so that blocked reads and writes return.
	closeConn := wire.Bind(ctx, conn)
	defer closeConn()
	// NewSmallConn keeps only small buffers, because a session is idle most of the time.
	s := l.session(wire.NewSmallConn(conn), peer)
	sender := task.Group{Stop: func() { cancel(nil) }}
	defer sender.Wait()
	defer cancel(nil)
	// Sending runs in its own goroutine. The direction that ends first cancels the other.
	peerPosition, err := s.handshake()
	if err == nil {
		sender.Go(func() { cancel(s.send(ctx, peerPosition)) })
		err = s.receive(ctx)
	}
	if ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	// End handles the session's final error. The callback builds the frame that reports the reason to the peer.
	return l.sessionErrors.End(s.conn, peer, err, func(st *wire.Status) wire.Message {
		return &wire.ActsFrame{Body: &wire.ActsFrame_End{End: st}}
	})
}

// handshake exchanges hellos and returns the peer's position in this site's log.
func (s *session) handshake() (*wire.LogPlace, error) {
	held, err := s.position(prefixPeerPosition + s.peer.String())
	if err != nil {
		return nil, err
	}
	ours := helloFrame(s.togglePositionMask(held))
	theirs := &wire.ActsFrame{}
	// The child sends its hello first. The parent answers once it has accepted the child's version.
	if s.peerIsParent {
		if err := s.conn.Write(ours); err != nil {
			return nil, err
		}
	}
	if err := s.conn.ReadWithin(wire.HelloTimeout, theirs); err != nil {
		return nil, err
	}
	if theirs.GetHello() == nil {
		return nil, unexpectedFrameError(theirs)
	}
	if _, err = wire.CheckVersion(theirs.GetHello().GetVersion()); err == nil && !s.peerIsParent {
		err = s.conn.Write(ours)
	}
	return s.togglePositionMask(theirs.GetHello().GetHeld()), err
}

// togglePositionMask binds a log position to routingScope, by XORing its head with a hash of the scope. A second call
// under the same scope undoes the first.
//
// A position in this site's log is masked before it is sent, and unmasked when the peer returns it. A position in the
// peer's log is masked before it is stored here, and unmasked before it is returned to the peer.
//
// If the scope has changed in between, the unmasked position matches nothing, and the log is read again from its start.
// That is needed because acts that were skipped or not trusted in one scope may be valid in another.
func (s *session) togglePositionMask(p *wire.LogPlace) *wire.LogPlace {
	if p == nil || len(s.routingScope) == 0 {
		return p
	}
	head := gmcrypto.SM3([]byte(s.Site), s.routingScope)
	subtle.XORBytes(head[:], head[:], p.GetHead())
	return &wire.LogPlace{Seq: p.GetSeq(), Head: head[:]}
}

func unexpectedFrameError(f *wire.ActsFrame) error {
	if end := f.GetEnd(); end != nil {
		return wire.Refuse(end.GetCode(), "the other side has ended it: %s", end.GetText())
	}
	return wire.Refuse(wire.CodeMalformed, "want one hello, then pages")
}

// send streams the log to the peer. Acts that the peer sent in earlier sessions are sent back to it, because the peer
// may have been restored from a backup since then.
func (s *session) send(ctx context.Context, peerPosition *wire.LogPlace) error {
	// Continue after the peer's position, or from the start if this log has no such position.
	after, err := s.resumePosition(s.peer, peerPosition)
	if err != nil {
		return err
	}
	// End returns the sequence number of the newest act in this site's log.
	lastSeqBeforeSession, err := s.End()
	if err != nil {
		return err
	}
	// The loop sends one page of acts at a time, and waits for a ledger change when there is nothing to send. keys
	// selects the parts of the log's index that hold the acts relevant to the session.
	keys := s.indexKeys()
	for {
		changed := s.Ledger.Watch()
		// Tell the peer how far its log has been committed here.
		if s.Lasting {
			if err := s.acknowledge(); err != nil {
				return err
			}
		}
		var pending []*wire.StoredAct
		size, sawPeerActs := 0, false
		reached := &wire.LogPlace{Seq: after}
		if err := s.walkForPeer(keys, after, func(seq uint64, a *wire.StoredAct) bool {
			// Via is the neighbouring site from which the act was received.
			fromPeer := a.GetVia() == s.peer.String()
			receivedInThisSession := fromPeer && seq > lastSeqBeforeSession
			if s.shouldSend(a.GetAct()) && !receivedInThisSession {
				pending = append(pending, a)
				size += len(a.GetAct().GetBody())
			}
			sawPeerActs = sawPeerActs || fromPeer
			reached.Seq, reached.Head = seq, a.GetHead()
			return len(pending) < wire.PageActsMax && size < wire.PageBytesMax
		}); err != nil {
			return err
		}
		after = reached.Seq
		// In a lasting log, even an empty page is sent if the scan passed acts that came from the peer. The page moves
		// the peer's position in this log past those acts. Otherwise the next session would send them back, although
		// the peer may have removed them from its own log by then.
		mustAdvancePeer := s.Lasting && sawPeerActs
		if len(pending) > 0 || mustAdvancePeer {
			if err := s.writePage(ctx, pending, reached); err != nil {
				return err
			}
			continue
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}

func (s *session) writePage(ctx context.Context, list []*wire.StoredAct, reached *wire.LogPlace) (err error) {
	page := &wire.ActsPage{Reached: s.togglePositionMask(reached)}
	for _, a := range list {
		if err := s.unseal(a); err != nil {
			return err
		}
		page.Acts = append(page.Acts, a.GetAct())
	}
	// sign attaches signatures to the acts, and returns the certificate chains that the peer needs to verify them.
	page.Chains, err = s.sign(ctx, list)
	if err != nil {
		return err
	}
	return s.conn.Write(&wire.ActsFrame{Body: &wire.ActsFrame_Page{Page: page}})
}

// shouldSend reports whether an act is sent to the peer. A child gets the acts that it should store (see belongsAt),
// which are mainly those about its subtree. The parent gets the acts that this site should store, if they were made by
// the parent itself or within this site's subtree.
func (s *session) shouldSend(a *wire.Act) bool {
	switch {
	// An act's topic can limit its replication. Acts whose topic has the prefix Local never leave the site that made
	// them.
	case s.hasScope(a, Local):
		return false
	case s.peerIsParent:
		origin := identity.Site(a.GetOrigin())
		return s.belongsAt(a, s.Site) && (origin == s.peer || s.topology.Carries(s.Site, origin))
	}
	return s.belongsAt(a, s.peer)
}

// isTrusted reports whether the peer is an acceptable source for the act. Carries(a, b) reports whether the data of
// site b may pass through site a. EverCarried also counts past topologies.
func (s *session) isTrusted(a *wire.Act) bool {
	origin := identity.Site(a.GetOrigin())
	home := identity.Site(a.GetHome())
	switch {
	// A site can act only on cases whose data passes, or once passed, through it. Local acts are never accepted.
	case !s.topology.EverCarried(origin, home), s.hasScope(a, Local):
		return false
	case s.peerIsParent:
		return s.belongsAt(a, s.Site)
	// A child may return this site's own acts, for example after this site was restored from a backup. They are
	// recognized by their mark, a keyed digest that only this site can compute.
	case origin == s.Site:
		return s.hasOwnMark(a)
	}
	// Otherwise a child may send only acts that were made in its subtree, about cases of its subtree.
	return s.topology.Carries(s.peer, origin) && s.topology.Carries(s.peer, home)
}

// receive commits each page of acts that the peer sends, leaving out untrusted and unverifiable acts. In a lasting log,
// a repeated hello is an acknowledgement.
func (s *session) receive(ctx context.Context) error {
	for {
		var f wire.ActsFrame
		if err := s.conn.Read(&f); err != nil {
			return err
		}
		if s.Lasting && f.GetHello() != nil {
			if err := s.recordAck(ctx, s.togglePositionMask(f.GetHello().GetHeld())); err != nil {
				return err
			}
			continue
		}
		if f.GetPage() == nil {
			return unexpectedFrameError(&f)
		}
		if err := s.commitPage(ctx, f.GetPage(), s.togglePositionMask(f.GetPage().GetReached())); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(commitPause):
		}
	}
}

// commitPage commits the trusted and verified acts of a page, and stores reached as the position in the peer's log.
func (s *session) commitPage(ctx context.Context, page *wire.ActsPage, reached *wire.LogPlace) error {
	command := &wire.CommandActs{Via: s.peer.String(), Reached: reached}
	var trusted []*wire.Act
	for _, a := range page.GetActs() {
		if s.isTrusted(a) {
			trusted = append(trusted, a)
			continue
		}
		// Count the refusal; the session continues.
		s.sessionErrors.CountRefused()
		if !s.warned {
			s.warned = true
			s.Logger.Warn("acts: a site is not trusted: it sends records on behalf of other sites, "+
				"or returns this site's records made under lost keys",
				"peer", s.peer, "origin", a.GetOrigin(), "home", a.GetHome())
		}
	}
	var err error
	command.Acts, err = s.verify(ctx, page.GetChains(), trusted)
	if err != nil {
		return err
	}
	return s.propose(ctx, s.commandKind(KindAccept, KindAcceptLasting), command)
}
