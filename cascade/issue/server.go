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
	cfg   ServerConfig
	stats struct{ sessions, documents, states atomic.Uint64 }
	ends  wire.Endings
	index index
	pace  *rate.Limiter
}

// The pace of documents to all children together. Sent to thousands at once, their acknowledgements overflow the socket, and links are taken for dead.
// Large bodies are not paced here: children fetch those.
const (
	paceBytes  = 10 << 20 // a second
	burstBytes = 1 << 20
	// headerBytes is counted for each document, whatever its body.
	headerBytes = 2 << 10
)

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Logger == nil {
		return nil, errors.New("issue server: site, ledger, sealer and logger are required")
	}
	return &Server{cfg: cfg, pace: rate.NewLimiter(paceBytes, burstBytes)}, nil
}

// Stats returns the counters.
func (s *Server) Stats() ServerStats {
	c := &s.stats
	return ServerStats{c.sessions.Load(), c.documents.Load(), s.ends.Refused(), c.states.Load(), s.ends.Malformed()}
}

// serving is one session. One goroutine reads, one writes: a reader that wrote could wait for
// a child whose own reader waits to write.
type serving struct {
	*Server
	conn  *wire.Conn
	peer  identity.Peer
	acks  chan uint64    // reports committed, for the writer to acknowledge
	have  map[Key]uint64 // version the child holds or was sent; greet's, then the writer's
	blobs bool           // it fetches large bodies itself

	seen  uint64          // the revision of the index that the writer has gone through
	chart *topology.Chart // by which it did
}

// Serve runs one session until the stream or ctx ends, and closes conn. It returns nil on an
// ordinary end.
func (s *Server) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wire.Bind(ctx, conn)()
	s.stats.sessions.Add(1)
	v := &serving{Server: s, conn: wire.NewSmallConn(conn), peer: peer, acks: make(chan uint64, 1), have: map[Key]uint64{}}
	err := v.greet()
	if err == nil {
		wg := task.Group{Stop: cancel}
		var sending error
		wg.Go(func() {
			if sending = v.send(ctx); sending != nil {
				cancel() // ends the reader
			}
		})
		err = v.read(ctx)
		cancel()
		wg.Wait()
		if wire.Ended(err) {
			err = sending
		}
	}
	return s.ends.End(v.conn, peer, err, func(st *wire.Status) wire.Message {
		return &wire.IssueDown{Body: &wire.IssueDown_End{End: st}}
	})
}

// greet reads the hellos and tells the child how far its log is known.
func (v *serving) greet() error {
	version := uint32(0)
	for more := true; more; {
		var up wire.IssueUp
		if err := v.conn.ReadWithin(wire.HelloTimeout, &up); err != nil {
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
			v.have[KeyOf(h)] = h.GetVersion()
		}
		if len(v.have) > wire.DocumentsMax {
			return wire.Refuse(wire.CodeTooLarge, "hello.have: more than %d documents", wire.DocumentsMax)
		}
		if more = hello.GetMore(); more {
			continue
		}
		v.blobs = hello.GetBlobs()
		mark, err := readMark(v.cfg.Ledger, v.peer.Site, hello.GetLog())
		if err != nil {
			return err
		}
		return v.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Welcome{Welcome: &wire.IssueWelcome{Version: version, Mark: mark}}})
	}
	return nil
}

// send gives the child what is newer than it holds, now and as it is committed, and
// acknowledges its reports.
func (v *serving) send(ctx context.Context) error {
	for {
		if chart := v.cfg.Tree.Chart(); chart != v.chart { // other documents may concern the child now
			v.seen, v.chart = 0, chart
		}
		list, err := v.index.current(v.cfg.Ledger)
		if err != nil {
			return err
		}
		due, err := v.due(list.since(v.seen))
		if err != nil {
			return err
		}
		for _, d := range due {
			if !task.Sleep(ctx, v.delay(d)) {
				return nil
			}
			if err := v.document(d); err != nil {
				return err
			}
			select {
			case through := <-v.acks:
				if err := v.acknowledge(through); err != nil {
					return err
				}
			default:
			}
		}
		v.seen = list.revision
		select {
		case <-list.outdated:
		case through := <-v.acks:
			if err := v.acknowledge(through); err != nil {
				return err
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// due picks what the child does not hold and is to have. One that was concerned and is no longer
// must hear that too, or it would apply the older version for ever.
// Before a version that may have to wait goes the one that is in force meanwhile.
func (v *serving) due(all []*wire.StoredDocument) (due []*wire.StoredDocument, _ error) {
	shelf := Store{v.cfg.Ledger, v.cfg.Sealer}
	for _, d := range all {
		h := d.GetHeader()
		held := v.have[KeyOf(h)]
		if h.GetVersion() <= held || !v.cfg.Tree.Above(siteOf(h.GetIssuer()), v.peer.Site) {
			continue
		}
		wanted := held > 0
		if number := TermsOf(h).Base; number > held {
			dossier, err := shelf.Dossier(KeyOf(h))
			if err != nil {
				return nil, err
			}
			if base := dossier.Version(number); base != nil && (wanted || passes(v.cfg.Tree, base.GetHeader(), v.peer.Site)) {
				due, wanted = append(due, base), true
			}
		}
		if wanted || passes(v.cfg.Tree, h, v.peer.Site) {
			due = append(due, d)
		}
	}
	return due, nil
}

// document sends one document. Its body is read within one transaction: a newer version may
// let it go meanwhile.
func (v *serving) document(d *wire.StoredDocument) (err error) {
	h := proto.CloneOf(d.GetHeader()) // all sessions share d
	var body []byte
	if h.Detached = v.blobs && h.GetBodySize() > wire.DocumentChunkBytes; !h.Detached {
		if body, err = readBody(v.cfg.Ledger, v.cfg.Sealer, d); err != nil {
			return err
		}
	}
	if len(body) <= wire.DocumentChunkBytes {
		h.Body, body = body, nil
	}
	if err := v.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Document{Document: h}}); err != nil {
		return err
	}
	for i := uint32(0); len(body) > 0; i++ {
		n := min(len(body), wire.DocumentChunkBytes)
		chunk := &wire.DocumentChunk{Index: i, Data: body[:n]}
		if err := v.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Chunk{Chunk: chunk}}); err != nil {
			return err
		}
		body = body[n:]
	}
	v.have[KeyOf(h)] = h.GetVersion()
	v.stats.documents.Add(1)
	return nil
}

// read takes results and reports in until the stream ends.
func (v *serving) read(ctx context.Context) error {
	for {
		var up wire.IssueUp
		if err := v.conn.Read(&up); err != nil {
			return err
		}
		var err error
		switch body := up.GetBody().(type) {
		case *wire.IssueUp_Result:
			err = v.result(ctx, body.Result)
		case *wire.IssueUp_Report:
			err = v.report(ctx, body.Report)
		default:
			err = wire.Refuse(wire.CodeMalformed, "hello: a second one")
		}
		if err != nil {
			return err
		}
	}
}

// result notes what became of a document that was sent. A child that could not even commit it
// has no state of its own to report, so the refusal is put down here.
func (v *serving) result(ctx context.Context, r *wire.DocumentResult) error {
	switch r.GetCode() {
	case wire.CodeOK, wire.CodeDuplicate, wire.CodeStaleVersion:
		return nil
	}
	v.ends.Refuse()
	v.cfg.Logger.Warn("issue: a child does not take a document", "child", v.peer.Site, "document", KeyOf(r).String(), "version", r.GetVersion(), "code", r.GetCode())
	state := &wire.DocumentState{
		Issuer: r.GetIssuer(), Kind: r.GetKind(), Name: r.GetName(), Version: r.GetVersion(), Site: string(v.peer.Site),
		State: wire.StateRefused, Reason: wire.Clip(r.GetText()), At: time.Now().UnixNano(),
	}
	return v.commit(ctx, &wire.CommandStates{States: []*wire.StoredState{sealState(v.cfg.Sealer, state)}})
}

// report commits states of the child's subtree and lets the writer acknowledge them.
func (v *serving) report(ctx context.Context, r *wire.StateReport) error {
	c := &wire.CommandStates{Child: string(v.peer.Site), Log: r.GetLog(), Through: r.GetThrough()}
	for i, s := range r.GetStates() {
		if !v.cfg.Tree.Carried(v.peer.Site, siteOf(s.GetSite())) {
			return wire.Refuse(wire.CodeOutOfScope, "report.states[%d].site: %s is not in the subtree of %s", i, s.GetSite(), v.peer.Site)
		}
		// After a move, a child also tells of documents of its former parent, and of sites that were below it.
		if v.cfg.Tree.Contains(siteOf(s.GetIssuer()), v.cfg.Site) && v.cfg.Tree.Carries(v.peer.Site, siteOf(s.GetSite())) {
			c.States = append(c.States, sealState(v.cfg.Sealer, s))
		}
	}
	if err := v.commit(ctx, c); err != nil {
		return err
	}
	v.stats.states.Add(uint64(len(c.GetStates())))
	select {
	case v.acks <- r.GetThrough():
		return nil
	default:
		return wire.Refuse(wire.CodeMalformed, "report: the one before it is not acknowledged yet")
	}
}

func (v *serving) acknowledge(through uint64) error {
	return v.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_StateAck{StateAck: &wire.StateAck{Through: through}}})
}

func (v *serving) commit(ctx context.Context, c *wire.CommandStates) error {
	if err := proposeStates(ctx, v.cfg.Ledger, c); err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		v.cfg.Logger.Warn("issue: states not committed, the child will send them again", "child", v.peer.Site, "err", err)
		return wire.Refuse(wire.CodeUnavailable, "cannot commit now")
	}
	return nil
}

// delay takes a document's share of the pace, and returns how long it must wait.
func (s *Server) delay(d *wire.StoredDocument) time.Duration {
	size := headerBytes
	if body := d.GetHeader().GetBodySize(); body <= wire.DocumentChunkBytes {
		size += int(body)
	}
	return s.pace.ReserveN(time.Now(), size).Delay()
}
