package websitemod

import (
	"context"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/website"
	"fengsui/node/feature/website/checks"
)

// Routes of websites.
const (
	RouteWebsites        = api.Prefix + "/websites"
	RouteWebsite         = RouteWebsites + "/{id}"
	RouteWebsiteEvidence = api.Prefix + "/website-evidence/{site}/{id}"
	RouteEvaluateURL     = api.Prefix + "/urls/judge"
)

// WebsiteList is a request to add or update websites.
type WebsiteList struct {
	Websites []website.Entry `json:"websites" minItems:"1" maxItems:"2000"`
}

// WebsiteAcceptance names the findings about a website's content that a user has reviewed and accepts as harmless.
type WebsiteAcceptance struct {
	Findings []string `json:"findings" maxItems:"2000"`
}

// URLQuery is a request to evaluate whether a URL is harmful.
type URLQuery struct {
	URL string `json:"url" maxLength:"2000"`
}

// handleWithWatcher registers a route whose handler receives the watcher, the service that runs the website checks. It
// converts the handler's errors to API errors.
func handleWithWatcher[I, O any, D api.Declaration[I, O]](
	router *api.Router,
	watcher *website.Watcher,
	declared D,
	f func(context.Context, *website.Watcher, *I) (O, error),
) {
	api.Handle(router, "websites", declared, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, watcher, in)
		return out, api.StoreProblem(err)
	})
}

func websiteRoutes(router *api.Router, watcher *website.Watcher) {
	handleWithWatcher(router, watcher, Websites,
		func(_ context.Context, w *website.Watcher, in *website.Filter) (website.Overview, error) {
			return w.Overview(*in), nil
		})
	handleWithWatcher(router, watcher, Website,
		func(_ context.Context, w *website.Watcher, in *WebsiteInput) (website.Row, error) {
			// Owner is the site, in the tree of monitoring sites, that registered the website.
			return w.Website(website.Key{Owner: identity.Site(in.Owner), ID: in.ID})
		})
	handleWithWatcher(router, watcher, WebsiteEvidence,
		func(_ context.Context, w *website.Watcher, in *WebsiteEvidenceInput) (website.Evidence, error) {
			return w.Evidence(identity.Site(in.Site), in.ID)
		})
	handleWithWatcher(router, watcher, SaveWebsites,
		func(ctx context.Context, w *website.Watcher, in *api.Body[WebsiteList]) (struct{}, error) {
			return struct{}{}, w.Save(ctx, in.Body.Websites)
		})
	handleWithWatcher(router, watcher, RemoveWebsite,
		func(ctx context.Context, w *website.Watcher, in *api.PathID) (struct{}, error) {
			return struct{}{}, w.Remove(ctx, in.ID)
		})
	handleWithWatcher(router, watcher, CheckWebsite,
		func(ctx context.Context, w *website.Watcher, in *api.PathID) (struct{}, error) {
			return struct{}{}, w.Recheck(ctx, in.ID)
		})
	handleWithWatcher(router, watcher, AcceptWebsite,
		func(ctx context.Context, w *website.Watcher, in *AcceptWebsiteInput) (struct{}, error) {
			return struct{}{}, w.Accept(ctx, in.ID, in.Body.Findings)
		})
	handleWithWatcher(router, watcher, EvaluateURL,
		func(ctx context.Context, w *website.Watcher, in *api.Body[URLQuery]) (checks.Evaluation, error) {
			return w.CheckURL(ctx, in.Body.URL)
		})
}
