package appaudit

import "fengsui/federation/durable"

// BackupFiles saves the learnt baselines of the business systems, and returns the path of their file.
func (svc *Service) BackupFiles() ([]string, error) {
	text, err := svc.Memory.Save()
	if text != nil {
		err = durable.WriteFile(svc.cfg.File, svc.cfg.Sealer.Seal(nil, text, []byte(baselineAAD)), 0o600)
	}
	return []string{svc.cfg.File}, err
}
