package appaudit

import "fengsui/federation/durable"

// BackupFiles saves the learnt baselines of the business systems, and returns the path of their file.
func (svc *Service) BackupFiles() ([]string, error) {
	baselines, err := svc.Memory.Save()
	if baselines != nil {
		err = durable.WriteFile(svc.cfg.File, svc.cfg.Sealer.Seal(nil, baselines, []byte(baselineAAD)), 0o600)
	}
	return []string{svc.cfg.File}, err
}
