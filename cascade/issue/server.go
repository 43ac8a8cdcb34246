package issue

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// ServerConfig configures a Server. All fields except Tree and Collector are required. The caller must authorize a
// peer before serving its session.
type ServerConfig struct {
	Site   identity.Site // this site
	Ledger *ledger.Handle
	Sealer Sealer            // encrypts and decrypts stored data
	Tree   *topology.Lineage // nil: derive the hierarchy from site codes
	Logger *slog.Logger

	Collector Collector // nil: children are not asked for lost documents
}

// ServerStats holds a Server's cumulative counters.
type ServerStats struct {
	Sessions  uint64 // served
	Documents uint64 // sent
	Refused   uint64 // documents rejected by a child, plus refused sessions
	States    uint64 // received and committed
	Malformed uint64 // frames that violated the protocol; each ended its session
}

// Server runs at a parent site. It sends each child site the documents (versioned policies) that concern the child. In
// return it receives state reports, which indicate whether the documents were applied in the child's subtree. Any
// number of sessions may run at once.
type Server struct {
	cfg   ServerConfig
	stats struct{ sessions, documents, states atomic.Uint64 }
	// sessionErrors ends failed sessions and counts refusals and malformed frames.
	sessionErrors wire.Endings
	// documentIndex caches the list of documents for all sessions. Its revision lets each session find the changes
	// since it last read the list.
	documentIndex index
	limiter       *rate.Limiter
	// largeBodies has an element for each large body that a child is handing back.
	largeBodies chan struct{}
}

// The rate limit for documents, shared by all children. Without it, acknowledgements from thousands of children
// overflow the socket, and their links are considered dead. Large bodies are not limited here, because children fetch
// them separately.
const (
	sendBytesPerSecond = 10 << 20
	burstBytes         = 1 << 20
	// headerBytes is the fixed cost of each document, in addition to its body.
	headerBytes = 2 << 10
)

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Logger == nil {
		return nil, errors.New("issue server: site, ledger, sealer and logger are required")
	}
	return &Server{
		cfg:         cfg,
		limiter:     rate.NewLimiter(sendBytesPerSecond, burstBytes),
		largeBodies: make(chan struct{}, maxLargeBodies),
	}, nil
}

// Stats returns the counters.
func (s *Server) Stats() ServerStats {
	c := &s.stats
	return ServerStats{
		Sessions:  c.sessions.Load(),
		Documents: c.documents.Load(),
		Refused:   s.sessionErrors.Refused(),
		States:    c.states.Load(),
		Malformed: s.sessionErrors.Malformed(),
	}
}

// serverSession is the parent's side of one session. One goroutine reads and another writes, because a reader that also
// wrote could deadlock with a child whose own reader is blocked writing.
type serverSession struct {
	*Server
	conn          *wire.Conn
	peer          identity.Peer
	acks          chan uint64    // log positions of committed reports, for the writer to acknowledge
	childVersions map[Key]uint64 // versions the child has or was sent; owned by handshake, then by the writer
	fetchesBlobs  bool           // the child fetches large bodies itself
	// unendorsedAfter holds the child's version before the first that was sent without endorsements. The child has
	// rejected all of those if it knew that their key was replaced.
	unendorsedAfter map[Key]uint64

	seenRevision uint64             // last revision of documentIndex that the writer has processed
	topologyDoc  *topology.Document // the topology for which seenRevision is valid
}

// Serve runs one session until the stream or ctx ends, and closes conn. It returns nil on an
// ordinary end.
func (s *Server) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Close conn when ctx ends or Serve returns.
	defer wire.Bind(ctx, conn)()
	s.stats.sessions.Add(1)
	ss := &serverSession{
		Server:          s,
		conn:            wire.NewSmallConn(conn), // has small buffers, because sessions are many and mostly idle
		peer:            peer,
		acks:            make(chan uint64, 1),
		childVersions:   map[Key]uint64{},
		unendorsedAfter: map[Key]uint64{},
	}
	err := ss.handshake(ctx)
	if err == nil {
		wg := task.Group{Stop: cancel} // Stop is called if the writer panics
		var sendErr error
		wg.Go(func() {
			sendErr = ss.writeLoop(ctx)
			if sendErr != nil {
				cancel() // ends the reader
			}
		})
		err = ss.readLoop(ctx)
		cancel()
		wg.Wait()
		// If the writer failed, the reader saw only an ordinary end, so report the writer's error.
		if wire.Ended(err) {
			err = sendErr
		}
	}
	return s.sessionErrors.End(ss.conn, peer, err, func(st *wire.Status) wire.Message {
		return &wire.IssueDown{Body: &wire.IssueDown_End{End: st}}
	})
}

// handshake reads the child's hello frames, which list the document versions that the child has, and sends the reply.
//
// The child keeps a numbered log of the state changes that it reports. The field Mark of the reply tells the child up
// to which position that log is committed here, so that it can resume from there.
func (ss *serverSession) handshake(ctx context.Context) error {
	held := map[Key]*wire.DocumentVersion{}
	protocolVersion := uint32(0)
	// The child's list of versions may span several hello frames. The last frame has More unset.
	for {
		var up wire.IssueUp
		if err := ss.conn.ReadWithin(wire.HelloTimeout, &up); err != nil {
			return err
		}
		hello := up.GetHello()
		if hello == nil {
			return wire.Refuse(wire.CodeMalformed, "hello: another frame came")
		}
		// The protocol version is taken from the first hello frame.
		if protocolVersion == 0 {
			var err error
			protocolVersion, err = wire.CheckVersion(hello.GetVersion())
			if err != nil {
				return err
			}
		}
		for _, h := range hello.GetHave() {
			ss.childVersions[KeyOf(h)] = h.GetVersion()
			held[KeyOf(h)] = h
		}
		if len(ss.childVersions) > wire.DocumentsMax {
			return wire.Refuse(wire.CodeTooLarge, "hello.have: more than %d documents", wire.DocumentsMax)
		}
		if hello.GetMore() {
			continue
		}
		// This comes before any document is sent, because a new version would replace the lost one at the child.
		if err := ss.collectLost(ctx, held); err != nil {
			return err
		}
		ss.fetchesBlobs = hello.GetBlobs()
		committedPosition, err := readCommittedPosition(ss.cfg.Ledger, ss.peer.Site, hello.GetLog())
		if err != nil {
			return err
		}
		return ss.conn.Write(&wire.IssueDown{
			Body: &wire.IssueDown_Welcome{
				Welcome: &wire.IssueWelcome{Version: protocolVersion, Mark: committedPosition},
			},
		})
	}
}

// writeLoop sends the child all versions newer than those it has, and then each new one as it is committed. It also
// acknowledges the child's reports.
func (ss *serverSession) writeLoop(ctx context.Context) error {
	for {
		// A changed topology may make other documents concern the child, so all documents are considered again.
		if latest := ss.cfg.Tree.Document(); latest != ss.topologyDoc {
			ss.seenRevision = 0
			ss.topologyDoc = latest
		}
		listing, err := ss.documentIndex.current(ss.cfg.Ledger)
		if err != nil {
			return err
		}
		due, err := ss.dueDocuments(listing.since(ss.seenRevision))
		if err != nil {
			return err
		}
		for _, d := range due {
			if !task.Sleep(ctx, ss.reserveSend(d)) {
				return nil
			}
			if err := ss.sendDocument(d); err != nil {
				return err
			}
			// Send a pending acknowledgement between documents, so that it does not wait for the whole list.
			select {
			case logPosition := <-ss.acks:
				if err := ss.acknowledge(logPosition); err != nil {
					return err
				}
			default:
			}
		}
		ss.seenRevision = listing.revision
		select {
		// The channel signals that the list of documents has changed.
		case <-listing.outdated:
		case logPosition := <-ss.acks:
			if err := ss.acknowledge(logPosition); err != nil {
				return err
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// dueDocuments selects the versions to send to the child. shouldForward decides whether the child or a site below it is
// a recipient. A child that has an older version gets the new one even if it is no longer a recipient, because it would
// otherwise apply the older version forever.
//
// A version's terms can delay its effect, for example until a start time or a later wave of a roll-out. The terms then
// name a base version, which is in force in the meantime. Such earlier versions are sent first.
func (ss *serverSession) dueDocuments(changed []*wire.StoredDocument) (due []*wire.StoredDocument, _ error) {
	for _, d := range changed {
		header := d.GetHeader()
		childVersion := ss.childVersions[KeyOf(header)]
		// Skip a version that the child already has, and a document whose issuer is not an ancestor of the child.
		if header.GetVersion() <= childVersion || !ss.cfg.Tree.Above(toSite(header.GetIssuer()), ss.peer.Site) {
			continue
		}
		versions, err := ss.listPredecessors(header, childVersion)
		if err != nil {
			return nil, err
		}
		versions = append(versions, d)
		var withdrawal []*wire.StoredDocument // an earlier one is sent only together with a later version
		for i, v := range versions {
			if v != d && TermsOf(v.GetHeader()).Withdrawn {
				withdrawal = append(withdrawal, v)
			} else if childVersion > 0 || shouldForward(ss.cfg.Tree, v.GetHeader(), ss.peer.Site) {
				due = append(due, withdrawal...)
				due = append(due, versions[i:]...)
				break
			}
		}
	}
	return due, nil
}

// listPredecessors returns the earlier versions to send before the newest. A version that this session has sent already
// is sent again when it gets an endorser.
func (ss *serverSession) listPredecessors(newest *wire.Document, childVersion uint64) ([]*wire.StoredDocument, error) {
	key := KeyOf(newest)
	after, hasSent := ss.unendorsedAfter[key]
	if !hasSent {
		after = childVersion
	}
	if len(TermsOf(newest).Endorsed) == 0 {
		ss.unendorsedAfter[key] = after
		after = childVersion
	} else {
		delete(ss.unendorsedAfter, key)
	}
	versions, err := Store{Ledger: ss.cfg.Ledger, Sealer: ss.cfg.Sealer}.listMissedVersions(newest, ss.peer.Site, after)
	for i, v := range versions {
		versions[i] = attachEndorser(v, newest)
	}
	return versions, err
}

// sendDocument sends one document. readBody reads the whole body in a single ledger transaction, because committing a
// newer version may delete that body.
func (ss *serverSession) sendDocument(d *wire.StoredDocument) (err error) {
	header := proto.CloneOf(d.GetHeader()) // all sessions share d
	var body []byte
	header.Detached = ss.fetchesBlobs && header.GetBodySize() > wire.DocumentChunkBytes
	if !header.Detached {
		body, err = readBody(ss.cfg.Ledger, ss.cfg.Sealer, d)
		if err != nil {
			return err
		}
	}
	// A small body travels inside the header. A large one follows in chunks, unless the child fetches it itself
	// (Detached).
	if len(body) <= wire.DocumentChunkBytes {
		header.Body = body
		body = nil
	}
	if err := ss.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Document{Document: header}}); err != nil {
		return err
	}
	for i := uint32(0); len(body) > 0; i++ {
		n := min(len(body), wire.DocumentChunkBytes)
		chunk := &wire.DocumentChunk{Index: i, Data: body[:n]}
		if err := ss.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Chunk{Chunk: chunk}}); err != nil {
			return err
		}
		body = body[n:]
	}
	ss.childVersions[KeyOf(header)] = header.GetVersion()
	ss.stats.documents.Add(1)
	return nil
}

// readLoop handles results and reports until the stream ends.
func (ss *serverSession) readLoop(ctx context.Context) error {
	for {
		var up wire.IssueUp
		if err := ss.conn.Read(&up); err != nil {
			return err
		}
		var err error
		switch body := up.GetBody().(type) {
		case *wire.IssueUp_Result:
			err = ss.handleResult(ctx, body.Result)
		case *wire.IssueUp_Report:
			err = ss.handleReport(ctx, body.Report)
		default:
			err = wire.Refuse(wire.CodeMalformed, "hello: a second one")
		}
		if err != nil {
			return err
		}
	}
}

// handleResult handles the child's response to a document. A child that rejected the document has no state of its own
// to report, so the parent records the refusal for it.
func (ss *serverSession) handleResult(ctx context.Context, r *wire.DocumentResult) error {
	switch r.GetCode() {
	case wire.CodeOK, wire.CodeDuplicate, wire.CodeStaleVersion:
		return nil
	}
	ss.sessionErrors.CountRefused()
	ss.cfg.Logger.Warn("issue: a child rejected a document", "child", ss.peer.Site, "document", KeyOf(r).String(),
		"version", r.GetVersion(), "code", r.GetCode())
	state := &wire.DocumentState{
		Issuer:  r.GetIssuer(),
		Kind:    r.GetKind(),
		Name:    r.GetName(),
		Version: r.GetVersion(),
		Site:    string(ss.peer.Site),
		State:   wire.StateRefused,
		Reason:  wire.Clip(r.GetText()),
		At:      time.Now().UnixNano(),
	}
	return ss.commit(ctx, &wire.CommandStates{States: []*wire.StoredState{sealState(ss.cfg.Sealer, state)}})
}

// handleReport commits the states of the child's subtree and queues an acknowledgement for the writer. r.Log identifies
// the child's log of state changes, and r.Through is the last position in it that the report covers.
func (ss *serverSession) handleReport(ctx context.Context, r *wire.StateReport) error {
	cmd := &wire.CommandStates{Child: string(ss.peer.Site), Log: r.GetLog(), Through: r.GetThrough()}
	for i, s := range r.GetStates() {
		// A report may name only sites whose data passes through the child now, or was allowed to in the past.
		if !ss.cfg.Tree.EverCarried(ss.peer.Site, toSite(s.GetSite())) {
			return wire.Refuse(wire.CodeOutOfScope, "report.states[%d].site: %s is not in the subtree of %s", i,
				s.GetSite(), ss.peer.Site)
		}
		// After a move in the tree, a child also reports on documents of its former parent and on sites that are no
		// longer below it. Those states are skipped. A state is kept if its issuer is this site or a site above, and
		// its site's data currently passes through the child.
		if ss.cfg.Tree.Contains(toSite(s.GetIssuer()), ss.cfg.Site) &&
			ss.cfg.Tree.Carries(ss.peer.Site, toSite(s.GetSite())) {
			cmd.States = append(cmd.States, sealState(ss.cfg.Sealer, s))
		}
	}
	if err := ss.commit(ctx, cmd); err != nil {
		return err
	}
	ss.stats.states.Add(uint64(len(cmd.GetStates())))
	select {
	case ss.acks <- r.GetThrough():
		return nil
	default:
		return wire.Refuse(wire.CodeMalformed, "report: the one before it is not acknowledged yet")
	}
}

func (ss *serverSession) acknowledge(logPosition uint64) error {
	return ss.conn.Write(&wire.IssueDown{
		Body: &wire.IssueDown_StateAck{StateAck: &wire.StateAck{Through: logPosition}},
	})
}

func (ss *serverSession) commit(ctx context.Context, c *wire.CommandStates) error {
	if err := proposeStates(ctx, ss.cfg.Ledger, c); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		ss.cfg.Logger.Warn("issue: states not committed, the child will send them again", "child", ss.peer.Site,
			"err", err)
		return wire.Refuse(wire.CodeUnavailable, "cannot commit now")
	}
	return nil
}

// reserveSend reserves a document's bytes from the rate limiter and returns how long to wait before sending it.
func (s *Server) reserveSend(d *wire.StoredDocument) time.Duration {
	size := headerBytes
	if bodySize := d.GetHeader().GetBodySize(); bodySize <= wire.DocumentChunkBytes {
		size += int(bodySize)
	}
	return s.limiter.ReserveN(time.Now(), size).Delay()
}
