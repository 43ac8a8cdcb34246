package mesh

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/federation/cluster"
	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/node/site/membership"
)

// Delays and timeouts for finding the other nodes of the site.
const (
	MinJoinRetryDelay   = 200 * time.Millisecond
	MaxJoinRetryDelay   = 5 * time.Second
	JoinTimeout         = 25 * time.Second
	maxGossipRetryDelay = 5 * time.Second
	leaveTimeout        = time.Second
)

// runCluster runs Raft. Meanwhile it keeps asking to join until this node is a member at its current address.
// keepReady decides, also in the background, whether this node is up to date and may accept child sites.
func (m *Mesh) runCluster(ctx context.Context) error {
	// Only the cluster itself belongs to the core. A panic in one of its helpers must not end the node.
	runHelpers := func(ctx context.Context) error {
		helpers := []func(context.Context){
			m.learnNodeKeys, m.joinCluster, m.keepReady, m.maintainAddresses, m.Disk.Run, m.stepAsideWhileUnfit,
			m.trackOldNodes,
		}
		task.Each(ctx, helpers, func(ctx context.Context, run func(context.Context)) { run(ctx) })
		<-ctx.Done()
		return nil
	}
	return task.Alongside(ctx, m.Cluster.Run, func(ctx context.Context) {
		_ = m.Lifecycle.Supervise(ctx, "membership", runHelpers) // it records the failures
	})
}

// IsMember reports whether the cluster knows this node as a voter at its current address.
func (m *Mesh) IsMember() bool {
	return slices.ContainsFunc(m.Cluster.Servers(), func(s cluster.Server) bool {
		return s.Node == m.Cred.Member.Node && s.Address == m.Link.Advertise() && s.Voter
	})
}

// ErrOldCopy stops a node whose disk is older than the state that its site has seen from it.
var ErrOldCopy = errors.New("this data directory is an old copy of the node's disk")

// confirmDisk returns ErrOldCopy if this node runs on an old copy of its disk. Such a copy has forgotten its Raft votes
// and acknowledgements, and must not vote again.
//
// confirmDisk asks the site's other voters how often they have seen this node start, and compares that with the count
// on disk. It keeps asking until the voters that have answered form a majority together with this node.
func (m *Mesh) confirmDisk(ctx context.Context, others []cluster.Server) error {
	// confirmDisk is called again when the Raft log is reopened after a failure. The first result still holds, because
	// this process has been running ever since, and no other process can have used the disk.
	if m.diskConfirmed {
		return nil
	}
	ownStarts := m.starts
	// This many other voters, together with this node, are a majority of all voters.
	needed := (len(others) + 1) / 2
	answered := map[string]bool{}
	retry := task.Backoff{First: MinJoinRetryDelay, Max: time.Second}
	for {
		for _, s := range others {
			if answered[s.Node] {
				continue
			}
			attemptCtx, cancel := context.WithTimeout(ctx, time.Second)
			site, err := m.askSite(attemptCtx, link.Target{Addr: m.currentAddress(s.Node, s.Address), Node: s.Node})
			cancel()
			switch {
			case err != nil:
				m.Log.Debug("querying this node's start count from a peer", "asked", s.Node, "error", err)
				continue
			// site.Starts is how often the peer has seen this node start.
			case site.Starts > ownStarts:
				return fmt.Errorf("%w: %s has seen it start %d times, the disk counts %d: empty the directory and enrol it anew "+
					"(fengsui node remove %s at another node, then node invite)",
					ErrOldCopy, s.Node, site.Starts, ownStarts, m.Cred.Member.Node)
			}
			answered[s.Node] = true
			if len(answered) >= needed {
				m.diskConfirmed = true
				return nil
			}
		}
		if !retry.Wait(ctx) {
			return ctx.Err()
		}
	}
}

// askSite requests a node's information about the site, and learns the keys of the site's nodes from it. Other nodes
// may have joined while this node was away. Without their keys, this node would refuse them.
func (m *Mesh) askSite(ctx context.Context, at link.Target) (membership.Site, error) {
	at.Site = m.Cred.Member.Site
	conn, err := m.Link.OpenStream(ctx, at, link.KindMember)
	if err != nil {
		return membership.Site{}, err
	}
	site, err := membership.AskSite(ctx, conn)
	m.Auth.Learn(site.NodeKeys)
	return site, err
}

// learnNodeKeys asks peers for the keys of the site's nodes, until one answers. It does nothing if this node was
// enrolled without peers. If this node already belongs to a cluster, confirmDisk learns the keys as well, because it
// also calls askSite.
func (m *Mesh) learnNodeKeys(ctx context.Context) {
	retry := task.Backoff{First: MinJoinRetryDelay, Max: MaxJoinRetryDelay}
	for ctx.Err() == nil && len(m.Cred.Member.Peers) > 0 {
		for _, addr := range m.peers() {
			_, err := m.askSite(ctx, link.Target{Addr: addr})
			if err == nil {
				return
			}
			m.Log.Debug("asking which nodes the site has", "asked", addr, "error", err)
		}
		retry.Wait(ctx)
	}
}

// joinCluster asks to join until the site has recorded this node as a voter at its current address. A site's first node
// is already a member, but its address may have changed.
func (m *Mesh) joinCluster(ctx context.Context) {
	retry := task.Backoff{First: MinJoinRetryDelay, Max: MaxJoinRetryDelay}
	for ctx.Err() == nil && !m.IsMember() {
		if m.Cluster.IsLeader() {
			m.recordOwnAddress(ctx)
		} else if m.askPeersToJoin(ctx) {
			return
		}
		retry.Wait(ctx)
	}
}

// recordOwnAddress updates the address of this node, which leads the site and so has nobody to ask.
func (m *Mesh) recordOwnAddress(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, JoinTimeout)
	defer cancel()
	if err := m.Cluster.AddVoter(ctx, m.Cred.Member.Node, m.Link.Advertise()); err != nil {
		m.Log.Debug("update own address", "error", err)
	}
}

// askPeersToJoin asks the site's nodes, one after the other, to admit this node. It reports whether one did.
func (m *Mesh) askPeersToJoin(ctx context.Context) bool {
	// Asking at an old address takes seconds, and a better one may become known meanwhile. So the list is read anew.
	var asked []string
	for ctx.Err() == nil && !m.Cluster.IsLeader() {
		left := slices.DeleteFunc(m.peers(), func(addr string) bool { return slices.Contains(asked, addr) })
		if len(left) == 0 {
			break
		}
		addr := left[0]
		asked = append(asked, addr)
		err := m.join(ctx, addr)
		switch {
		case err == nil:
			m.Log.Info("this node has joined the site", "asked", addr)
			return true
		case ctx.Err() != nil:
			return false
		case errors.Is(err, membership.ErrRefused):
			m.Log.Error("the site refuses this node", "asked", addr, "error", err)
		default:
			m.Log.Info("requesting to join the site", "asked", addr, "error", err)
			// A live node has answered, so only the leader is missing. The old addresses would not help.
			if _, unreachable := errors.AsType[*link.DialError](err); !unreachable && m.allNodesAlive() {
				return false
			}
		}
	}
	return false
}

func (m *Mesh) join(ctx context.Context, addr string) error {
	ctx, cancel := context.WithTimeout(ctx, JoinTimeout)
	defer cancel()
	conn, err := m.Link.OpenStream(ctx, link.Target{Addr: addr, Site: m.Cred.Member.Site}, link.KindMember)
	if err != nil {
		return err
	}
	return membership.Join(ctx, conn, m.Cred.Member.Node, m.Link.Advertise())
}

// runGossip keeps trying to contact the site's nodes that are missing from gossip.
func (m *Mesh) runGossip(ctx context.Context) error {
	retry := task.Backoff{First: MinJoinRetryDelay, Max: maxGossipRetryDelay}
	for {
		m.joinGossip(m.missingFromGossip())
		if !retry.Wait(ctx) {
			return nil
		}
	}
}

// missingFromGossip lists the addresses of nodes that should be alive but are not in gossip.
func (m *Mesh) missingFromGossip() []string {
	if m.allNodesAlive() {
		return nil // the old addresses may belong to other machines by now
	}
	heard := map[string]bool{}
	for _, g := range m.Gossip.Members() {
		if g.Alive {
			heard[g.Addr] = true
		}
	}
	return slices.DeleteFunc(m.peers(), func(a string) bool { return heard[a] })
}
