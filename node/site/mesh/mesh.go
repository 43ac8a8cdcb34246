package mesh

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"fengsui/cascade/backlog"
	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/cluster"
	"fengsui/federation/diskwatch"
	"fengsui/federation/fsm"
	"fengsui/federation/gossip"
	"fengsui/federation/ledger"
	"fengsui/federation/link"
	"fengsui/federation/replica"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/site/peerauth"
	"fengsui/node/storage/format"
	"fengsui/node/storage/idempotency"
	"fengsui/node/storage/schema"
)

// knownAddressesFile holds the addresses from which nodes connected recently.
const knownAddressesFile = "known-addresses"

// openComponents opens the node's replicated state, its link to other nodes, and gossip. It binds the port, but no
// connection is accepted until the services run.
func (m *Mesh) openComponents() error {
	var err error
	m.State, err = fsm.Open(filepath.Join(m.Config.Data, format.StateDir), m.Tables(m.Site))
	if err != nil {
		return err
	}
	m.Disk = diskwatch.New(m.Config.Data)
	m.State.ReportWritesTo(m.Disk)
	// The node counts its starts. A count lower than the one that the site has recorded reveals an old copy of the
	// node's disk.
	m.starts, err = m.Cred.Starts()
	if err != nil {
		return err
	}
	// The replica wraps the Raft cluster and reopens it after a failure. Open opens the cluster, and repairs damaged
	// files if this node can do so alone. Fetch fetches the state from another node.
	m.Cluster = replica.New(replica.Config{
		State: m.State, Open: m.openRepaired, Fetch: m.refetchState, Disk: m.Disk,
		// Final is the error after which the cluster is not reopened.
		Logger: m.Log.With("part", "raft"), Final: ErrOldCopy, RetryFirst: m.opt.Retry,
	})
	m.Jobs.Cluster = m.Cluster
	// The ledger is the site's replicated database. Its commands pass through two wrappers. The first marks each
	// command with what its table may delete. The second makes retried changes idempotent.
	// It exempts the commands that only prepare for a change, such as storing one piece of a large policy in advance.
	m.Ledger = ledger.New(m.State, flaggingProposer{
		next: idempotency.Proposer{Next: m.Cluster, PreparatoryKinds: preparatoryKinds()},
		mesh: m,
	})
	m.Addresses = newAddressStore(m.Documents())
	m.backlog = backlog.NewLimiter(m.Ledger.Table(schema.TableJournal))
	// If the file with the count of starts was lost or damaged, raise the count to the one in the ledger. Otherwise the
	// node would mistake its disk for an old copy.
	if err := m.repairStartCount(); err != nil {
		return err
	}
	m.levels = loadLevels(m.Config.Data, m.starts)
	// The register is the ledger's table of sites. Load the tree of sites from it into m.Lineage.
	if err := register.ActivateTopology(m.Ledger.Table(schema.TableRegister), &m.Lineage); err != nil {
		return err
	}
	m.Auth = peerauth.New(m.Site, m.Ledger.Table(schema.TableRegister), &m.Lineage, m.Cred.Member.NodeKeys)
	// While the replicated state is empty, admit the site's nodes by the keys that were saved in a local file.
	m.restoreNodeKeys()
	tcp, err := m.Config.LinkTCP()
	if err != nil {
		return err
	}
	// withFormerRootFallback extends the checks to agents that enrolled under a former root certificate of the site.
	m.Link, err = link.Open(m.withFormerRootFallback(link.Config{
		Listen:     m.Config.Listen,
		Advertise:  m.Config.Advertise,
		Key:        m.Cred.NodeKey,
		Chain:      m.Cred.Chain,
		Verify:     Verifier(m.Cred.Trust),
		Admit:      m.admit,
		KnownFile:  filepath.Join(m.Config.Data, knownAddressesFile),
		PacketConn: m.opt.Socket,
		TCP:        tcp,
		Logger:     m.Log.With("part", "link"),
	}))
	if err != nil {
		return err
	}
	m.Link.Handle(link.KindForward, func(ctx context.Context, s *link.Stream) {
		if err := m.Cluster.ServeForward(ctx, s); err != nil {
			m.Log.Debug("a forward stream ended", "peer", s.Peer().String(), "error", err)
		}
	})
	m.Gossip, err = gossip.Open(gossip.Config{
		Node: m.Cred.Member.Node, Site: m.Cred.Member.Site, Transport: m.Link, Logger: m.Log.With("part", "gossip"),
		Meta: m.AddLevel(gossip.Meta{Addr: m.Link.Advertise(), Version: m.Version, Role: "voter"}),
	})
	return err
}

// openCluster opens this node's Raft instance. The first node of a site bootstraps the cluster.
func (m *Mesh) openCluster() (*cluster.Cluster, error) {
	layer := m.Link.RaftLayer()
	layer.CheckNode = func(node string) error { return m.checkNodeRelease(node, link.KindRaft) }
	cfg := cluster.Config{
		Node:         m.Cred.Member.Node,
		Dir:          filepath.Join(m.Config.Data, format.RaftDir),
		Advertise:    m.Link.Advertise(),
		FSM:          m.State,
		Layer:        layer,
		Disk:         m.Disk,
		Locate:       m.currentAddress,
		Forward:      m.forward,
		Confirm:      m.confirmDisk, // checks with the other voters that this node's disk is not an old copy
		FreeBytesMin: uint64(m.Config.Limits.FreeBytes),
		Logger:       m.Log.With("part", "raft"),
	}
	if m.Limits.Machine().Cap > 0 {
		// A probe has no followers, and the entries of a large rule set would fill the cache.
		cfg.CachedEntries = 8
	}
	divideLogBudget(&cfg, uint64(cmp.Or(m.Config.Limits.RaftLogBytes, defaultRaftLogBytes)))
	if m.opt.Raft != nil {
		m.opt.Raft(&cfg)
	}
	c, err := cluster.Open(cfg)
	if err != nil {
		return nil, errors.Join(err, layer.Close()) // the next attempt registers its own layer
	}
	if m.Cred.Member.First {
		if err = c.Bootstrap(); err != nil {
			return nil, fmt.Errorf("make the site's cluster: %w", errors.Join(err, c.Close()))
		}
	}
	m.openedCluster.Store(c)
	return c, nil
}

// Verifier returns a function that verifies chains against the trusted roots. It also accepts the certificates of peers
// that have not enrolled yet, so that they can enrol. The authorizer (Mesh.Auth) then checks the peer's role.
func Verifier(trust *identity.Trust) func([]*identity.Certificate) (identity.Peer, error) {
	trust = trust.WithEnrollingPeers()
	return func(chain []*identity.Certificate) (identity.Peer, error) {
		now := time.Now()
		p, err := trust.Verify(chain, now)
		if errors.Is(err, identity.ErrExpired) {
			p.Lapsed = true // the authorizer lets it ask for renewal
			return p, nil
		}
		if hint := enrol.ClockHint(err, now); hint != "" {
			err = fmt.Errorf("%w (%s)", err, hint)
		}
		return p, err
	}
}

// forward opens the stream on which the cluster forwards proposals to another node.
func (m *Mesh) forward(ctx context.Context, node string) (net.Conn, error) {
	return m.OpenNode(ctx, node, link.KindForward)
}

// fetchState fetches the ledger's state from any other node of the site into the Raft directory.
func (m *Mesh) fetchState(ctx context.Context, dir string) error {
	// This error is returned if there is no live node to ask. Otherwise the last attempt's error replaces it.
	err := errors.New("this node's ledger is incomplete and no other node of the site can be asked: if it has none, begin it anew from a backup (fengsui node restore)")
	for _, g := range m.Gossip.Members() {
		if !g.Alive || g.Name == m.Cred.Member.Node {
			continue
		}
		var from net.Conn
		from, err = m.forward(ctx, g.Name)
		if err == nil {
			err = cluster.Fetch(ctx, dir, m.State, from, m.Log)
		}
		if err == nil {
			return nil
		}
	}
	return err
}

// OpenNode opens a stream to a node of this site by name.
func (m *Mesh) OpenNode(ctx context.Context, node string, kind link.Kind) (net.Conn, error) {
	if err := m.checkNodeRelease(node, kind); err != nil {
		return nil, err
	}
	addr, err := m.AddrOf(node)
	if err != nil {
		return nil, err
	}
	return m.Link.OpenStream(ctx, link.Target{Addr: addr, Site: m.Cred.Member.Site, Node: node}, kind)
}

// AddrOf returns the address of a node of this site. It prefers the current address from gossip to the one in the Raft
// configuration.
func (m *Mesh) AddrOf(node string) (string, error) {
	if addr := m.currentAddress(node, ""); addr != "" {
		return addr, nil
	}
	for _, s := range m.Servers() {
		if s.Node == node {
			return s.Address, nil
		}
	}
	return "", fmt.Errorf("node %s of %s is not known here", node, m.Cred.Member.Site)
}

// Alive reports whether gossip considers a node of this site alive.
func (m *Mesh) Alive(node string) bool {
	return slices.ContainsFunc(m.Gossip.Members(), func(g gossip.Member) bool { return g.Name == node && g.Alive })
}

// peers lists the addresses at which the site's other nodes may be. Those of live nodes come first. The others are from
// the cluster, gossip, an operator, the site's announcement and the enrolment.
func (m *Mesh) peers() []string {
	var list []string
	add := func(addr string) {
		if addr != "" && addr != m.Link.Advertise() && !slices.Contains(list, addr) {
			list = append(list, addr)
		}
	}
	for _, g := range m.Gossip.Members() {
		if g.Name != m.Cred.Member.Node && g.Alive {
			add(g.Addr)
		}
	}
	// This node's own old address counts too, because another node may have taken it over.
	if servers := m.Servers(); len(servers) > 1 {
		for _, s := range servers {
			add(s.Address)
		}
	}
	for _, g := range m.Gossip.Members() {
		if g.Name != m.Cred.Member.Node {
			add(g.Addr)
		}
	}
	for _, a := range slices.Concat(m.GivenPeers(), m.Addresses.Lookup(m.Site).Announced, m.Cred.Member.Peers) {
		add(a)
	}
	return list
}

// Addrs lists the addresses of this site's nodes, this one first, and then those to which the site will move. Children
// and host agents try them when they connect.
func (m *Mesh) Addrs() []*wire.NodeAddress {
	list := []*wire.NodeAddress{{Node: m.Cred.Member.Node, Address: m.Link.Advertise()}}
	for _, s := range m.Cluster.Servers() {
		if s.Node != m.Cred.Member.Node {
			addr, err := m.AddrOf(s.Node)
			if err != nil {
				addr = s.Address
			}
			list = append(list, &wire.NodeAddress{Node: s.Node, Address: addr})
		}
	}
	return m.appendAnnounced(list)
}

// Protected lists the addresses that must never be blocked: those of this site's nodes, and those in extra. The caller
// passes the parent site's addresses as extra.
func (m *Mesh) Protected(extra []string) []netip.Addr {
	var list []netip.Addr
	for _, a := range append(m.peers(), append(extra, m.Link.Advertise())...) {
		if ap, err := netip.ParseAddrPort(a); err == nil {
			list = append(list, ap.Addr().Unmap())
		}
	}
	// Outgoing TCP connections have no fixed port that the firewall could exempt.
	return append(list, m.Link.TCPRemotes()...)
}

// runAuthorizer closes connections and streams when the register no longer allows them. Link.Readmit does that by
// checking every connected peer again.
func (m *Mesh) runAuthorizer(ctx context.Context) error { return m.Auth.Run(ctx, m.Link.Readmit) }

// NodeKeys returns the key fingerprints of this site's nodes, including this one.
func (m *Mesh) NodeKeys() (enrol.NodeKeys, error) {
	nodeKeys, err := m.Auth.NodeKeys()
	if err != nil {
		return nil, err
	}
	nodeKeys[m.Cred.Member.Node] = m.Cred.NodeKey.Public().Fingerprint()
	return nodeKeys, nil
}

// leaveGossip announces that this node is leaving. It is not an error if no node hears it, because the others may be
// leaving too.
func (m *Mesh) leaveGossip() error {
	var err error
	m.leaveGossipOnce.Do(func() {
		if m.Gossip == nil {
			return
		}
		if e := m.Gossip.Leave(leaveTimeout); e != nil {
			m.Log.Debug("could not announce to peers that this node is leaving", "error", e)
		}
		err = m.Gossip.Close()
	})
	return err
}

// closeCluster closes the cluster and then the state it drives.
func (m *Mesh) closeCluster() error {
	var errs []error
	m.closeClusterOnce.Do(func() {
		if m.Cluster != nil {
			errs = append(errs, m.Cluster.Close())
		}
		if m.State != nil {
			errs = append(errs, m.State.Close())
		}
	})
	return errors.Join(errs...)
}

func (m *Mesh) closeLink() error {
	var err error
	m.closeLinkOnce.Do(func() {
		if m.Link != nil {
			err = m.Link.Close()
		}
	})
	return err
}

// Options are for tests and simulations; the zero value is a real node.
type Options struct {
	Raft   func(*cluster.Config) // adjusts the Raft configuration
	Retry  time.Duration         // first delay before a failed ledger is reopened
	Socket net.PacketConn        // instead of a UDP socket
}

// AppendOwn proposes batches of this site's own records to its ledger, in order. All batches must hold the same class
// of records. It may first wait for that class's backlog to shrink; see backlog.Limiter. It returns the ledger's answer
// to each batch, such as that the batch is a duplicate. If a batch fails after others have succeeded, it returns the
// answers for those, without an error.
func (m *Mesh) AppendOwn(ctx context.Context, batches [][]byte) ([]journal.Answer, error) {
	// Each batch is an encoded journal.Formed, which holds encrypted records and readable metadata. Decode the first
	// one only to learn the class of the records.
	if len(batches) > 0 {
		if first, err := journal.DecodeFormed(batches[0]); err == nil { // on error the ledger refuses the batch
			m.backlog.Wait(ctx, first.Class)
		}
	}
	list := make([]ledger.Command, len(batches))
	for i, b := range batches {
		list[i] = ledger.Command{Kind: journal.KindAppend, Body: b}
	}
	results, err := m.Cluster.ProposeWithoutDisk(ctx, m.flagCommands(list)...)
	if err != nil {
		return nil, err
	}
	var answers []journal.Answer
	for _, r := range results {
		var a journal.Answer
		if err = r.Err; err == nil {
			a, err = journal.DecodeAnswer(r.Value)
		}
		if err != nil {
			break
		}
		answers = append(answers, a)
	}
	if len(answers) > 0 {
		return answers, nil // the caller proposes the remaining batches again
	}
	return nil, err
}

const defaultRaftLogBytes = 192 << 20

// divideLogBudget lets the commands take three quarters of the log's disk. The rest is for their framing, and for the
// first and the last file, which take their whole size however little of them is in use.
func divideLogBudget(cfg *cluster.Config, budget uint64) {
	cfg.SnapshotBytes = budget / 2
	cfg.TrailingBytes = budget / 4
	cfg.SegmentBytes = min(budget/12, 16<<20)
}
