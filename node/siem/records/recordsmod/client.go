package recordsmod

import (
	"context"
	"io"
	"strconv"
	"time"

	"fengsui/node/api"
)

// ExportAudit writes audit entries to w.
func ExportAudit(ctx context.Context, c *api.Client, r AuditExport, w io.Writer) error {
	return c.Download(ctx, api.RouteAuditExport, r, w)
}

// Audit returns audit entries, newest first.
func Audit(ctx context.Context, c *api.Client, f api.AuditFilter) ([]api.AuditLine, error) {
	v := api.Values("actor", f.Actor, "site", f.Site, "topic", f.Topic, "q", f.Text)
	if f.Before != 0 {
		v.Set("before", strconv.FormatUint(f.Before, 10))
	}
	if !f.Since.IsZero() {
		v.Set("since", f.Since.Format(time.RFC3339Nano))
	}
	if !f.Until.IsZero() {
		v.Set("until", f.Until.Format(time.RFC3339Nano))
	}
	if f.Kind != 0 {
		v.Set("kind", strconv.Itoa(int(f.Kind)))
	}
	if f.Limit != 0 {
		v.Set("limit", strconv.Itoa(f.Limit))
	}
	return api.Get[[]api.AuditLine](ctx, c, api.RouteAudit, v)
}

// Resume resumes a halted stream.
func Resume(ctx context.Context, c *api.Client, r ResumeRequest) (api.Balance, error) {
	return api.Post[api.Balance](ctx, c, api.RouteResume, r)
}

// VerifyAudit makes the node verify the site's audit trail.
func VerifyAudit(ctx context.Context, c *api.Client) (api.AuditProof, error) {
	return api.Get[api.AuditProof](ctx, c, api.RouteAuditProof, nil)
}
