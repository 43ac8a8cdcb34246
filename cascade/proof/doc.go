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
// A record is proved if an unbroken run of batches leads from it to a signed head: its origin put exactly these records
// into its ledger, in this order. A gap breaks the run, so the exporting site signs the head before each gap and at the
// end of each branch ([SignEnd]). For the records of a site below, that signature is a receipt. It proves only what the
// exporter held, and the report names the exporter as the signer. [Verify] fails if any record is unproved.
//
// The seal ([Writer.Seal]) proves that the file is the one that the exporter wrote. The sites above held the records no
// later than their receipts say. If a part of a record is withheld from the export, its hash remains, so the part can
// be verified when it is disclosed.
//
// # Who can change what unnoticed
//
// Without a site's key, nobody can change, add or reorder a record, or change a sealed file that stays sealed. That
// holds only if the root is compared with a known one: anybody can make a tree of their own.
//
// From a file without a seal, anybody can take out streams and leading or trailing records, put gaps in place of
// records that follow a signed head, withhold parts, and change the exporter, the time and the reasons of gaps. To pass
// a sealed file off as such a file, one must drop the exporter's new signatures too. What then still verifies is what
// older signatures cover, which are those of the sites below. [Report.Sealed] tells the two apart.
//
// The exporter can leave out any record. It can rewrite its own records, and those of lower tiers for which it shows
// only its own receipt ([Report.ExporterSigned]). Only the copy at another site reveals that. Whoever can write to a site's
// data directory can have the site sign such changes. A site above can also issue itself a certificate for a site
// below. A file does not prove that every event was recorded, or the true time of an event.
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
//	'E' end     u64 batches and gaps ‖ u64 records ‖ SM3 of all frames before ‖ seal, if any
//
// "first" is the sequence number of the first record, "ingest" is the time at which the origin accepted the records,
// and a leaf is the hash of one record. Streams are numbered from 0. All signed statements (heads and receipts) come
// before the batches, so that a reader needs little memory. The seal is a receipt by the exporter for its own code,
// with the highest epoch, class 0 and the digest as its head. Releases up to 0.4.0 ignore it.
//
// # Concurrency
//
// Values must not be shared between goroutines. The package starts no goroutines.
package proof
