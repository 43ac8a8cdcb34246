package honeypotmod

import (
	"context"

	"fengsui/node/feature/honeypot"
)

// IsInUse reports whether the site has a honeypot, or the connections to one that was removed.
func (m *Module) IsInUse(context.Context) (bool, error) {
	honeypots, err := m.svc.Honeypots()
	if err != nil || len(honeypots) > 0 {
		return err == nil, err
	}
	connections, err := m.svc.Connections(honeypot.Filter{Limit: 1})
	return len(connections) > 0, err
}
