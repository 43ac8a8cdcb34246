package appauditmod

import (
	"context"
	"time"
)

// IsInUse reports whether a business system is defined here, or was active at a site below in the last 30 days.
func (m *Module) IsInUse(context.Context) (bool, error) {
	const days = 30
	systems, err := m.svc.List(time.Now(), days)
	return len(systems) > 0, err
}
