package records

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/proof"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

// Receipts returns the newest receipts from the sites above, for every stream.
//
// A stream is the hash chain of the records that one site (the origin) has produced in one class and one epoch. A class
// is a category of records, such as alerts or incidents. A site begins a new epoch, and with it new chains, when it is
// restored, for example. A receipt is a parent's signed statement that it holds a stream up to a sequence number. Head
// is the hash of the chain up to that number.
func (r *Reader) Receipts() ([]api.Receipt, error) {
	out := []api.Receipt{}
	streams, err := r.streams()
	for _, stream := range streams {
		for _, s := range stream.signed {
			if s.Kind == journal.StatementReceipt {
				out = append(out, api.Receipt{
					Origin:  stream.Origin.String(),
					Epoch:   stream.Epoch,
					Class:   stream.Class.Word(),
					By:      s.By.String(),
					Through: s.Seq,
					Head:    fmt.Sprintf("%x", s.Head),
					At:      time.Unix(0, s.At).UTC(),
				})
			}
		}
	}
	return out, err
}

// Export writes records of all classes, with their proofs, to a new file on this machine.
func (r *Reader) Export(ctx context.Context, request api.ExportRequest) (api.Export, error) {
	out := api.Export{File: request.To}
	want := func(stream journal.Stream) bool {
		return (request.Origin == "" || request.Origin == stream.Origin.String()) &&
			(request.Class == "" || request.Class == stream.Class.Word())
	}
	f, err := os.OpenFile(request.To, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, os.ErrExist) {
		return out, api.Problemf(api.CodeConflict, "name another, or remove it", "%s is there already", request.To)
	}
	if err != nil {
		return out, api.Problemf(api.CodeBadRequest, "the node writes it, with its own rights", "%v", err)
	}
	err = r.export(ctx, f, want, request, &out)
	if size, seekErr := f.Seek(0, io.SeekEnd); seekErr == nil {
		out.Bytes = size
	}
	err = errors.Join(err, f.Sync(), f.Close())
	if err != nil {
		return out, errors.Join(fmt.Errorf("exporting to %s: %w", request.To, err), os.Remove(request.To))
	}
	return out, nil
}

// export writes the wanted streams with the IDs of their epochs and their signatures, and then their records. The
// site's journal stores the records in batches. export leaves out batches that arrived after it signed the streams.
//
// In the journal's types, a field named Lane identifies a stream. A branch is an unbroken range of a stream's records
// that this site holds, and Ends lists a stream's branches.
func (r *Reader) export(
	ctx context.Context,
	dst io.Writer,
	want func(journal.Stream) bool,
	request api.ExportRequest,
	out *api.Export,
) error {
	all, err := r.streams()
	if err != nil {
		return err
	}
	wanted := slices.DeleteFunc(all, func(stream streamInfo) bool { return !want(stream.Lane) })
	var streams []proof.Stream
	for _, stream := range wanted {
		exported := proof.Stream{Lane: stream.Lane, Signed: stream.signed}
		for _, epoch := range stream.epochs {
			// Life is the epoch's ID, which the export lists in Lives. Grant is the parent's signed recognition of the
			// epoch.
			exported.Lives = append(exported.Lives, epoch.Life)
			if epoch.Grant != nil {
				exported.Signed = append(exported.Signed, epoch.Grant)
			}
		}
		// An export is verified against a single root certificate. Signatures from before the site joined its present
		// tree do not lead to that root, so they are omitted.
		exported.Signed = slices.DeleteFunc(exported.Signed, func(s *journal.Signed) bool {
			return r.cfg.Trust != nil && errors.Is(s.Verify(r.cfg.Trust), identity.ErrUntrusted)
		})
		streams = append(streams, exported)
	}
	if err := r.signEnds(ctx, wanted, request.Since, streams); err != nil {
		return err
	}
	w, err := proof.NewWriter(dst, r.cfg.Site, time.Now(), streams)
	if err != nil {
		return err
	}
	// Only batches within the branches that were signed above are exported. A batch's Link is its range of sequence
	// numbers, and Spans reports whether one branch covers that range.
	signedBranches := map[journal.Stream]journal.Ends{}
	for _, stream := range wanted {
		signedBranches[stream.Lane] = stream.Ends
	}
	wantBatch := func(batch *journal.Entry) bool {
		return want(batch.Lane) && signedBranches[batch.Lane].Spans(batch.Link())
	}
	for _, class := range listClasses(wanted) {
		if err := r.exportClass(ctx, w, class, wantBatch, request, out); err != nil {
			return err
		}
	}
	out.Streams = len(streams)
	return w.Seal(r.cfg.Signer)
}

// exportClass writes the wanted batches and gaps (placeholders for discarded records) of one class, oldest first. It
// adds the number of written records to out.Records.
func (r *Reader) exportClass(
	ctx context.Context,
	w *proof.Writer,
	class wire.Class,
	want func(*journal.Entry) bool,
	request api.ExportRequest,
	out *api.Export,
) error {
	return r.eachEntry(ctx, class, func(e *journal.Entry) error {
		if e.ReceivedTime().Before(request.Since) || !want(e) {
			return nil
		}
		if e.Gap != nil {
			return w.Gap(e)
		}
		records, err := r.cfg.Codec.Records(e, r.cfg.Sealer)
		if err != nil {
			return &proof.Fault{Lane: e.Lane, Seq: e.First, What: "it cannot be read: " + err.Error()}
		}
		// Check the batch against its stored hash now. Otherwise a verifier of the exported file would notice a
		// changed record only at the following batch.
		if journal.RootOf(journal.Leaves(records)) != e.Root {
			return &proof.Fault{Lane: e.Lane, Seq: e.First, What: changedText(len(records))}
		}
		// Withholding a part replaces it with its hash, so the proofs remain valid.
		if request.Withhold {
			for i := range records {
				records[i].Withhold(journal.TagParties) // omits the part that names the parties involved
			}
		}
		out.Records += uint64(len(records))
		return w.Batch(e, records)
	})
}

// changedText returns the error text for a batch whose hash does not match. records is the size of the batch. In the
// text, "it" is the batch's first record, which the error names.
func changedText(records int) string {
	if records == 1 {
		return "it was changed"
	}
	return fmt.Sprintf("it or one of the next %d was changed", records-1)
}

// streamInfo is the state of a stream, with its signed statements and the epochs of its origin.
type streamInfo struct {
	*journal.LaneState                   // the stream's state
	signed             []*journal.Signed // signed chain hashes (heads) and receipts
	epochs             []journal.EpochInfo
}
