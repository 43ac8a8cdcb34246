package settings

import "slices"

// TakenBack records a version of a policy that failed its trial on this node.
type TakenBack struct {
	Policy  string `json:"policy"`
	Version uint64 `json:"version"`
	Reason  string `json:"reason"`
}

// FindTakenBack returns why a version of a policy was taken back, or "" if it was not.
func (m *Manager) FindTakenBack(policy string, version uint64) (reason string) {
	for _, failure := range m.current.Load().stored.TakenBack {
		if failure.Policy == policy && failure.Version == version {
			return failure.Reason
		}
	}
	return ""
}

// RecordTakenBack stores a failure, and forgets the earlier ones that are obsolete. If the file cannot be written, the
// failure is still known until the node stops.
func (m *Manager) RecordTakenBack(failure TakenBack, isObsolete func(TakenBack) bool) error {
	m.changeMu.Lock()
	defer m.changeMu.Unlock()
	next := *m.current.Load()
	next.stored.TakenBack = append(slices.DeleteFunc(slices.Clone(next.stored.TakenBack), isObsolete), failure)
	m.current.Store(&next)
	return next.stored.write(m.dir)
}
