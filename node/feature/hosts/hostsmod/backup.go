package hostsmod

import "path/filepath"

// backupFiles returns the paths of the updates (patches and signature files) that the site has announced to its hosts.
// Backups must include these files, because their only copy is in the blob cache.
func (m *Module) backupFiles() (paths []string, _ error) {
	updates, err := m.Service.Updates()
	for _, u := range updates {
		if u.File.Size > 0 { // an update may be announced without a file
			paths = append(paths, filepath.Join(m.Config.Data, "blobs", u.File.String()))
		}
	}
	return paths, err
}
