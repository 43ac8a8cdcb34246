package tree

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/federation/uplink"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/membership"
	"fengsui/node/site/sitehealth"
)

const (
	healthInterval = 4 * time.Second
	// healthIntervalMax limits the interval between checks. The interval grows when checks are slow, as with a very
	// long block list.
	healthIntervalMax = time.Minute
	healthAgeMax      = 3 * healthIntervalMax
	// healthTimeout limits a request to another node. A report to the parent site may take twice as long.
	healthTimeout = 2 * time.Second
	// followerHealthInterval is how often a node other than the leader gathers the site's health. Such a node needs the
	// result only for display.
	followerHealthInterval   = 10 * time.Second
	leaderlessReportInterval = 10 * time.Second
	// A node asks its leader every confirmInterval whether its ledger is current, and doubts it after maxUnconfirmed.
	confirmInterval = 10 * time.Second
	maxUnconfirmed  = time.Minute
)

// healthSample is an encoded health report with its time.
type healthSample struct {
	at         time.Time
	encoded    []byte
	stuckNodes []string // those that report that the ledger cannot commit
}

// healthReports holds the latest health of this node and of its site.
type healthReports struct {
	node, site atomic.Pointer[healthSample]
	backlog    sitehealth.BacklogWatch
	// confirmedAt is nil until this node has first had all that its site has committed.
	confirmedAt atomic.Pointer[time.Time]
}

// ifFresh returns the sample, or the zero value if it is stale, so that a hung node does not look healthy.
func (s *healthSample) ifFresh() healthSample {
	if s == nil || time.Since(s.at) > healthAgeMax {
		return healthSample{}
	}
	return *s
}

func sampleOf(h *wire.SiteHealth) *healthSample {
	sample := &healthSample{at: time.Now(), encoded: register.EncodeHealth(h)}
	for _, p := range h.Problems {
		if p.Id == sitehealth.Ledger {
			sample.stuckNodes = append(sample.stuckNodes, p.Node)
		}
	}
	return sample
}

// confirmLedger notes that this node's ledger is current. No health check sees a site that elects one leader after
// another, none of which lasts until its first commit.
func (t *Tree) confirmLedger(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, confirmInterval)
	defer cancel()
	began := time.Now()
	if len(t.Cluster.Servers()) > 1 {
		if err := t.Cluster.Catchup(ctx); err != nil {
			return 0, err
		}
	}
	t.health.confirmedAt.Store(&began)
	return task.UntilTick(confirmInterval), nil
}

func (t *Tree) isLedgerUnconfirmed() bool {
	at := t.health.confirmedAt.Load()
	return (at == nil || time.Since(*at) > maxUnconfirmed) && len(t.Cluster.Servers()) > 1
}

// isLedgerStuck reports whether this node or its leader cannot commit. A follower's own checks pass while the leader's
// disk is full.
func (t *Tree) isLedgerStuck() bool {
	if len(t.health.node.Load().ifFresh().stuckNodes) > 0 || t.isLedgerUnconfirmed() {
		return true
	}
	leader, hasLeader := t.Cluster.Leader()
	return hasLeader && !t.Cluster.IsLeader() && slices.Contains(t.health.site.Load().ifFresh().stuckNodes, leader)
}

// watchHealth keeps the health reports of this node and its site current until ctx ends. It writes nothing to the
// ledger, so it continues while the ledger is read-only.
func (t *Tree) watchHealth(ctx context.Context) error {
	var flapDamper sitehealth.Pacer
	var gatheredAt, reportedAt time.Time
	own := &wire.SiteHealth{}
	// However often the disk or the leader changes, rounds begin at least a second apart.
	for began := time.Now(); task.Sleep(ctx, time.Until(began.Add(time.Second))); {
		began = time.Now()
		diskChanged, leaderChanged := t.mesh.Disk.Watch(), t.Cluster.LeaderWatch()
		own = t.checkOwnHealth(ctx, own)
		own.Settings = listSharedSettings(t.Config)
		t.health.node.Store(sampleOf(own))
		// Spend at most a twentieth of the time on checks, within the bounds of the interval.
		pause := min(max(healthInterval, 20*time.Since(began)), healthIntervalMax)
		leaderless := t.isLeaderless()
		isFollower := !t.Cluster.IsLeader() && !leaderless
		// A follower checks itself in every round, but asks the other nodes less often.
		if !isFollower || time.Since(gatheredAt) >= followerHealthInterval {
			gatheredAt = time.Now()
			siteHealth := sitehealth.Merge(append([]*wire.SiteHealth{own}, t.healthOfOtherNodes(ctx)...)...)
			if leaderless {
				siteHealth = sitehealth.BlameDisks(siteHealth)
			}
			// The damper passes on a new problem at once, and keeps reporting a problem that comes and goes.
			t.health.site.Store(sampleOf(flapDamper.Next(gatheredAt, siteHealth)))
		}
		// Without a leader, the live node with the lowest name reports to the parent.
		reportDue := leaderless && time.Since(reportedAt) >= leaderlessReportInterval
		hasLowerName := func(node string) bool { return node < t.Config.Node }
		if reportDue && !slices.ContainsFunc(t.aliveNodes(), hasLowerName) {
			reportedAt = time.Now()
			if err := t.reportHealth(ctx); err != nil {
				t.Log.Debug("the parent could not be notified that this site has no leader", "error", err)
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(task.UntilTick(pause)):
		case <-diskChanged:
		case <-leaderChanged:
			gatheredAt = time.Time{} // the cause may be another node's disk
		}
	}
	return nil
}

// checkOwnHealth returns this node's part of the site's health. While the disk is down, the checks would hang with it.
// The previous report then stands, with the disk's problem added.
func (t *Tree) checkOwnHealth(ctx context.Context, previous *wire.SiteHealth) *wire.SiteHealth {
	var current *wire.SiteHealth
	if err := t.mesh.Disk.Await(func() { current = t.Hooks.NodeHealth(ctx) }); err != nil {
		return sitehealth.ReplaceDiskProblem(previous, t.Config.Node, t.mesh.ListDiskProblems())
	}
	// For a single report, Merge sorts the problems, removes duplicates and limits their number.
	return sitehealth.Merge(current)
}

// isLeaderless reports whether this node has known no leader for longer than an election takes, or whether its own Raft
// member has failed. In both cases the ledger is read-only.
func (t *Tree) isLeaderless() bool { return t.Cluster.ReadOnly() != nil }

func (t *Tree) healthOfOtherNodes(ctx context.Context) []*wire.SiteHealth {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	nodes := t.OtherNodes()
	list := make([]*wire.SiteHealth, len(nodes))
	var requests task.Group
	for i, node := range nodes {
		if !t.mesh.Alive(node) {
			list[i] = sitehealth.SingleProblem(sitehealth.NodeDown, api.SiteDegraded, node)
			continue
		}
		// The node counts as silent until its answer replaces this entry.
		list[i] = sitehealth.SingleProblem(sitehealth.NodeSilent, api.SiteUnknown, node)
		requests.Go(func() {
			conn, err := t.mesh.OpenNode(ctx, node, link.KindMember)
			if err != nil {
				return
			}
			encoded, _ := membership.AskHealth(ctx, conn) // on error, the node stays marked as silent
			if h := register.DecodeHealth(encoded); h != nil {
				list[i] = h
				t.peerSettings.record(node, h.Settings)
			}
		})
	}
	requests.Wait()
	t.mesh.RecordPeerHealth(nodes, list)
	return list
}

// reportHealth sends the site's health to the parent site. The health normally travels in the leader's heartbeat, so
// this is needed only while there is no leader.
func (t *Tree) reportHealth(ctx context.Context) error {
	parent := t.uplinkParent()
	if parent.Site == "" || t.SendsFiles() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*healthTimeout)
	defer cancel()
	s, err := uplink.Call(ctx, t.mesh.Link, parent, link.KindHealth)
	if err != nil {
		return err
	}
	return register.ReportHealth(ctx, s, t.Site, t.health.site.Load().ifFresh().encoded)
}

// addHealth adds to a summary of this site's subtree the health data that exists only in this node's memory.
func (t *Tree) addHealth(summary *wire.Summary) {
	// A ledger that cannot commit holds only stale reports. Refresh replaces them with the latest health from the child
	// sites' heartbeat sessions on this node.
	if t.isLedgerStuck() {
		t.Register.Refresh(summary)
	}
	// The first entry is this site itself.
	for _, s := range summary.Sites[1:] {
		if s.Parent == summary.Site && t.isKeyRefused(s.Site, s.Online, time.Unix(0, s.Since)) {
			s.Health = register.EncodeHealth(sitehealth.SingleProblem(sitehealth.KeyRefused, api.SiteStuck, ""))
		}
	}
}

// isKeyRefused reports whether an offline child site keeps trying to connect with a key that has been replaced. since
// is when the child went offline. Refusals shortly after that time are ignored, because they also occur in a normal key
// change.
func (t *Tree) isKeyRefused(child string, online bool, since time.Time) bool {
	at := t.mesh.Auth.LastKeyRefusal(identity.Site(child))
	refusedRecently := time.Since(at) < time.Minute
	refusedLongAfterGoingOffline := at.Sub(since) > wire.HeartbeatLost
	return !online && refusedRecently && refusedLongAfterGoingOffline
}

// checkSites is the health check of the sites below this one. It is degraded if one of them cannot deliver alerts
// ("stuck"), cannot enforce blocks, or has not replaced its key. Sites with gaps in their monitoring ("blind") or of
// unknown health are only listed.
func (t *Tree) checkSites(context.Context) (telemetry.State, string) {
	view, _ := t.View() // an unreadable ledger is reported elsewhere
	below := sitehealth.SummarizeSubtree(view)
	state := telemetry.OK
	var parts []string
	// add lists the sites under a label, each with the problems that wanted accepts. A nil wanted lists no problems.
	add := func(label string, severity telemetry.State, sites []api.TopologySite, wanted func(api.SiteProblem) bool) {
		if len(sites) > 0 {
			parts = append(parts, label+": "+sitehealth.ListSites(sites, wanted).EN)
			state = max(state, severity)
		}
	}
	add("stuck", telemetry.Degraded, below.Stuck, sitehealth.AtLevel(api.SiteStuck))
	add("cannot block", telemetry.Degraded, below.CannotBlock, nil)
	add("site key not replaced yet (see: fengsui site list)", telemetry.Degraded, below.KeysNotReplaced, nil)
	add("blind", telemetry.OK, below.Blind, nil)
	add("unknown", telemetry.OK, below.Unknown, nil)
	return state, strings.Join(parts, "; ")
}

// checkKeys is the health check of the site's keys. It is degraded while t.Keys reports an error.
func (t *Tree) checkKeys(context.Context) (telemetry.State, string) {
	if reason := t.Keys.LastError(); reason != "" {
		return telemetry.Degraded, reason
	}
	return telemetry.OK, ""
}

// lacksQuorum reports whether the site has lost its quorum, as seen by this node. Unlike isLeaderless, it does not
// count a failure of this node's own Raft member.
func (t *Tree) lacksQuorum() bool {
	ro := t.Cluster.ReadOnly()
	return ro != nil && errors.Is(ro.Err, cluster.ErrNoLeader)
}
