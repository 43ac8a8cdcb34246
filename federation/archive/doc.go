// Package archive stores the older parts of a site's journals as segments: immutable files that are named by digest and
// are identical on every node. A journal is the replicated log of one class of records. Each segment holds one closed
// run, a range of consecutive journal positions to which nothing more is added. A segment consists of blocks, which
// hold batches of records, and a footer that indexes them.
//
// The package owns the archive/ directory and the segment format (see DESIGN.md). It builds segments, reads them by
// position, time, stream and id, detects damage, and repairs a segment with pieces from other copies. A piece is an
// encrypted footer or block.
//
// It does not interpret batches. Nor does it know which segments the site's state refers to, when a segment may be
// deleted, or how pieces cross the network. Callers decide that through Sweep and Remove, and by providing a Source.
//
// # Guarantees
//
// Once [Build.Finish] or [Archive.Ensure] has returned nil, the complete segment is on disk under its final name and
// survives a crash. A reader never receives data that does not match the requested digest. A damaged or missing block
// is fetched from the Source, and the read continues. Without a Source, only the read of that block fails.
//
// # Concurrency
//
// All methods of Archive and Segment are safe for concurrent use. A Build must be used by one goroutine only. The
// package starts no goroutines.
package archive
