package dispatchmod

import (
	"context"
	"io"

	"fengsui/node/api"
)

// EntriesTemplate downloads the spreadsheet template for importing entries into the site's directory. kind is "units",
// "persons" or "assets".
func EntriesTemplate(ctx context.Context, c *api.Client, kind, format, language string) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteDirectory+"/{kind}/template", kind),
		api.Values("format", format, "language", language))
}

// ExportEntries downloads the directory's entries of one kind as a spreadsheet, and writes it to w.
func ExportEntries(ctx context.Context, c *api.Client, kind string, t TableExport, w io.Writer) error {
	return c.Download(ctx, api.FillRoute(RouteDirectory+"/{kind}/export", kind), t, w)
}
