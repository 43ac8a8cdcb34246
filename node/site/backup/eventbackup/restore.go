package eventbackup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/gmcrypto/sealfile"
	"fengsui/node/site/backup"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/format"
)

// ListStores returns the paths of the event stores in a directory of backups. The one with the newest day is first:
// where two overlap, it continues the other, and has more of their common days.
func ListStores(backupDir string) (stores []string) {
	root := filepath.Join(backupDir, backup.EventsDir)
	entries, _ := os.ReadDir(root) // many backups have no events
	newestDay := map[string]string{}
	for _, e := range entries {
		if !storeName.MatchString(e.Name()) {
			continue
		}
		store := filepath.Join(root, e.Name())
		stores = append(stores, store)
		for _, class := range []string{classLogs, classTraffic} {
			days, _ := os.ReadDir(filepath.Join(store, class)) // Restore reports a directory that is unreadable
			for _, day := range days {
				newestDay[store] = max(newestDay[store], day.Name())
			}
		}
	}
	slices.SortStableFunc(stores, func(a, b string) int { return strings.Compare(newestDay[b], newestDay[a]) })
	return stores
}

// Restore copies backed-up stores into the data directory of a stopped node, the logs first. It returns the number of
// days that each class has afterwards, and what could not be restored.
func Restore(ctx context.Context, stores []string, data string, vault sealfile.Vault) (map[string]int, []error) {
	dayCounts := map[string]int{}
	var problems []error
	for _, class := range []string{classLogs, classTraffic} {
		dir := filepath.Join(data, format.StoreDir, class)
		for _, store := range stores {
			from := filepath.Join(store, class)
			if _, err := os.Stat(from); errors.Is(err, os.ErrNotExist) {
				continue
			}
			summary, err := maintenance.Restore(ctx, from, dir, class, nil, vault)
			if err != nil {
				problems = append(problems,
					fmt.Errorf("%w; to go on, run fengsui store restore --from %s", err, store))
			}
			for _, what := range summary.Damaged {
				problems = append(problems, fmt.Errorf("%s: the backup has lost %s", class, what))
			}
		}
		days, err := maintenance.Days(dir)
		if err != nil {
			problems = append(problems, err)
		}
		dayCounts[class] = len(days)
	}
	return dayCounts, problems
}
