package maintenance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/node/storage/victorialogs"
)

// A scratch store holds one day, whatever its class, in the storage of logs.
const (
	scratchClass   = event.ClassLog
	scratchStorage = "logs"

	backupStore  = "backup"
	presentStore = "present"
	missingStore = "missing"
)

// dropStoredEvents leaves in an unpacked day only the events that the stored day lacks. The engine merges parts, so a
// part may hold both kinds. Such parts are compared event by event. No engine ever opens the stored day itself.
func dropStoredEvents(ctx context.Context, stagingDir, dayDir string, engineCommand []string) (err error) {
	unpacked, unpackedErr := listParts(stagingDir)
	stored, storedErr := listParts(dayDir)
	if err := errors.Join(unpackedErr, storedErr); err != nil {
		return err
	}
	mayRepeatEvents := func(p string) bool {
		return holdsEvents(p) && !slices.Contains(stored, p) && overlaps(filepath.Join(stagingDir, p), dayDir, stored)
	}
	if !slices.ContainsFunc(unpacked, mayRepeatEvents) {
		return nil
	}
	day := filepath.Base(dayDir)
	scratch := stagingDir + "-merge"
	if err := os.RemoveAll(scratch); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	dayIn := func(store string) string { return dayPath(filepath.Join(scratch, store, scratchStorage), day) }
	err = errors.Join(linkParts(stagingDir, dayIn(backupStore), unpacked), linkParts(dayDir, dayIn(presentStore), stored))
	if err != nil {
		return err
	}
	if err := copyMissingEvents(ctx, scratch, engineCommand); err != nil {
		return fmt.Errorf("compare the backup with the stored events: %w", err)
	}
	if err := os.RemoveAll(stagingDir); err != nil {
		return err
	}
	if err := os.Rename(dayIn(missingStore), stagingDir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil // no event is missing
}

// linkParts makes a day that shares the files of some parts. The engine never changes a part's files.
func linkParts(fromDay, toDay string, parts []string) error {
	for _, part := range parts {
		files, err := listFiles(filepath.Join(fromDay, part))
		if err := errors.Join(err, os.MkdirAll(filepath.Join(toDay, part), 0o700)); err != nil {
			return err
		}
		for _, file := range files {
			if err := os.Link(filepath.Join(fromDay, part, file), filepath.Join(toDay, part, file)); err != nil {
				return err
			}
		}
	}
	return writeParts(toDay, parts)
}

// copyMissingEvents copies the events that only backupStore has to missingStore.
func copyMissingEvents(ctx context.Context, scratch string, engineCommand []string) error {
	running, stop := context.WithCancel(ctx)
	engines := task.Group{Stop: stop}
	defer engines.Wait()
	defer stop()
	var stores []*victorialogs.Store
	for _, name := range []string{backupStore, presentStore, missingStore} {
		dir := filepath.Join(scratch, name)
		store, err := victorialogs.New(victorialogs.Config{
			Node: "restore", Dir: dir, Command: engineCommand, MinFree: 1 << 20, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			return err
		}
		engines.Go(func() { _ = store.Run(running) }) // a failed engine fails the calls below
		if err := store.Ready(ctx); err != nil {
			return err
		}
		stores = append(stores, store)
	}
	backup, stored, missing := stores[0], stores[1], stores[2]
	inBackup, backupErr := summarizeMinutes(ctx, backup)
	inStore, storeErr := summarizeMinutes(ctx, stored)
	if err := errors.Join(backupErr, storeErr); err != nil {
		return err
	}
	for _, minute := range slices.Sorted(maps.Keys(inBackup)) {
		if inBackup[minute] == inStore[minute] {
			continue
		}
		if err := copyMissingMinute(ctx, backup, stored, missing, minute); err != nil {
			return err
		}
	}
	return missing.Flush(ctx, scratchClass)
}

// summarizeMinutes returns a text for each minute that differs if the minute's events do.
func summarizeMinutes(ctx context.Context, store *victorialogs.Store) (map[string]string, error) {
	summaries := map[string]string{}
	q := victorialogs.Query{Query: "* | stats by (_time:1m) count() events, sum(event.sequence) sequences"}
	err := store.Query(ctx, scratchClass, q, func(r victorialogs.Row) error {
		summaries[r.Get("_time")] = r.Get("events") + " " + r.Get("sequences")
		return nil
	})
	return summaries, err
}

func copyMissingMinute(ctx context.Context, backup, stored, missing *victorialogs.Store, minute string) error {
	start, err := time.Parse(time.RFC3339Nano, minute)
	if err != nil {
		return err
	}
	q := victorialogs.Query{Query: "* | delete _stream, _stream_id", Start: start, End: start.Add(time.Minute)}
	storedCopies := map[[32]byte]int{}
	err = stored.Query(ctx, scratchClass, q, func(r victorialogs.Row) error {
		storedCopies[identifyEvent(r)]++
		return nil
	})
	if err != nil {
		return err
	}
	batch := rowBatch{to: missing, class: scratchClass}
	err = backup.Query(ctx, scratchClass, q, func(r victorialogs.Row) error {
		if id := identifyEvent(r); storedCopies[id] > 0 {
			storedCopies[id]--
			return nil
		}
		return batch.add(ctx, r)
	})
	return cmp.Or(err, batch.send(ctx))
}

// identifyEvent includes the time, because a node that has lost its journal may use sequence numbers again.
func identifyEvent(r victorialogs.Row) [32]byte {
	return gmcrypto.SM3(fmt.Appendln(nil, r.Get("_time"), r.Get(event.Node.String()), r.Get("event.sequence")))
}
