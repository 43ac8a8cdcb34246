// Package dnp3 parses DNP3 over TCP (IEEE 1815): link frames with their checksums, transport segments reassembled into
// application fragments, function codes, internal indications and the objects that a fragment names.
//
// A transaction is a request with its response, matched by the application sequence number; an unsolicited response is
// a transaction by itself. The values of points are skipped by their sizes. A group or variation of unknown size stops
// the parsing of a fragment's objects and raises unknown_object.
//
// Limits: 16 KiB per fragment (the standard's outstations accept 2 KiB), 256 objects per fragment, 64 requests waiting.
// After a gap or a bad checksum, parsing resumes at the next frame. Recognition: a link frame with a valid checksum, on
// any port. Concurrency: a parser belongs to the worker of its flow.
package dnp3
