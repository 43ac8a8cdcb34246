package appaudit

import "fengsui/federation/durable"

// BackupFiles writes the learnt baselines of the monitored business systems to their encrypted file, and returns the
// file's path for inclusion in a backup.
func (svc *Service) BackupFiles() ([]string, error) {
	baselines, err := svc.Memory.Save()
	// Save returns nil if it fails or if there are no systems. The file is then left unchanged.
	if baselines != nil {
		err = durable.WriteFile(svc.cfg.File, svc.cfg.Sealer.Seal(nil, baselines, []byte(baselineAAD)), 0o600)
	}
	return []string{svc.cfg.File}, err
}
