// Package mesh joins the nodes of a site: the encrypted link, the Raft cluster with its replicated state, and gossip.
package mesh

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/backlog"
	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/federation/cluster"
	"fengsui/federation/diskwatch"
	"fengsui/federation/fsm"
	"fengsui/federation/gossip"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/audit"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/site/peerauth"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/schema"
)

// Mesh connects this node to the other nodes of its site.
type Mesh struct {
	*module.Host

	// Tables returns the tables into which all modules divide the replicated state. Each call creates new instances.
	Tables func(identity.Site) []fsm.Spec
	Link   *link.Transport
	State  *fsm.FSM
	Gossip *gossip.Gossip
	Disk   *diskwatch.Watchdog // watches the disk of the data directory
	// Addresses holds the addresses to which this site will move, and further addresses of the sites above.
	Addresses *AddressStore

	opt     Options
	backlog *backlog.Limiter
	Auth    *peerauth.Authorizer
	starts  uint64 // how often this node had started before this start, according to its own disk
	// diskConfirmed is set once other nodes have confirmed that this node's disk is not an old copy, which would have
	// forgotten its Raft votes. Only the service that runs the cluster uses this field.
	diskConfirmed bool
	levels        *levelTracker
	oldNodes      atomic.Pointer[map[string]string] // the versions of the nodes that are too old, by name
	openedCluster atomic.Pointer[cluster.Cluster]   // the Raft instance that was opened last
	givenPeers    atomic.Pointer[[]string]          // the addresses of the last call of FindPeers

	peerDisks peerDisks
	isAside   atomic.Bool // the sites below are sent to other nodes

	leaveGossipOnce, closeClusterOnce, closeLinkOnce sync.Once
}

// New returns the module, not yet open.
func New(tables func(identity.Site) []fsm.Spec, opt Options) *Mesh {
	return &Mesh{Tables: tables, opt: opt}
}

// Spec implements module.Module.
func (m *Mesh) Spec() module.Spec {
	return module.Spec{
		Name: "mesh",
		// The register table tracks enrolled sites and nodes, and the issue table holds signed policies. Kinds lists
		// the kinds of Raft command that a table applies.
		Tables: []module.Table{
			{Name: schema.TableRegister, Kinds: register.Kinds(), Table: register.NewTable()},
			{Name: schema.TableJournal, Kinds: journal.Kinds(), Table: journal.NewTable()},
			{Name: schema.TableIssue, Kinds: issue.Kinds(), Table: issue.NewTable()},
			{Name: schema.TableDocuments, Kinds: docstore.Kinds(), Table: docstore.NewTable()},
		},
		Open: m.open,
	}
}

func (m *Mesh) open(h *module.Host) error {
	m.Host = h
	if err := m.openComponents(); err != nil {
		return errors.Join(err, m.leaveGossip(), m.closeCluster(), m.closeLink())
	}
	// Services start in ascending Order and stop in reverse, and Why gives the reason for each position. The service
	// named "door" authorizes peers. It stops late, so that it can end the sessions of revoked peers during most of the
	// shutdown. Budget is a service's timeout for stopping.
	m.Lifecycle.Add(
		lifecycle.Service{
			Name:   "link",
			Core:   true,
			Order:  10,
			Budget: 3 * time.Second,
			Run:    m.Link.Run,
			Close:  m.closeLink,
			Why:    "everything later talks over it",
		},
		lifecycle.Service{
			Name:   "door",
			Order:  20,
			Budget: time.Second,
			Run:    m.runAuthorizer,
			Why:    "a revocation ends open sessions, to the last",
		},
		lifecycle.Service{
			Name:   "raft",
			Core:   true,
			Order:  30,
			Budget: 12 * time.Second,
			Run:    m.runCluster,
			Close:  m.closeCluster,
			Why:    "proposals are answered before the log closes",
		},
		lifecycle.Service{
			Name:   "gossip",
			Order:  40,
			Budget: 5 * time.Second,
			Run:    m.runGossip,
			Close:  m.leaveGossip,
			Why:    "the others hear that this node leaves",
		},
	)
	m.registerMetrics()
	m.RegisterCarrierMetrics()
	m.Health.AddProblems(sitehealth.DiskWrites, m.checkOwnDisk)
	m.Health.AddProblems(sitehealth.PeerDisks, m.checkPeerDisks)
	m.Health.AddProblems("state machine", m.checkState)
	// "lanes" is the health check's public name for the journal's streams.
	m.Health.AddProblems("lanes", m.checkHaltedStreams)
	return nil
}

// preparatoryKinds lists the kinds of ledger commands that only prepare for the main command of an API call. When a
// call is retried, idempotency.Proposer deduplicates the main command, but lets each attempt run its own preparatory
// commands. KindStage stores a piece of a large policy in advance. KindStep creates or updates a request for approval.
func preparatoryKinds() []uint16 { return append(audit.Kinds(), issue.KindStage, approval.KindStep) }
