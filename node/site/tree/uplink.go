package tree

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/query"
	"fengsui/cascade/register"
	"fengsui/cascade/upload"
	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/federation/uplink"
	"fengsui/node/auth/enrol"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/tree/bandwidth"
	"fengsui/node/storage/schema"
)

// UplinkState gives access to the current uplink, the connection to the parent that only the leader holds. changedAt is
// when this node last took over or gave up the uplink.
type UplinkState struct {
	mu              sync.Mutex
	connection      *uplink.Uplink // nil while another node is the leader
	uploader        *upload.Client
	heartbeatClient *register.Heartbeat
	changedAt       time.Time

	gate atomic.Pointer[parentGate] // of the latest uplink

	parentCertStream lastStream // latest stream for certificate renewal; its Peer has the parent's certificates
}

func (u *UplinkState) set(connection *uplink.Uplink, uploader *upload.Client, heartbeatClient *register.Heartbeat) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.connection = connection
	u.uploader = uploader
	u.heartbeatClient = heartbeatClient
	u.changedAt = time.Now()
}

// Offset returns the parent's clock minus this node's, from the last heartbeat. It returns false without a heartbeat
// session.
func (u *UplinkState) Offset() (time.Duration, bool) {
	st := u.heartbeat()
	return st.Offset, st.Connected
}

// heartbeat returns the state of the heartbeat session with the parent. It is not connected if there is no session.
func (u *UplinkState) heartbeat() register.HeartbeatState {
	u.mu.Lock()
	heartbeatClient := u.heartbeatClient
	u.mu.Unlock()
	if heartbeatClient == nil {
		return register.HeartbeatState{}
	}
	return heartbeatClient.State()
}

// unansweredFor returns how long the parent has not answered a heartbeat, even across reconnections. Time before this
// node took over the uplink does not count.
func (u *UplinkState) unansweredFor() time.Duration {
	last := u.heartbeat().Last
	u.mu.Lock()
	defer u.mu.Unlock()
	return min(time.Since(last), time.Since(u.changedAt))
}

// openRenew opens a stream to the parent for renewing the site's certificate.
func (u *UplinkState) openRenew(ctx context.Context) (net.Conn, error) {
	return u.Open(ctx, link.KindRenew)
}

// Open opens a stream to the parent for one request.
func (u *UplinkState) Open(ctx context.Context, kind link.Kind) (net.Conn, error) {
	u.mu.Lock()
	connection := u.connection
	u.mu.Unlock()
	if connection == nil {
		return nil, uplink.ErrOffline
	}
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	s, err := connection.Open(ctx, kind)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// openTimeout is how long Open waits for the link to be connected. Without a limit, a certificate renewal would block
// while the parent is unreachable, and could not check again whether it is still needed.
const openTimeout = 5 * time.Second

// State returns the link's state. It is not connected if this node is not the leader.
func (u *UplinkState) State() uplink.Status {
	u.mu.Lock()
	connection, since := u.connection, u.changedAt
	u.mu.Unlock()
	if connection == nil {
		return uplink.Status{Since: since}
	}
	return connection.Status()
}

func (u *UplinkState) Uploads() upload.ClientStats {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.uploader == nil {
		return upload.ClientStats{}
	}
	return u.uploader.Stats()
}

// blockedClasses lists the classes of records that the parent is not accepting, with the reasons.
func (u *UplinkState) blockedClasses() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.uploader == nil {
		return nil
	}
	return u.uploader.RefusalReasons()
}

func (t *Tree) openBandwidth() {
	t.Bandwidth = bandwidth.NewBucket(t.Config.Governor.UploadRate())
	t.Counter("fengsui_upward_bytes_total", "Bytes of records sent to the parent site.", t.Bandwidth.Taken)
	t.AddFamily(telemetry.Family{
		Name: "fengsui_upward_waited_seconds_total",
		Help: "Time records waited for their turn upward.",
		Kind: telemetry.Counter,
		Read: func(emit func(float64, ...string)) { emit(t.Bandwidth.Waited().Seconds()) },
	})
}

// uplinkRestartDelay is the pause before a leader recreates the uplink.
const uplinkRestartDelay = 100 * time.Millisecond

// holdUplink runs the uplink's loops until the uplink must move to another site, or ctx ends. It does nothing at a site
// that has no parent, or sends files to it.
func (t *Tree) holdUplink(ctx context.Context) (next time.Duration, err error) {
	if t.Parent() == nil || t.SendsFiles() {
		return 0, nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The selector chooses the site to connect to: the parent or, after a failover, another site above.
	route := t.selector.Current()
	loops, err := t.uplinkLoops(route, cancel)
	if err != nil {
		return 0, err
	}
	t.Log.Info("this node holds the uplink", "parent", route.Site)
	var wg sync.WaitGroup
	for _, run := range loops {
		wg.Go(func() {
			if err := t.Lifecycle.Catch("uplink", func() error { return run(ctx) }); err != nil && ctx.Err() == nil {
				t.Log.Error("an uplink task has stopped: restarting all of them", "error", err)
				cancel()
			}
		})
	}
	<-ctx.Done()
	wg.Wait()
	t.Up.set(nil, nil, nil)
	t.Up.parentCertStream.set(nil)
	return uplinkRestartDelay, nil
}

// uplinkLoops creates the loops that run on the leader: the connection, one client for each kind of stream, and the
// updater of the parent's record. route names the site above to connect to. One of the loops calls stop, which cancels
// them all, when the uplink must move to another site.
func (t *Tree) uplinkLoops(route topology.UplinkTarget, stop func()) ([]func(context.Context) error, error) {
	log := t.Log.With("part", "uplink")
	connection, err := uplink.New(uplink.Config{
		Transport: t.mesh.Link,
		Parent:    func() uplink.Parent { return t.locateAncestor(route.Site) },
		Logger:    log,
	})
	if err != nil {
		return nil, err
	}
	var lastUpload lastStream
	gate := newParentGate()
	t.Up.gate.Store(gate)
	openerFor := func(kind link.Kind) func(context.Context) (net.Conn, error) {
		return func(ctx context.Context) (net.Conn, error) {
			if err := gate.wait(ctx, kind); err != nil {
				return nil, err
			}
			s, err := connection.Open(ctx, kind)
			if err != nil {
				return nil, err
			}
			if kind == link.KindUpload {
				lastUpload.set(s)
			}
			if kind == link.KindUpload || kind == link.KindObservations {
				return t.Bandwidth.Conn(ctx, s), nil // only bulk data is throttled
			}
			return s, nil
		}
	}
	uploader, err := upload.NewClient(upload.ClientConfig{
		Origin: t.Site,
		Ledger: t.Table(schema.TableJournal),
		Sealer: t.Cred.Sealer,
		Codec:  t.Codec,
		Away:   t.History,
		Signer: t.Signer(),
		// Present accepts only the current root certificates, and no former ones.
		Trust:      t.Cred.Trust.Present(),
		Open:       openerFor(link.KindUpload),
		Fresh:      t.Cluster.Catchup,
		OnFork:     t.Hooks.OnFork,
		OnCompared: t.noteComparison,
		// Child maps a record's origin to the direct child that it came through, so that the children share the link
		// fairly.
		Child: t.mesh.ChildOf,
		// The role Direct means that the connection bypasses the parent and goes to a higher site. Such a connection
		// carries only the urgent classes of records.
		Urgent: route.Role == topology.Direct,
		Logger: log,
	})
	if err != nil {
		return nil, err
	}
	policies, err := issue.NewClient(issue.ClientConfig{
		Site:   t.Site,
		Ledger: t.Table(schema.TableIssue),
		Sealer: t.Cred.Sealer,
		Trust:  enrol.Signatures{Credentials: t.Cred},
		Open:   openerFor(link.KindIssue),
		Logger: log,
		Tree:   &t.Lineage,
		Blobs:  t.Blobs,

		Rejections: &t.RejectedPolicies,
	})
	if err != nil {
		return nil, err
	}
	// This client receives the queries of the site above. The Hub answers them for this site and all sites below it.
	queries, err := query.NewClient(query.ClientConfig{
		Site:   t.Site,
		Hub:    t.Hub,
		Open:   openerFor(link.KindQuery),
		Logger: log,
	})
	if err != nil {
		return nil, err
	}
	replies := make(chan *wire.HeartbeatReply, 1)
	heartbeatClient, err := register.NewHeartbeat(register.HeartbeatConfig{
		Open:    openerFor(link.KindHeartbeat),
		Summary: t.Subtree, // each heartbeat summarizes this site and all sites below it
		Logger:  log,
		OnReply: func(r *wire.HeartbeatReply) {
			gate.recordReply(r)
			// The parent's clock is trusted unless it has made a jump that is not confirmed yet.
			if r.GetClockTrusted() {
				t.Clock.CompareWithParent(time.Unix(0, r.GetTime()))
			}
			select {
			case replies <- r:
			default: // the previous reply is still being recorded
			}
		},
	})
	if err != nil {
		return nil, err
	}
	t.Up.set(connection, uploader, heartbeatClient)
	loops := []func(context.Context) error{
		// A policy session decides only once which policies apply, so it must restart when the tree of sites changes.
		connection.Run, uploader.Run, t.restartOnTopologyChange(policies.Run), queries.Run, heartbeatClient.Run,
		func(ctx context.Context) error { return t.Register.WatchTopology(ctx, openerFor(link.KindTopology)) },
		func(ctx context.Context) error {
			// Watch returns when the uplink must move to another site, or when ctx ends.
			t.selector.Watch(ctx, route)
			if ctx.Err() == nil {
				connection.Leave() // the old connection closes when its last stream ends
				stop()
			}
			return nil
		},
		func(ctx context.Context) error { return t.Observations.Uplink(ctx, openerFor(link.KindObservations)) },
		func(ctx context.Context) error { return t.recordHeartbeatReplies(ctx, replies) },
		func(ctx context.Context) error { return t.watchParentCertificate(ctx, connection) },
		func(ctx context.Context) error { return t.watchStuckLink(ctx, connection, uploader, &lastUpload) },
		func(ctx context.Context) error { return t.handOverWhileCutOff(ctx, connection) },
	}
	// Other modules have registered loops for their own kinds of stream.
	for kind, run := range t.moduleUplinks {
		loops = append(loops, func(ctx context.Context) error { return run(ctx, route.Site, openerFor(kind)) })
	}
	return loops, nil
}

// These intervals control watchStuckLink, which switches to another node of the parent if the current node accepts no
// records.
const (
	linkCheckInterval = time.Second
	linkStuckTimeout  = 5 * time.Second
)

// lastStream holds the most recently opened stream of a kind, which identifies the parent's node in use.
type lastStream struct {
	mu sync.Mutex
	s  *link.Stream
}

func (l *lastStream) set(s *link.Stream) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.s = s
}

func (l *lastStream) get() *link.Stream {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.s
}

// watchStuckLink moves the link to another node of the parent when the current one answers but accepts no records. That
// node may be cut off from its own site.
func (t *Tree) watchStuckLink(
	ctx context.Context, connection *uplink.Uplink, uploader *upload.Client, lastUpload *lastStream,
) error {
	baseline, baselineAt := uploader.Stats(), time.Now()
	for task.Tick(ctx, linkCheckInterval) {
		current := uploader.Stats()
		// The link is stuck only if uploads have failed and nothing has been delivered since the baseline. Any delivery
		// starts a new baseline.
		if current.Delivered != baseline.Delivered {
			baseline = current
			baselineAt = time.Now()
			continue
		}
		if current.Failures == baseline.Failures {
			continue
		}
		if s := lastUpload.get(); s != nil && time.Since(baselineAt) > linkStuckTimeout &&
			connection.Status().Connected {
			t.Log.Warn("the parent's node is not accepting records: trying another", "peer", s.Peer().String())
			connection.Avoid(s)
			baseline = current
			baselineAt = time.Now()
		}
	}
	return nil
}

// uplinkParent returns the site that the uplink should currently go to, with its addresses.
func (t *Tree) uplinkParent() uplink.Parent { return t.locateAncestor(t.selector.Current().Site) }

func nodeAddressesOf(p *wire.Parent) []string {
	var list []string
	for _, a := range p.GetNodes() {
		list = append(list, a.GetAddress())
	}
	return list
}

// recordParent updates this site's record of its parent in the ledger. It stores the node addresses that the parent
// reported, so that the site finds the parent after a restart. It also stores the levels of the sites above, and the
// newest site key that the parent has presented.
func (t *Tree) recordParent(ctx context.Context, reply *wire.HeartbeatReply) {
	nodes := reply.GetNodes()
	p := t.Enrolment()
	if p == nil {
		return
	}
	// After a failover the uplink goes to another site, whose addresses must not be stored as the parent's.
	if len(nodes) > 0 && t.Up.State().Site.String() == p.Site {
		p.Nodes = slices.SortedFunc(slices.Values(nodes), func(a, b *wire.NodeAddress) int {
			return strings.Compare(a.GetNode(), b.GetNode())
		})
	}
	// After a move, the parent is not the site of the enrolment.
	if reply != nil && t.isParent(t.Up.State().Site) {
		p.Levels = reply.GetLevels()
	}
	if s := t.Up.parentCertStream.get(); s != nil {
		register.RecordParentKey(p, s.Peer())
	}
	if err := t.Register.SetParent(ctx, p); err != nil && ctx.Err() == nil && !errors.Is(err, cluster.ErrNoLeader) {
		t.Log.Warn("the parent's addresses could not be saved", "error", err)
	}
}

// recordHeartbeatReplies records the parent's addresses from heartbeat replies.
func (t *Tree) recordHeartbeatReplies(ctx context.Context, replies <-chan *wire.HeartbeatReply) error {
	// Before the first reply there are no addresses, so this call can record only the parent's key.
	t.recordParent(ctx, nil)
	for {
		select {
		case <-ctx.Done():
			return nil
		case r := <-replies:
			t.recordParent(ctx, r)
			t.storeAncestorAddresses(ctx, r.GetNodes())
		}
	}
}

// gossipInterval is how often a node checks whether its gossiped state, such as that of the uplink, is up to date.
const gossipInterval = 2 * time.Second

// gossipNodeState keeps this node's gossiped metadata up to date. The metadata holds the node's role and its level of
// abilities. On the leader it also holds the time at which the uplink went down. Only the leader holds the uplink, but
// users may view its status at any node.
func (t *Tree) gossipNodeState(ctx context.Context) error {
	for task.Tick(ctx, gossipInterval) {
		disconnectedSince := ""
		if t.Cluster.IsLeader() && len(t.mesh.Gossip.Members()) > 1 {
			if p := t.ParentStatus(); p != nil && !p.DisconnectedSince.IsZero() {
				disconnectedSince = p.DisconnectedSince.UTC().Format(time.RFC3339)
			}
		}
		// A node that proposes nothing must also remember what it has heard, because it may lead after its next start.
		t.mesh.SiteLevel()
		gossiped := t.mesh.MetaOf(t.Config.Node)
		meta := t.mesh.AddLevel(gossiped)
		meta.Cut = disconnectedSince
		meta.Role = t.Hooks.Role() // "voter" if the node has a source of packets or logs, and "idle" otherwise
		if meta != gossiped {
			if err := t.mesh.Gossip.UpdateMeta(meta); err != nil { // the update still spreads, only later
				t.Log.Debug("the uplink status has not reached the other nodes yet", "error", err)
			}
		}
	}
	return nil
}
