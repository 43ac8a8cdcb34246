package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
)

// Ensure makes sure that a segment lies here whole and durable. Blocks that a damaged file or an interrupted fetch still
// has are kept; the others come from the Source. Each is checked before it is written, so memory holds one at a time.
func (a *Archive) Ensure(ctx context.Context, d Digest) error {
	if a.Has(d) {
		return nil
	}
	a.ensureMu.Lock()
	defer a.ensureMu.Unlock()
	if a.Has(d) {
		return nil
	}
	if err := a.restore(ctx, d); err != nil {
		return fmt.Errorf("making segment %s whole: %w", d, err)
	}
	a.counters.segmentsHealed.Add(1)
	return nil
}

func (a *Archive) restore(ctx context.Context, d Digest) error {
	sealed, err := a.loadSealedFooter(ctx, d)
	if err != nil {
		return err
	}
	footer, err := a.openFooter(sealed)
	if err != nil {
		return err
	}
	if err := durable.EnsureDir(a.shardDir(d), dirMode); err != nil {
		return err
	}
	part, err := os.OpenFile(a.path(d)+partSuffix, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	defer func() { _ = part.Close() }() // settle has closed it, or it is gone on with next time
	if err := a.fillBlocks(ctx, d, footer, part); err != nil {
		return err
	}
	if err := a.quarantine(d); err != nil {
		return err
	}
	return a.commitFile(part, d, sealed)
}

// fillBlocks writes all blocks to a new file. Afterwards the file ends with the last block, and its offset is there.
func (a *Archive) fillBlocks(ctx context.Context, d Digest, f *Footer, part *os.File) error {
	old, err := os.Open(a.path(d))
	if err == nil {
		defer func() { _ = old.Close() }() // only read
	}
	for i := 0; i < len(f.Blocks); {
		if _, err := readSealedBlock(part, &f.Blocks[i]); err == nil {
			i++
			continue
		}
		if old != nil {
			if sealed, err := readSealedBlock(old, &f.Blocks[i]); err == nil {
				if _, err := part.WriteAt(sealed, f.Blocks[i].offset); err != nil {
					return err
				}
				i++
				continue
			}
		}
		n := 1
		for old == nil && i+n < len(f.Blocks) { // what an interrupted fetch has is its beginning
			n++
		}
		if err := a.fetchBlocks(ctx, d, f, i, n, part); err != nil {
			return err
		}
		i += n
	}
	if err := part.Truncate(f.blocksEnd()); err != nil {
		return err
	}
	_, err = part.Seek(f.blocksEnd(), io.SeekStart)
	return err
}

// fetchBlocks writes n blocks from the i-th on as the Source gives them.
func (a *Archive) fetchBlocks(ctx context.Context, d Digest, f *Footer, i, n int, part *os.File) error {
	if a.source == nil {
		return fmt.Errorf("%w: nobody to ask for block %d", ErrMissing, i)
	}
	next := i
	err := a.source.Pieces(ctx, d, i+1, n, func(p []byte) error {
		if next == i+n || Digest(gmcrypto.SM3(p)) != f.Blocks[next].Digest {
			return fmt.Errorf("%w: block %d came with other bytes than asked for", ErrDamaged, next)
		}
		_, err := part.WriteAt(p, f.Blocks[next].offset)
		durable.WriteBack(part, f.Blocks[next].offset, int64(len(p)))
		next++
		a.counters.blocksFetched.Add(1)
		return err
	})
	if err == nil && next < i+n {
		err = fmt.Errorf("%w: block %d did not come", ErrMissing, next)
	}
	return err
}

// quarantine keeps a second name for a damaged file, which is about to be replaced, for whoever asks why; the oldest go.
func (a *Archive) quarantine(d Digest) error {
	dir := filepath.Join(a.dir, quarantineDir)
	name := fmt.Sprintf("%s-%s", time.Now().UTC().Format("20060102T150405.000000000"), d)
	if err := os.Link(a.path(d), filepath.Join(dir, name)); err != nil {
		return nil // nothing was here, or the file system knows no second names: mending goes before keeping evidence
	}
	all, err := os.ReadDir(dir) // sorted, so by time
	if err != nil {
		return err
	}
	for len(all) > quarantineMax {
		if err := durable.Remove(filepath.Join(dir, all[0].Name())); err != nil {
			return err
		}
		all = all[1:]
	}
	return nil
}

// Pieces gives pieces of a segment that lies here to somebody else who needs them, in the way of a Source. A damaged one is
// noted and not given.
func (a *Archive) Pieces(ctx context.Context, d Digest, first, count int, handle func(piece []byte) error) error {
	sealed, err := a.readLocalFooter(d)
	if err != nil {
		if errors.Is(err, errLocalDamage) {
			a.markDamaged(d)
		}
		return fmt.Errorf("%w: %w", ErrMissing, err)
	}
	footer, err := a.openFooter(sealed)
	if err != nil {
		return err
	}
	if first < 0 || count < 1 || count > len(footer.Blocks)+1-first {
		return fmt.Errorf("giving segment %s: it has %d pieces, asked for %d from %d on", d, len(footer.Blocks)+1, count, first)
	}
	for i := first; i < first+count; i++ {
		piece := sealed
		if i > 0 {
			if piece, err = a.readLocalBlock(a.path(d), &footer.Blocks[i-1]); err != nil {
				a.markDamaged(d)
				return fmt.Errorf("%w: block %d: %w", ErrMissing, i-1, err)
			}
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := handle(piece); err != nil {
			return err
		}
	}
	return nil
}

// Check reads a whole segment as it lies on this node's disk, and rests after each block. Bytes that have changed are noted,
// so that Ensure mends them. Whole bytes that do not open are an error too, but nobody has better ones.
func (a *Archive) Check(ctx context.Context, d Digest, pause time.Duration) error {
	err := a.check(ctx, d, pause)
	if errors.Is(err, errLocalDamage) {
		a.markDamaged(d)
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("checking segment %s: %w", d, err)
	}
	return err
}

func (a *Archive) check(ctx context.Context, d Digest, pause time.Duration) error {
	file, err := os.Open(a.path(d))
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // only read
	sealed, err := readSealedFooter(file, d)
	if err != nil {
		return err
	}
	f, err := a.openFooter(sealed)
	if err != nil {
		return err
	}
	for i := range f.Blocks {
		sealed, err := readSealedBlock(file, &f.Blocks[i])
		if err != nil {
			return fmt.Errorf("block %d: %w", i, err)
		}
		if _, err := a.packer.open(f, i, sealed); err != nil {
			return err
		}
		if !task.Sleep(ctx, pause) {
			return context.Cause(ctx)
		}
	}
	info, err := file.Stat()
	if err == nil && info.Size() != f.blocksEnd()+int64(len(sealed))+trailerBytes {
		err = fmt.Errorf("%w: %d bytes are too many", errLocalDamage, info.Size()-f.blocksEnd()-int64(len(sealed))-trailerBytes)
	}
	return err
}
