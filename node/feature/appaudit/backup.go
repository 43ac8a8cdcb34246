package appaudit

import "fengsui/federation/durable"

// BackupFiles writes down now what is usual in business systems, and returns that file.
func (svc *Service) BackupFiles() ([]string, error) {
	text, err := svc.Memory.Save()
	if text != nil {
		err = durable.WriteFile(svc.cfg.File, svc.cfg.Sealer.Seal(nil, text, []byte(baselineAAD)), 0o600)
	}
	return []string{svc.cfg.File}, err
}
