package behavior

import "fengsui/federation/durable"

// BackupFiles saves the baselines now and returns their file.
func (svc *Service) BackupFiles() ([]string, error) {
	text, err := svc.memory.Save()
	if text != nil {
		err = durable.WriteFile(svc.File, svc.Sealer.Seal(nil, text, []byte(sealContext)), 0o600)
	}
	return []string{svc.File}, err
}
