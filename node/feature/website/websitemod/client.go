package websitemod

import (
	"context"
	"net/http"
	"net/url"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/feature/website"
	"fengsui/node/feature/website/checks"
)

// Websites lists those that are watched here and below.
func Websites(ctx context.Context, c *api.Client, f website.Filter) (website.Overview, error) {
	return api.Get[website.Overview](ctx, c, RouteWebsites, url.Values{"scope": {f.Scope}, "q": {f.Text}, "only": {f.Only}, "limit": {strconv.Itoa(f.Limit)}})
}

// Website returns one; owner may be empty.
func Website(ctx context.Context, c *api.Client, owner, id string) (website.Row, error) {
	return api.Get[website.Row](ctx, c, api.Fill(RouteWebsite, id), url.Values{"owner": {owner}})
}

// WebsiteEvidence returns what a probe site has kept.
func WebsiteEvidence(ctx context.Context, c *api.Client, site, id string) (website.Evidence, error) {
	return api.Get[website.Evidence](ctx, c, api.Fill(RouteWebsiteEvidence, site, id), nil)
}

// SaveWebsites enters or changes some.
func SaveWebsites(ctx context.Context, c *api.Client, entries ...website.Entry) error {
	_, err := api.Post[struct{}](ctx, c, RouteWebsites, WebsiteList{entries})
	return err
}

// RemoveWebsite ends the watch over one.
func RemoveWebsite(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.Fill(RouteWebsite, id), nil, nil)
	return err
}

// CheckWebsite has every probe site look at once.
func CheckWebsite(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Post[struct{}](ctx, c, api.Fill(RouteWebsite, id)+"/check", nil)
	return err
}

// AcceptWebsite calls findings harmless.
func AcceptWebsite(ctx context.Context, c *api.Client, id string, findings []string) error {
	_, err := api.Post[struct{}](ctx, c, api.Fill(RouteWebsite, id)+"/accept", WebsiteAcceptance{findings})
	return err
}

// EvaluateURL has the node open an address.
func EvaluateURL(ctx context.Context, c *api.Client, address string) (checks.Evaluation, error) {
	return api.Post[checks.Evaluation](ctx, c, RouteEvaluateURL, URLQuery{address})
}
