package recordsmod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// Audit returns audit entries, newest first.
var Audit = api.Endpoint[api.AuditFilter, []api.AuditLine]{
	Method:  "GET",
	Path:    api.RouteAudit,
	ID:      "audit",
	Need:    user.RightAudit,
	Audited: true,
	Summary: "Who asked for what, the newest first",
}

// Resume resumes a halted stream of records, and returns the stream's record counts. A stream is halted when its origin
// has signed a hash that differs from the one computed here. The operation's ID and summary call such a stream a
// "disputed lane".
var Resume = api.Endpoint[api.Body[ResumeRequest], api.Balance]{
	Method:  "POST",
	Path:    api.RouteResume,
	ID:      "resume-lane",
	Need:    user.RightSites,
	Summary: "Let a disputed lane go on",
}

// VerifyAudit makes the node verify the site's audit trail.
var VerifyAudit = api.Endpoint[api.NoInput, api.AuditProof]{
	Method:  "GET",
	Path:    api.RouteAuditProof,
	ID:      "verify-audit",
	Need:    user.RightAudit,
	Summary: "Check the site's audit from the first line to the last",
}
