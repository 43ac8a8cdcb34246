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

// ServerConfig configures a Server. All fields except Tree, Away and Waits are required. The caller authorizes a peer
// before it calls Serve.
type ServerConfig struct {
	Site   identity.Site     // this site
	Tree   *topology.Lineage // the hierarchy of sites, which decides whose records a child may upload
	Ledger *ledger.Handle    // the site's replicated state, to which records are committed
	Sealer journal.Sealer    // encrypts incoming records with this site's key
	Codec  *journal.Codec
	Signer journal.Signer   // signs receipts for records, and grants (see Server)
	Trust  journal.Verifier // verifies the signatures of sites below
	Away   journal.Archive  // reads archived records; nil if nothing is ever archived
	// Waits returns the reason why a child must hold back its records of a class, such as alerts, or "" if it may send
	// them. A child must wait when this site has no space for more of its records. If Waits is nil, children never
	// wait.
	Waits  func(child identity.Site, class wire.Class) string
	Logger *slog.Logger
}

// ServerStats holds a Server's counters since its creation. A stream is a hash chain of records from one site, their
// origin.
type ServerStats struct {
	Sessions  uint64 // served
	Batches   uint64 // read
	Records   uint64 // committed
	Passed    uint64 // batches that changed nothing: duplicate, conflicting or out of order
	Refused   uint64 // batches, streams or sessions refused
	Malformed uint64 // frames or batches that failed validation
	// Disputed counts the streams that were halted because their origin signed a head that conflicts with the one
	// stored here. A head is the hash of a stream's records up to some sequence number.
	Disputed uint64
	Busy     uint64 // sessions refused because the child has too many
	Waits    uint64 // batches and streams deferred because there is no space for more of the child's records
}

// Server receives and commits the uploads of child sites. Any number of sessions may run concurrently, including
// several of one child and on several nodes of the site.
//
// Records arrive in batches. Each batch belongs to a stream, which is a hash chain of records from one site, their
// origin. An epoch is a period in which the origin numbers its records without starting over. The server accepts an
// epoch by signing a statement, called a grant.
//
// Each child, together with the sites below it, has its own budget of sessions, proposals (pending writes to the
// ledger) and uncommitted bytes. The load of one child therefore cannot use up the resources of another.
type Server struct {
	cfg   ServerConfig
	stats struct {
		sessions, batches, records, passed, disputed, busy, waits atomic.Uint64
	}
	// sessionEnder tells peers why their sessions end, and counts refused and malformed requests.
	sessionEnder wire.Endings
	// backlog limits the rate at which new records are proposed to the ledger.
	backlog *backlog.Limiter

	mu       sync.Mutex
	children map[identity.Site]*budget
}

// NewServer returns a Server.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Site == "" || cfg.Ledger == nil || cfg.Sealer == nil || cfg.Codec == nil || cfg.Signer == nil ||
		cfg.Trust == nil || cfg.Logger == nil {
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
		Sessions:  c.sessions.Load(),
		Batches:   c.batches.Load(),
		Records:   c.records.Load(),
		Passed:    c.passed.Load(),
		Refused:   s.sessionEnder.Refused(),
		Malformed: s.sessionEnder.Malformed(),
		Disputed:  c.disputed.Load(),
		Busy:      c.busy.Load(),
		Waits:     c.waits.Load(),
	}
}

// Serve runs one session until the connection or ctx ends, and closes conn. It returns nil on a normal end. Otherwise
// it returns the reason, which has also been sent to the peer.
func (s *Server) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Close conn when ctx ends or when Serve returns.
	defer wire.Bind(ctx, conn)()
	s.stats.sessions.Add(1)
	ss := &serverSession{
		Server: s,
		conn:   wire.NewConn(conn),
		peer:   peer,
		queue:  make(chan incoming, wire.WindowBatches),
	}
	var err error
	ss.budget, err = s.acquireBudget(peer.Site)
	if err != nil {
		return ss.end(err)
	}
	defer func() {
		ss.budget.uncommitted.Release(ss.uncommittedBytes.Load()) // batches that were read but will not be committed
		s.releaseBudget(peer.Site, ss.budget)
	}()

	// readLoop runs in this goroutine and queues what it reads. commitLoop drains the queue in another.
	var commitErr error
	wg := task.Group{Stop: cancel}
	wg.Go(func() {
		err := ss.commitLoop(ctx)
		commitErr = ss.end(err)
		if err != nil {
			cancel() // unblock readLoop, which would otherwise wait forever for a peer that awaits our reply
		}
	})
	readErr := task.Catch(func() error { return ss.readLoop(ctx) })
	close(ss.queue)
	wg.Wait() // frames already read are committed and answered before the end is sent
	// A panic in readLoop was caught only so that commitLoop could finish first. Raise it again now.
	if p, ok := errors.AsType[*task.Panic](readErr); ok {
		panic(p)
	}
	if commitErr != nil {
		return commitErr
	}
	return ss.end(readErr)
}

// end sends the peer the reason why the session ends, if the peer is still listening.
func (ss *serverSession) end(err error) error {
	return ss.sessionEnder.End(ss.conn, ss.peer, err, func(st *wire.Status) wire.Message {
		return &wire.UploadDown{Body: &wire.UploadDown_End{End: st}}
	})
}
