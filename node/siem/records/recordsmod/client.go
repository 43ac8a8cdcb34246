package recordsmod

import (
	"context"
	"io"

	"fengsui/node/api"
)

// ExportAudit writes audit entries to w.
func ExportAudit(ctx context.Context, c *api.Client, r AuditExport, w io.Writer) error {
	return c.Download(ctx, api.RouteAuditExport, r, w)
}
