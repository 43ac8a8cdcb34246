package module

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/replica"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/ca"
	"fengsui/node/auth/enrol"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/infra/clockguard"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/telemetry"
	"fengsui/node/storage/archiver"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/ingest"
	"fengsui/node/storage/lwwstore"
	"fengsui/node/storage/schema"
)

// Host gives modules access to the shared facilities of their node. Modules embed it. A node opens (initializes) its
// modules one after another, and the early modules set fields for the later ones.
type Host struct {
	// ConfigWithPolicies is set by the module of settings. Other modules call [Host.ConfigInForce].
	ConfigWithPolicies func() *config.Config

	Config  *config.Config                // the configuration at startup
	Live    atomic.Pointer[config.Config] // the current configuration, including reloads
	Log     *slog.Logger
	Site    identity.Site
	Version string
	Started time.Time
	Clock   *clockguard.Guard // the time used for expiry; timestamps come from time.Now
	// Engine is the command line that runs this program as a separate process, the database of the event store. It is
	// nil if the node stores no events.
	Engine     []string
	Standalone bool // the node is the only one in its process
	Cred       *enrol.Credentials
	Limits     *limits.Set
	Metrics    *telemetry.Registry
	Health     *telemetry.Health
	RecentLog  *telemetry.RecentLog
	Lifecycle  *lifecycle.Runner
	Jobs       *background.Runner // runs recurring work, and reports the jobs that keep failing
	Inventory  *datadir.Inventory // lists the data directory's files; damaged files are reported to it

	// These fields are set by the mesh module, which connects the site's nodes and opens first. Ledger is the site's
	// replicated state, and Cluster is this node's part in replicating it.
	Ledger  *ledger.Ledger
	Cluster *replica.Replica
	Lineage topology.Lineage // the tree of sites; a site's code implies its parent, unless the site has been moved

	// These fields are set by the storage module, which opens second.
	Codec        *journal.Codec    // packs and unpacks compressed batches of records
	History      *archiver.Manager // moves completed ranges of records from the ledger into files
	Intake       *ingest.Intake    // submits records to the ledger
	Observations *lwwstore.Store   // observed data, written without a quorum

	// BackupFiles holds hooks that modules add in Open. Before a backup, each hook flushes its in-memory state and
	// returns the files in the data directory that the backup must include.
	BackupFiles []func() ([]string, error)
	// TakeOver holds hooks that modules add in Open. After a restore, each hook reassigns the work of the lost node to
	// the restored one.
	TakeOver []func(ctx context.Context, from, to string) error

	// Alerts is set by the alerting module. Modules that open earlier may use it once their services run.
	Alerts AlertSink

	// These fields are set by the accounts module, which opens after the modules that manage the site (such as tree and
	// policy) and after the records module.
	Users    *user.Service
	Recorder *audit.Recorder
	CA       *ca.Authority // issues certificates for browsers and log senders

	// DocumentRegistry knows the collections that were opened in [Host.Documents].
	DocumentRegistry docstore.Registry
}

// AlertSink takes alerts that come from neither packets nor logs, applies the suppressions and sends them to the
// ledger.
type AlertSink interface {
	Raise(*alert.Alert)
}

// Table returns a handle to the named ledger table.
func (h *Host) Table(name string) *ledger.Handle { return h.Ledger.Table(name) }

// WaitAppliedTimeout is the maximum time that a write waits to be applied on this node.
const WaitAppliedTimeout = 5 * time.Second

// WaitApplied waits until this node has applied all committed entries, so that a caller can read its own writes. A
// timeout is only logged, because the write remains committed.
func (h *Host) WaitApplied(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, WaitAppliedTimeout)
	defer cancel()
	if err := h.Cluster.Catchup(ctx); err != nil {
		h.Log.Info("this node is behind its leader", "error", err)
	}
}

// OtherNodes lists the other nodes of this site.
func (h *Host) OtherNodes() (names []string) {
	for _, s := range h.Cluster.Servers() {
		if s.Node != h.Config.Node {
			names = append(names, s.Node)
		}
	}
	return names
}

// ActorName returns the acting user as "name@site/node". The name is that of the logged-in account, or "operator" for a
// caller on the local socket.
func (h *Host) ActorName(ctx context.Context) string {
	who := "operator"
	if c := api.CallerOf(ctx); c != nil && c.Session != nil {
		who = c.Session.Account.Name
	}
	return who + "@" + h.Site.String() + "/" + h.Config.Node
}

// SiteSigner signs documents with the site's key.
type SiteSigner struct{ cred *enrol.Credentials }

// Sign signs with the site authority's key.
func (s SiteSigner) Sign(label gmcrypto.Label, msg []byte) ([]byte, error) {
	return s.cred.SiteKey().Sign(label, msg)
}

// Chain returns the site authority's certificate and those above it.
func (s SiteSigner) Chain() [][]byte {
	var list [][]byte
	for _, c := range s.cred.SiteChain() {
		list = append(list, c.Raw())
	}
	return list
}

// SiteName returns the site's display name, or its code if it has none.
func (h *Host) SiteName() string {
	if h.Cred.Member.Name != "" {
		return h.Cred.Member.Name
	}
	if h.Config.Name != "" {
		return h.Config.Name
	}
	return h.Site.String()
}

// Signer returns a signer that uses the site's key.
func (h *Host) Signer() SiteSigner { return SiteSigner{h.Cred} }

// Documents returns the document store, in which modules store decisions made by users.
func (h *Host) Documents() *docstore.Store {
	return &docstore.Store{
		Ledger:      h.Table(schema.TableDocuments),
		Sealer:      h.Cred.Sealer,
		WaitApplied: h.WaitApplied,
		Clock:       h.Clock,
		Registry:    &h.DocumentRegistry,
	}
}

// NewID returns a random identifier.
func NewID() (id [wire.IDBytes]byte, err error) {
	if _, err = rand.Read(id[:]); err != nil {
		err = fmt.Errorf("read random bytes: %w", err)
	}
	return id, err
}

// PolicyStore returns the store of policies, the signed documents that distribute rules and settings to sites.
func (h *Host) PolicyStore() issue.Store {
	return issue.Store{Ledger: h.Table(schema.TableIssue), Sealer: h.Cred.Sealer}
}

// FinishProposal completes an API call that made a ledger proposal. It converts err to an API error or, on success,
// waits until this node has applied the change.
func (h *Host) FinishProposal(ctx context.Context, err error) error {
	if err != nil {
		return api.LedgerProblem(err)
	}
	h.WaitApplied(ctx)
	return nil
}

// Parent returns the site that has authority over this one, or nil at the top site.
func (h *Host) Parent() *wire.Parent {
	// The parent is the site at which this site enrolled, unless the topology document has moved it.
	enrolledAt := h.Enrolment()
	if assignedParent := h.Lineage.Document().Place(h.Site).Parent.String(); assignedParent != "" &&
		assignedParent != enrolledAt.GetSite() {
		return &wire.Parent{Site: assignedParent}
	}
	return enrolledAt
}

// AuditDisclosure records in the audit trail which data is shown to the caller, and why. If it fails, the data must not
// be shown.
func (h *Host) AuditDisclosure(ctx context.Context, object, what, reason string) error {
	body, err := (&audit.Disclosure{Object: object, What: what, Why: reason}).Encode()
	if err != nil {
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if _, err := h.Table(schema.TableAudit).Propose(ctx,
		ledger.Command{Kind: audit.KindDisclosure, Body: body}); err != nil {
		return api.LedgerProblem(err)
	}
	return nil
}
