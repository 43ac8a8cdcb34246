package datadir

import (
	"bytes"
	"context"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"time"

	"fengsui/federation/boltfile"
)

// finding is the result of checking one file. problem is "" if the file is undamaged. checkPhase says how the directory
// was used since the file's inventory entry was recorded; checkFile lists the values.
type finding struct {
	name, problem string
	kind          *Kind
	checkPhase    runState
	keepInPlace   bool // the file is not moved aside, because its undamaged part is still useful
	dataIntact    bool // the damage affected no data
}

// comparison holds the recorded and the current inventory entry of one file. known is false if there is no recorded
// entry.
type comparison struct {
	finding
	inventory         *Inventory
	recorded, current entry
	known             bool
	budget            *int64 // bytes that may still be read
}

// checkFile compares a file with its inventory entry, and updates the entry. The caller must hold mu.
//
// phase says how the directory was used since the entry was recorded. At start-up it is lastRunStopped (after a clean
// shutdown), lastRunCrashed, or lastRunUnknown (another program, such as an earlier release, may have used the
// directory). For later checks it is nodeRunning.
//
// The file's Kind describes a group of similar files. Its Form says how they change in normal operation. CheckedRarely
// marks bulk files, which are numerous or change often, and so are checked less thoroughly. A file's owner is the
// package that uses it.
func (in *Inventory) checkFile(ctx context.Context, name string, k *Kind, phase runState, budget *int64) finding {
	c := comparison{
		finding:   finding{name: name, kind: k, checkPhase: phase, keepInPlace: k.KeepInPlace},
		inventory: in,
		budget:    budget,
	}
	c.recorded, c.known = in.rec.Files[name]
	info, err := os.Stat(in.path(name))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return c.checkMissing()
	case err != nil || info.IsDir() != (k.Form == Folder):
		// left to the file's owner, which reports why it cannot be opened
		return c.finding
	case k.Form != Folder:
		c.current = entryOf(info)
	}
	// The file looks unchanged, so carry over the rest of its entry, such as the checksum.
	if c.known && c.current.sameSizeAndTime(c.recorded) {
		c.current = c.recorded
	}
	switch {
	// Damage that was found while the file was in use is reported again at the next start, when it can be repaired.
	// Until then the file is not checked.
	case c.current.Problem != "" && phase != nodeRunning:
		c.problem = c.current.Problem
		c.current.Problem = ""
	case c.current.Problem != "": // already reported; skip the checks
	case k.Form == Rewritten:
		c.checkRewritten(ctx)
	case k.Form == Immutable:
		c.checkImmutable(ctx)
	case k.Form == Appended:
		c.checkAppended(ctx)
	case k.Form == Database:
		c.checkDatabase(ctx)
	}
	// The file was recorded as deleted, but exists again. Its owner has recreated it, so the recorded loss does not
	// need a restart of the node to be repaired.
	if c.recorded.Problem == Deleted && phase == nodeRunning {
		in.clearRestart(name)
	}
	// Set Bulk in both entries, so that this field never makes them differ in the comparison below.
	c.current.Bulk = k.CheckedRarely
	c.recorded.Bulk = k.CheckedRarely
	in.rec.Files[name] = c.current
	// Changes to a known file need saving only if it is Immutable or Appended. For the other forms the recorded state
	// proves nothing after a crash.
	savesChanges := k.Form == Immutable || k.Form == Appended
	if !c.known || (savesChanges && c.current != c.recorded) {
		in.markDirty(k)
	}
	return c.finding
}

// markDirty notes that the record (the saved inventory) needs saving. Saving may be delayed for changes to bulk files,
// which are numerous or change often.
func (in *Inventory) markDirty(k *Kind) {
	in.hasUnsavedChanges = true
	in.saveUrgently = in.saveUrgently || !k.CheckedRarely
}

// checkMissing handles a file that does not exist. It reports a loss unless normal operation could have removed the
// file.
func (c *comparison) checkMissing() finding {
	k := c.kind
	phase := c.checkPhase
	in := c.inventory
	alreadyReported := c.recorded.Problem == Deleted && phase == nodeRunning
	if !c.known || alreadyReported {
		return c.finding
	}
	// A Permanent file is never removed in normal operation, and no file may disappear after a clean shutdown.
	lost := k.Permanent || phase == lastRunStopped
	switch {
	// A folder may be removed once it has expired, and an Appended file while it is empty. Neither counts as lost if
	// another program has used the directory.
	case k.Form == Folder:
		lost = phase != lastRunUnknown && !k.Expired(c.name)
	case k.Form == Appended:
		lost = phase != lastRunUnknown && c.recorded.Size > 0
	case k.RemovedInOrder && !lost && !c.isReplaced():
		// a queue is removed in name order, so the file is lost if an earlier one still exists
		for name := range in.rec.Files {
			sameQueue := path.Dir(name) == path.Dir(c.name) && path.Ext(name) == path.Ext(c.name)
			lost = sameQueue && name < c.name && in.exists(name)
			if lost {
				break
			}
		}
	}
	delete(in.rec.Files, c.name)
	if lost {
		c.problem = Deleted
		// The running node uses this file, so the loss can be repaired only at the next start. Keep an entry, so that
		// the next start sees the deletion too.
		if phase == nodeRunning && k.InUse && k.Permanent {
			in.rec.Files[c.name] = entry{Problem: Deleted}
		}
	}
	in.markDirty(k)
	return c.finding
}

// isReplaced reports whether another file of its folder takes the place of the missing file.
func (c *comparison) isReplaced() bool {
	if c.kind.Replaces == nil {
		return false
	}
	files, _ := os.ReadDir(c.inventory.path(path.Dir(c.name))) // an unreadable folder has no replacement
	for _, file := range files {
		if c.kind.Replaces(file.Name(), path.Base(c.name)) {
			return true
		}
	}
	return false
}

func (in *Inventory) exists(name string) bool {
	_, err := os.Stat(in.path(name))
	return err == nil
}

// markDamaged records the file as truncated or changed.
func (c *comparison) markDamaged() {
	c.problem = Changed
	if c.current.Size < c.recorded.Size {
		c.problem = Truncated
	}
}

// spendBudget deducts the file's size from the read budget, and reports whether the budget sufficed.
func (c *comparison) spendBudget() bool {
	if c.current.Size > *c.budget {
		return false
	}
	*c.budget -= c.current.Size
	return true
}

// checksumDiffers reports whether the previously checksummed part of the file has changed. It returns false without
// reading if there is no recorded checksum, if a bulk or Appended file has the same size and time, or if the read
// budget does not suffice.
func (c *comparison) checksumDiffers(ctx context.Context) bool {
	assumedUnchanged := c.current.sameSizeAndTime(c.recorded) && (c.kind.CheckedRarely || c.kind.Form == Appended)
	if !c.recorded.HasChecksum || assumedUnchanged {
		return false
	}
	if !c.spendBudget() {
		return false
	}
	got, err := checksumFile(ctx, c.inventory.path(c.name), c.recorded, false /* countZeros */)
	return err == nil && got.Checksum != c.recorded.Checksum
}

// checkRewritten checks a file that may change in any way while the node runs. After a clean shutdown it must be
// unchanged. Otherwise only the Kind's Valid function can detect damage.
func (c *comparison) checkRewritten(ctx context.Context) {
	k := c.kind
	// WrittenUnlocked files are also written while the node is stopped.
	mustBeUnchanged := c.known && c.checkPhase == lastRunStopped && !k.WrittenUnlocked
	mayHaveChanged := !c.current.sameSizeAndTime(c.recorded) || c.checkPhase == lastRunCrashed ||
		c.checkPhase == lastRunUnknown
	switch {
	case mustBeUnchanged && (c.current.Size != c.recorded.Size || c.checksumDiffers(ctx)):
		c.markDamaged()
	case k.Valid != nil && mayHaveChanged:
		if b, err := os.ReadFile(c.inventory.path(c.name)); err == nil && !k.Valid(b) {
			c.markDamaged()
		}
	}
}

// checkAppended checks a file that only grows: it must not shrink, and its checksummed prefix must not change.
func (c *comparison) checkAppended(ctx context.Context) {
	if c.known && c.checkPhase != lastRunUnknown && (c.current.Size < c.recorded.Size || c.checksumDiffers(ctx)) {
		c.markDamaged()
	} else if !c.current.HasChecksum && c.spendBudget() {
		// On error the entry has no checksum.
		c.current, _ = checksumFile(ctx, c.inventory.path(c.name), c.current, false /* countZeros */)
	}
}

// checkImmutable checks a file whose content never changes. It first compares the size. It then reads the file in two
// cases: the file was modified and has a recorded checksum, or a periodic recheck is due. It releases mu while it
// reads.
func (c *comparison) checkImmutable(ctx context.Context) {
	// A smaller file is always damaged, but a larger one only after a clean shutdown.
	shrank := c.current.Size < c.recorded.Size
	grewWhileStopped := c.current.Size > c.recorded.Size && c.checkPhase == lastRunStopped
	if c.known && (shrank || grewWhileStopped) {
		c.markDamaged()
		return
	}
	modified := !c.current.sameSizeAndTime(c.recorded)
	hasSum := c.recorded.HasChecksum && c.current.Size == c.recorded.Size
	due := c.checkPhase == nodeRunning && time.Since(time.Unix(c.current.LastRead, 0)) > recheckInterval
	needsRead := due || (modified && hasSum)
	if !needsRead {
		return
	}
	// A background scan may exceed the budget for one file, because a large file would otherwise never be read. Such a
	// scan is recognized by its cancellable context.
	mayExceedBudget := c.checkPhase == nodeRunning && ctx.Done() != nil && *c.budget > 0
	if !c.spendBudget() {
		if !mayExceedBudget {
			if hasSum && c.checkPhase == lastRunStopped { // keep the old checksum for a later scan to compare
				c.current.HasChecksum = true
				c.current.Checksum = c.recorded.Checksum
				c.current.ZeroRuns = c.recorded.ZeroRuns
			}
			return
		}
		*c.budget = 0
	}
	c.inventory.mu.Unlock() // other users of the inventory, such as the spool, must not wait for this read
	got, err := checksumFile(ctx, c.inventory.path(c.name), c.current, true /* countZeros */)
	c.inventory.mu.Lock()
	// Discard the result if the file changed during the read.
	info, statErr := os.Stat(c.inventory.path(c.name))
	if err != nil || statErr != nil || !entryOf(info).sameSizeAndTime(c.current) {
		return
	}
	// While the node runs, a file may be replaced with a newly fetched copy. That copy is encrypted anew, so its
	// checksum differs although it is intact. Unlike a file whose blocks were zeroed, it has no additional runs of
	// zeros.
	mayBeRefetched := modified && c.checkPhase != lastRunStopped && got.ZeroRuns <= c.recorded.ZeroRuns
	c.current = got
	if hasSum && got.Checksum != c.recorded.Checksum && !mayBeRefetched {
		c.markDamaged()
	}
	c.current.LastRead = time.Now().Unix()
}

// checkDatabase checks a bbolt file. Except after a clean shutdown, it only detects an emptied file, because the owner
// checks the file when opening it.
//
// If the Kind has DetectsDamage set, the owner moves a damaged database aside when it opens it. Such a file is
// therefore kept in place here.
func (c *comparison) checkDatabase(ctx context.Context) {
	if c.current.Size == 0 && c.recorded.Size > 0 {
		c.markDamaged()
		c.keepInPlace = c.kind.DetectsDamage
		return
	}
	if !c.known || c.checkPhase != lastRunStopped {
		return
	}
	// The file was modified, but it has no recorded checksum or is too large for the read budget.
	unverified := !c.current.sameSizeAndTime(c.recorded) && (!c.recorded.HasChecksum || c.current.Size > *c.budget)
	differs := c.current.Size != c.recorded.Size || c.checksumDiffers(ctx)
	if !differs && !unverified {
		return
	}
	// db.Tx is the ID of the database's last transaction, and db.Sum is the checksum of its pages in use.
	db, err := boltfile.Check(c.inventory.path(c.name), boltfile.Options{})
	switch {
	case errors.Is(err, boltfile.ErrDamaged):
		c.markDamaged()
		c.keepInPlace = c.kind.DetectsDamage
	case err != nil || !c.recorded.HasChecksum || db.Tx > c.recorded.Tx:
		// This does not count as damage. Either the file cannot be compared, or another program has committed a newer
		// transaction through bbolt.
	// If its newest meta page is damaged, bbolt falls back to the previous transaction. Only the last write is lost.
	case db.Tx < c.recorded.Tx:
		c.markDamaged()
		// The database is still usable, so it stays, unless its Kind has its own way of disposing of damaged files.
		c.keepInPlace = c.kind.MoveAside == nil
	case db.Sum != c.recorded.PagesChecksum:
		c.markDamaged()
	// The file differs, but only outside the pages in use.
	case differs:
		c.markDamaged()
		c.keepInPlace = true
		c.dataIntact = true
	}
}

// checksumAll computes the checksums of a stopped node's files, so that the next start can detect changes. The bulk
// files (CheckedRarely) come last, and get the rest of the read budget.
func (in *Inventory) checksumAll() {
	budget := int64(stopReadBytes)
	names := slices.Sorted(maps.Keys(in.rec.Files))
	for _, bulkPass := range []bool{false, true} {
		for _, name := range names {
			e, k := in.rec.Files[name], in.kindOf(name)
			// Only undamaged Rewritten and Database files are checksummed here, and bulk files only if they have no
			// checksum yet.
			if k == nil || k.CheckedRarely != bulkPass || e.Problem != "" {
				continue
			}
			if k.Form != Rewritten && k.Form != Database {
				continue
			}
			if bulkPass && e.HasChecksum {
				continue
			}
			e.HasChecksum = false
			// A single file may take at most half of the bytes that the next start reads for checksums.
			if e.Size <= min(budget, startReadBytes/2) {
				budget -= e.Size
				// On error the entry has no checksum.
				e, _ = checksumFile(context.Background(), in.path(name), e, false /* countZeros */)
			}
			if e.HasChecksum && k.Form == Database {
				db, err := boltfile.Check(in.path(name), boltfile.Options{})
				e.Tx = db.Tx
				e.PagesChecksum = db.Sum
				e.HasChecksum = err == nil
				if errors.Is(err, boltfile.ErrDamaged) && e.Size > 0 {
					e.Problem = Changed
				}
			}
			in.rec.Files[name] = e
		}
	}
}

// checksumFile returns e with the checksum of the file's first e.Size bytes. If countZeros is set, it also counts runs
// of zero bytes.
func checksumFile(ctx context.Context, path string, e entry, countZeros bool) (entry, error) {
	f, err := os.Open(path)
	if err != nil {
		return e, err
	}
	defer func() { _ = f.Close() }() // only read
	out := e
	const readBufferBytes = 256 << 10
	const zeroRunBytes = 32
	buf := make([]byte, min(e.Size, readBufferBytes))
	zeroRun := make([]byte, zeroRunBytes)
	out.HasChecksum = true
	out.Checksum = 0
	out.ZeroRuns = 0
	for remaining := e.Size; remaining > 0; remaining -= int64(len(buf)) {
		buf = buf[:min(remaining, int64(len(buf)))]
		if _, err := io.ReadFull(f, buf); err != nil || ctx.Err() != nil {
			return e, errors.Join(err, ctx.Err())
		}
		out.Checksum = crc32.Update(out.Checksum, crc32.IEEETable, buf)
		if countZeros {
			out.ZeroRuns += bytes.Count(buf, zeroRun)
		}
	}
	return out, nil
}
