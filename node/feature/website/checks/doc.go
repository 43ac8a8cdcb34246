// Package checks implements the checks of a website: reachability, DNS resolution, page content, cloaking for search
// engines and phones, files and linked pages, and behaviour in a browser. Each check returns signs (webpage.Sign),
// which are weighted indications of a problem. Evaluate runs the checks on a URL that has no baseline.
//
// The package stores nothing and raises no alerts. Package node/feature/website decides when to check and which signs
// are new.
package checks
