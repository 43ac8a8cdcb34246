package sitehealth

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/redact"
	"fengsui/node/infra/telemetry"
)

// These are the IDs of the health problems that this package creates or looks for. Any other problem ID is the name of
// a health check or of a blind spot (a gap in what is monitored).
const (
	Ledger     = "ledger"
	Delivery   = "delivery"
	BlockLists = "block lists"
	Firewall   = "enforcement"
	Jobs       = "jobs"
	Followers  = "followers"
	Keys       = "keys"
	KeyRefused = "key_refused"
	NodeDown   = "node_down"
	NodeSilent = "node_silent"
	Settings   = "settings"
	Orders     = "orders"
	HostKeys   = "host keys"

	Policies        = "policies"
	PoliciesOverdue = "policies_overdue"
	PolicyTable     = "policy table"
	OldRelease      = "old_release"
)

// These are the details of a Ledger problem that name its cause.
const (
	DiskFull = "disk full"
	NoQuorum = "no quorum"
)

// These states show whether a site enforces its block lists.
const (
	EnforcementOn      = "on"
	EnforcementOff     = "off"
	EnforcementFailing = "failing"
)

// rank orders the levels of problems, worst first. A level that this release does not recognise counts as degraded.
// A site is stuck if its alerts are not stored or not accepted by its parent, and blind if attacks go unnoticed there.
func rank(level string) int {
	return slices.Index([]string{
		api.SiteStuck, api.SiteBlind, api.SiteDegraded, api.SiteUnknown, api.SiteWarning,
	}, normalizeLevel(level))
}

func normalizeLevel(level string) string {
	switch level {
	case api.SiteStuck, api.SiteBlind, api.SiteUnknown, api.SiteWarning:
		return level
	}
	return api.SiteDegraded
}

// Problem returns a problem whose code is its ID.
func Problem(id, level, node, detail string) *wire.SiteProblem {
	return &wire.SiteProblem{Id: id, Level: level, Node: node, Code: id, Detail: prepareText(detail)}
}

// EncodeProblem returns a problem of the check id in the form in which it travels.
func EncodeProblem(id, level, node string, p telemetry.Problem) *wire.SiteProblem {
	out := Problem(id, level, node, p.Detail)
	out.Code = p.Code
	for _, arg := range p.Args[:min(len(p.Args), wire.ProblemArgsMax)] {
		out.Args = append(out.Args, prepareText(arg))
	}
	return out
}

// prepareText hides the secrets in a text, and then truncates it to the wire limit.
func prepareText(text string) string {
	text = wire.Clip(redact.Text(text))
	if len(text) > wire.ProblemDetailBytesMax {
		text = strings.ToValidUTF8(text[:wire.ProblemDetailBytesMax-len("…")], "") + "…"
	}
	return text
}

// codeOf returns the code of a problem. The stored report of an old site may have none.
func codeOf(p *wire.SiteProblem) Code { return Code(cmp.Or(p.GetCode(), p.GetId())) }

func keyOf(p *wire.SiteProblem) string { return p.Level + " " + p.Id + " " + codeOf(p).cause() }

// worstProblems sorts problems, worst first, removes duplicates, and truncates the list to the wire limit.
func worstProblems(list []*wire.SiteProblem) []*wire.SiteProblem {
	slices.SortStableFunc(list, func(a, b *wire.SiteProblem) int {
		return cmp.Or(cmp.Compare(rank(a.Level), rank(b.Level)), cmp.Compare(a.Id, b.Id), cmp.Compare(keyOf(a), keyOf(b)))
	})
	list = slices.CompactFunc(list, func(a, b *wire.SiteProblem) bool { return keyOf(a) == keyOf(b) })
	return list[:min(len(list), wire.HealthProblemsMax)]
}

// Merge combines the health reports of several nodes into a new one. It adds up the records that wait to enter the
// ledger, the capture sources and the log inputs. For rules, indicators and blocked addresses it takes the largest
// count. Enforcement is failing if it fails on any node, and otherwise on if it is on at any node. It keeps the newest
// backup and rule set, and the certificate that ends first.
func Merge(nodes ...*wire.SiteHealth) *wire.SiteHealth {
	order := []string{EnforcementOff, EnforcementOn, EnforcementFailing}
	out := &wire.SiteHealth{}
	for _, n := range nodes {
		out.Waiting = out.Waiting + n.Waiting
		out.Captures = out.Captures + n.Captures
		out.Inputs = out.Inputs + n.Inputs
		out.Rules = max(out.Rules, n.Rules)
		out.Indicators = max(out.Indicators, n.Indicators)
		out.Blocked = max(out.Blocked, n.Blocked)
		if slices.Index(order, n.Enforcement) > slices.Index(order, out.Enforcement) {
			out.Enforcement = n.Enforcement
		}
		out.DeclinesBlocking = out.DeclinesBlocking || n.DeclinesBlocking
		if n.LastBackup != nil {
			out.LastBackup = new(max(out.GetLastBackup(), n.GetLastBackup()))
		}
		out.RulesIssued = max(out.RulesIssued, n.RulesIssued)
		if n.CertificateExpiry != 0 {
			out.CertificateExpiry = min(cmp.Or(out.CertificateExpiry, n.CertificateExpiry), n.CertificateExpiry)
		}
		out.Problems = append(out.Problems, n.Problems...)
	}
	out.DeclinesBlocking = out.DeclinesBlocking && out.Enforcement == EnforcementOff
	out.Problems = worstProblems(out.Problems)
	return out
}

// SingleProblem returns a report with one problem and no statistics.
func SingleProblem(id, level, node string) *wire.SiteHealth {
	return &wire.SiteHealth{Problems: []*wire.SiteProblem{Problem(id, level, node, "")}}
}
