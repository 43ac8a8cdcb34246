// Package proof exports a site's ledger, or a part of it, to a file that can be verified without access to the site;
// see [Writer] and [Verify].
//
// Records are grouped in streams. A stream holds the records of one class from one origin, the site that created them,
// in one epoch, a continuous numbering of that site's records. Each stream is a hash chain. A head is the chain's hash
// after a given record, and the origin signs heads. A receipt is a higher site's signed statement that it has received
// a stream up to a given record.
//
// # What a file proves
//
// Each origin put exactly these records into its ledger, in this order. No record between two signed heads was changed,
// added or omitted, except in gaps, which name the site that discarded the records. The sites above held the records no
// later than their receipts say. If a part of a record is withheld from the export, its hash remains, so the part can
// be verified when it is disclosed.
//
// # Limits of the proof
//
// A file does not prove that every event was recorded, or the true time of an event. It proves nothing if a site and
// its parent collude.
//
// # File format
//
// In the layouts below, ‖ is concatenation, str8 is a string with a one-byte length, and a bare 32 is a hash of 32
// bytes.
//
//	"fengsui export v1\n", then frames: u8 kind ‖ u32 length ‖ content, big-endian; layouts as in cascade/journal/DESIGN.md
//	'F' from    str8 site ‖ i64 when
//	'L' stream  str8 origin ‖ epoch u32 ‖ class u8 ‖ u8 epoch IDs ‖ epoch ID 32 …
//	'S' signed  a statement with signature and certificates
//	'B' batch   u32 stream ‖ first u64 ‖ head before 32 ‖ ingest i64 ‖ u16 records ‖ leaf 32 … ‖ records
//	'G' gap     u32 stream ‖ first u64 ‖ head before 32 ‖ records u32 ‖ head after 32 ‖ str8 site ‖ str8 reason ‖ time i64
//	'E' end     u64 batches and gaps ‖ u64 records ‖ SM3 of all frames before
//
// "first" is the sequence number of the first record, "ingest" is the time at which the origin accepted the records,
// and a leaf is the hash of one record. Streams are numbered from 0. All signed statements (heads and receipts) come
// before the batches, so that a reader needs little memory.
//
// # Concurrency
//
// Values must not be shared between goroutines. The package starts no goroutines.
package proof
