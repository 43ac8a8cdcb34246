package threatintelmod

import (
	"context"
	"net/http"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/reputation"
)

// Intel lists entries of the intelligence store.
func Intel(ctx context.Context, c *api.Client, f threatintel.Filter) (threatintel.Page, error) {
	return api.Get[threatintel.Page](ctx, c, RouteIntel,
		api.Values("view", f.View, "q", f.Text, "type", f.Type, "tag", f.Tag, "source", f.Source, "scope", f.Scope,
			"skip", strconv.Itoa(f.Skip), "limit", strconv.Itoa(f.Limit)))
}

// IntelEntry returns an entry with its sightings.
func IntelEntry(ctx context.Context, c *api.Client, key string) (threatintel.Details, error) {
	return api.Get[threatintel.Details](ctx, c, RouteIntel+"/entry", api.Values("key", key))
}

// LookUp looks up at most IntelValuesMax values in the intelligence store.
func LookUp(ctx context.Context, c *api.Client, values []string) ([]threatintel.Finding, error) {
	return api.Post[[]threatintel.Finding](ctx, c, RouteIntel+"/lookup", IntelValues{values})
}

// AskCloud queries the cloud reputation services about one value.
func AskCloud(ctx context.Context, c *api.Client, value string) ([]reputation.Answer, error) {
	return api.Post[[]reputation.Answer](ctx, c, RouteIntel+"/cloud", IntelKey{value})
}

// DecideIntel adds, tags, dismisses or withdraws an indicator.
func DecideIntel(ctx context.Context, c *api.Client, d threatintel.Decision) (IntelKey, error) {
	return api.Post[IntelKey](ctx, c, RouteIntel, d)
}

// ImportIntel imports a file into the intelligence store.
func ImportIntel(ctx context.Context, c *api.Client, in threatintel.Import) (threatintel.Update, error) {
	return api.Post[threatintel.Update](ctx, c, RouteIntel+"/import", in)
}

// ExportIntel returns the intelligence store as a file.
func ExportIntel(ctx context.Context, c *api.Client, export threatintel.Export) (threatintel.Exported, error) {
	return api.Post[threatintel.Exported](ctx, c, RouteIntel+"/export", export)
}

// IntelSources lists the sources.
func IntelSources(ctx context.Context, c *api.Client) ([]threatintel.SourceState, error) {
	return api.Get[[]threatintel.SourceState](ctx, c, RouteIntelSources, nil)
}

// SetIntelSource adds or changes a source.
func SetIntelSource(ctx context.Context, c *api.Client, s threatintel.Source) error {
	_, err := api.Post[struct{}](ctx, c, RouteIntelSources, s)
	return err
}

// RemoveIntelSource removes a source.
func RemoveIntelSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteIntelSource, name), nil, nil)
	return err
}

// UndoIntelSource reverts the last update of a source.
func UndoIntelSource(ctx context.Context, c *api.Client, name string) error {
	_, err := api.Post[struct{}](ctx, c, api.FillRoute(RouteIntelSource, name)+"/undo", nil)
	return err
}

// PullIntelSource fetches a feed immediately.
func PullIntelSource(ctx context.Context, c *api.Client, name string) (threatintel.Update, error) {
	return api.Post[threatintel.Update](ctx, c, api.FillRoute(RouteIntelSource, name)+"/pull", nil)
}
