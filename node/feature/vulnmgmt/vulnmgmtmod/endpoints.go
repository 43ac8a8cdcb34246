package vulnmgmtmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/soc/cases"
)

// Vulnerabilities returns one page of vulnerabilities.
var Vulnerabilities = api.Endpoint[vulnmgmt.Filter, vulnmgmt.Listing]{
	Method:  "GET",
	Path:    RouteVulnerabilities,
	ID:      "weaknesses",
	Summary: "Vulnerabilities of this site and of those below, the most urgent first",
}

// Vulnerability returns the details of one vulnerability, including the findings of each scanner that reported it.
var Vulnerability = api.Endpoint[api.PathID, vulnmgmt.Detail]{
	Method:  "GET",
	Path:    RouteVulnerability,
	ID:      "weakness",
	Summary: "A vulnerability, and what each tool says of it",
}

// ImportVulnerabilities imports a scanner's report and stores its findings.
var ImportVulnerabilities = api.Endpoint[api.Body[vulnmgmt.Upload], vulnmgmt.Imported]{
	Method:      "POST",
	Path:        RouteVulnerabilities + "/import",
	ID:          "import-weaknesses",
	Audited:     true,
	LongRunning: true,
	// The report is base64-encoded inside JSON, which enlarges it by a third. 1 MiB is allowed for the rest of the
	// body.
	BodyMax: ScanBytesMax*4/3 + 1<<20,
	Summary: "Keep what a scanner's report says",
}

// ForgetVulnerabilities deletes all vulnerabilities of a host.
var ForgetVulnerabilities = api.Endpoint[api.Body[ForgottenHost], struct{}]{
	Method:  "POST",
	Path:    RouteVulnerabilities + "/forget",
	ID:      "forget-weaknesses",
	Audited: true,
	Summary: "Forget all vulnerabilities of a host",
}

// TicketVulnerabilities opens a ticket for the unit (the organisation) that owns the vulnerabilities' host.
var TicketVulnerabilities = api.Endpoint[api.Body[vulnmgmt.TicketRequest], cases.Row]{
	Method:  "POST",
	Path:    RouteVulnerabilities + "/ticket",
	ID:      "ticket-weaknesses",
	Summary: "Send vulnerabilities to the unit that owns their host",
}

// DecideVulnerabilityInput is the input of [DecideVulnerability].
type DecideVulnerabilityInput struct {
	ID   string `path:"id" maxLength:"64"`
	Body vulnmgmt.Verdict
}

// DecideVulnerability records a user's decision about a vulnerability. The user can accept the risk, mark the
// vulnerability as a false positive or as fixed, or revoke an earlier decision.
var DecideVulnerability = api.Endpoint[DecideVulnerabilityInput, vulnmgmt.Row]{
	Method:  "POST",
	Path:    RouteVulnerability + "/decision",
	ID:      "decide-weakness",
	Summary: "Accept a vulnerability, call it false or fixed, or take that back",
}

// RetestVulnerability rescans the port of a vulnerability. The scan requires a stored authorisation.
var RetestVulnerability = api.Endpoint[api.PathID, vulnmgmt.Row]{
	Method:  "POST",
	Path:    RouteVulnerability + "/retest",
	ID:      "retest-weakness",
	Audited: true,
	Summary: "Scan the port of a vulnerability again, under an authorisation on file",
}

// ScopeInput is the input of the endpoints that take only a scope. That is a site code, and selects that site and all
// sites below it. With a trailing "!", it selects that site alone.
type ScopeInput struct {
	Scope string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
}

// PostureInput is the input of [Posture].
type PostureInput struct {
	Scope string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	By    string `query:"by" enum:"type,place,system" doc:"also score the assets by this"`
}

// Posture returns the security posture score of a scope. The score has five parts: threats, assets, vulnerabilities,
// data and response. The result also has the inputs of each part, the trend over time, and the score of each site.
var Posture = api.Endpoint[PostureInput, posture.Overview]{
	Method:  "GET",
	Path:    RouteRisk + "/posture",
	ID:      "posture",
	Need:    user.RightViewSite,
	Summary: "The posture in five parts, its inputs, its trend, and that of each site",
}

// RiskAssets returns the assets with the greatest risk.
var RiskAssets = api.Endpoint[posture.Filter, posture.Assets]{
	Method:  "GET",
	Path:    RouteRisk + "/assets",
	ID:      "risk-assets",
	Summary: "Assets by risk, with their attack surface",
}

// RiskThreats lists the observed threats, which have hit an asset recently, and the potential threats, which have not
// yet.
var RiskThreats = api.Endpoint[ScopeInput, posture.Threats]{
	Method:  "GET",
	Path:    RouteRisk + "/threats",
	ID:      "risk-threats",
	Summary: "Threats that assets have suffered, and those that they have not yet",
}

// AttackPaths lists the possible attack paths in a scope.
var AttackPaths = api.Endpoint[ScopeInput, posture.Graph]{
	Method:  "GET",
	Path:    RouteRisk + "/paths",
	ID:      "attack-paths",
	Summary: "Possible paths of attack to important assets",
}

// Exposure lists the assets that have the given vulnerabilities, such as those named in a security warning. It shows
// which of these assets were attacked and which were compromised, with hourly counts.
var Exposure = api.Endpoint[posture.Query, posture.Exposure]{
	Method: "GET",
	Path:   RouteRisk + "/exposure",
	ID:     "exposure",
	// In the summary, "who" means which assets, and "fell" means was compromised.
	Summary: "Who has the flaws of a warning, who was attacked and who fell, hour by hour",
}

// Risks lists the manually recorded risks.
var Risks = api.Endpoint[api.NoInput, []posture.Rated]{
	Method:  "GET",
	Path:    RouteRisk + "/entries",
	ID:      "risks",
	Summary: "The risks that assessors have entered",
}

// SaveRisk records a new risk. If the entry has the ID and version of an existing risk, it updates that risk and rates
// it again.
var SaveRisk = api.Endpoint[api.Body[posture.Entry], posture.Rated]{
	Method:  "POST",
	Path:    RouteRisk + "/entries",
	ID:      "save-risk",
	Summary: "Enter a risk, or with its id and version rate it anew",
}

// RemoveRisk deletes a recorded risk.
var RemoveRisk = api.Endpoint[api.PathID, struct{}]{
	Method:  "DELETE",
	Path:    RouteRisk + "/entries/{id}",
	ID:      "remove-risk",
	Summary: "Remove a risk that was entered",
}
