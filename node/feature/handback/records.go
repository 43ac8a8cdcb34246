package handback

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/audit"
	"fengsui/node/siem/records"
	"fengsui/node/soc/directory"
)

// A hand-back returns to a child site, which was restored from a backup, the records that it had sent to its parent.
// The child sends a request, and the parent replies with frames, each a line of JSON. The frames carry, in this order:
//
// First, the chain heads that the child has signed. The records of one class, such as audit entries or alerts, form a
// stream, whose batches are chained by hashes. A chain head is the hash of a stream up to some batch. An epoch is a
// period of a site's streams, and a restore begins a new one.
//
// Second, the child's batches of audit entries and of directory filings. A filing is a change to the child's units
// (monitored organizations) and assets.
//
// Last, an end frame with counts.
//
// The two sites may run different releases, so fields of these types may be added, but not changed or removed.
type (
	request struct {
		Since time.Time `json:"since"`
	}
	frame struct {
		Head  []byte `json:"head,omitempty"`
		Batch *batch `json:"batch,omitempty"`
		End   *end   `json:"end,omitempty"`
	}
	batch struct {
		Epoch uint32     `json:"epoch"`
		Class wire.Class `json:"class"`
		// First is the sequence number of the first record, and Before is the chain head before the batch. Ingest is
		// the time at which the batch was stored, in Unix nanoseconds. Packed holds the encoded records.
		First  uint64 `json:"first"`
		Before []byte `json:"before"`
		Ingest int64  `json:"ingest"`
		Packed []byte `json:"packed"`
	}
	end struct {
		Alerts map[uint32]uint64 `json:"alerts"` // number of alerts that the parent holds, by epoch
		// number of requested records that the parent has discarded
		DroppedRecords int `json:"gaps,omitempty"`
	}
)

const (
	// These limits bound the data that is accepted from the peer: the size of one frame, the number of frames, and the
	// total size of the records that are kept.
	lineBytesMax     = 2 << 20
	framesMax        = 500_000
	maxRetainedBytes = 128 << 20
)

var errTooMuchData = errors.New("the peer sent more data than a site accepts in a handback")

// Ledger gives read access to the records of a site. Codec decodes the stored batches, and Sealer decrypts them.
type Ledger struct {
	Reader *records.Reader
	Codec  *journal.Codec
	Sealer *gmcrypto.Sealer
}

func readLines(r io.Reader) *bufio.Scanner {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, lineBytesMax)
	return lines
}

func readLine(lines *bufio.Scanner, v any) error {
	if !lines.Scan() {
		return cmp.Or(lines.Err(), io.ErrUnexpectedEOF)
	}
	return json.Unmarshal(lines.Bytes(), v)
}

// alertsByEpoch counts the alerts that the streams hold in each epoch, without those that were discarded. Alerts are in
// two classes: ClassAlarm holds the high and critical ones, and ClassAlert the others.
func alertsByEpoch(streams []*journal.StreamState) map[uint32]uint64 {
	counts := map[uint32]uint64{}
	for _, stream := range streams {
		// Ends lists the ranges of the stream that are held here. Shed counts the discarded records among them.
		if held := stream.Ends.Records(); stream.Class == wire.ClassAlert || stream.Class == wire.ClassAlarm {
			counts[stream.Epoch] += held - min(stream.Shed, held)
		}
	}
	return counts
}

// Serve is the parent's side of a hand-back. It sends a child the child's own audit entries (ClassAudit) and directory
// filings (ClassAsset).
func (l Ledger) Serve(ctx context.Context, conn io.ReadWriter, child identity.Site) error {
	var r request
	if err := readLine(readLines(conn), &r); err != nil {
		return err
	}
	streams, heads, err := l.Reader.StreamsOf(child)
	if err != nil {
		return err
	}
	buffered := bufio.NewWriter(conn)
	encoder := json.NewEncoder(buffered)
	endFrame := &end{Alerts: alertsByEpoch(streams)}
	for _, h := range heads {
		if h.Class == wire.ClassAudit || h.Class == wire.ClassAsset {
			// Send only the first certificate, because the child verifies the head with its own keys.
			signed := &journal.Signed{
				Statement: h.Statement,
				Signature: h.Signature,
				Chain:     h.Chain[:min(len(h.Chain), 1)],
			}
			if err := encoder.Encode(frame{Head: signed.Encode()}); err != nil {
				return err
			}
		}
	}
	for _, class := range []wire.Class{wire.ClassAudit, wire.ClassAsset} {
		if err := l.Reader.BatchesOf(ctx, child, class, r.Since, func(e *journal.Entry) error {
			// A gap is a placeholder for records that were discarded.
			if e.Gap != nil {
				endFrame.DroppedRecords += e.Records
				return nil
			}
			packed, err := l.Codec.Packed(e, l.Sealer)
			if err != nil {
				return err
			}
			return encoder.Encode(frame{Batch: &batch{
				Epoch:  e.Epoch,
				Class:  e.Class,
				First:  e.First,
				Before: e.Before[:],
				Ingest: e.Ingest,
				Packed: packed,
			}})
		}); err != nil {
			return err
		}
	}
	if err := encoder.Encode(frame{End: endFrame}); err != nil {
		return err
	}
	return buffered.Flush()
}

// lostRecord is one of the site's own records that the site no longer has.
type lostRecord struct {
	journal.Record
	seq    uint64
	after  journal.Hash // chain head after its batch
	signed bool         // covered by a chain head that the site has signed
}

// lostData is the data that the parent has and this site does not. Alerts are not handed back, so alerts is only their
// number. gaps is the number of records that the parent has discarded too.
type lostData struct {
	records []lostRecord // oldest first
	alerts  uint64
	gaps    int
}

// ownKeyVerifier verifies signatures against one of the site's own keys. It ignores certificates. The parent issues
// them, so trusting them would let the parent forge this site's signature.
type ownKeyVerifier struct {
	site identity.Site
	key  *gmcrypto.PublicKey
}

// Verify implements journal.Verifier.
func (k ownKeyVerifier) Verify([]*identity.Certificate, time.Time) (identity.Peer, error) {
	return identity.Peer{Role: identity.RoleSite, Site: k.site, Key: k.key}, nil
}

// collector compares the parent's frames with this site's ledger, and collects the lost data.
type collector struct {
	site         identity.Site
	codec        *journal.Codec
	keys         []*gmcrypto.PublicKey
	localStreams []*journal.StreamState
	// localBatches holds the chain head after each batch that this site has stored at or after the time since. It
	// identifies batches by hash, because the restored site has reused sequence numbers.
	localBatches map[journal.Hash]bool
	// The lost period runs from since, the end of the backup, to until, the time of the restore.
	since time.Time
	until time.Time // later records were written after the restore

	signedHeads   []journal.Hash
	previousHead  map[journal.Hash]journal.Hash // chain head after a batch → head before it
	retainedBytes int
	lostData
}

// read processes the parent's frames up to the end frame.
func (c *collector) read(r io.Reader) error {
	c.previousHead = map[journal.Hash]journal.Hash{}
	lines := readLines(r)
	for range framesMax {
		var f frame
		err := readLine(lines, &f)
		switch {
		case err != nil:
			return err
		case f.Head != nil:
			c.addHead(f.Head)
		case f.Batch != nil:
			if err := c.addBatch(f.Batch); err != nil {
				return err
			}
		case f.End != nil:
			c.finish(f.End)
			return nil
		}
	}
	return errTooMuchData
}

// addHead keeps a chain head if one of this site's own keys has signed it, and ignores it otherwise.
func (c *collector) addHead(encoded []byte) {
	h, err := journal.DecodeSigned(encoded)
	if err != nil || h.Kind != journal.StatementHead {
		return
	}
	signedBy := func(k *gmcrypto.PublicKey) bool { return h.Verify(ownKeyVerifier{site: c.site, key: k}) == nil }
	if slices.ContainsFunc(c.keys, signedBy) {
		c.signedHeads = append(c.signedHeads, h.Head)
	}
}

// addBatch records the batch's link in the hash chain. If the batch dates from between the backup and the restore, and
// this site lacks it, addBatch also keeps its audit entries and directory filings.
func (c *collector) addBatch(b *batch) error {
	list, err := c.codec.Unpack(b.Packed)
	if err != nil || len(b.Before) != len(journal.Hash{}) {
		return fmt.Errorf("the batch at sequence %d cannot be read: %w", b.First, cmp.Or(err, io.ErrUnexpectedEOF))
	}
	link := journal.Link{First: b.First, Before: journal.Hash(b.Before), Last: b.First + uint64(len(list)) - 1}
	// Recompute the chain head after the batch from its content.
	link.After = journal.Next(link.Before, b.First, len(list), b.Ingest, journal.RootOf(journal.Leaves(list)))
	if _, duplicate := c.previousHead[link.After]; duplicate {
		return nil
	}
	c.previousHead[link.After] = link.Before
	ingest := time.Unix(0, b.Ingest) // covered by the hash, so old batches cannot be passed off as lost ones
	if ingest.Before(c.since) || !ingest.Before(c.until) || c.localBatches[link.After] {
		return nil
	}
	for i, r := range list {
		recoverable := r.Type == audit.Type || r.Type == directory.RecordType
		if !recoverable || len(r.Parts) == 0 {
			continue
		}
		// Keep only the first part, which is the record's payload.
		r.Parts = []journal.Part{{Tag: journal.TagEvent, Data: slices.Clone(r.Parts[0].Data)}}
		// The 256 extra bytes allow for the overhead of a record.
		c.retainedBytes += 256 + len(r.Parts[0].Data)
		if c.retainedBytes > maxRetainedBytes {
			return errTooMuchData
		}
		// Date the record by the time at which its batch was stored. finish sorts the records by this time.
		r.At = b.Ingest
		c.records = append(c.records, lostRecord{Record: r, seq: b.First + uint64(i), after: link.After})
	}
	return nil
}

// finish marks the records that are covered by a signed head, by following the hash chains backwards. It also counts
// the lost alerts.
func (c *collector) finish(e *end) {
	signed := map[journal.Hash]bool{}
	for _, head := range c.signedHeads {
		// A signed head also covers every earlier batch of its chain.
		for !signed[head] {
			signed[head] = true
			previous, ok := c.previousHead[head]
			if !ok {
				break
			}
			head = previous
		}
	}
	for i := range c.records {
		c.records[i].signed = signed[c.records[i].after]
	}
	slices.SortFunc(c.records, func(a, b lostRecord) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.seq, b.seq))
	})
	held := alertsByEpoch(c.localStreams)
	for epoch, n := range e.Alerts {
		// Count only the epochs that began before the restore. An epoch's number is its start in Unix time.
		if int64(epoch) < c.until.Unix() {
			c.alerts += n - min(held[epoch], n)
		}
	}
	c.gaps = e.DroppedRecords
}
