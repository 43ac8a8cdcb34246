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

// Websites lists the websites that are monitored at this site and below.
func Websites(ctx context.Context, c *api.Client, f website.Filter) (website.Overview, error) {
	return api.Get[website.Overview](ctx, c, RouteWebsites, url.Values{
		"scope": {f.Scope},
		"q":     {f.Text},
		"only":  {f.Only},
		"limit": {strconv.Itoa(f.Limit)},
	})
}

// Website returns one website. owner may be empty.
func Website(ctx context.Context, c *api.Client, owner, id string) (website.Row, error) {
	return api.Get[website.Row](ctx, c, api.FillRoute(RouteWebsite, id), url.Values{"owner": {owner}})
}

// WebsiteEvidence returns the evidence that a probe site has stored.
func WebsiteEvidence(ctx context.Context, c *api.Client, site, id string) (website.Evidence, error) {
	return api.Get[website.Evidence](ctx, c, api.FillRoute(RouteWebsiteEvidence, site, id), nil)
}

// SaveWebsites adds or updates websites.
func SaveWebsites(ctx context.Context, c *api.Client, entries ...website.Entry) error {
	_, err := api.Post[struct{}](ctx, c, RouteWebsites, WebsiteList{entries})
	return err
}

// RemoveWebsite stops monitoring a website.
func RemoveWebsite(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Call[struct{}](ctx, c, http.MethodDelete, api.FillRoute(RouteWebsite, id), nil, nil)
	return err
}

// CheckWebsite makes every probe site check a website immediately.
func CheckWebsite(ctx context.Context, c *api.Client, id string) error {
	_, err := api.Post[struct{}](ctx, c, api.FillRoute(RouteWebsite, id)+"/check", nil)
	return err
}

// AcceptWebsite marks findings as harmless.
func AcceptWebsite(ctx context.Context, c *api.Client, id string, findings []string) error {
	_, err := api.Post[struct{}](ctx, c, api.FillRoute(RouteWebsite, id)+"/accept", WebsiteAcceptance{findings})
	return err
}

// EvaluateURL makes the node open a URL in its sandboxed browser, and returns the verdict.
func EvaluateURL(ctx context.Context, c *api.Client, address string) (checks.Evaluation, error) {
	return api.Post[checks.Evaluation](ctx, c, RouteEvaluateURL, URLQuery{address})
}
