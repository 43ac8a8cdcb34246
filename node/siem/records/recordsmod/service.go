package recordsmod

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/node/api"
	"fengsui/node/siem/records"
	"fengsui/node/storage/schema"
)

func (m *Module) openReaders() (err error) {
	m.Reader, err = records.New(records.Config{
		Site:    m.Site,
		Ledger:  m.Table(schema.TableJournal),
		Codec:   m.Codec,
		Sealer:  m.Cred.Sealer,
		Archive: m.History,
		Signer:  m.Signer(),
		// Present returns a trust store that accepts only the current root certificates, not former ones.
		Trust:  m.Cred.Trust.Present(),
		Logger: m.Log,

		IsLinkOneWay: m.tree.IsLinkOneWay(),
	})
	return err
}

// Balance returns the reconciliation counts of all streams: how many records each origin has signed, how many this site
// holds, and how many the parent has. A stream is the sequence of one class of records from one origin site in one
// epoch. A new epoch begins when the origin's hash chain starts over.
//
// The top site has no parent, so none of its records count as waiting for delivery.
func (m *Module) Balance(context.Context) (api.Balances, error) {
	isTopSite := m.Parent() == nil
	return m.Reader.Balance(isTopSite)
}

// Receipts returns the signed receipts from the sites above.
func (m *Module) Receipts(context.Context) ([]api.Receipt, error) { return m.Reader.Receipts() }

// Audit returns the audit entries that match f, newest first.
func (m *Module) Audit(ctx context.Context, f api.AuditFilter) ([]api.AuditLine, error) {
	return m.auditLines(ctx, f).First(f.Limit)
}

// auditLines reads the audit trail. In this site's own entries it decrypts the values that users searched for, and
// resolves account numbers to names.
func (m *Module) auditLines(ctx context.Context, f api.AuditFilter) records.AuditLines {
	nameOf := m.Users.AuditNameResolver()
	return m.Reader.AuditLines(ctx, f, func(l *api.AuditLine) {
		if l.Site == m.Site.String() {
			l.Action = m.masking.Seals.Open(l.Action) // decrypts the search values within the text
			l.ObjectName = nameOf(l.Object)
		}
	})
}

// AuditSummary counts the audit entries. It also returns, for each site, the state of the hash chain of its audit
// entries.
func (m *Module) AuditSummary(ctx context.Context, f api.AuditFilter) (api.AuditSummary, error) {
	summary, countErr := m.auditLines(ctx, f).Count()
	isTopSite := m.Parent() == nil
	chains, chainsErr := m.Reader.AuditChains(isTopSite)
	tree, treeErr := m.tree.Subtree()
	for _, s := range tree.GetSites() {
		if i := slices.IndexFunc(chains, func(c api.AuditChain) bool { return c.Site == s.GetSite() }); i >= 0 {
			chains[i].Name = cmp.Or(s.GetName(), s.GetSite())
		}
	}
	summary.Chains = chains
	return summary, errors.Join(countErr, chainsErr, treeErr)
}

// ExportAudit returns a function that writes the audit trail as a file. It first records the export itself in the audit
// trail, with AuditDisclosure, and fails if that is not possible.
func (m *Module) ExportAudit(ctx context.Context, r AuditExport) (func(io.Writer) error, error) {
	if err := m.AuditDisclosure(ctx, cmp.Or(r.Site, "all sites"), "exported the audit as "+r.Format,
		r.Reason); err != nil {
		return nil, err
	}
	switch lines := m.auditLines(ctx, api.AuditFilter{Since: r.Since, Until: r.Until, Site: r.Site}); r.Format {
	case "csv":
		return lines.WriteCSV, nil
	case "jsonl":
		return lines.WriteJSON, nil
	}
	// Any other format exports the audit records together with their proofs.
	return func(w io.Writer) error { return m.Reader.ProveAudit(ctx, w, r.Site, r.Since) }, nil
}

// VerifyAudit verifies this site's audit trail.
func (m *Module) VerifyAudit(ctx context.Context) (api.AuditProof, error) {
	return m.Reader.VerifyAudit(ctx)
}

// Resume resumes a halted stream, and returns its reconciliation counts. A stream is halted when its origin has signed
// a chain hash that differs from the one at this site.
func (m *Module) Resume(ctx context.Context, r ResumeRequest) (out api.Balance, err error) {
	stream, err := journal.ParseStream(r.Stream)
	if err != nil {
		return out, api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if _, err := m.Table(schema.TableJournal).Propose(ctx, ledger.Command{
		Kind: journal.KindResume,
		Body: journal.ResumeBody(stream, r.Reason),
	}); err != nil {
		var refusal *ledger.Refusal
		if errors.As(err, &refusal) {
			return out, api.Problemf(api.CodeConflict, "look at: fengsui ledger reconcile", "%v", refusal)
		}
		return out, api.LedgerProblem(err)
	}
	m.WaitApplied(ctx)
	isTopSite := m.Parent() == nil
	all, err := m.Reader.Balance(isTopSite)
	for _, balance := range all.Streams {
		if balance.Origin == stream.Origin.String() && balance.Epoch == stream.Epoch &&
			balance.Class == stream.Class.Word() {
			out = balance
		}
	}
	return out, err
}

// Export writes records with their proofs to r.To, after recording the export in the audit trail. With r.Withhold, it
// omits the identifying data: addresses, accounts and excerpts.
func (m *Module) Export(ctx context.Context, r api.ExportRequest) (api.Export, error) {
	description := "records with their payloads, written to " + r.To
	if r.Withhold {
		description = "records without whom they are about, written to " + r.To
	}
	if err := m.AuditDisclosure(ctx, cmp.Or(r.Origin, "all sites"), description, r.Reason); err != nil {
		return api.Export{}, err
	}
	return m.Reader.Export(ctx, r)
}

func (m *Module) registerMetrics() {
	m.Counter("fengsui_records_unread_total", "Records left out of answers because their files are damaged.",
		m.Reader.UnreadableCount)
}
