package victorialogs

import (
	"testing"
	"time"

	"fengsui/node/storage/victorialogs/child"
)

// The engine looks once in a flush interval for parts that are a flush interval old.
func TestARowIsOnDiskWithinHold(t *testing.T) {
	const writing = 4 * time.Second
	for name, wait := range map[string]time.Duration{
		"embedded":     child.BufferAge + 2*flushInterval,
		"storage node": time.Second + 2*storageNodeFlushInterval,
	} {
		if wait+writing > DurabilityDelay {
			t.Errorf("%s: a row may wait %s in memory, and the journal keeps it for %s", name, wait, DurabilityDelay)
		}
	}
}
