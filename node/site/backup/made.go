package backup

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"fengsui/federation/durable"
	"fengsui/node/api"
)

const (
	historyFile       = "backups.json"
	maxHistoryEntries = 5
)

// History lists the last backups that the node of a data directory has made, the newest first. Where that cannot be read there is no evidence of any.
func History(data string) []api.Backup {
	var list []api.Backup
	if b, err := os.ReadFile(filepath.Join(data, historyFile)); err != nil || json.Unmarshal(b, &list) != nil {
		return []api.Backup{}
	}
	return list
}

// AddToHistory puts a backup at the head of that list.
func AddToHistory(data string, entry api.Backup) error {
	list := append([]api.Backup{entry}, History(data)...)
	b, err := json.Marshal(list[:min(len(list), maxHistoryEntries)])
	if err != nil {
		return fmt.Errorf("note a backup: %w", err)
	}
	return durable.WriteFile(filepath.Join(data, historyFile), b, 0o600)
}
