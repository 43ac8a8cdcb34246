package relaysmod

import "context"

// IsInUse reports whether a relay is declared or suggested.
func (m *Module) IsInUse(context.Context) (bool, error) {
	list, err := m.svc.List()
	return len(list.Declared) > 0 || len(list.Suggested) > 0 || len(list.Scanners) > 0, err
}
