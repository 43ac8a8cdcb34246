package records

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/proof"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
)

// auditContext is the additional authenticated data for the encrypted actor details of a command.
const auditContext = "fengsui audit detail v1"

// SealActor encrypts the name and address of an actor, who is the caller of an audited command. The audit trail stores
// them beside the actor's number, which is an account number or an operator's Unix user ID.
func (r *Reader) SealActor(name string) []byte {
	return r.cfg.Sealer.Seal(nil, []byte(name), []byte(auditContext))
}

// maxClockSkew is how far the clock of a site below may be ahead of this site's. A search by time reads this much
// further back in the order of arrival, so that it does not miss that site's records.
const maxClockSkew = 24 * time.Hour

// AuditLines returns the audit entries, starting with the one that arrived last. Entries are stored in batches in the
// journal, where each has a position. It calls reveal for each entry before it applies the filter, so that reveal can
// add details that only this site knows.
func (r *Reader) AuditLines(ctx context.Context, f api.AuditFilter, reveal func(*api.AuditLine)) AuditLines {
	return func(yield func(*api.AuditLine) error) error {
		// Page backward from the position f.Before, where 0 means the newest entry.
		position := f.Before
		end := position == 1 // positions start at 1, so nothing precedes it
		for !end {
			list, next, reachedEnd, err := r.readPage(ctx, wire.ClassAudit, position, true /* back */)
			if err = errors.Join(err, ctx.Err()); err != nil {
				return err
			}
			for _, e := range list {
				// This batch arrived too early to match the filter, and so did all the remaining ones.
				if e.ReceivedTime().Add(maxClockSkew).Before(f.Since) {
					return nil
				}
				if err := r.auditBatch(e, &f, reveal, yield); err != nil {
					return err
				}
			}
			position, end = next, reachedEnd
		}
		return nil
	}
}

// auditBatch yields the matching audit entries of one batch of the journal, newest first. If e is a gap, it only stands
// for discarded records and has no entries.
func (r *Reader) auditBatch(
	e *journal.Entry, f *api.AuditFilter, reveal func(*api.AuditLine), yield func(*api.AuditLine) error,
) error {
	isOtherSite := f.Site != "" && f.Site != e.Origin.String()
	if e.Gap != nil || isOtherSite {
		return nil
	}
	records, err := r.cfg.Codec.Records(e, r.cfg.Sealer)
	for i := len(records) - 1; i >= 0 && err == nil; i-- {
		line := r.auditLine(e, uint64(i), &records[i])
		reveal(&line)
		if f.Matches(&line) && (f.Before == 0 || line.Position < f.Before) {
			err = yield(&line)
		}
	}
	return err
}

// auditLine converts the record at index i of a batch. The record's first part describes the audited command. Its
// second part, if there is one, holds the actor's encrypted details.
//
// The batches form a hash chain. In the result, Before and After are the chain's hashes before and after this batch.
func (r *Reader) auditLine(e *journal.Entry, i uint64, rec *journal.Record) api.AuditLine {
	hashAfter := e.After()
	out := api.AuditLine{
		Site:     e.Origin.String(),
		Seq:      e.First + i,
		Position: e.Position + i,
		At:       time.Unix(0, rec.At),
		Topics:   []string{},
		Before:   hex.EncodeToString(e.Before[:]),
		After:    hex.EncodeToString(hashAfter[:]),
	}
	// A part is withheld if a site that relayed it has replaced its content with a hash.
	if rec.Type != audit.Type || len(rec.Parts) == 0 || rec.Parts[0].Withheld() {
		return out
	}
	decoded, err := audit.Decode(rec.Parts[0].Data)
	if err != nil { // one bad entry, from any site, must not hide the rest
		// List the entry with a placeholder for its action, and mark it as notable for auditors.
		out.Action = "unreadable"
		out.Topics = []string{audit.TopicNotable}
		return out
	}
	out.Kind = decoded.Kind
	out.Object = decoded.Object
	out.Action = decoded.Action
	out.Refused = decoded.Text  // the reason why the command was refused; empty on success
	out.Digest = decoded.Digest // the hash of the command's body
	out.Topics = decoded.Topics()
	out.Roles = decoded.ActorRoles()
	out.Actor = decoded.Actor.String()
	// A user without an account number was not logged in. The API has a fixed actor name for such a caller. For the
	// other actors, the number 0 is shown only if the record has details about the actor.
	if decoded.Actor == ledger.ActorUser && decoded.Number == 0 {
		out.Actor = "stranger"
	} else if decoded.Number != 0 || len(rec.Parts) > 1 {
		out.Actor = fmt.Sprintf("%s %d", out.Actor, decoded.Number)
	}
	if len(rec.Parts) > 1 && e.Origin == r.cfg.Site { // only the origin can decrypt the actor's name
		if name, err := r.cfg.Sealer.Open(nil, rec.Parts[1].Data, []byte(auditContext)); err == nil {
			out.Name, out.From = audit.SplitActor(string(name))
		}
	}
	return out
}

// VerifyAudit checks this site's audit trail as a third party would check an export of it: every entry against its
// hash, the hashes against the chain, and the chain against the site's signatures. An entry that no signature covers
// fails the check.
func (r *Reader) VerifyAudit(ctx context.Context) (api.AuditProof, error) {
	pipeReader, pipeWriter := io.Pipe()
	written := make(chan error, 1)
	go func() {
		isOwnAudit := func(stream journal.Stream) bool {
			return stream.Origin == r.cfg.Site && stream.Class == wire.ClassAudit
		}
		err := task.Catch(func() error { return r.export(ctx, pipeWriter, isOwnAudit, api.ExportRequest{}, &api.Export{}) })
		written <- err
		_ = pipeWriter.CloseWithError(err) // never fails
	}()
	// With nil, the signatures are checked against the export's own root certificate. report.Root is its fingerprint.
	report, err := proof.Verify(pipeReader, nil)
	_ = pipeReader.Close() // never fails; ends the writer if the reader gave up
	// If the export failed on damaged data, report that as a mismatch. Any other export error is a failure of this
	// call, unless the verifier caused it by closing the pipe.
	var fault *proof.Fault
	var damaged *journal.UnreadableError
	if writeErr := <-written; errors.As(writeErr, &fault) || errors.As(writeErr, &damaged) {
		err = writeErr
	} else if writeErr != nil && !errors.Is(writeErr, io.ErrClosedPipe) {
		return api.AuditProof{}, writeErr
	}
	p := api.AuditProof{Valid: err == nil, CheckedWith: crosscheck.Libraries}
	if err != nil {
		p.Mismatch = err.Error()
	}
	if report == nil {
		return p, nil
	}
	p.Lines = report.Proved
	p.Root = report.Root.String()
	// report.Lanes has one element for each stream of records. GivenUp counts the stream's records that were discarded
	// and left a gap.
	for _, stream := range report.Lanes {
		p.InGaps += stream.GivenUp
		p.Proved = appendAuditRanges(p.Proved, stream.Epoch, stream.Proved)
		p.Unproved = appendAuditRanges(p.Unproved, stream.Epoch, stream.Unproved)
	}
	return p, nil
}

func appendAuditRanges(list []api.AuditRange, epoch uint32, ranges []proof.Range) []api.AuditRange {
	for _, r := range ranges {
		list = append(list, api.AuditRange{Epoch: epoch, First: r.First, Last: r.Last})
	}
	return list
}

// ProveAudit writes the audit entries from the time since on, with their proofs.
func (r *Reader) ProveAudit(ctx context.Context, w io.Writer, site string, since time.Time) error {
	want := func(stream journal.Stream) bool {
		return stream.Class == wire.ClassAudit && (site == "" || site == stream.Origin.String())
	}
	return r.export(ctx, w, want, api.ExportRequest{Since: since}, &api.Export{})
}

// AuditChains returns how far the audit trail of this site, and of each site below, has been written and signed.
func (r *Reader) AuditChains(isTopSite bool) ([]api.AuditChain, error) {
	balances, balanceErr := r.Balance(isTopSite)
	receipts, receiptsErr := r.Receipts()
	// A balance holds the record counts of one stream. A site has one audit stream per epoch (a continuous numbering of
	// its records). Keep the balance of each site's newest epoch.
	latest := map[string]api.Balance{r.cfg.Site.String(): {}}
	for _, balance := range balances.Streams {
		if balance.Class == wire.ClassAudit.Word() && balance.Epoch >= latest[balance.Origin].Epoch {
			latest[balance.Origin] = balance
		}
	}
	var chains []api.AuditChain
	for _, site := range slices.Sorted(maps.Keys(latest)) { // a site's code sorts before those below it
		balance := latest[site]
		// balance.Disputed is the sequence number at which the chain that the site signed differs from the one stored
		// here, or 0 if they agree.
		c := api.AuditChain{
			Site:     site,
			Name:     site,
			Written:  balance.Produced,
			Signed:   balance.Signed,
			Disputed: balance.Disputed > 0,
			Top:      isTopSite && site == r.cfg.Site.String(),
		}
		// A receipt is a higher site's signed statement that it holds the stream up to some record. Keep the receipt
		// that covers the most records.
		for _, receipt := range receipts {
			isForStream := receipt.Origin == site && receipt.Class == balance.Class && receipt.Epoch == balance.Epoch
			reachesFurther := c.Receipt == nil || receipt.Through > c.Receipt.Through
			if isForStream && reachesFurther {
				c.Receipt = &receipt
			}
		}
		chains = append(chains, c)
	}
	return chains, errors.Join(balanceErr, receiptsErr)
}
