package node

import (
	"context"
	"fmt"
	osuser "os/user"
	"strconv"
	"time"

	"fengsui/analyze/alert"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/ca"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/storage/ingest"
	"fengsui/node/storage/schema"
)

// WithOperator returns a context in which commands to the ledger, the site's replicated state, are audited under the
// name of the operating system user with the given uid.
func (n *Node) WithOperator(ctx context.Context, uid int) context.Context {
	name := "uid " + strconv.Itoa(uid)
	if u, err := osuser.LookupId(strconv.Itoa(uid)); err == nil {
		name = u.Username
	}
	return n.Recorder.WithActor(ctx, ledger.Actor{Type: ledger.ActorOperator, Number: uint32(uid)},
		name+" at "+n.Config.Node)
}

// ownCertificates returns the console certificates and keys that the operator has configured. TLCP, the Chinese
// counterpart of TLS, uses separate certificates for signing and for encryption.
func ownCertificates(console config.Console) ca.OwnCertificates {
	return ca.OwnCertificates{
		Certificate:           console.Certificate,
		Key:                   console.Key,
		SigningCertificate:    console.TLCP.SigningCertificate,
		SigningKey:            console.TLCP.SigningKey,
		EncryptionCertificate: console.TLCP.EncryptionCertificate,
		EncryptionKey:         console.TLCP.EncryptionKey,
		Passphrase: func() ([]byte, error) {
			return config.ReadSecret("console.passphrase_file", console.PassphraseFile)
		},
	}
}

// accounts is the module for users, approvals, the audit recorder and the console's certificates. It registers no API
// routes, because the routes for these services are built into the router.
type accounts struct{ n *Node }

// Spec implements module.Module.
func (a accounts) Spec() module.Spec {
	// These are the module's ledger tables, each with the kinds of command that it applies. TableRequests holds the API
	// calls that wait for a second person's approval, and TableRoot the site's root certificates.
	return module.Spec{Name: "accounts", Open: a.n.openAccounts, Tables: []module.Table{
		{Name: schema.TableUsers, Kinds: user.Kinds(), Table: user.NewTable()},
		{Name: schema.TableRequests, Kinds: approval.Kinds(), Table: approval.NewTable()},
		{Name: schema.TableRoot, Kinds: ca.Kinds(), Table: ca.NewTable()},
		{Name: schema.TableAudit, Kinds: audit.Kinds(), Table: audit.NewTable()},
	}}
}

func (n *Node) openAccounts(*module.Host) error {
	log := n.Log.With("part", "people")
	n.Recorder = audit.NewRecorder(audit.Config{
		Ledger:   n.Table(schema.TableAudit),
		ReadOnly: n.Cluster.ReadOnly,
		NewID:    n.Intake.NewID,
		// Seal encrypts the name and address of the person who acted. Spool queues an audit record until the ledger has
		// it.
		Seal: n.records.Reader.SealActor,
		Spool: func(r journal.Record) bool {
			return n.Intake.Offer(ingest.Record{Class: wire.ClassAudit, Record: r})
		},
	})
	n.Users = user.New(user.Config{
		Ledger:        n.Table(schema.TableUsers),
		Sealer:        n.Cred.Sealer,
		Issuer:        n.SiteName(),
		Rules:         user.DefaultRules(),
		WaitApplied:   n.WaitApplied,
		Logger:        log,
		HashMemoryKiB: n.opt.PasswordHashKiB,
		Documents:     n.Documents(),
		Site:          n.Site,
		// Signer, Trust and Tree (the tree of sites) let a user of one site log in at the sites below it.
		Signer:   n.Signer(),
		Trust:    n.Cred.Trust,
		Tree:     &n.Lineage,
		Audit:    n.Recorder,
		ReadOnly: n.Cluster.ReadOnly,
	})
	n.Gauge("fengsui_account_numbers_used",
		"Account numbers of this site that are taken, or were skipped after a restore.", n.Users.NumbersUsed)
	c := n.Config.Console
	n.CA = ca.New(ca.Config{
		Ledger:      n.Table(schema.TableRoot),
		Sealer:      n.Cred.Sealer,
		Site:        n.SiteName(),
		Names:       c.Names,
		WaitApplied: n.WaitApplied,
		Own:         ownCertificates(c),
		Clock:       n.Clock,
	})
	// Services start in ascending Order and stop in reverse. Why gives the reason for a service's Order, and Budget
	// limits the time that it may take to stop.
	n.Lifecycle.Add(
		lifecycle.Service{
			// The recorder stops after the last request has been served, while the ledger and the spool (the local
			// queue of records) can still accept its last entries.
			Name: "audit", Order: 390, Budget: 4 * time.Second, Run: n.Recorder.Run,
			Why: "no more requests, and ledger and spool still take the last lines",
		},
		lifecycle.Service{
			Name:   "people",
			Order:  400,
			Budget: time.Second,
			Run:    n.Users.Run,
			// The service retries the account commands that were queued while the ledger was unavailable. It proposes
			// them to the ledger, so it needs the ledger to be running.
			Why: "it proposes",
		},
	)
	return nil
}

// WithUser returns a context in which ledger commands are audited under the name of the session's user.
func (n *Node) WithUser(ctx context.Context, s *user.Session) context.Context {
	session := *s
	// the address of this call, not the one where the session began
	if c := api.CallerOf(ctx); c != nil && c.From.IsValid() {
		session.From = c.From.String()
	}
	return n.Recorder.WithUserActor(ctx, &session)
}

func (n *Node) approvalService() *approval.Service {
	return &approval.Service{Ledger: n.Table(schema.TableRequests), Sealer: n.Cred.Sealer, WaitApplied: n.WaitApplied}
}

// alertAccountReset raises an alert when the node's operator has reset an account. An attacker who takes over an
// administrator's account would cause the same reset, so the staff on duty at the sites above should see it promptly.
// The audit entry is not enough for that: it also reaches those sites, but only auditors read it.
func (n *Node) alertAccountReset(a *user.Account) {
	now := time.Now()
	class, r, err := alertrecord.Encode(&alert.Alert{
		ID:       n.Intake.NewID(),
		Time:     now,
		Detector: "audit",
		Rule:     "account-reset",
		// 1 is the highest severity.
		Severity: 1,
		Entity:   fmt.Sprintf("account:%d", a.Number),
		Msg:      "An account of the console was reset at the node's command line",
		Metadata: map[string][]string{"title_zh": {"控制台账号在节点命令行上被重置"}},
	}, n.Site, n.Config.Node, now)
	if err != nil || !n.Intake.Offer(ingest.Record{Class: class, Record: r}) {
		n.Log.Error("the alert for an account reset was not queued: higher sites will see the reset only in the audit log",
			"account", a.Number, "error", err)
	}
}
