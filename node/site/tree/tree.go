package tree

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/query"
	"fengsui/cascade/register"
	"fengsui/cascade/upload"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/infra/background"
	"fengsui/node/module"
	"fengsui/node/site/keyrotation"
	"fengsui/node/site/membership"
	"fengsui/node/site/mesh"
	"fengsui/node/storage/eventstore/groups"
	"fengsui/node/storage/schema"
)

// openServers creates the servers of the four protocols between sites, and registers their stream handlers. The
// protocols are register (enrolment and heartbeats), upload (records for the sites above), issue (policies for the
// sites below) and query (searches of the sites below).
//
// The servers share three things. t.Table returns a table of the ledger, the site's replicated state. t.Lineage holds
// the topology document, which assigns each site its parent. The sealer encrypts stored data.
func (t *Tree) openServers() error {
	log := t.Log.With("part", "cascade")
	sealer := t.Cred.Sealer
	// The authority issues certificates, and gives a new node the secrets that the site's nodes share.
	authority := enrol.Authority{Credentials: t.Cred, NodeKeys: t.mesh.NodeKeys, Clock: t.Clock}
	var err error
	t.Register, err = register.NewServer(register.ServerConfig{
		Site:    t.Site,
		Node:    t.Config.Node,
		Ledger:  t.Table(schema.TableRegister),
		Issuer:  authority,
		Secrets: authority,
		Tree:    &t.Lineage,
		Trust:   enrol.Signatures{Credentials: t.Cred},
		// Above opens a stream to the parent, for certificates that a higher site must issue.
		Above:        t.OpenRenewalStream,
		ClockTrusted: t.Clock.Trusted,
		Levels:       t.listLevelsForChildren,
		Root:         func() gmcrypto.Fingerprint { return t.Cred.Root().Fingerprint() },
		Nodes:        t.mesh.Addrs,
		// Leads reports whether this node is the leader, and Alive whether another node of the site is up.
		Leads:   t.Cluster.IsLeader,
		Alive:   t.mesh.Alive,
		Logger:  log,
		Release: t.Version,
		// The authorizer reads the child's release from the summary that has just been committed.
		OnOldChild: t.mesh.Link.Readmit,
	})
	if err != nil {
		return err
	}
	t.upload, err = upload.NewServer(upload.ServerConfig{
		Tree:   &t.Lineage,
		Site:   t.Site,
		Ledger: t.Table(schema.TableJournal),
		Sealer: sealer,
		Codec:  t.Codec,
		// Away gives access to the records that were moved from the ledger to the archive. Waits returns the reason why
		// a child must pause its uploads, if this site lacks space.
		Away:   t.History,
		Waits:  t.History.ThrottleReason,
		Signer: t.Signer(),
		// Present restricts the trust to the current root certificates. It excludes the former roots, which are
		// described below.
		Trust:  t.Cred.Trust.Present(),
		Logger: log,
	})
	if err != nil {
		return err
	}
	t.issue, err = issue.NewServer(issue.ServerConfig{
		Site: t.Site, Tree: &t.Lineage, Ledger: t.Table(schema.TableIssue), Sealer: sealer, Logger: log,
		Collector: delegatingRecovery{t},
	})
	if err != nil {
		return err
	}
	if err = t.openBlobs(); err != nil {
		return err
	}
	t.Publisher, err = issue.NewPublisher(issue.PublisherConfig{
		Site: t.Site, Tree: &t.Lineage, Ledger: t.Table(schema.TableIssue), Sealer: sealer, Signer: t.Signer(),
		Gate: delegatingRecovery{t},
	})
	if err != nil {
		return err
	}
	t.Hub, err = query.NewHub(query.HubConfig{
		Site: t.Site,
		Tree: &t.Lineage,
		// Known lists all sites below. Locate names the nodes of this site to which a child may be connected, and
		// Forward opens a stream to such a node. Others lists the other nodes that store events of their own.
		Known:   t.knownSites,
		Locate:  t.locateChild,
		Forward: t.forwardQuery,
		Others:  t.otherEventNodes,
		Logger:  log,
		// Holdings reports which of its own alerts this site still has, which may be fewer after a restore from backup.
		// t.Hooks is filled by modules that open later, so it is read only when the function is called.
		Holdings: func() *wire.Holdings { return t.Hooks.Holdings() },
		Searcher: delegatingSearcher{t},
		// NewAccumulator merges the statistics of this site and those below it.
		NewAccumulator: groups.NewAccumulator,
		// Living lists the other live nodes. Foreign returns the searcher for a child that is a third-party platform.
		Living:    t.aliveNodes,
		IsByFiles: t.isLinkedByFiles,
		Foreign:   func(child identity.Site) query.Searcher { return t.Hooks.Platforms.Searcher(child) },
	})
	if err != nil {
		return err
	}
	t.Keys = keyrotation.New(keyrotation.Config{
		Credentials: t.Cred,
		Register:    t.Register,
		NodeKeys:    t.mesh.NodeKeys,
		Jobs:        t.Jobs,
		Open:        t.openRenewal,
		OnRenewed:   t.mesh.Link.Renewed,
		ParentChain: t.newestParentChain,
		Tree:        &t.Lineage,
		Roots:       rootsPolicy{t},
		ReSign:      t.resignStalePolicy,
		Logger:      log,
	})
	t.openTopologyControl()
	// Former roots are the root certificates under which sites signed before they joined this tree.
	t.openFormerRoots()
	t.Serve(link.KindEnrol, func(ctx context.Context, c net.Conn, p identity.Peer) error {
		return t.Register.ServeEnrol(ctx, c, p, c.(*link.Stream).MarkInvitationVerified)
	})
	t.Serve(link.KindHeartbeat, func(ctx context.Context, c net.Conn, p identity.Peer) error {
		stream := c.(*link.Stream)
		defer t.clones.TrackSession(stream.Process(), stream.HangUp)()
		err := t.Register.ServeHeartbeats(ctx, c, p)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			stream.HangUp() // closes every session of the offline child, so that queries to it do not wait
		}
		return err
	})
	t.Serve(link.KindHealth, t.Register.ServeHealth)
	t.Serve(link.KindRenew, t.Register.ServeRenew)
	t.Serve(link.KindUpload, t.upload.Serve)
	t.Serve(link.KindIssue, func(ctx context.Context, c net.Conn, p identity.Peer) error {
		// Bind cancels the context when the topology is replaced, which may change the policies for the child.
		ctx, cancel := t.Lineage.Bind(ctx)
		defer cancel()
		return t.issue.Serve(ctx, c, p)
	})
	// Observations are the data, such as statistics, that sites share through a last-writer-wins store.
	t.Serve(link.KindObservations, t.Observations.Receive)
	t.Serve(link.KindQuery, t.Hub.Serve)
	return nil
}

// Serve registers f as the handler for streams of a kind. Streams are handled only while Tree.loop is running, and f's
// context is cancelled when it ends.
func (t *Tree) Serve(kind link.Kind, f func(context.Context, net.Conn, identity.Peer) error) {
	t.mesh.Link.Handle(kind, func(ctx context.Context, s *link.Stream) {
		t.mu.Lock()
		runCtx := t.ctx
		if runCtx != nil {
			t.serving.Add(1)
		}
		t.mu.Unlock()
		if runCtx == nil {
			return // not running: the peer retries
		}
		defer t.serving.Done()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		// Cancel the handler when the tree stops. The deferred call removes that link on return.
		defer context.AfterFunc(runCtx, cancel)()
		if err := f(ctx, s, s.Peer()); err != nil && ctx.Err() == nil {
			t.Log.Info("a session ended", "kind", kind.String(), "peer", s.Peer().String(), "error", err)
		}
	})
}

// loop serves the child sites. While this node is the leader, it also maintains the uplink, the connection to the
// parent site. It returns when ctx and all sessions have ended.
func (t *Tree) loop(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t.mu.Lock()
	t.ctx = ctx
	t.mu.Unlock()
	t.mesh.Link.Screen(t.clones.Accepts)
	var loops sync.WaitGroup
	loops.Go(func() {
		if err := t.Lifecycle.Supervise(ctx, "links of children", t.Register.Run); err != nil && ctx.Err() == nil {
			t.Log.Error("watching the children's links has ended", "error", err)
		}
	})
	runJob := func(job background.Job) func(context.Context) error {
		return func(ctx context.Context) error {
			t.Jobs.Run(ctx, job)
			return nil
		}
	}
	// The keys name the loops in the log and in the counts of panics.
	named := map[string]func(context.Context) error{
		"keys":      t.Keys.Run,
		"chart":     t.Planner.Run,
		"platforms": t.Hooks.Platforms.Run,
		"direct":    runJob(t.routeTester.Job()),
		"shelves":   t.runObservationSync,
		"clones":    runJob(t.clones.Job()),
		"uplink": runJob(background.Job{
			Name:       "hold the link to the parent",
			Pass:       t.holdUplink,
			Continuous: true,
			Watch:      []background.Watch{t.Table(schema.TableRegister).Watch},
			Pause:      uplinkRestartDelay,
		}),
		"former": runJob(background.Job{
			Name:      "load former roots",
			Pass:      func(context.Context) (time.Duration, error) { return 0, t.formerRoots.load() },
			EveryNode: true,
			Watch:     []background.Watch{t.formerRoots.collection.Watch},
		}),
		"revocations": runJob(background.Job{
			Name:  "carry out revocations",
			Pass:  t.carryOutRevocations,
			Watch: []background.Watch{t.LastingLog.Watch, t.Register.Changed, t.Lineage.Changed},
			Pause: revocationPause,
		}),
		"current": runJob(background.Job{
			Name:      "confirm that the ledger is current",
			Pass:      t.confirmLedger,
			EveryNode: true,
			NoAlarm:   true,
			Retry:     task.Backoff{First: time.Second, Max: confirmInterval},
		}),
		"platform tokens": runJob(background.Job{
			Name:      "expire the tokens of platforms",
			Pass:      background.Every(time.Hour, t.Hooks.Platforms.ExpireTokens),
			EveryNode: true,
		}),
		"roll": runJob(background.Job{
			Name:  "remove revoked nodes",
			Pass:  background.Every(time.Minute, t.removeRevokedNodes),
			Watch: []background.Watch{t.Register.Changed},
		}),
	}
	if t.usesFolders() {
		named["folders"] = runJob(background.Job{
			Name:       "carry files between sites",
			Pass:       background.Every(background.AtOnce, t.folders.runFerry),
			Continuous: true,
		})
	}
	for loopName, loop := range named {
		loops.Go(func() { _ = t.Lifecycle.Supervise(ctx, loopName, loop) }) // the loops return only nil
	}
	err := t.Lifecycle.Supervise(ctx, "start count", t.announceStartAndWatch, ErrDiskCopy)
	t.mu.Lock()
	t.ctx = nil
	t.mu.Unlock()
	cancel()
	loops.Wait()
	t.serving.Wait()
	return err
}

// ErrDiskCopy stops a node when another process has started on a copy of its disk.
var ErrDiskCopy = errors.New("another process runs on a copy of this disk: empty the data directory of one of them and enrol it anew")

// watchDiskCopy detects a second process that runs on a copy of this node's disk. thisStart is the number of this
// process's start. If the ledger records a higher number, the other process must have started later, and watchDiskCopy
// returns ErrDiskCopy. It returns nil when ctx ends.
func (t *Tree) watchDiskCopy(ctx context.Context, thisStart uint64) error {
	ledger := t.Table(schema.TableRegister)
	self := identity.Peer{Site: t.Site, Node: t.Config.Node, Key: t.Cred.NodeKey.Public()}
	for {
		changed := ledger.WatchTopic(register.TopicTrust)
		recorded, err := t.startCount(self)
		switch {
		case err != nil:
			return err
		case recorded > thisStart:
			return fmt.Errorf("%w (started %d times, this is the start number %d)", ErrDiskCopy, recorded, thisStart)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-changed:
		}
	}
}

// siteStateFor returns the membership state that another node of this site may have missed.
func (t *Tree) siteStateFor(peer identity.Peer) (membership.Site, error) {
	nodeKeys, err := t.mesh.NodeKeys()
	if err != nil {
		return membership.Site{}, err
	}
	starts, err := t.startCount(peer)
	return membership.Site{NodeKeys: nodeKeys, Starts: starts}, err
}

// startCount returns how many times a node of this site has started, according to this replica.
func (t *Tree) startCount(node identity.Peer) (uint64, error) {
	return register.Starts(t.Table(schema.TableRegister), node)
}

// countStart counts this process's start on the disk, unless it has done so before.
func (t *Tree) countStart() (err error) {
	if t.thisStart != nil {
		return nil
	}
	// First is set for the site's first node, which never enrols and is registered by its first start instead.
	start := register.Start{Node: t.Config.Node, Key: t.Cred.NodeKey.Public(), First: t.Cred.Member.First}
	start.Request, err = identity.NewRequest(t.Cred.NodeKey, t.Site, t.Config.Node)
	if err != nil {
		return err
	}
	// Instance identifies this process, so that the ledger can tell a retry from another process's start.
	start.Instance, err = module.NewID()
	if err != nil {
		return err
	}
	start.Count, err = t.Cred.CountStart()
	if err != nil {
		return fmt.Errorf("count this start: %w", err)
	}
	t.thisStart = &start
	return nil
}

// announceStartAndWatch records this node's start on the disk and then in the ledger, and retries until that succeeds.
// It then blocks in watchDiskCopy until ctx ends.
func (t *Tree) announceStartAndWatch(ctx context.Context) error {
	retry := task.Backoff{First: mesh.MinJoinRetryDelay, Max: mesh.MaxJoinRetryDelay}
	for ctx.Err() == nil {
		err := t.countStart()
		if durable.IsDiskFull(err) { // the health check of the disk reports it
			retry.Wait(ctx)
			continue
		}
		if err != nil {
			return err
		}
		err = t.Register.Started(ctx, *t.thisStart)
		switch wire.CodeOf(err) {
		case wire.CodeOK:
			return t.watchDiskCopy(ctx, t.thisStart.Count)
		case wire.CodeConflict:
			return fmt.Errorf("%w: %w", ErrDiskCopy, err)
		case wire.CodeRevoked, wire.CodeForbidden:
			t.Log.Error("the site does not know this node any more", "error", err)
		}
		retry.Wait(ctx)
	}
	return nil
}
