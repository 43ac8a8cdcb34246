package backup

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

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

// FindSafest returns the newest backup that would outlast the disk of the data, or else the newest. history must not be empty.
func FindSafest(history []api.Backup) api.Backup {
	return history[max(0, slices.IndexFunc(history, func(b api.Backup) bool { return !b.IsOnDataDisk }))]
}

// AddToHistory adds a backup to the front of the node's history.
func AddToHistory(data string, entry api.Backup) error {
	list := append([]api.Backup{entry}, History(data)...)
	kept := slices.Clone(list[:min(len(list), maxHistoryEntries)])
	// Daily backups on the data's own disk must not push out a weekly one on another.
	if safest := FindSafest(list); !slices.Contains(kept, safest) {
		kept[len(kept)-1] = safest
	}
	b, err := json.Marshal(kept)
	if err != nil {
		return fmt.Errorf("record a backup: %w", err)
	}
	return durable.WriteFile(filepath.Join(data, historyFile), b, 0o600)
}
