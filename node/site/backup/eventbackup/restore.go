package eventbackup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/capture/evidence"
	"fengsui/capture/file"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/config"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/keptcopy"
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
		for _, class := range []string{classLogs, classTraffic} {
			days, _ := os.ReadDir(filepath.Join(store, class)) // Restore reports a directory that is unreadable
			for _, day := range days {
				newestDay[store] = max(newestDay[store], day.Name())
			}
		}
		if hasClass(store, classLogs) || hasClass(store, classTraffic) {
			stores = append(stores, store)
		}
	}
	slices.SortStableFunc(stores, func(a, b string) int { return strings.Compare(newestDay[b], newestDay[a]) })
	return stores
}

// Restore copies backed-up stores into the data directory of a stopped node, the logs first. It returns the number of
// days that each class has afterwards, and what could not be restored.
func Restore(
	ctx context.Context, stores []string, data string, engineCommand []string, vault sealfile.Vault,
) (map[string]int, []error) {
	dayCounts := map[string]int{}
	var problems []error
	for _, class := range []string{classLogs, classTraffic} {
		dir := filepath.Join(data, format.StoreDir, class)
		for _, store := range stores {
			from := filepath.Join(store, class)
			if !hasClass(store, class) {
				continue
			}
			summary, err := maintenance.Restore(ctx, from, dir, class, nil, engineCommand, vault)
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

// hasClass reports whether a store of a backup may have a class. Reading it shows any other error.
func hasClass(store, class string) bool {
	_, err := os.Stat(filepath.Join(store, class))
	return !errors.Is(err, os.ErrNotExist)
}

// RestoreKept copies the packets or files of a directory of backups into a store of a stopped node, which lies in dir. It returns
// how many the store has afterwards, and what could not be restored. class is config.ClassPackets or config.ClassFiles.
func RestoreKept(ctx context.Context, backupDir, class, dir string, vault sealfile.Vault) (count int, problems []error) {
	from := maintenance.Directory{Root: filepath.Join(backupDir, backup.EventsDir)}
	entries, _ := from.List("") // many backups have no packets or files
	stores := slices.DeleteFunc(slices.Sorted(maps.Keys(entries)), func(store string) bool {
		return !storeName.MatchString(store) || !hasClass(filepath.Join(from.Root, store), class)
	})
	if len(stores) == 0 {
		return 0, nil
	}
	into, closeStore, err := openKeptStore(class, dir, vault)
	if err != nil {
		return 0, []error{err}
	}
	defer closeStore()
	for _, store := range stores {
		restored, err := keptcopy.Restore(ctx, from, filepath.Join(store, class), 0, into, vault)
		if err != nil {
			problems = append(problems, err)
		}
		for _, what := range restored.Damaged {
			problems = append(problems, fmt.Errorf("%s: the backup has lost %s", class, what))
		}
	}
	for range into.Items {
		count++
	}
	return count, problems
}

// openKeptStore opens a store without limits. The node applies its own when it starts, and knows the incidents then.
func openKeptStore(class, dir string, vault sealfile.Vault) (_ keptcopy.Source, closeStore func(), err error) {
	const bytesMax, filesMax = 1 << 50, 1 << 30
	if class == config.ClassPackets {
		store, err := evidence.NewStore(evidence.StoreConfig{Dir: dir, Vault: vault, BytesMax: bytesMax, FilesMax: filesMax})
		if err != nil {
			return keptcopy.Source{}, nil, err
		}
		return keptcopy.NewPacketSource(store), func() { _ = store.Close() }, nil // each import has returned its error
	}
	if dir == "" {
		return keptcopy.Source{}, nil, errors.New("the backup holds extracted files: to get them, restore again with --set files.store=DIR")
	}
	store, err := file.OpenStore(file.StoreConfig{Dir: dir, Vault: vault, BytesMax: bytesMax, FilesMax: filesMax})
	if err != nil {
		return keptcopy.Source{}, nil, err
	}
	return keptcopy.NewFileSource(store, dir), func() {}, nil
}
