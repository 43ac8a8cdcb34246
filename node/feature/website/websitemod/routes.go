package websitemod

import (
	"context"

	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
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

// WebsiteAcceptance names the findings that a user has reviewed.
type WebsiteAcceptance struct {
	Findings []string `json:"findings" maxItems:"2000"`
}

// URLQuery is a request to evaluate whether a URL is harmful.
type URLQuery struct {
	URL string `json:"url" maxLength:"2000"`
}

// handleWithWatcher registers a route whose handler receives the watcher. It converts the handler's errors to API
// errors.
func handleWithWatcher[I, O any](
	router *api.Router,
	watcher *website.Watcher,
	o api.Operation,
	f func(context.Context, *website.Watcher, *I) (O, error),
) {
	api.Handle(router, "websites", o, func(ctx context.Context, in *I) (O, error) {
		out, err := f(ctx, watcher, in)
		return out, api.StoreProblem(err)
	})
}

func websiteRoutes(router *api.Router, watcher *website.Watcher) {
	type websiteInput struct {
		ID string `path:"id" maxLength:"64"`
		// Owner is the site that added the website. It is needed only if several sites use the same ID.
		Owner string `query:"owner" maxLength:"12" doc:"the site that has entered it, where several use the ID"`
	}
	type acceptInput struct {
		ID   string `path:"id" maxLength:"64"`
		Body WebsiteAcceptance
	}
	type evidenceInput struct {
		Site string `path:"site" maxLength:"12"`
		ID   string `path:"id" maxLength:"64"`
	}
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "GET",
		Path:    RouteWebsites,
		ID:      "websites",
		Need:    user.RightViewSite,
		Summary: "Availability and safety of the websites watched here and below",
	},
		func(_ context.Context, w *website.Watcher, in *website.Filter) (website.Overview, error) {
			return w.Overview(*in), nil
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "GET",
		Path:    RouteWebsite,
		ID:      "website",
		Need:    user.RightAlerts,
		Summary: "One website, as each vantage sees it",
	},
		func(_ context.Context, w *website.Watcher, in *websiteInput) (website.Row, error) {
			return w.Website(website.Key{Owner: identity.Site(in.Owner), ID: in.ID})
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "GET",
		Path:    RouteWebsiteEvidence,
		ID:      "website-evidence",
		Need:    user.RightAlerts,
		Summary: "A page before and after",
	},
		func(_ context.Context, w *website.Watcher, in *evidenceInput) (website.Evidence, error) {
			return w.Evidence(identity.Site(in.Site), in.ID)
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "POST",
		Path:    RouteWebsites,
		ID:      "save-websites",
		Need:    user.RightTriage,
		Summary: "Enter websites, or change those of the same ID",
	},
		func(ctx context.Context, w *website.Watcher, in *api.Body[WebsiteList]) (struct{}, error) {
			return struct{}{}, w.Save(ctx, in.Body.Websites)
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "DELETE",
		Path:    RouteWebsite,
		ID:      "remove-website",
		Need:    user.RightTriage,
		Summary: "Stop watching a website",
	},
		func(ctx context.Context, w *website.Watcher, in *api.PathID) (struct{}, error) {
			return struct{}{}, w.Remove(ctx, in.ID)
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "POST",
		Path:    RouteWebsite + "/check",
		ID:      "check-website",
		Need:    user.RightTriage,
		Summary: "Have every vantage look at once",
	},
		func(ctx context.Context, w *website.Watcher, in *api.PathID) (struct{}, error) {
			return struct{}{}, w.Recheck(ctx, in.ID)
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:  "POST",
		Path:    RouteWebsite + "/accept",
		ID:      "accept-website",
		Need:    user.RightTriage,
		Summary: "Call a change of a website harmless",
	},
		func(ctx context.Context, w *website.Watcher, in *acceptInput) (struct{}, error) {
			return struct{}{}, w.Accept(ctx, in.ID, in.Body.Findings)
		})
	handleWithWatcher(router, watcher, api.Operation{
		Method:      "POST",
		Path:        RouteEvaluateURL,
		ID:          "judge-url",
		Need:        user.RightTriage,
		ReadOnly:    true,
		LongRunning: true,
		Audited:     true,
		Summary:     "Open a URL in a confined browser and judge it",
	}, func(ctx context.Context, w *website.Watcher, in *api.Body[URLQuery]) (checks.Evaluation, error) {
		return w.CheckURL(ctx, in.Body.URL)
	})
}
