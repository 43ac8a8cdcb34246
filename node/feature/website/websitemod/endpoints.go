package websitemod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/website"
	"fengsui/node/feature/website/checks"
)

// Websites lists the websites that are monitored at this site and below.
var Websites = api.Endpoint[website.Filter, website.Overview]{
	Method:  "GET",
	Path:    RouteWebsites,
	ID:      "websites",
	Need:    user.RightViewSite,
	Summary: "Availability and safety of the websites watched here and below",
}

// WebsiteInput is the input of [Website].
type WebsiteInput struct {
	ID string `path:"id" maxLength:"64"`
	// Owner is the site that added the website. It is needed only if several sites use the same ID.
	Owner string `query:"owner" maxLength:"12" doc:"the site that has entered it, where several use the ID"`
}

// Website returns one website, with the results from each probe site. A probe site is an installation of this platform
// that checks the website.
var Website = api.Endpoint[WebsiteInput, website.Row]{
	Method:  "GET",
	Path:    RouteWebsite,
	ID:      "website",
	Need:    user.RightAlerts,
	Summary: "One website, as each vantage sees it",
}

// WebsiteEvidenceInput is the input of [WebsiteEvidence].
type WebsiteEvidenceInput struct {
	Site string `path:"site" maxLength:"12"`
	ID   string `path:"id" maxLength:"64"`
}

// WebsiteEvidence returns the evidence that a probe site has stored.
var WebsiteEvidence = api.Endpoint[WebsiteEvidenceInput, website.Evidence]{
	Method:  "GET",
	Path:    RouteWebsiteEvidence,
	ID:      "website-evidence",
	Need:    user.RightAlerts,
	Summary: "A page before and after",
}

// SaveWebsites adds or updates websites.
var SaveWebsites = api.Endpoint[api.Body[WebsiteList], struct{}]{
	Method:   "POST",
	Path:     RouteWebsites,
	ID:       "save-websites",
	Need:     user.RightTriage,
	Approval: user.ApproveSystem,
	Summary:  "Enter websites, or change those of the same ID",
}

// RemoveWebsite stops monitoring a website.
var RemoveWebsite = api.Endpoint[api.PathID, struct{}]{
	Method:   "DELETE",
	Path:     RouteWebsite,
	ID:       "remove-website",
	Need:     user.RightTriage,
	Approval: user.ApproveSystem,
	Summary:  "Stop watching a website",
}

// CheckWebsite makes every probe site check a website immediately.
var CheckWebsite = api.Endpoint[api.PathID, struct{}]{
	Method:  "POST",
	Path:    RouteWebsite + "/check",
	ID:      "check-website",
	Need:    user.RightTriage,
	Summary: "Have every vantage look at once",
}

// AcceptWebsiteInput is the input of [AcceptWebsite].
type AcceptWebsiteInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body WebsiteAcceptance
}

// AcceptWebsite marks findings as harmless.
var AcceptWebsite = api.Endpoint[AcceptWebsiteInput, struct{}]{
	Method:  "POST",
	Path:    RouteWebsite + "/accept",
	ID:      "accept-website",
	Need:    user.RightTriage,
	Summary: "Call a change of a website harmless",
}

// EvaluateURL makes the node open a URL in its sandboxed browser, and returns the verdict. It is ReadOnly because it
// changes nothing, although it is a POST.
var EvaluateURL = api.Endpoint[api.Body[URLQuery], checks.Evaluation]{
	Method:      "POST",
	Path:        RouteEvaluateURL,
	ID:          "judge-url",
	Need:        user.RightTriage,
	ReadOnly:    true,
	LongRunning: true,
	Audited:     true,
	Summary:     "Open a URL in a confined browser and judge it",
}
