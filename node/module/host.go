package module

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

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

// Host is what every module may use of its node. Modules embed it.
type Host struct {
	Config     *config.Config                // as the node started
	Live       atomic.Pointer[config.Config] // with what reloads have changed
	Log        *slog.Logger
	Site       identity.Site
	Version    string
	Started    time.Time
	Clock      *clockguard.Guard // decides what has expired; timestamps come from time.Now
	Engine     []string          // starts this program as the engine of an event store; nil = the node keeps no events
	Standalone bool              // the node has its process to itself
	Cred       *enrol.Credentials
	Limits     *limits.Set
	Metrics    *telemetry.Registry
	Health     *telemetry.Health
	Lifecycle  *lifecycle.Runner
	Inventory  *datadir.Inventory // of the data directory: damaged files are reported to it

	// Set by the mesh, the first module.
	Ledger  *ledger.Ledger
	Cluster *replica.Replica
	Lineage topology.Lineage // who is below whom, where the codes do not say it

	// Set by storage, the second.
	Codec        *journal.Codec
	History      *archiver.Manager
	Intake       *ingest.Intake  // the way into the ledger for records
	Observations *lwwstore.Store // what was observed and needs no quorum

	// Modules add to it in Open. Before a backup each writes what it has only in memory, and returns files in the data directory that the backup is to hold.
	BackupFiles []func() ([]string, error)
	// Modules add to it in Open. After a restore each gives the work of the lost node to the restored one.
	TakeOver []func(ctx context.Context, from, to string) error

	// Set by the accounts module, after the site layer and the ledger's reader.
	People   *user.Service
	Recorder *audit.Recorder
	CA       *ca.Authority // certificates for browsers and senders of logs
}

// Table is one table of the ledger.
func (h *Host) Table(name string) *ledger.Handle { return h.Ledger.Table(name) }

// SettleBudget is how long a call that wrote waits for this node's own state to hold it.
const SettleBudget = 5 * time.Second

// Settle waits until this node's state holds what was just committed, so that a caller reads its own writes. What was committed stays so when it
// takes too long.
func (h *Host) Settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, SettleBudget)
	defer cancel()
	if err := h.Cluster.Catchup(ctx); err != nil {
		h.Log.Info("this node is behind its leader", "error", err)
	}
}

// ActorName names who decided: somebody who has logged in, or whoever may open the local socket.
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

// Chain is the authority's certificate and those above it.
func (s SiteSigner) Chain() [][]byte {
	var list [][]byte
	for _, c := range s.cred.SiteChain() {
		list = append(list, c.Raw())
	}
	return list
}

// SiteName is what people call the site.
func (h *Host) SiteName() string {
	if h.Cred.Member.Name != "" {
		return h.Cred.Member.Name
	}
	if h.Config.Name != "" {
		return h.Config.Name
	}
	return h.Site.String()
}

// Signer signs with the site's key.
func (h *Host) Signer() SiteSigner { return SiteSigner{h.Cred} }

// Documents is where the parts keep what people decide.
func (h *Host) Documents() *docstore.Store {
	return &docstore.Store{Ledger: h.Table(schema.TableCabinet), Sealer: h.Cred.Sealer, Settle: h.Settle, Clock: h.Clock}
}

// NewID makes an identifier.
func NewID() (id [wire.IDBytes]byte, err error) {
	if _, err = rand.Read(id[:]); err != nil {
		err = fmt.Errorf("read random bytes: %w", err)
	}
	return id, err
}

func (h *Host) PolicyStore() issue.Store {
	return issue.Store{Ledger: h.Table(schema.TableIssue), Sealer: h.Cred.Sealer}
}

// FinishProposal ends a call that has proposed something.
func (h *Host) FinishProposal(ctx context.Context, err error) error {
	if err != nil {
		return api.LedgerProblem(err)
	}
	h.Settle(ctx)
	return nil
}

// Parent is the site that commands this one; nil at the root.
func (h *Host) Parent() *wire.Parent {
	home := h.Enrolment()
	if moved := h.Lineage.Document().Place(h.Site).Parent.String(); moved != "" && moved != home.GetSite() {
		return &wire.Parent{Site: moved}
	}
	return home
}

// Disclose writes down who is shown what, and why. Nothing is shown when that fails.
func (h *Host) Disclose(ctx context.Context, object, what, reason string) error {
	body, err := (&audit.Disclosure{Object: object, What: what, Why: reason}).Encode()
	if err != nil {
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if _, err := h.Table(schema.TableAudit).Propose(ctx, ledger.Command{Kind: audit.KindDisclosure, Body: body}); err != nil {
		return api.LedgerProblem(err)
	}
	return nil
}
