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

// History lists the latest backups made by the node of a data directory, newest first. It returns an empty list if the
// history cannot be read.
func History(data string) []api.Backup {
	var list []api.Backup
	if b, err := os.ReadFile(filepath.Join(data, historyFile)); err != nil || json.Unmarshal(b, &list) != nil {
		return []api.Backup{}
	}
	return list
}

// AddToHistory adds a backup to the front of the node's history.
func AddToHistory(data string, entry api.Backup) error {
	list := append([]api.Backup{entry}, History(data)...)
	b, err := json.Marshal(list[:min(len(list), maxHistoryEntries)])
	if err != nil {
		return fmt.Errorf("record a backup: %w", err)
	}
	return durable.WriteFile(filepath.Join(data, historyFile), b, 0o600)
}
