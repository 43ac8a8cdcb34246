package collector

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"fengsui/federation/durable"
)

// layoutsFile is stored beside the inputs' read positions. It holds the column layouts (#Fields lines) of W3C logs,
// which agents and shippers do not send a second time.
const layoutsFile = "w3c-layouts.json"

// layoutSaver tracks whether the layouts need saving. The log parser counts the changes to the layouts, and
// savedChanges is the count that the file on disk reflects.
type layoutSaver struct {
	attemptedChanges atomic.Uint64 // change count at the last write, whether or not it succeeded
	mu               sync.Mutex
	savedChanges     uint64
}

func (c *Collector) loadLayouts() {
	if c.cfg.Dir == "" {
		return
	}
	text, err := os.ReadFile(filepath.Join(c.cfg.Dir, layoutsFile))
	if err == nil {
		err = c.parserMemory.LoadLayouts(text)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.cfg.Logger.Error("the columns of W3C logs are lost until their senders repeat #Fields", "file", layoutsFile,
			"error", err)
	}
	c.layouts.savedChanges = c.parserMemory.LayoutChanges()
	c.layouts.attemptedChanges.Store(c.layouts.savedChanges)
}

// saveNewLayouts saves the layouts if they have changed since the last attempt. It is called before received logs are
// acknowledged to their sender. A failed write does not stop logs from being accepted; the collector's periodic
// housekeeping retries it.
func (c *Collector) saveNewLayouts() {
	if c.parserMemory.LayoutChanges() != c.layouts.attemptedChanges.Load() {
		c.saveLayouts()
	}
}

func (c *Collector) saveLayouts() {
	s := &c.layouts
	s.mu.Lock()
	defer s.mu.Unlock()
	changes := c.parserMemory.LayoutChanges()
	defer s.attemptedChanges.Store(changes)
	if changes == s.savedChanges || c.cfg.Dir == "" {
		return
	}
	text, err := c.parserMemory.Layouts()
	if err == nil {
		err = durable.EnsureDir(c.cfg.Dir, 0o700)
	}
	if err == nil {
		err = durable.WriteFile(filepath.Join(c.cfg.Dir, layoutsFile), text, 0o600)
	}
	if err != nil {
		c.cfg.Logger.Error("the columns of W3C logs cannot be saved", "error", err)
		return
	}
	s.savedChanges = changes
}
