package migrate

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/durable"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	// termFile holds the last Raft term before the migration. It is in oldSpoolDir, the directory with the copy of the
	// old spool that awaits delivery.
	termFile   = "term"
	spoolAAD   = "fengsui intake spool v1"
	retryAfter = 500 * time.Millisecond

	// spoolBatchRecords is the maximum number of records in a batch. It must never change, because a batch number must
	// refer to the same records at every attempt.
	spoolBatchRecords = 256
)

// listSegments lists the files of a spool, the oldest first. A spool is an on-disk queue of records, and its files are
// called segments.
func listSegments(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".seg") {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// copySpool copies the segments of the old spool to the directory in which [Spool] looks for them, and records the last
// Raft term there.
func copySpool(from, to string, term uint64) error {
	names, err := listSegments(from)
	if err != nil || len(names) == 0 {
		return err
	}
	if err := durable.EnsureDir(to, 0o700); err != nil {
		return err
	}
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(from, name))
		if err == nil {
			err = durable.WriteFile(filepath.Join(to, name), b, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return durable.WriteFile(filepath.Join(to, termFile), strconv.AppendUint(nil, term, 10), 0o600)
}

// eachFrame calls f with the encrypted record of each frame in the segment b. A frame consists of a 32-bit length, a
// 32-bit CRC-32C and the record. eachFrame stops at a damaged frame and returns its offset, or -1 if no frame is
// damaged. A truncated last frame is not damage: it is a write that was never acknowledged, and it is ignored.
func eachFrame(b []byte, f func(encrypted []byte) error) (damageOffset int, err error) {
	table := crc32.MakeTable(crc32.Castagnoli)
	const headerBytes = 8                                   // the length and the checksum
	const maxFrameBytes = wire.RecordPayloadBytesMax + 4096 // the payload, plus an allowance for the rest
	offset := 0
	for len(b)-offset >= headerBytes {
		size := int(binary.BigEndian.Uint32(b[offset:]))
		if size <= 0 || size > maxFrameBytes {
			return offset, nil
		}
		if size > len(b)-offset-headerBytes {
			break
		}
		body := b[offset+headerBytes : offset+headerBytes+size]
		if crc32.Checksum(body, table) != binary.BigEndian.Uint32(b[offset+4:]) {
			return offset, nil
		}
		if err := f(body); err != nil {
			return -1, err
		}
		offset += headerBytes + size
	}
	return -1, nil
}

// Spool delivers the spool of a migrated data directory to the ledger, which is the site's replicated state.
//
// The earlier release (data format 1) wrote a record to its spool if it could not determine whether the record had been
// committed, and the ledger deduplicated records by id. Each node migrates its own state, and the site then agrees on
// the state of one node. Only that state shows which records were committed, so delivery waits for the agreement.
type Spool struct {
	Dir     string // the data directory
	Site    identity.Site
	Sealer  *gmcrypto.Sealer
	Codec   *journal.Codec
	Journal *ledger.Handle              // read to find the records that were committed before the migration
	Applied func() (index, term uint64) // the last Raft entry applied on this node
	Append  func(ctx context.Context, batches [][]byte) ([]journal.Answer, error)
	Logger  *slog.Logger

	waiting atomic.Uint64
}

// Waiting returns the number of waiting records, including those that the ledger may already have.
func (s *Spool) Waiting() uint64 { return s.waiting.Load() }

// Run delivers the spooled records, retrying until it succeeds. It then blocks until ctx ends, and always returns nil.
func (s *Spool) Run(ctx context.Context) error {
	retry := task.Backoff{First: retryAfter, Max: 10 * retryAfter}
	for ctx.Err() == nil {
		err := s.deliver(ctx)
		if err == nil {
			break
		}
		if ctx.Err() == nil {
			s.Logger.Warn("alerts spooled by the earlier release are not in the ledger yet", "records", s.Waiting(),
				"error", err)
		}
		retry.Wait(ctx)
	}
	<-ctx.Done()
	return nil
}

// deliver makes one attempt to deliver the copy of the spool in oldSpoolDir, and removes that copy on success. It reads
// the copy twice: first to count the records, and then to send them. The original spool stays in oldFilesDir, to which
// the log messages about unreadable records point.
func (s *Spool) deliver(ctx context.Context) error {
	dir := filepath.Join(s.Dir, oldSpoolDir)
	termText, err := os.ReadFile(filepath.Join(dir, termFile))
	if errors.Is(err, fs.ErrNotExist) { // nothing was spooled, or all is delivered
		return os.RemoveAll(dir)
	}
	if err != nil {
		return err
	}
	lastOldTerm, err := strconv.ParseUint(strings.TrimSpace(string(termText)), 10, 64)
	if err != nil {
		return fmt.Errorf("read %s: %w", filepath.Join(dir, termFile), err)
	}
	var count uint64
	damaged, err := s.forEachRecord(dir, func([]byte) error { count++; return nil })
	if err != nil {
		return err
	}
	s.waiting.Store(count)
	if err := s.waitForNewTerm(ctx, lastOldTerm); err != nil {
		return err
	}
	d := &delivery{Spool: s, seen: map[journal.ID]bool{}, lastBatchNumber: map[wire.Class]uint64{}}
	if _, err := s.forEachRecord(dir, func(encrypted []byte) error { return d.add(ctx, encrypted) }); err != nil {
		return err
	}
	if err := d.flush(ctx); err != nil {
		return err
	}
	for _, where := range damaged {
		s.Logger.Error("a spool segment of the earlier release is damaged: the records before the damage are in the ledger",
			"where", where, "kept", filepath.Join(s.Dir, oldFilesDir, spoolDir))
	}
	s.Logger.Info("the spool of the earlier release is in the ledger", "records", count)
	s.waiting.Store(0)
	return errors.Join(durable.Remove(filepath.Join(dir, termFile)), os.RemoveAll(dir))
}

// waitForNewTerm waits until this node has applied an entry of a term later than term. From then on, the node has the
// state that the site has agreed on, instead of the state that it migrated itself.
func (s *Spool) waitForNewTerm(ctx context.Context, term uint64) error {
	for {
		if _, appliedTerm := s.Applied(); appliedTerm > term {
			return nil
		}
		if !task.Sleep(ctx, retryAfter/5) {
			return ctx.Err()
		}
	}
}

// forEachRecord calls f for each record in the segments of dir. It returns the file name and offset of each damaged
// frame. The rest of a damaged segment is skipped.
func (s *Spool) forEachRecord(dir string, f func(encrypted []byte) error) (damaged []string, err error) {
	names, err := listSegments(dir)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		damageOffset, err := eachFrame(b, f)
		if err != nil {
			return nil, err
		}
		if damageOffset >= 0 {
			damaged = append(damaged, fmt.Sprintf("%s, byte %d", name, damageOffset))
		}
	}
	return damaged, nil
}

// delivery is one attempt to deliver the spool. Every attempt forms the same batches with the same numbers, so the
// ledger accepts each only once.
type delivery struct {
	*Spool
	process         journal.Process
	seen            map[journal.ID]bool
	lastBatchNumber map[wire.Class]uint64
	class           wire.Class
	batch           []journal.Record
	batchBytes      int
}

func (d *delivery) add(ctx context.Context, encrypted []byte) error {
	// The ledger identifies the sender of a batch by a process ID. Derive it from the first record, so that it is the
	// same at every attempt.
	if d.process == (journal.Process{}) {
		// An encrypted record begins with random bytes, so the ID is unique to this spool.
		sum := gmcrypto.SM3(encrypted)
		copy(d.process[:], sum[:])
	}
	r, class, err := d.decodeRecord(encrypted)
	if err != nil {
		d.Logger.Error("a record spooled by the earlier release cannot be read", "error", err,
			"kept", filepath.Join(d.Dir, oldFilesDir, spoolDir))
		return nil
	}
	// Skip records that were already in the ledger when the site was migrated, and duplicates within the spool.
	inLedger, err := wasMigrated(d.Journal, r.ID)
	if err != nil {
		return err
	}
	if inLedger || d.seen[r.ID] {
		return nil
	}
	d.seen[r.ID] = true
	// A batch holds records of only one class (category, such as alerts).
	batchFull := len(d.batch) == spoolBatchRecords || d.batchBytes+r.Size() > journal.BatchBytesMax/2
	if class != d.class || batchFull {
		if err := d.flush(ctx); err != nil {
			return err
		}
	}
	d.class = class
	d.batch = append(d.batch, r)
	d.batchBytes += r.Size()
	return nil
}

func (d *delivery) decodeRecord(encrypted []byte) (r journal.Record, class wire.Class, err error) {
	plain, err := d.Sealer.Open(nil, encrypted, []byte(spoolAAD))
	if err != nil {
		return r, 0, err
	}
	old, class, err := parseSpooled(plain)
	if err != nil {
		return r, 0, err
	}
	r = old.convert()
	return r, class, r.Check()
}

func (d *delivery) flush(ctx context.Context) error {
	if len(d.batch) == 0 {
		return nil
	}
	// Form encodes the records as one batch. journal.Formed adds the sender's Process and the batch's Number, by which
	// the ledger deduplicates batches. Outline is the metadata that can be read without decrypting Sealed.
	b, err := d.Codec.Form(d.batch)
	if err != nil {
		return err
	}
	d.lastBatchNumber[d.class]++
	formed := journal.Formed{
		Origin:  d.Site,
		Class:   d.class,
		Process: d.process,
		Number:  d.lastBatchNumber[d.class],
		Outline: b.Outline,
		Sealed:  b.Seal(d.Sealer, d.class),
	}
	answers, err := d.Append(ctx, [][]byte{formed.Encode()})
	if err != nil {
		return err
	}
	// Early means that an earlier batch is still missing.
	if len(answers) != 1 || answers[0].Verdict == journal.Early {
		return fmt.Errorf("the ledger did not accept batch %d", formed.Number)
	}
	d.batch = nil
	d.batchBytes = 0
	return nil
}
