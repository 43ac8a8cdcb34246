package appauditmod

import (
	"context"
	"io"

	"fengsui/node/api"
)

// TraceEvidence downloads a trace as a signed ZIP archive, and writes it to w. A trace follows an alert or a clue, such
// as a leaked value, to the sessions, people and machines behind it.
func TraceEvidence(ctx context.Context, c *api.Client, r TraceEvidenceRequest, w io.Writer) error {
	return c.Download(ctx, RouteTraceEvidence, r, w)
}
