package collector

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/internal/lazyregexp"
)

// ownersFile lists the position files of each log input. A position file, or position for short, records how far an
// input has read. The input is called its owner.
//
// ownersFile is needed because the names of position files are digests, which do not reveal the input. It is in the
// same directory as they are. A position that it does not list is never deleted.
const ownersFile = "owners.json"

var positionFileName = lazyregexp.New(`^[0-9a-f]{32}$`)

// owner lists the position files of one input. RemovedFor is how long ago the input was removed from the configuration.
type owner struct {
	Files      map[string]bool `json:"files"`
	RemovedFor time.Duration   `json:"removed,omitempty"`
	// Checked is when RemovedFor was last updated. It is zero while the input is configured.
	Checked time.Time `json:"checked,omitzero"`
}

// owners tracks which input has which positions.
type owners struct {
	mu      sync.Mutex // acquired before the collector's lock
	byInput map[string]*owner
	unsaved bool // byInput has changed since it was last saved
}

func (c *Collector) positionsExpire() bool { return c.cfg.Dir != "" && c.cfg.PositionRetention > 0 }

func (c *Collector) loadOwners() {
	c.owners.byInput = map[string]*owner{}
	if !c.positionsExpire() {
		return
	}
	var stored map[string]*owner
	text, err := os.ReadFile(filepath.Join(c.cfg.Dir, ownersFile))
	if err == nil {
		err = json.Unmarshal(text, &stored)
	}
	if err != nil {
		if !errors.Is(err, fs.ErrNotExist) {
			c.cfg.Logger.Error("the positions of removed inputs will not expire", "file", ownersFile, "error", err)
		}
		return
	}
	for name, o := range stored {
		if o != nil && len(o.Files) > 0 {
			c.owners.byInput[name] = o
		}
	}
}

// recordOwner records which input a position belongs to. It is saved later, in a batch; if a crash loses it, the file
// merely does not expire.
func (c *Collector) recordOwner(input, path string) {
	if !c.positionsExpire() {
		return
	}
	c.owners.mu.Lock()
	defer c.owners.mu.Unlock()
	o := c.owners.byInput[input]
	if o == nil {
		o = &owner{Files: map[string]bool{}}
		c.owners.byInput[input] = o
	}
	if file := filepath.Base(path); !o.Files[file] {
		o.Files[file] = true
		c.owners.unsaved = true
	}
}

// resetPositionExpiry restarts the expiry of an input's positions when the input is added again, however briefly.
func (c *Collector) resetPositionExpiry(input string) {
	c.owners.mu.Lock()
	defer c.owners.mu.Unlock()
	if o := c.owners.byInput[input]; o != nil && !o.Checked.IsZero() {
		o.RemovedFor = 0
		o.Checked = time.Time{}
		c.owners.unsaved = true
		c.saveOwnersLocked()
	}
}

func (c *Collector) saveOwners() {
	c.owners.mu.Lock()
	defer c.owners.mu.Unlock()
	c.saveOwnersLocked()
}

func (c *Collector) saveOwnersLocked() {
	if !c.owners.unsaved {
		return
	}
	text, err := json.Marshal(c.owners.byInput)
	if err == nil {
		err = durable.WriteFile(filepath.Join(c.cfg.Dir, ownersFile), text, 0o600)
	}
	c.owners.unsaved = err != nil
	if err != nil {
		c.cfg.Logger.Error("the owners of positions cannot be saved", "error", err)
	}
}

// agePositions expires positions at once and then daily, until ctx ends.
func (c *Collector) agePositions(ctx context.Context) {
	for {
		c.expirePositions(time.Now())
		if !task.Sleep(ctx, day) {
			return
		}
	}
}

// expirePositions deletes the positions of inputs that have been removed for PositionRetention.
func (c *Collector) expirePositions(now time.Time) {
	c.owners.mu.Lock()
	defer c.owners.mu.Unlock()
	for name, o := range c.owners.byInput {
		inUse := c.inputByName(name) != nil
		// An input that is configured, but could not be added, still counts as in use.
		if !inUse && c.cfg.Configured != nil {
			inUse = c.cfg.Configured(name)
		}
		if inUse {
			if wasRemoved := !o.Checked.IsZero(); wasRemoved {
				c.owners.unsaved = true
			}
			o.RemovedFor = 0
			o.Checked = time.Time{}
			continue
		}
		if wasRemoved := !o.Checked.IsZero(); wasRemoved {
			// Add the time since the last check.
			o.RemovedFor += min(max(now.Sub(o.Checked), 0), day) // a clock jump or downtime counts as one day at most
		}
		o.Checked = now
		c.owners.unsaved = true
		if o.RemovedFor < c.cfg.PositionRetention {
			continue
		}
		if err := c.deletePositions(o); err != nil {
			c.cfg.Logger.Error("the positions of a removed input cannot be deleted", "input", name, "error", err)
			continue
		}
		delete(c.owners.byInput, name)
		c.cfg.Logger.Info("the positions of a removed input have expired", "input", name)
	}
	c.saveOwnersLocked()
}

func (c *Collector) deletePositions(o *owner) error {
	remove := c.cfg.RemoveFile
	if remove == nil {
		remove = durable.Remove
	}
	for file := range o.Files {
		if !positionFileName.MatchString(file) {
			continue
		}
		if err := remove(filepath.Join(c.cfg.Dir, file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Positions counts the position files.
func (c *Collector) Positions() (n uint64) {
	files, _ := os.ReadDir(c.cfg.Dir) // the directory does not exist before the first position
	for _, f := range files {
		if positionFileName.MatchString(f.Name()) {
			n++
		}
	}
	return n
}
