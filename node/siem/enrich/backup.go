package enrich

// BackupFiles returns the files to include in a backup. The only one holds the time at which each address was first
// seen, and BackupFiles brings it up to date on disk.
func (ad *Addresses) BackupFiles() ([]string, error) { return []string{ad.file}, ad.Save() }
