package upload

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"

	"fengsui/cascade/backlog"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// ServerConfig is what a Server needs. All but Tree, Away and Waits is required. Who may open a session is decided before it is served.
type ServerConfig struct {
	Site   identity.Site // this site
	Tree   *topology.Lineage
	Ledger *ledger.Handle
	Sealer journal.Sealer // seals what comes in with this site's key
	Codec  *journal.Codec
	Signer journal.Signer   // signs grants and receipts
	Trust  journal.Verifier // believes what sites below have signed
	Away   journal.Archive  // nil: nothing ever leaves the state
	// Waits says why a child is to wait with records of a class, because there is no room for more of its own; "" when it need not. Nil: never.
	Waits  func(child identity.Site, class wire.Class) string
	Logger *slog.Logger
}

// ServerStats counts since the start.
type ServerStats struct {
	Sessions  uint64 // served
	Batches   uint64 // read
	Records   uint64 // committed
	Passed    uint64 // batches that changed nothing: repeats, rivals, news out of order
	Refused   uint64 // batches, lanes or sessions refused
	Malformed uint64 // frames or batches that broke a rule
	Disputed  uint64 // lanes halted, since their origin signed another head than the one held here
	Busy      uint64 // sessions refused because the child has too many
	Waits     uint64 // batches and lanes that wait below because there is no room for more of their child
}

// Server takes in what children upload. Any number of sessions, also of one child and also at several nodes of the site, may run at once; each child
// with all below it has its own budget.
type Server struct {
	cfg   ServerConfig
	stats struct {
		sessions, batches, records, passed, disputed, busy, waits atomic.Uint64
	}
	endings wire.Endings
	backlog *backlog.Limiter

	mu       sync.Mutex
	children map[identity.Site]*budget
}

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Codec == nil || cfg.Signer == nil || cfg.Trust == nil || cfg.Logger == nil {
		return nil, errors.New("upload server: site, ledger, sealer, codec, signer, trust and logger are required")
	}
	if cfg.Waits == nil {
		cfg.Waits = func(identity.Site, wire.Class) string { return "" }
	}
	return &Server{cfg: cfg, backlog: backlog.NewLimiter(cfg.Ledger), children: map[identity.Site]*budget{}}, nil
}

// Stats returns the counters.
func (s *Server) Stats() ServerStats {
	c := &s.stats
	return ServerStats{
		Sessions: c.sessions.Load(), Batches: c.batches.Load(), Records: c.records.Load(), Passed: c.passed.Load(),
		Refused: s.endings.Refused(), Malformed: s.endings.Malformed(), Disputed: c.disputed.Load(), Busy: c.busy.Load(), Waits: c.waits.Load(),
	}
}

// Serve runs one session until the stream or ctx ends, and closes conn. It returns nil on an ordinary end, and otherwise why the session was ended;
// the peer has been told.
func (s *Server) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer wire.Bind(ctx, conn)()
	s.stats.sessions.Add(1)
	v := &serverSession{Server: s, conn: wire.NewConn(conn), peer: peer, queue: make(chan incoming, wire.WindowBatches)}
	var err error
	if v.budget, err = s.acquireBudget(peer.Site); err != nil {
		return v.end(err)
	}
	defer func() {
		v.budget.uncommitted.Release(v.uncommittedBytes.Load()) // of what was read and will not be committed
		s.releaseBudget(peer.Site, v.budget)
	}()

	var commitErr error
	wg := task.Group{Stop: cancel}
	wg.Go(func() {
		err := v.commitLoop(ctx)
		if commitErr = v.end(err); err != nil {
			cancel() // the reader must not wait for a peer that waits for us
		}
	})
	readErr := task.Catch(func() error { return v.readLoop(ctx) })
	close(v.queue)
	wg.Wait() // what was read in order is still committed and answered before the end is told
	if p, ok := errors.AsType[*task.Panic](readErr); ok {
		panic(p)
	}
	if commitErr != nil {
		return commitErr
	}
	return v.end(readErr)
}

// end tells the peer why the session ends, if it still listens.
func (ss *serverSession) end(err error) error {
	return ss.endings.End(ss.conn, ss.peer, err, func(st *wire.Status) wire.Message {
		return &wire.UploadDown{Body: &wire.UploadDown_End{End: st}}
	})
}
