package cluster

import "github.com/hashicorp/raft"

// compactedLog hides deleted entries. raft-wal still returns those of its newest file, and raft would send them to a
// new node instead of the snapshot.
type compactedLog struct{ *guardedStore }

// GetLog implements raft.LogStore.
func (c compactedLog) GetLog(index uint64, entry *raft.Log) error {
	first, err := c.FirstIndex()
	if err != nil {
		return err
	}
	if index < first {
		return raft.ErrLogNotFound
	}
	return c.guardedStore.GetLog(index, entry)
}
