package vulnmgmtmod

import (
	"context"

	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/vulnmgmt"
)

// Findings counts the vulnerabilities in a scope, which is a site and the sites below it. open is the number that still
// need a fix, with or without a ticket. fixed is the number that have been fixed.
func (m *Module) Findings(scope string) (open, fixed int, err error) {
	// Only the counts are needed, so request a single row. Without a state filter, Total counts the vulnerabilities
	// that still need a fix.
	list, err := m.svc.List(vulnmgmt.Filter{Scope: scope, Limit: 1})
	return list.Total, list.Counts[string(vulnmgmt.Fixed)], err
}

// Score returns the security posture score of a scope, or nil if the scope has no assets.
func (m *Module) Score(ctx context.Context, scope string) (*int, error) {
	return m.posture.Score(ctx, scope)
}

// EachFinding calls each for every vulnerability that still needs a fix, at this site and below. It passes the
// vulnerability's site, the name of the organisation (unit) that it belongs to, and its severity level, where 1 is
// critical.
func (m *Module) EachFinding(each func(site identity.Site, unit string, level int)) error {
	return m.svc.EachOpen(each)
}
