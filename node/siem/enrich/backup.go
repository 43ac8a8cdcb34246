package enrich

// BackupFiles saves the first-seen times of addresses, and returns the path of their file.
func (ad *Addresses) BackupFiles() ([]string, error) { return []string{ad.file}, ad.save() }
