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

// ServerConfig is what a Server needs; all but Tree is required. Who may open a session is decided before it is served.
type ServerConfig struct {
	Site   identity.Site // this site
	Ledger *ledger.Handle
	Sealer Sealer
	Tree   *topology.Lineage // nil: by the codes
	Logger *slog.Logger
}

// ServerStats counts since the start.
type ServerStats struct {
	Sessions  uint64 // served
	Documents uint64 // sent
	Refused   uint64 // documents a child did not take, and sessions refused
	States    uint64 // taken in
	Malformed uint64 // frames that broke a rule; each ended its session
}

// Server gives children the documents that concern them and takes in what they did with them.
// Any number of sessions may run at once.
type Server struct {
	cfg     ServerConfig
	stats   struct{ sessions, documents, states atomic.Uint64 }
	endings wire.Endings
	index   index
	limiter *rate.Limiter
}

// The pace of documents to all children together. Sent to thousands at once, their acknowledgements overflow the socket, and links are taken for dead.
// Large bodies are not paced here: children fetch those.
const (
	sendBytesPerSecond = 10 << 20 // a second
	burstBytes         = 1 << 20
	// headerBytes is counted for each document, whatever its body.
	headerBytes = 2 << 10
)

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Logger == nil {
		return nil, errors.New("issue server: site, ledger, sealer and logger are required")
	}
	return &Server{cfg: cfg, limiter: rate.NewLimiter(sendBytesPerSecond, burstBytes)}, nil
}

// Stats returns the counters.
func (s *Server) Stats() ServerStats {
	c := &s.stats
	return ServerStats{c.sessions.Load(), c.documents.Load(), s.endings.Refused(), c.states.Load(), s.endings.Malformed()}
}

// serverSession is one session. One goroutine reads, one writes: a reader that wrote could wait for
// a child whose own reader waits to write.
type serverSession struct {
	*Server
	conn         *wire.Conn
	peer         identity.Peer
	acks         chan uint64    // reports committed, for the writer to acknowledge
	have         map[Key]uint64 // version the child holds or was sent; greet's, then the writer's
	fetchesBlobs bool           // it fetches large bodies itself

	seenRevision uint64          // the revision of the index that the writer has gone through
	topologyDoc  *topology.Chart // by which it did
}

// Serve runs one session until the stream or ctx ends, and closes conn. It returns nil on an
// ordinary end.
func (s *Server) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wire.Bind(ctx, conn)()
	s.stats.sessions.Add(1)
	v := &serverSession{Server: s, conn: wire.NewSmallConn(conn), peer: peer, acks: make(chan uint64, 1), have: map[Key]uint64{}}
	err := v.handshake()
	if err == nil {
		wg := task.Group{Stop: cancel}
		var sendErr error
		wg.Go(func() {
			if sendErr = v.send(ctx); sendErr != nil {
				cancel() // ends the reader
			}
		})
		err = v.read(ctx)
		cancel()
		wg.Wait()
		if wire.Ended(err) {
			err = sendErr
		}
	}
	return s.endings.End(v.conn, peer, err, func(st *wire.Status) wire.Message {
		return &wire.IssueDown{Body: &wire.IssueDown_End{End: st}}
	})
}

// handshake reads the hellos and tells the child how far its log is known.
func (ss *serverSession) handshake() error {
	version := uint32(0)
	for more := true; more; {
		var up wire.IssueUp
		if err := ss.conn.ReadWithin(wire.HelloTimeout, &up); err != nil {
			return err
		}
		hello := up.GetHello()
		if hello == nil {
			return wire.Refuse(wire.CodeMalformed, "hello: another frame came")
		}
		if version == 0 {
			var err error
			if version, err = wire.CheckVersion(hello.GetVersion()); err != nil {
				return err
			}
		}
		for _, h := range hello.GetHave() {
			ss.have[KeyOf(h)] = h.GetVersion()
		}
		if len(ss.have) > wire.DocumentsMax {
			return wire.Refuse(wire.CodeTooLarge, "hello.have: more than %d documents", wire.DocumentsMax)
		}
		if more = hello.GetMore(); more {
			continue
		}
		ss.fetchesBlobs = hello.GetBlobs()
		mark, err := readMark(ss.cfg.Ledger, ss.peer.Site, hello.GetLog())
		if err != nil {
			return err
		}
		return ss.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Welcome{Welcome: &wire.IssueWelcome{Version: version, Mark: mark}}})
	}
	return nil
}

// send gives the child what is newer than it holds, now and as it is committed, and
// acknowledges its reports.
func (ss *serverSession) send(ctx context.Context) error {
	for {
		if latest := ss.cfg.Tree.Chart(); latest != ss.topologyDoc { // other documents may concern the child now
			ss.seenRevision, ss.topologyDoc = 0, latest
		}
		list, err := ss.index.current(ss.cfg.Ledger)
		if err != nil {
			return err
		}
		due, err := ss.dueDocuments(list.since(ss.seenRevision))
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
			select {
			case through := <-ss.acks:
				if err := ss.acknowledge(through); err != nil {
					return err
				}
			default:
			}
		}
		ss.seenRevision = list.revision
		select {
		case <-list.outdated:
		case through := <-ss.acks:
			if err := ss.acknowledge(through); err != nil {
				return err
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// dueDocuments picks what the child does not hold and is to have. One that was concerned and is no longer
// must hear that too, or it would apply the older version for ever.
// Before a version that may have to wait goes the one that is in force meanwhile.
func (ss *serverSession) dueDocuments(all []*wire.StoredDocument) (due []*wire.StoredDocument, _ error) {
	store := Store{ss.cfg.Ledger, ss.cfg.Sealer}
	for _, d := range all {
		h := d.GetHeader()
		held := ss.have[KeyOf(h)]
		if h.GetVersion() <= held || !ss.cfg.Tree.Above(siteOf(h.GetIssuer()), ss.peer.Site) {
			continue
		}
		wanted := held > 0
		if number := TermsOf(h).Base; number > held {
			info, err := store.DocumentInfo(KeyOf(h))
			if err != nil {
				return nil, err
			}
			if base := info.Version(number); base != nil && (wanted || shouldForward(ss.cfg.Tree, base.GetHeader(), ss.peer.Site)) {
				due, wanted = append(due, base), true
			}
		}
		if wanted || shouldForward(ss.cfg.Tree, h, ss.peer.Site) {
			due = append(due, d)
		}
	}
	return due, nil
}

// sendDocument sends one document. Its body is read within one transaction: a newer version may
// let it go meanwhile.
func (ss *serverSession) sendDocument(d *wire.StoredDocument) (err error) {
	h := proto.CloneOf(d.GetHeader()) // all sessions share d
	var body []byte
	if h.Detached = ss.fetchesBlobs && h.GetBodySize() > wire.DocumentChunkBytes; !h.Detached {
		if body, err = readBody(ss.cfg.Ledger, ss.cfg.Sealer, d); err != nil {
			return err
		}
	}
	if len(body) <= wire.DocumentChunkBytes {
		h.Body, body = body, nil
	}
	if err := ss.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Document{Document: h}}); err != nil {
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
	ss.have[KeyOf(h)] = h.GetVersion()
	ss.stats.documents.Add(1)
	return nil
}

// read takes results and reports in until the stream ends.
func (ss *serverSession) read(ctx context.Context) error {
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

// handleResult notes what became of a document that was sent. A child that could not even commit it
// has no state of its own to report, so the refusal is put down here.
func (ss *serverSession) handleResult(ctx context.Context, r *wire.DocumentResult) error {
	switch r.GetCode() {
	case wire.CodeOK, wire.CodeDuplicate, wire.CodeStaleVersion:
		return nil
	}
	ss.endings.Refuse()
	ss.cfg.Logger.Warn("issue: a child does not take a document", "child", ss.peer.Site, "document", KeyOf(r).String(), "version", r.GetVersion(), "code", r.GetCode())
	state := &wire.DocumentState{
		Issuer: r.GetIssuer(), Kind: r.GetKind(), Name: r.GetName(), Version: r.GetVersion(), Site: string(ss.peer.Site),
		State: wire.StateRefused, Reason: wire.Clip(r.GetText()), At: time.Now().UnixNano(),
	}
	return ss.commit(ctx, &wire.CommandStates{States: []*wire.StoredState{sealState(ss.cfg.Sealer, state)}})
}

// handleReport commits states of the child's subtree and lets the writer acknowledge them.
func (ss *serverSession) handleReport(ctx context.Context, r *wire.StateReport) error {
	c := &wire.CommandStates{Child: string(ss.peer.Site), Log: r.GetLog(), Through: r.GetThrough()}
	for i, s := range r.GetStates() {
		if !ss.cfg.Tree.Carried(ss.peer.Site, siteOf(s.GetSite())) {
			return wire.Refuse(wire.CodeOutOfScope, "report.states[%d].site: %s is not in the subtree of %s", i, s.GetSite(), ss.peer.Site)
		}
		// After a move, a child also tells of documents of its former parent, and of sites that were below it.
		if ss.cfg.Tree.Contains(siteOf(s.GetIssuer()), ss.cfg.Site) && ss.cfg.Tree.Carries(ss.peer.Site, siteOf(s.GetSite())) {
			c.States = append(c.States, sealState(ss.cfg.Sealer, s))
		}
	}
	if err := ss.commit(ctx, c); err != nil {
		return err
	}
	ss.stats.states.Add(uint64(len(c.GetStates())))
	select {
	case ss.acks <- r.GetThrough():
		return nil
	default:
		return wire.Refuse(wire.CodeMalformed, "report: the one before it is not acknowledged yet")
	}
}

func (ss *serverSession) acknowledge(through uint64) error {
	return ss.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_StateAck{StateAck: &wire.StateAck{Through: through}}})
}

func (ss *serverSession) commit(ctx context.Context, c *wire.CommandStates) error {
	if err := proposeStates(ctx, ss.cfg.Ledger, c); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		ss.cfg.Logger.Warn("issue: states not committed, the child will send them again", "child", ss.peer.Site, "err", err)
		return wire.Refuse(wire.CodeUnavailable, "cannot commit now")
	}
	return nil
}

// reserveSend takes a document's share of the pace, and returns how long it must wait.
func (s *Server) reserveSend(d *wire.StoredDocument) time.Duration {
	size := headerBytes
	if body := d.GetHeader().GetBodySize(); body <= wire.DocumentChunkBytes {
		size += int(body)
	}
	return s.limiter.ReserveN(time.Now(), size).Delay()
}
