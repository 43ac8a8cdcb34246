package vulnmgmtmod

import (
	"context"

	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/vulnmgmt"
)

// Findings counts the vulnerabilities that the list of a scope shows by default, and those that are fixed.
func (m *Module) Findings(scope string) (open, fixed int, err error) {
	list, err := m.svc.List(vulnmgmt.Filter{Scope: scope, Limit: 1})
	return list.Total, list.Counts[string(vulnmgmt.Fixed)], err
}

// Score returns the posture score of a scope, or nil if it has no assets.
func (m *Module) Score(ctx context.Context, scope string) (*int, error) {
	o, err := m.posture.Overview(ctx, scope)
	return o.Score, err
}

// EachFinding yields the vulnerabilities that Findings counts as open.
func (m *Module) EachFinding(each func(site identity.Site, unit string, level int)) error {
	return m.svc.EachOpen(each)
}
