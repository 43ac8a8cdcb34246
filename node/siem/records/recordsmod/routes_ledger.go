package recordsmod

import (
	"context"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// ResumeRequest is a request to resume a halted stream. A stream is the hash chain of the records of one class that one
// site, its origin, has produced in one epoch. A site begins a new epoch when it must not continue its old streams,
// such as after a recovery.
type ResumeRequest struct {
	Stream string `json:"lane"` // origin/epoch/class, as given in the reason for the halt
	Reason string `json:"why"`  // written into the audit
}

// LedgerRoutes registers the routes of balances, receipts, exports and the audit log. The ledger is the site's
// replicated store of records.
//
// A balance accounts for all records of a stream. Each record that was produced has been delivered to the parent site,
// has been dropped because of the quota ("shed"), or is still pending. A receipt is the signed confirmation that a site
// above has received records.
func LedgerRoutes(
	r *api.Router,
	balance func(context.Context) (api.Balances, error),
	svc LedgerService,
	auditModule *Module,
) {
	const tag = "books"
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteBalance,
		ID:      "balance",
		Need:    user.RightViewSite,
		Summary: "The ledger's accounts: produced = delivered + shed + pending",
	}, func(ctx context.Context, _ *api.NoInput) (api.Balances, error) {
		return balance(ctx)
	})
	// List the receipts, in which the sites above confirm how much of each stream they hold.
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteReceipts,
		ID:      "receipts",
		Need:    user.RightViewSite,
		Summary: "What the sites above have signed for",
	}, func(ctx context.Context, _ *api.NoInput) ([]api.Receipt, error) {
		return svc.Receipts(ctx)
	})
	api.Handle(r, tag, api.Operation{
		Method:      "POST",
		Path:        api.RouteExports,
		ID:          "export-records",
		Need:        user.RightAudit,
		LongRunning: true,
		Summary:     "Write records with their proofs into a file on the node's machine",
	}, func(ctx context.Context, in *api.Body[api.ExportRequest]) (api.Export, error) {
		// To is the path of the file to write. A network caller may write only inside the configured directories.
		if err := r.CheckPath(ctx, in.Body.To); err != nil {
			return api.Export{}, err
		}
		return svc.Export(ctx, in.Body)
	})
	api.Handle(r, tag, Resume, func(ctx context.Context, in *api.Body[ResumeRequest]) (api.Balance, error) {
		return svc.Resume(ctx, in.Body)
	})
	auditRoutes(r, svc, auditModule)
}

// LedgerService provides the ledger's receipts, exports and audit trail.
type LedgerService interface {
	Receipts(ctx context.Context) ([]api.Receipt, error)
	Export(ctx context.Context, r api.ExportRequest) (api.Export, error)
	// Resume resumes a halted stream. A stream is halted when its origin has signed a hash of the chain that differs
	// from the hash stored here.
	Resume(ctx context.Context, r ResumeRequest) (api.Balance, error)
	Audit(ctx context.Context, f api.AuditFilter) ([]api.AuditLine, error)
	VerifyAudit(ctx context.Context) (api.AuditProof, error)
}

// AuditExport is a request to export audit entries as a file.
type AuditExport struct {
	// Format is the file format. An fsx file includes proofs, so that `fengsui ledger verify` can check it. That format
	// ignores Until, because a proof must extend to the newest entry.
	Format string    `json:"format" enum:"csv,jsonl,fsx" doc:"fsx proves itself to fengsui ledger verify, and so goes on to the newest line"`
	Since  time.Time `json:"since,omitzero"`
	Until  time.Time `json:"until,omitzero"`
	Site   string    `json:"site,omitempty" maxLength:"16"`
	Reason string    `json:"why"` // written into the audit
}

func auditRoutes(r *api.Router, svc LedgerService, auditModule *Module) {
	const tag = "audit"
	api.Handle(r, tag, Audit, func(ctx context.Context, in *api.AuditFilter) ([]api.AuditLine, error) {
		return svc.Audit(ctx, *in)
	})
	// Count the audit entries ("lines") by topic. Each site's entries form a hash chain, and the summary also
	// reports up to which entry each site has signed its chain.
	api.Handle(r, tag, api.Operation{
		Method:  "GET",
		Path:    api.RouteAuditSummary,
		ID:      "audit-summary",
		Need:    user.RightAudit,
		Summary: "Lines counted by topic, and how far each chain is signed for",
	}, func(ctx context.Context, in *api.AuditFilter) (api.AuditSummary, error) {
		return auditModule.AuditSummary(ctx, *in)
	})
	api.Handle(r, tag, VerifyAudit, func(ctx context.Context, _ *api.NoInput) (api.AuditProof, error) {
		return svc.VerifyAudit(ctx)
	})
	// Download audit entries as a file. The caller must give a reason, which is itself audited. The response is
	// streamed instead of being JSON, so the route is registered with huma directly.
	exportOp := api.Operation{
		Method:      "POST",
		Path:        api.RouteAuditExport,
		ID:          "export-audit",
		Need:        user.RightAudit,
		LongRunning: true,
		Summary:     "Lines as a file, for who says why",
	}
	huma.Register(r.Huma, exportOp.Describe(tag),
		func(ctx context.Context, in *api.Body[AuditExport]) (*huma.StreamResponse, error) {
			write, err := auditModule.ExportAudit(ctx, in.Body)
			if err != nil {
				return nil, r.Problem(ctx, exportOp.ID, err)
			}
			return &huma.StreamResponse{Body: func(ctx huma.Context) {
				_, w := humago.Unwrap(ctx)
				w.Header().Set("Content-Disposition", `attachment; filename="audit.`+in.Body.Format+`"`)
				api.Stream(w, "application/octet-stream", func() error { return write(w) })
			}}, nil
		})
}
