package sensormod

import (
	"context"
	"io"

	"fengsui/node/api"
)

// Evidence downloads recorded packets or a stored file to w. Evidence whose recording was interrupted is written as far
// as it goes, with an error that says so.
func Evidence(ctx context.Context, c *api.Client, r EvidenceRequest, w io.Writer) error {
	return c.Download(ctx, api.RouteEvidence, r, w)
}
