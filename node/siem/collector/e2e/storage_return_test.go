package e2e_test

import (
	"fmt"
	"os"
	"strconv"
	"syscall"
	"testing"
	"time"
)

// TestMeasureReturnOfAStorageNode prints how long a storage node with STORAGE_EVENTS lines takes to come back.
func TestMeasureReturnOfAStorageNode(t *testing.T) {
	lines, err := strconv.Atoi(os.Getenv("STORAGE_EVENTS"))
	if err != nil {
		t.Skip("a measurement: make bench NAME=storage-return")
	}
	s := newStorageSite(t, 1)
	s.useStorage(s.addresses, nil)
	s.startNode()
	s.awaitComplete(1)
	const linesPerCall = 50_000
	for sent := 0; sent < lines; sent += linesPerCall {
		s.postInBatches(fmt.Sprint("returned group", sent), min(linesPerCall, lines-sent), linesPerCall)
	}
	s.awaitStored(lines)
	measure := func(what string) {
		began := time.Now()
		s.startStorage(0)
		waitUpTo(t, 30*time.Minute, time.Second, "all lines", func() error {
			found, err := s.tally("returned", "count()")
			if err == nil && (!found.complete || found.lines != lines) {
				err = fmt.Errorf("%d of %d lines", found.lines, lines)
			}
			return err
		})
		t.Logf("%s: all %d lines are searchable after %.0f s", what, lines, time.Since(began).Seconds())
	}
	s.stop(storageName(0), syscall.SIGKILL)
	measure("killed")
	s.stop(storageName(0), syscall.SIGKILL)
	s.deleteDir(s.storageDir(0))
	measure("with an empty disk")
}
