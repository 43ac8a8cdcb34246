package eventsmod

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/task"
)

// watchStorageDirectory returns an error once the files of a running storage node are deleted or replaced, and nil when
// ctx ends. Without this check, the storage engines would keep serving from deleted files.
func watchStorageDirectory(ctx context.Context, dir string) error {
	known := map[string]fs.FileInfo{}
	for {
		// Each class of events (traffic, logs, alerts) has its own storage engine, in a subdirectory of dir.
		for _, class := range storeClasses() {
			path := filepath.Join(dir, class, "data", "partitions")
			current, err := os.Stat(path)
			before := known[class]
			deleted := before != nil && errors.Is(err, fs.ErrNotExist)
			replaced := before != nil && err == nil && !os.SameFile(before, current)
			if deleted || replaced {
				return fmt.Errorf("%s was deleted or replaced: start the storage node again, and the site refills it",
					path)
			}
			if err == nil {
				known[class] = current
			}
		}
		if !task.Sleep(ctx, 250*time.Millisecond) {
			return nil
		}
	}
}
