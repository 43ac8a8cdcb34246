package hostsmod

import "path/filepath"

// backupFiles returns the files of announced updates. Backups must include them, because their only copy is in the blob
// cache.
func (m *Module) backupFiles() (paths []string, _ error) {
	updates, err := m.Service.Updates()
	for _, u := range updates {
		if u.File.Size > 0 {
			paths = append(paths, filepath.Join(m.Config.Data, "blobs", u.File.String()))
		}
	}
	return paths, err
}
