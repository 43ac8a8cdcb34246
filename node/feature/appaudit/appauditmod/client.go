package appauditmod

import (
	"context"
	"io"
	"net/url"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/appaudit"
	"fengsui/node/feature/appaudit/trace"
)

// BusinessSystems lists the business systems of this site and the sites below.
func BusinessSystems(ctx context.Context, c *api.Client, days int) ([]*appaudit.System, error) {
	return api.Get[[]*appaudit.System](ctx, c, RouteBusinessSystems, url.Values{"days": {strconv.Itoa(days)}})
}

// BusinessGraph returns which accounts or roles read which resources in one system.
func BusinessGraph(ctx context.Context, c *api.Client, site, name string, days int) (appaudit.Graph, error) {
	return api.Get[appaudit.Graph](ctx, c, api.FillRoute(RouteBusinessSystem, name),
		url.Values{"days": {strconv.Itoa(days)}, "site": {site}})
}

// Trace traces an alert or a clue, such as a leaked value, to sessions, people and machines.
func Trace(ctx context.Context, c *api.Client, q trace.Query) (*trace.Trace, error) {
	return api.Post[*trace.Trace](ctx, c, RouteTrace, q)
}

// TraceEvidence writes the evidence package of a trace to w.
func TraceEvidence(ctx context.Context, c *api.Client, r TraceEvidenceRequest, w io.Writer) error {
	return c.Download(ctx, RouteTraceEvidence, r, w)
}
