package searchmod

import (
	"context"
	"io"
	"net/http"
	"net/url"

	"fengsui/node/api"
)

// ExportEvents writes events to w as a file. If the export is interrupted, it returns an error and the output is
// incomplete. If only the rows of some sites are missing, the error is an [api.PartialError].
func ExportEvents(ctx context.Context, c *api.Client, r ExportEventsRequest, w io.Writer) error {
	return c.DownloadWithHeader(ctx, api.RouteEventExport, r, w, func(h http.Header) {
		for _, value := range h.Values(headerWarning) {
			if text, err := url.PathUnescape(value); err == nil && r.Warn != nil {
				r.Warn(text)
			}
		}
	})
}
