package wal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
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
	// Proved names the files that match their manifests. Pending names the newest files, if they have no manifest yet.
	Proved  []string `json:"proved,omitempty"`
	Pending []string `json:"pending,omitempty"`
}

// pendingFilesMax is how many of the newest segments may lack a manifest: the one that is being written, and the one
// that is being signed.
const pendingFilesMax = 2

// Verify checks the checksum of every batch in dir. Unless verifySignature is nil, it also checks every finished
// segment against its signed manifest. It changes nothing, and may run while a node is writing to dir.
func Verify(
	ctx context.Context, dir string, verifySignature func(text, signature []byte) error,
) (out Findings, err error) {
	list, err := listSegments(dir)
	if err != nil {
		return out, fmt.Errorf("verify the event journal: %w", err)
	}
	if verifySignature != nil {
		out.Changed, err = listRemovedSegments(dir, list)
		if err != nil {
			return out, fmt.Errorf("verify the event journal: %w", err)
		}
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
		name := filepath.Base(s.path)
		switch err := checkManifest(ctx, s.path, verifySignature); {
		case err == nil:
			out.Signed++
			out.Proved = append(out.Proved, name)
		case !errors.Is(err, os.ErrNotExist):
			out.Changed = append(out.Changed, name+": "+err.Error())
		case isRemoved(s.path): // meanwhile, to free space
		case i >= len(list)-pendingFilesMax && !isNextSigned(list, i):
			out.Pending = append(out.Pending, name)
		default:
			out.Changed = append(out.Changed, name+": "+errNoManifest.Error())
		}
	}
	return out, nil
}

var (
	errNoManifest = errors.New("its manifest was removed, or could not be written")
	errRemoved    = errors.New("the file was removed after it was signed")
)

func isRemoved(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, os.ErrNotExist)
}

// isNextSigned reports whether the segment after list[i] has a manifest although list[i] has none. Segments are signed
// oldest first, and the second look at list[i] allows for both having been signed just now.
func isNextSigned(list []*segment, i int) bool {
	return i+1 < len(list) && !isRemoved(manifestPath(list[i+1].path)) && isRemoved(manifestPath(list[i].path))
}

// listRemovedSegments names the segments of which only the manifest is left although an older segment exists. The
// journal itself always removes the oldest.
func listRemovedSegments(dir string, list []*segment) (removed []string, err error) {
	if len(list) == 0 {
		return nil, nil
	}
	entries, err := os.ReadDir(dir)
	oldest := list[0].path
	for _, entry := range entries {
		stem, isManifest := strings.CutSuffix(entry.Name(), manifestSuffix)
		name := stem + segmentSuffix
		if isManifest && name > filepath.Base(oldest) && isRemoved(filepath.Join(dir, name)) && !isRemoved(oldest) {
			removed = append(removed, name+": "+errRemoved.Error())
		}
	}
	return removed, err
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
