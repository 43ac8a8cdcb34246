package behavior

import "fengsui/federation/durable"

// BackupFiles saves the learned behaviour baselines to their encrypted file, and returns the path of that file for a
// backup. It writes nothing if there are no baselines.
func (svc *Service) BackupFiles() ([]string, error) {
	text, err := svc.memory.Save()
	if text != nil {
		err = durable.WriteFile(svc.File, svc.Sealer.Seal(nil, text, []byte(sealContext)), 0o600)
	}
	return []string{svc.File}, err
}
