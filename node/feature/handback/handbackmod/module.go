// Package handbackmod is the module that recovers this site's lost data from its parent, for example after a restore
// from a backup. It also returns such data to this site's children when they ask for it.
package handbackmod

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/handback"
	"fengsui/node/feature/hosts/hostsmod"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/infra/background"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/backup/backupmod"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/thirdparty"
	"fengsui/node/site/tree"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/restores"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	backups  *backupmod.Module
	records  *recordsmod.Module
	dispatch *dispatchmod.Module
	assets   *assetsmod.Module
	hosts    *hostsmod.Module
	policy   *policymod.Module
	intel    *threatintelmod.Module

	svc *handback.Service
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, backups *backupmod.Module, records *recordsmod.Module, dispatch *dispatchmod.Module,
	assets *assetsmod.Module, hosts *hostsmod.Module, policy *policymod.Module, intel *threatintelmod.Module,
) *Module {
	return &Module{
		tree: tree, backups: backups, records: records, dispatch: dispatch, assets: assets, hosts: hosts,
		policy: policy, intel: intel,
	}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec { return module.Spec{Name: "hand-back", Open: m.open} }

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.svc = &handback.Service{
		Site:         m.Site,
		Parent:       func() string { return m.Parent().GetSite() },
		Docs:         m.Documents(),
		Restores:     restores.Open(m.Documents()),
		Ledger:       handback.Ledger{Reader: m.records.Reader, Codec: m.Codec, Sealer: m.Cred.Sealer},
		Observations: m.Observations,
		Users:        m.Users,
		Logger:       m.Log.With("part", "hand-back"),
		// Observations are the items that this site has replicated to its parent, such as its list of machines. When
		// the parent has returned them, Service.TakeBack of the assets module updates the local list of machines from
		// them.
		OnObservations: m.assets.Service.TakeBack,
		// Filings are the changes to the directory of units and assets that this site has reported to its parent.
		RecoverDirectory: m.dispatch.Service.RecoverFilings,
		// A restore loses the revocations made since the backup. These functions repeat them, and report whether there
		// was anything to revoke.
		RevokeSite:     m.revokeSite,
		RevokePlatform: m.revokePlatform,
		RevokeHost:     m.revokeHost,
		RevokePermit:   m.revokePermit,

		Node:    m.Config.Node,
		Started: m.Started,
		Access:  remotemgmt.OpenAccess(m.Documents()),
		SiteKey: m.siteKey,
		Raise:   m.Alerts.Raise,
	}
	m.svc.Policies = m.openRecovery()
	m.tree.Hooks.Recovery = m.svc.Policies
	m.tree.Hooks.OnFork = m.svc.NoticeFork
	// Requests for lost data share the backup module's connections. Uplink sends this site's requests to the parent,
	// and the two handlers answer those of children.
	m.backups.Hooks.Uplink = m.svc.Uplink
	m.backups.HandleRequest(handback.AskRecords,
		func(ctx context.Context, conn io.ReadWriter, child identity.Site) error {
			// Catch up with the site's leader first, so that the child gets all committed records.
			m.WaitApplied(ctx)
			return m.svc.Ledger.Serve(ctx, conn, child)
		})
	m.backups.HandleRequest(handback.AskObservations,
		func(ctx context.Context, conn io.ReadWriter, child identity.Site) error {
			return m.Observations.ServeHandBack(ctx, conn, child)
		})
	jobs, err := m.svc.Policies.Jobs()
	callTop := func(ctx context.Context, use func(net.Conn) error) error {
		return m.tree.CallTop(ctx, link.KindBackup, use)
	}
	jobs = append(jobs, m.svc.NewDirectJob(&m.Lineage, callTop), background.Job{
		Name:  "take over from a lost node",
		Pass:  background.Every(0, func(ctx context.Context) error { return m.svc.TakeOver(ctx, m.reassignWork) }),
		Retry: task.Backoff{First: 200 * time.Millisecond, Max: 10 * time.Second},
	})
	m.Health.Add("restore", m.svc.Check)
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "restore",
		Order:  415,
		Budget: 1500 * time.Millisecond,
		Run: func(ctx context.Context) error {
			m.Jobs.Run(ctx, jobs...)
			return nil
		},
		Why: "it proposes",
	})
	return errors.Join(err, m.svc.Prepare())
}

// reassignWork moves work from one node to another. It calls the hooks that the modules have registered for this in
// Host.TakeOver.
func (m *Module) reassignWork(ctx context.Context, from, to string) (err error) {
	for _, hook := range m.TakeOver {
		err = errors.Join(err, hook(ctx, from, to))
	}
	return err
}

// revokeSite repeats the revocation of a child site. It does nothing if the site is not active, or has enrolled again
// since the restore. It reports whether it attempted the revocation.
func (m *Module) revokeSite(ctx context.Context, code, reason string, restoredAt time.Time) (bool, error) {
	sites, err := m.tree.RegisteredSites()
	needsRevoking := func(s api.Site) bool {
		return s.Site == code && s.State == "approved" && s.Requested.Before(restoredAt)
	}
	if err != nil || !slices.ContainsFunc(sites, needsRevoking) {
		return false, err
	}
	_, err = m.tree.Decide(ctx, code, "revoked", reason)
	return true, err
}

// revokePlatform repeats the revocation of another vendor's security platform that has joined this site as a child.
func (m *Module) revokePlatform(ctx context.Context, code, _ string, _ time.Time) (bool, error) {
	all, err := m.tree.Hooks.Platforms.Platforms()
	for _, p := range all {
		if p.Site.String() == code && p.State != thirdparty.Revoked {
			return true, m.tree.Hooks.Platforms.Revoke(ctx, p.Site)
		}
	}
	return false, err
}

// revokeHost repeats the revocation of a host agent, the program that runs on a monitored machine.
func (m *Module) revokeHost(ctx context.Context, name, reason string, _ time.Time) (bool, error) {
	err := m.hosts.Service.Revoke(ctx, name, reason)
	// The host was enrolled after the backup, or is already revoked.
	if errors.Is(err, docstore.ErrUnknown) || errors.Is(err, docstore.ErrInvalid) {
		return false, nil
	}
	return true, err
}

// revokePermit repeats the withdrawal of an authorisation to scan.
func (m *Module) revokePermit(ctx context.Context, id, _ string, _ time.Time) (bool, error) {
	err := m.assets.Service.Permits.Withdraw(ctx, id)
	if errors.Is(err, docstore.ErrUnknown) {
		return false, nil
	}
	return true, err
}
