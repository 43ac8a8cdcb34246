package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// Cluster is this node's member of the site's Raft group. In this file, "raft" is the local instance of the raft
// library, and "the state" is the database (Config.FSM) to which it applies the log.
type Cluster struct {
	cfg     Config
	log     *logAdapter
	storage *storage
	streams *trackedLayer // raft's connections to other nodes, tracked so that stopping can abort them
	// commitNotices informs followers of a commit at once, so that they need not wait for the next log entry to learn
	// of it.
	commitNotices commitNotifier

	proposals chan *proposal    // from Propose to proposeLoop; unbuffered, so an unreceived one had no effect
	reads     chan *readRequest // from Read to readLoop; unbuffered
	started   chan struct{}     // closed when raft is running
	stopping  chan struct{}     // closed when stopping begins; no new calls are accepted
	stopped   chan struct{}     // closed when raft has stopped; no more futures are resolved
	failed    chan struct{}     // closed when storage has failed

	raft atomic.Pointer[raft.Raft]
	// storedServers is the configuration that Run found on disk, or nil.
	storedServers atomic.Pointer[[]Server]
	// lastDigest is the digest of the state at the last mark entry, or nil before the first one. A mark is a log entry
	// that the leader commits to make all replicas compare their states at the same index (see compare.go).
	lastDigest   atomic.Pointer[stateDigest]
	spaceLevel   atomic.Int32 // spaceOK, spaceLow or spaceCritical
	lowSince     atomic.Int64 // when spaceLevel last left spaceOK, in Unix nanoseconds
	counters     counters
	inFlight     sync.WaitGroup // batches passed to raft or forwarded
	proposerDone chan struct{}  // closed when proposeLoop has returned; inFlight then only decreases
	serving      sync.WaitGroup // ServeForward calls
	handOvers    atomic.Int32   // transfers of the lead that raft has not answered yet

	mu            sync.Mutex
	state         runState
	failure       error
	leaderChanged chan struct{} // closed at a change of leader or role
	runEnded      chan struct{} // closed when Run has returned
	closeOnce     func() error

	// trailingTurn holds an element while the number of entries that a snapshot leaves in the log is being changed.
	trailingTurn chan struct{}
}

type runState int

const (
	stateOpened runState = iota
	stateRunning
	stateClosed
)

// Open locks cfg.Dir, opens the log and the snapshots, and checks that they are consistent with the state. It starts no
// goroutines. The caller must call Close even if it never calls Run.
func Open(cfg Config) (*Cluster, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	log := newLogAdapter(cfg.Logger)
	s, err := openStorage(&cfg, log)
	if err != nil {
		return nil, fmt.Errorf("opening the cluster: %w", err)
	}
	c := &Cluster{
		trailingTurn: make(chan struct{}, 1),
		cfg:          cfg, log: log, storage: s,
		streams:       newTrackedLayer(cfg.Layer, cfg.Node, cfg.Advertise),
		proposals:     make(chan *proposal),
		reads:         make(chan *readRequest),
		started:       make(chan struct{}),
		stopping:      make(chan struct{}),
		stopped:       make(chan struct{}),
		failed:        make(chan struct{}),
		leaderChanged: make(chan struct{}),
		runEnded:      make(chan struct{}),
		proposerDone:  make(chan struct{}),
	}
	c.streams.locate = cfg.Locate
	s.logs.onFailure = c.fail
	c.commitNotices.stop = c.stopped
	c.closeOnce = sync.OnceValue(c.shutdown)
	return c, nil
}

// Bootstrap makes this node the first of a new site. It does nothing if the node already has Raft state, so the first
// node may call it at every start. It must be called before Run.
func (c *Cluster) Bootstrap() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != stateOpened {
		return errors.New("bootstrapping: the cluster has been started or closed already")
	}
	if err := c.storage.bootstrap(&c.cfg); err != nil {
		return fmt.Errorf("bootstrapping: %w", err)
	}
	return nil
}

// fail records why this node must stop.
func (c *Cluster) fail(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure == nil {
		c.failure = err
		close(c.failed)
	}
}

// Run starts raft and blocks. It returns nil when ctx ends or Close is called, and an error when this node cannot
// continue. Run may be called only once.
func (c *Cluster) Run(ctx context.Context) error {
	c.mu.Lock()
	if c.state != stateOpened {
		c.mu.Unlock()
		return fmt.Errorf("running the cluster a second time: %w", ErrClosed)
	}
	c.state = stateRunning
	c.mu.Unlock()
	defer close(c.runEnded)

	if confirmed, err := c.confirmWithVoters(ctx); !confirmed {
		c.beginStop()
		close(c.stopped)
		return err
	}
	r, trans, err := c.startRaft()
	if err != nil {
		c.beginStop()
		close(c.stopped)
		return err
	}
	c.raft.Store(r)
	close(c.started)
	observed := make(chan raft.Observation, 16)
	// The observer does not block raft: an observation is dropped if the channel is full.
	observer := raft.NewObserver(observed, false, isLeadershipChange)
	r.RegisterObserver(observer)

	var loops sync.WaitGroup
	loops.Go(c.proposeLoop)
	loops.Go(c.readLoop)
	loops.Go(func() { c.monitorLoop(observed) })
	loops.Go(c.compareLoop)
	loops.Go(c.diskLoop)

	cause := c.waitForStop(ctx)
	stopErr := c.stopRaft(r, trans, cause)
	r.DeregisterObserver(observer)
	loops.Wait()
	c.inFlight.Wait()
	c.serving.Wait()
	// commitNotices sends from goroutines of its own. Wait for them only if raft has stopped, because a running raft
	// may start new ones.
	if stopErr == nil {
		c.commitNotices.sending.Wait()
	}
	return errors.Join(cause, stopErr)
}

// confirmWithVoters checks with the site's other voters, through Config.Confirm, that this node was not started from an
// old copy of its disk. It reports whether the node may start raft. It returns false without an error if this node was
// stopped before the voters answered.
func (c *Cluster) confirmWithVoters(ctx context.Context) (bool, error) {
	if c.cfg.Confirm == nil {
		return true, nil
	}
	servers, err := c.storage.servers()
	if err != nil {
		return false, err
	}
	c.storedServers.Store(&servers)
	others := slices.DeleteFunc(slices.Clone(servers), func(s Server) bool { return s.Node == c.cfg.Node || !s.Voter })
	if len(others) == 0 {
		return true, nil
	}
	ctx, cancel := c.withStopCancel(ctx)
	defer cancel()
	err = c.cfg.Confirm(ctx, others)
	if ctx.Err() != nil {
		return false, nil
	}
	return err == nil, err
}

// withStopCancel returns a context that is also canceled when this cluster begins to stop.
func (c *Cluster) withStopCancel(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() { // this goroutine exits at the latest when the caller cancels
		select {
		case <-c.stopping:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// waitForStop blocks until this node must stop. It returns nil if the stop was requested, and otherwise the failure.
func (c *Cluster) waitForStop(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-c.stopping: // Close
		return nil
	case <-c.cfg.FSM.Failed():
		return c.cfg.FSM.Err()
	case <-c.failed:
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.failure
	}
}

// startRaft creates the raft instance. A disk failure during start-up either makes raft panic, or makes the log store
// (guardedStore) exit the calling goroutine. startRaft therefore creates raft in a separate goroutine, and converts
// both outcomes to errors.
func (c *Cluster) startRaft() (r *raft.Raft, netTransport *raft.NetworkTransport, err error) {
	netTransport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:  c.streams,
		MaxPool: 2,
		Timeout: transportTimeout,
		Logger:  c.log.hclog(),
	})
	s := c.storage
	// From now on, the log store exits the calling goroutine on a failure at which raft would panic.
	s.logs.running.Store(true)
	requests := make(chan raft.RPC)
	done := make(chan struct{})
	go func() {
		// This error stays set only if the log store (guardedStore) calls runtime.Goexit inside NewRaft.
		err = errors.New("its goroutine was ended")
		defer close(done)
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("panic: %v", p)
			}
		}()
		stateMachine := notifyingFSM{raftFSM: raftFSM{FSM: c.cfg.FSM, dir: c.cfg.Dir}, notices: &c.commitNotices}
		// failFastTransport works around a deadlock in raft's replication pipeline after a failed response.
		transport := failFastTransport{NetworkTransport: netTransport, notices: &c.commitNotices, requests: requests}
		// raft reads and writes its log through s.cache, which wraps s.logs. s.logs is also its store for the term and
		// the vote.
		r, err = raft.NewRaft(c.cfg.raftConfig(c.log), stateMachine, s.cache, s.logs, s.snaps, transport)
	}()
	<-done
	if err != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		return nil, nil, fmt.Errorf("starting raft: %w", errors.Join(err, c.failure, netTransport.Close()))
	}
	go relayRequests(netTransport.Consumer(), requests, s.cache, c.stopped)
	return r, netTransport, nil
}

// stopRaft shuts down in these steps. It refuses new calls. If the stop was requested (cause is nil), it lets in-flight
// entries commit and transfers leadership, so that the site need not wait for an election timeout. It then closes the
// streams, which a frozen peer would keep open, and stops raft.
func (c *Cluster) stopRaft(r *raft.Raft, trans *raft.NetworkTransport, cause error) error {
	c.beginStop()
	if cause == nil {
		c.drain()
		c.transferLeadership(r)
	}
	c.streams.abortAll()
	done := make(chan struct{})
	f := r.Shutdown()
	go func() {
		defer close(done)
		_ = f.Error() // waits for the shutdown and closes the transport; the error is always nil
	}()
	var err error
	select {
	case <-done:
	case <-time.After(stopTimeout):
		err = errors.Join(fmt.Errorf("%w within %v", ErrHanging, stopTimeout), trans.Close())
	}
	close(c.stopped)
	c.notifyLeaderChange()
	return err
}

// beginStop makes every later call fail with ErrClosed.
func (c *Cluster) beginStop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case <-c.stopping:
	default:
		close(c.stopping)
	}
}

// drain waits up to drainTimeout for in-flight batches.
func (c *Cluster) drain() {
	done := make(chan struct{})
	go func() {
		defer close(done)
		<-c.proposerDone
		c.inFlight.Wait() // ends at the latest when raft has ended
	}()
	select {
	case <-done:
	case <-time.After(drainTimeout):
	case <-c.failed:
	case <-c.cfg.FSM.Failed():
	}
}

// transferLeadership passes leadership to another node, if there is one.
func (c *Cluster) transferLeadership(r *raft.Raft) {
	if r.State() != raft.Leader || len(r.GetConfiguration().Configuration().Servers) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	if err := c.await(ctx, r.LeadershipTransfer()); err != nil {
		c.cfg.Logger.Info("leadership was not handed over: the others will elect a leader by themselves", "error", err)
	}
}

// await waits for a raft future until ctx ends or raft stops. The second condition is needed because raft never
// resolves some futures that are queued when it shuts down.
func (c *Cluster) await(ctx context.Context, f raft.Future) error {
	answered := make(chan error, 1)
	go func() { answered <- f.Error() }()
	select {
	case err := <-answered:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-c.stopped:
		select {
		case err := <-answered:
			return err
		default:
			return raft.ErrRaftShutdown
		}
	}
}

// Close stops Run if it is running, closes the log and the snapshots, and unlocks the directory. Later calls return the
// result of the first. The FSM stays open.
func (c *Cluster) Close() error { return c.closeOnce() }

func (c *Cluster) shutdown() error {
	c.mu.Lock()
	wasRunning := c.state == stateRunning
	neverRan := c.state == stateOpened
	c.state = stateClosed
	c.mu.Unlock()
	if neverRan {
		close(c.stopped)
	}
	c.beginStop()
	if wasRunning {
		<-c.runEnded
	} else {
		c.serving.Wait()
	}
	c.notifyLeaderChange() // wake the watchers that registered after Run returned
	return errors.Join(c.streams.Close(), c.storage.close())
}

// waitForRaft waits until raft has started, and returns raft. It fails if ctx has ended, so that a cancelled call
// submits nothing.
func (c *Cluster) waitForRaft(ctx context.Context) (*raft.Raft, error) {
	// Check for a stop first, because the select below chooses at random if raft has started too.
	select {
	case <-c.stopping:
		return nil, ErrClosed
	default:
	}
	select {
	case <-c.started:
	case <-c.stopping:
		return nil, ErrClosed
	case <-ctx.Done():
	}
	// Both may have happened, so the chosen case does not show which error is true.
	select {
	case <-c.started:
	default:
		return nil, fmt.Errorf("%w yet: this node is starting: %w", ErrNoLeader, context.Cause(ctx))
	}
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	return c.raft.Load(), nil
}
