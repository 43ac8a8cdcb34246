package searchmod

import (
	"context"
	"io"
	"net/http"
	"net/url"

	"fengsui/node/api"
)

// Unmask returns events of this site with their encrypted values in clear.
func Unmask(ctx context.Context, c *api.Client, r UnmaskRequest) (Unmasked, error) {
	return api.Post[Unmasked](ctx, c, api.RouteUnmask, r)
}

// ExportEvents writes events to w as a file. If the export is interrupted, it returns an error and the output is
// incomplete.
func ExportEvents(ctx context.Context, c *api.Client, r ExportEventsRequest, w io.Writer) error {
	return c.DownloadWithHeader(ctx, api.RouteEventExport, r, w, func(h http.Header) {
		for _, value := range h.Values(headerWarning) {
			if text, err := url.PathUnescape(value); err == nil && r.Warn != nil {
				r.Warn(text)
			}
		}
	})
}

// Defer starts a deferred query, which stays open for the sites that are offline.
func Defer(ctx context.Context, c *api.Client, r DeferRequest) (DeferredQuery, error) {
	return api.Post[DeferredQuery](ctx, c, RouteDeferredQueries, r)
}

// ListDeferred lists the caller's deferred queries.
func ListDeferred(ctx context.Context, c *api.Client) ([]DeferredQuery, error) {
	return api.Get[[]DeferredQuery](ctx, c, RouteDeferredQueries, nil)
}

// GetDeferred returns a deferred query with its results so far.
func GetDeferred(ctx context.Context, c *api.Client, id string) (DeferredQuery, error) {
	return api.Get[DeferredQuery](ctx, c, api.FillRoute(RouteDeferredQuery, id), nil)
}

// CancelDeferred cancels a deferred query and deletes its results.
func CancelDeferred(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, "DELETE", api.FillRoute(RouteDeferredQuery, id), nil, nil)
	return err
}

// SavedSearches lists the caller's saved searches, and those shared with the site.
func SavedSearches(ctx context.Context, c *api.Client) ([]SavedSearch, error) {
	return api.Get[[]SavedSearch](ctx, c, api.RouteSavedSearches, nil)
}

// SaveSearch saves a new search or, if s has an ID, updates one.
func SaveSearch(ctx context.Context, c *api.Client, s SavedSearch) (SavedSearch, error) {
	return api.Post[SavedSearch](ctx, c, api.RouteSavedSearches, s)
}

// ForgetSearch deletes a saved search.
func ForgetSearch(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(api.RouteSavedSearch, id), nil, nil)
	return err
}
