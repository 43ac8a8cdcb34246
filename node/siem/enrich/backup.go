package enrich

// BackupFiles writes down now since when addresses have been seen, and returns that file.
func (ad *Addresses) BackupFiles() ([]string, error) { return []string{ad.file}, ad.save() }
