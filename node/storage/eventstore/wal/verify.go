package wal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// Damage is a position in a segment at which events are missing or unreadable.
type Damage struct {
	File   string `json:"file"`
	Offset int64  `json:"offset"`
	Events uint64 `json:"events"` // number of missing events
}

// Findings is the result of Verify.
type Findings struct {
	Files   uint64   `json:"files"`
	Batches uint64   `json:"batches"`
	Events  uint64   `json:"events"`
	Bytes   int64    `json:"bytes"`
	Damaged []Damage `json:"damaged,omitempty"`
	Signed  uint64   `json:"signed"`            // files that match their manifests
	Changed []string `json:"changed,omitempty"` // files that do not, each with the reason
}

// Verify checks the checksum of every batch in dir. Unless verifySignature is nil, it also checks every finished
// segment against its signed manifest. It changes nothing, and may run while a node is writing to dir.
func Verify(
	ctx context.Context, dir string, verifySignature func(text, signature []byte) error,
) (out Findings, err error) {
	list, err := listSegments(dir)
	if err != nil {
		return out, fmt.Errorf("verify the event journal: %w", err)
	}
	var acceptedSoFar uint64 // events that the journal had accepted up to the read position
	for i, s := range list {
		err := out.verifyFile(ctx, s, &acceptedSoFar, i == 0)
		if errors.Is(err, os.ErrNotExist) {
			continue // removed meanwhile to free space
		}
		if err != nil {
			return out, fmt.Errorf("verify %s: %w", s.path, err)
		}
		if verifySignature == nil {
			continue
		}
		switch err := checkManifest(ctx, s.path, verifySignature); {
		case err == nil:
			out.Signed++
		case !errors.Is(err, os.ErrNotExist): // the newest segment has no manifest yet
			out.Changed = append(out.Changed, filepath.Base(s.path)+": "+err.Error())
		}
	}
	return out, nil
}

// verifyFile verifies one segment. Each batch's header counts all earlier events, and missing events are detected only
// by comparing that count with *acceptedSoFar. Damage is therefore reported only if an intact batch follows it. In
// particular, the end of the newest segment, where a node may be writing, is never reported.
func (fi *Findings) verifyFile(ctx context.Context, s *segment, acceptedSoFar *uint64, oldest bool) error {
	f, err := os.Open(s.path)
	if err != nil {
		return err
	}
	defer f.Close()
	fi.Files++
	fi.Bytes += s.size
	var codec batchCodec
	r := segmentFile{ReaderAt: f, segment: s.first, size: s.size}
	var at int64
	var validEnd int64 // end of the last intact record
	for ctx.Err() == nil {
		var h header
		h, at, err = r.find(at)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = codec.load(r, at, &h)
		}
		if errors.Is(err, errDamaged) {
			// Search for the next header from the following byte on.
			at++
			continue
		}
		if err != nil {
			return err
		}
		// Events are missing if the header counts more earlier events than were read. The first batch of the oldest
		// segment is exempt, because older segments are removed to free space. A header has one count for each class of
		// event (traffic, log and alert), and Sum adds these up.
		startOfJournal := oldest && validEnd == 0 && at == 0
		if before := h.totalsBefore.Sum(); before > *acceptedSoFar && !startOfJournal {
			fi.Damaged = append(fi.Damaged, Damage{
				File:   filepath.Base(s.path),
				Offset: validEnd,
				Events: before - *acceptedSoFar,
			})
		}
		at += headerBytes + int64(h.size)
		validEnd = at
		*acceptedSoFar = h.totalsBefore.plus(h.events).Sum()
		fi.Batches++
		fi.Events += h.events.Sum()
	}
	return ctx.Err()
}
