package appaudit

// BackupFiles writes the learnt baselines of the monitored business systems to their encrypted file, and returns the
// file's path for inclusion in a backup.
func (svc *Service) BackupFiles() ([]string, error) {
	return []string{svc.cfg.File}, svc.saveBaselines()
}
