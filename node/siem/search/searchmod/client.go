package searchmod

import (
	"context"
	"io"
	"net/http"
	"net/url"

	"fengsui/node/api"
)

// Unmask gives events of this site as they came in.
func Unmask(ctx context.Context, c *api.Client, r UnmaskRequest) (Unmasked, error) {
	return api.Post[Unmasked](ctx, c, api.RouteUnmask, r)
}

// ExportEvents writes events to w as a file. What an interrupted write left comes with an error that says so.
func ExportEvents(ctx context.Context, c *api.Client, r ExportEventsRequest, w io.Writer) error {
	return c.DownloadWithHeader(ctx, api.RouteEventExport, r, w, func(h http.Header) {
		for _, value := range h.Values(headerWarning) {
			if text, err := url.PathUnescape(value); err == nil && r.Warn != nil {
				r.Warn(text)
			}
		}
	})
}

// Defer asks a question that stays open for the sites that are away.
func Defer(ctx context.Context, c *api.Client, r DeferRequest) (DeferredQuery, error) {
	return api.Post[DeferredQuery](ctx, c, RouteDeferredQueries, r)
}

// ListDeferred lists one's deferred questions.
func ListDeferred(ctx context.Context, c *api.Client) ([]DeferredQuery, error) {
	return api.Get[[]DeferredQuery](ctx, c, RouteDeferredQueries, nil)
}

// GetDeferred returns one with its answer so far.
func GetDeferred(ctx context.Context, c *api.Client, id string) (DeferredQuery, error) {
	return api.Get[DeferredQuery](ctx, c, api.Fill(RouteDeferredQuery, id), nil)
}

// CancelDeferred ends one and forgets its answer.
func CancelDeferred(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, "DELETE", api.Fill(RouteDeferredQuery, id), nil, nil)
	return err
}

// SavedSearches lists the searches one has saved, and those shared with the site.
func SavedSearches(ctx context.Context, c *api.Client) ([]SavedSearch, error) {
	return api.Get[[]SavedSearch](ctx, c, api.RouteSavedSearches, nil)
}

// SaveSearch keeps a search, or with an ID changes one.
func SaveSearch(ctx context.Context, c *api.Client, s SavedSearch) (SavedSearch, error) {
	return api.Post[SavedSearch](ctx, c, api.RouteSavedSearches, s)
}

// ForgetSearch forgets one.
func ForgetSearch(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(api.RouteSavedSearch, id), nil, nil)
	return err
}
