package settings

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"fengsui/node/config"
	"fengsui/node/site/backup"
)

// Config returns the configuration with the site's retention, and the retention and backups that the sites above have set.
func (m *Manager) Config() *config.Config { return m.current.Load().config }

// IssuedKeys returns the values in Config that come from the sites above.
func (m *Manager) IssuedKeys() config.IssuedKeys { return m.current.Load().issuedKeys }

// collectIssuedKeys ignores policies on trial, because nothing could bring back the data that they had let expire.
func (s stored) collectIssuedKeys() config.IssuedKeys {
	all := mergeRetention(nil, s.Issued)
	for _, p := range s.Issued {
		maps.Copy(all, p.Backup)
	}
	return all
}

func mergeRetention(earlier config.IssuedKeys, policies []Issued) config.IssuedKeys {
	merged := config.IssuedKeys{}
	maps.Copy(merged, earlier)
	for _, p := range policies {
		maps.Copy(merged, p.Retention)
	}
	return merged
}

// checkIssuedStorage returns the reason why the node cannot apply the retention and the backups of a policy.
func checkIssuedStorage(current *state, policy Issued, others []Issued) error {
	wanted := stored{Issued: []Issued{policy}}.collectIssuedKeys()
	taken := stored{Issued: others}.collectIssuedKeys()
	for _, path := range slices.Sorted(maps.Keys(wanted)) {
		if value, isTaken := taken[path]; isTaken && value != wanted[path] {
			return fmt.Errorf("another policy gives %s a different value", path)
		}
	}
	if err := current.file.CheckIssued(wanted); err != nil {
		return err
	}
	dir := wanted["backup.dir"]
	if dir == "" || dir == current.config.Backup.Dir {
		return nil // a passing fault must not end a policy that is in force
	}
	if err := backup.CheckDir(filepath.Clean(dir), current.file.Data); err != nil {
		return fmt.Errorf("backups cannot go to %s: %w", dir, err)
	}
	return nil
}
