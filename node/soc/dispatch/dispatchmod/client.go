package dispatchmod

import (
	"context"
	"io"

	"fengsui/node/api"
)

// EntriesTemplate returns a table to fill in.
func EntriesTemplate(ctx context.Context, c *api.Client, kind, format, language string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteDirectory+"/{kind}/template", kind),
		api.Values("format", format, "language", language))
}

// ExportEntries writes the entries as a table.
func ExportEntries(ctx context.Context, c *api.Client, kind string, t TableExport, w io.Writer) error {
	return c.Download(ctx, api.FillRoute(RouteDirectory+"/{kind}/export", kind), t, w)
}
