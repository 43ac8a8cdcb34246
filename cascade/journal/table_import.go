package journal

import (
	"encoding/binary"
	"errors"
	"fmt"

	"go.etcd.io/bbolt"
)

// Importer loads records that already have sequence numbers and times into the journal of a stopped node. It is valid
// for one write transaction.
//
// Records are stored in batches. Each batch belongs to a stream, the hash chain of the records of one class (a priority
// category) from one origin site.
type Importer struct{ s store }

// NewImporter returns an Importer that writes to the journal's bucket.
func NewImporter(b *bbolt.Bucket) Importer { return Importer{store{b}} }

// SaltedPart returns a part of a record with the given salt instead of a random one. The salt enters the batch's hash,
// so a fixed salt lets several sites build identical batches.
func SaltedPart(tag Tag, data []byte, salt Hash) Part {
	return Part{Tag: tag, Data: data, salt: salt[:saltBytes]}
}

// AddEpoch registers an epoch, one generation of an origin site's streams. It also stores the epoch's grant, the parent
// site's signed acceptance of the epoch, if there is one. at is the arrival time in Unix nanoseconds.
func (i Importer) AddEpoch(epoch EpochInfo, at int64) error {
	if epoch.Grant != nil {
		return i.s.putEpoch(epoch.Grant, at)
	}
	// The key consists of the origin, the second in which the epoch began, and the epoch's ID.
	return i.s.put(bucketEpochs, epochKey(epoch.Origin, epoch.Epoch, epoch.Life),
		binary.BigEndian.AppendUint64(nil, uint64(at)))
}

// Imported is a batch with its stream, first sequence number and times. Life is the ID of the stream's epoch. Ingest is
// when the origin site accepted the batch, and Received is when this site did, both in Unix nanoseconds.
type Imported struct {
	Lane      // the stream
	Life      Hash
	First     uint64 // must follow the last sequence number of the stream
	Ingest    int64
	Received  int64
	Batch     *Batch
	Delivered bool // the parent holds the stream up to and including this batch
}

// Add appends a batch to its stream and to the journal of its class.
func (i Importer) Add(imported Imported, sealer Sealer) error {
	stream, err := i.s.streamState(imported.Lane)
	if err != nil {
		return err
	}
	// Ends lists the unbroken ranges of the stream's hash chain that this site holds.
	if imported.First != stream.Ends.Last()+1 {
		return fmt.Errorf("stream %s: sequence %d follows %d", imported.Lane, imported.First, stream.Ends.Last())
	}
	e := &Entry{
		Lane:    imported.Lane,
		First:   imported.First,
		Before:  Genesis(imported.Origin, imported.Epoch, imported.Class, imported.Life),
		Ingest:  imported.Ingest,
		Outline: imported.Batch.Outline, // the batch's metadata, such as its hash, record count and time range
	}
	e.sealed = imported.Batch.Seal(sealer, imported.Class)
	// The first batch of a stream chains to the genesis hash. Any other chains to the hash after the previous batch.
	if len(stream.Ends) > 0 {
		e.Before = stream.Ends[0].After
	}
	// appendToStream takes the hash of the ranges as the sender last saw them. An import has no sender, so pass the
	// current hash.
	if taken, err := i.s.appendToStream(stream, e, stream.Ends.Hash(), imported.Received); err != nil || !taken {
		return errors.Join(fmt.Errorf("stream %s does not accept sequence %d", imported.Lane, imported.First), err)
	}
	if !imported.Delivered {
		return i.s.putStream(stream)
	}
	// The Above fields record how much the parent site holds. stream.Above is its part of this stream. class.Above is
	// the journal position up to which it holds every entry of the class, so that position advances only if all earlier
	// entries were delivered too.
	stream.Above = stream.Ends
	class, err := i.s.class(imported.Class)
	if err != nil {
		return err
	}
	if class.Above == e.Position {
		class.Above = class.Next
	}
	return errors.Join(i.s.putStream(stream), i.s.putClass(class))
}
