package vulnmgmtmod

import (
	"context"

	"fengsui/node/feature/vulnmgmt"
)

// HasVulnerabilities reports whether a vulnerability in any state is known here or below, or a warning package names
// some to look for.
func (m *Module) HasVulnerabilities(context.Context) (bool, error) {
	listing, err := m.svc.List(vulnmgmt.Filter{Limit: 1})
	for _, count := range listing.Counts {
		if count > 0 {
			return true, nil
		}
	}
	return len(m.svc.Packages()) > 0, err
}

// HasManualRisks reports whether somebody has entered a risk by hand.
func (m *Module) HasManualRisks(context.Context) (bool, error) {
	entries, err := m.posture.Entries()
	return len(entries) > 0, err
}
