// Package tree joins a site to its parent and its children, through four protocols: register (enrolment and
// heartbeats), upload (records going up), issue (policies going down) and query.
package tree

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/attest"
	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/query"
	"fengsui/cascade/register"
	"fengsui/cascade/upload"
	"fengsui/cascade/wire"
	"fengsui/federation/link"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/site/keyrotation"
	"fengsui/node/site/membership"
	"fengsui/node/site/mesh"
	"fengsui/node/site/reparent"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/thirdparty"
	"fengsui/node/site/tree/bandwidth"
	"fengsui/node/site/tree/clones"
	"fengsui/node/storage/schema"
)

// Tree connects this site to the tree of sites. It serves the children and, on the leader, holds the uplink to the
// parent.
//
// Register enrols children and receives their heartbeats. Blobs transfers large files down the tree. Hub distributes
// queries, and Publisher issues policies. Keys rotates the site's shared secrets. Up gives access to the current
// uplink. Signatures signs and verifies the items that sites exchange.
type Tree struct {
	*module.Host
	mesh *mesh.Mesh

	// RejectedPolicies is empty except on the leader, which receives the policies from above.
	RejectedPolicies issue.Rejections

	Register  *register.Server
	Blobs     *blob.Store
	Hub       *query.Hub
	Publisher *issue.Publisher
	Keys      *keyrotation.Manager
	// Planner creates the topology documents, which assign each site its parent.
	Planner   *reparent.Planner
	Up        UplinkState
	Bandwidth *bandwidth.Bucket // limits bulk transfers to the parent

	// LastingLog holds the acts that nothing evicts: the events of cases, and the decisions that are in force.
	LastingLog *acts.Log

	Signatures *attest.Service

	Hooks Hooks

	clones   *clones.Guard
	health   healthReports
	upload   *upload.Server
	issue    *issue.Server
	selector *reparent.ParentSelector

	routeTester *reparent.RouteTester
	directCalls atomic.Int32 // running calls of CallTop
	// formerRoots stores the root certificates under which sites signed before they joined this tree.
	formerRoots   *formerRoots
	moduleUplinks map[link.Kind]Uplink
	folders       *folders // the links that are made of files
	peerSettings  peerSettings
	revocations   revocationIndex

	mu      sync.Mutex
	ctx     context.Context // parent context of the served sessions; nil before and after run
	serving sync.WaitGroup

	thisStart *register.Start // nil until it is counted on the disk; only loop uses it

	siteNames siteNames
}

// Hooks holds the dependencies that are provided by modules that open after this one.
type Hooks struct {
	// thirdpartymod sets this.
	Platforms *thirdparty.Gateway // the gateway for third-party platforms

	// searchmod sets these.
	Searcher query.Searcher        // answers queries; triagemod and policymod wrap it
	Holdings func() *wire.Holdings // returns how much of its own alerts this site holds; see query.HubConfig
	// CountOwnAlerts returns how many alerts this site has raised within a window that ends now.
	CountOwnAlerts func(ctx context.Context, now time.Time, window time.Duration) (uint64, error)

	// policymod sets this.
	PolicyDifferences func(context.Context) (map[string][]api.SiteProblem, error) // refused and overdue policies, by site

	// threatintelmod sets these.
	IssuedBlob func(identity.Site, blob.Ref) []byte // returns a blob that the given site has sent down, or nil
	ModuleBlob func(blob.Ref) []byte                // returns a blob that the module holds, or nil

	// handbackmod sets these.
	Recovery Recovery
	OnFork   func(context.Context) error // the parent holds records of this site that the site does not know

	// doctormod sets these.
	Role       func() string                          // returns the gossiped role; idle without packets or logs
	Vitals     func() api.Vitals                      // returns this node's measurements for diagnosis
	NodeHealth func(context.Context) *wire.SiteHealth // this node's part of the site's health
}

// New returns the module, not yet open.
func New(mesh *mesh.Mesh) *Tree {
	t := &Tree{mesh: mesh}
	t.moduleUplinks = map[link.Kind]Uplink{}
	t.Hooks.ModuleBlob = func(blob.Ref) []byte { return nil }
	return t
}

// Spec implements module.Module.
func (t *Tree) Spec() module.Spec {
	return module.Spec{
		Name: "cascade", Hooks: &t.Hooks, Open: t.open,
		Tables: []module.Table{{Name: schema.TableCases, Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()}},
	}
}

func (t *Tree) open(h *module.Host) error {
	t.Host = h
	t.openBandwidth()
	t.openSignatures()
	t.openCloneGuard()
	if err := t.openServers(); err != nil {
		return err
	}
	if err := t.openFolders(); err != nil {
		return err
	}
	t.openLastingLog()
	// encodedNodeHealth returns this node's latest health report for the site's other nodes, or nil if the report is
	// stale.
	encodedNodeHealth := func() []byte { return t.health.node.Load().ifFresh().encoded }
	t.Serve(link.KindMember,
		(&membership.Handler{
			Join:   t.admitNode,
			Site:   t.siteStateFor,
			Vitals: t.Hooks.Vitals,
			Health: encodedNodeHealth,

			DialParent: t.dialParent,
		}).Serve)
	// The service "cascade" runs the connections to the parent and the children. It stops while the ledger can still
	// commit their last records. The service "line" gossips the state of those connections to the site's other nodes,
	// so it starts after "cascade". The service "site health" stops early, so that it does not report the other
	// services as faulty while they stop.
	t.Lifecycle.Add(
		lifecycle.Service{
			Name:       "cascade",
			EndsNodeOn: []error{ErrDiskCopy},
			Order:      70,
			Budget:     3 * time.Second,
			Run:        t.loop,
			Why:        "sessions end while the ledger still takes their last batch",
		},
		lifecycle.Service{
			Name:   "line",
			Order:  80,
			Budget: 2 * time.Second,
			Run:    t.gossipNodeState,
			Why:    "it asks the cascade, and tells by gossip",
		},
		lifecycle.Service{
			Name:   "site health",
			Order:  505,
			Budget: 5 * time.Second,
			Run:    t.watchHealth,
			Why:    "services that stop are no fault to report",
		},
	)
	t.registerMetrics()
	t.Health.Add("parent", t.checkParent)
	t.Health.AddProblems(sitehealth.Delivery, t.checkDelivery)
	t.Health.Add("sites", t.checkSites)
	t.Health.Add(sitehealth.Keys, t.checkKeys)
	t.Health.Add(sitehealth.Settings, t.checkSettings)
	t.Health.Add("clock", t.checkClockOffset)
	return nil
}

// Uplink sends a module's data to the parent until ctx ends. It calls open to get each stream to the parent.
type Uplink func(ctx context.Context, parent identity.Site, open func(context.Context) (net.Conn, error)) error

// Replicate assigns a kind of stream to a module. serve handles the streams of that kind that children open. up runs on
// the leader, and sends the module's data to the parent. Call Replicate from the module's Open.
func (t *Tree) Replicate(kind link.Kind, serve func(context.Context, net.Conn, identity.Peer) error, up Uplink) {
	t.Serve(kind, serve)
	t.moduleUplinks[kind] = up
}
