// Package prefilter finds which of many byte patterns occur in a buffer, ignoring ASCII case.
//
// Build compiles the patterns, which come from detection rules, into a Table. A scan with it only selects the rules
// that could match. The caller verifies them.
//
// # Method
//
// A pattern is represented by windows: runs of two to four of its bytes, chosen where they are rarest in traffic. A bit
// table that fits the L1 or L2 cache shows whether the bytes at a buffer position hash like some window. Only then is
// the window looked up exactly and the whole pattern compared.
//
// Four bytes are hashed at once, and one OR folds their case. Positions are independent of each other, so the processor
// works on several at a time, which a rolling hash or an automaton does not allow. AVX2 handles eight positions at once
// and NEON four (package vector). Other platforms use the Go implementation (filterBlocksPortable), against which the
// tests check both.
//
// Not every position is examined. The stride is the distance between two examined positions. Suppose that the stride is
// 4 and a pattern is represented by four windows that start at consecutive bytes. Wherever the pattern occurs, one of
// these windows starts at an examined position. In general, this takes a pattern of at least window+stride-1 bytes.
// Tables of long patterns therefore examine every fourth position, and tables with patterns of five bytes every second.
//
// A pass is one scan of the buffer with one window size and one stride. Build assigns the patterns to passes (plan.go),
// and seldom needs more than two. Patterns of one byte are found by the standard library's vectorised search.
//
// With AVX2, a few dozen patterns are found faster with byte shuffle instructions (the Teddy algorithm, teddy.go). That
// method handles a small table entirely, and the short patterns of a larger table.
//
// Many patterns count only near the start of the buffer, because their rule has the depth keyword (see AddWithin). Such
// patterns are grouped into zones by the offset at which they must end. The buffer is scanned for the patterns of a
// zone only up to that offset.
//
// On the TCP tables of 23 000 rules, this method is 4 to 9 times as fast as a simple one that examines every position
// with a rolling window, makes one pass for each pattern length, and has no zones. Byte rarity was measured over 20 MB
// of payload from mixed captures.
//
// With the build tag hyperscan (Debian: libhyperscan-dev or libvectorscan-dev, cgo), the Hyperscan library searches
// buffers of 64 bytes and more instead. A test under the same tag checks that both give the same results. The default
// build needs no C.
//
// A Table is immutable after Build and safe for concurrent use. A Hits value belongs to one goroutine and is reused, so
// a scan allocates nothing once its slices have grown.
//
// Memory: a bit table of 256 bytes to 128 KiB per pass, 32 to 48 bytes per window, up to four windows per pattern, and
// the patterns.
package prefilter
