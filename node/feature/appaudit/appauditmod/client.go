package appauditmod

import (
	"context"
	"io"

	"fengsui/node/api"
)

// TraceEvidence writes the evidence package of a trace to w.
func TraceEvidence(ctx context.Context, c *api.Client, r TraceEvidenceRequest, w io.Writer) error {
	return c.Download(ctx, RouteTraceEvidence, r, w)
}
