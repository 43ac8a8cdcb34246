package behavior

// BackupFiles saves the learned behaviour baselines to their encrypted file, and returns the path of that file for a
// backup. It writes nothing if there are no baselines.
func (svc *Service) BackupFiles() ([]string, error) { return []string{svc.File}, svc.Save() }
