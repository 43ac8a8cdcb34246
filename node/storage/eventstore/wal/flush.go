package wal

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"fengsui/federation/durable"
)

// Commit returns nil once everything appended before the call is on disk. Concurrent calls share one flush. After a
// failed flush the disk's contents are unknown, so the journal accepts no more events until the node restarts, and no
// event in doubt is acknowledged.
func (j *Journal) Commit(ctx context.Context) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	for want := j.nextSequence; j.flushed < want; {
		if j.flushErr != nil {
			return j.flushErr
		}
		// j.flushDone is nil unless another call is flushing.
		flushDone := j.flushDone
		if flushDone == nil {
			j.flush()
			continue
		}
		j.mu.Unlock()
		select {
		case <-flushDone:
		case <-ctx.Done():
		}
		j.mu.Lock()
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("wait until events are on disk: %w", err)
		}
	}
	return nil
}

// flush syncs everything written so far to disk. The caller holds mu, which flush releases while it syncs.
func (j *Journal) flush() {
	j.flushDone = make(chan struct{})
	end := j.nextSequence
	var open []*segment
	var files []*os.File // they stay open, because only a flush closes them
	syncDir := false
	for _, s := range j.segments {
		if s.file != nil {
			open = append(open, s)
			files = append(files, s.file)
			syncDir = syncDir || !s.dirSynced
		}
	}
	j.mu.Unlock()
	var err error
	for i := 0; i < len(files) && err == nil; i++ {
		err = files[i].Sync()
	}
	if err == nil && syncDir {
		err = durable.SyncDir(filepath.Clean(j.cfg.Dir))
	}
	j.mu.Lock()
	if err != nil {
		j.flushErr = fmt.Errorf("flush the event journal: %w: the disk may be failing; events are accepted again after the node is restarted",
			err)
		j.cfg.Logger.Error("the event journal no longer accepts writes", "error", err)
	} else {
		j.flushed = end
		for i, s := range open {
			s.dirSynced = true
			if i < len(open)-1 { // a newer segment is being written
				if err := j.closeSegment(s); err != nil {
					j.cfg.Logger.Warn("a file of the event journal was not closed cleanly", "error", err)
				}
			}
		}
	}
	close(j.flushDone)
	j.flushDone = nil
}
