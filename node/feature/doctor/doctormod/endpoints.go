package doctormod

import (
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// Diagnose asks the node to diagnose itself.
var Diagnose = api.Endpoint[api.NoInput, api.Diagnosis]{
	Method:  "GET",
	Path:    RouteDoctor,
	ID:      "doctor",
	Need:    user.RightSystem,
	Summary: "What is wrong with the node or its machine, and what to do",
}

// Compliance returns the clauses of the security standards, each with the evidence of whether the node meets it.
var Compliance = api.Endpoint[api.NoInput, api.Compliance]{
	Method:  "GET",
	Path:    RouteCompliance,
	ID:      "compliance",
	Need:    user.RightSystem,
	Summary: "Clauses of the standards with their evidence",
}

// ExportCompliance returns the compliance report as a signed file. It is marked ReadOnly because it changes nothing,
// although it is a POST.
var ExportCompliance = api.Endpoint[api.Body[api.ComplianceRequest], api.ComplianceFile]{
	Method:   "POST",
	Path:     RouteComplianceExport,
	ID:       "export-compliance",
	Audited:  true,
	ReadOnly: true,
	Need:     user.RightSystem,
	Summary:  "The clauses as a signed file",
}

// SelfTest sends a harmless test event through the alert pipeline.
var SelfTest = api.Endpoint[api.Body[api.SelfTestRequest], api.SelfTest]{
	Method:  "POST",
	Path:    RouteSelfTest,
	ID:      "selftest",
	Audited: true,
	Need:    user.RightSystem,
	Summary: "Pass a harmless test event through detection, ledger, notification and the parent",
}
