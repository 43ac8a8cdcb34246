// Package prefilter finds which of many byte patterns occur in a buffer, ignoring ASCII case, in one pass.
//
// It only selects the rules that could match. The caller verifies them.
//
// # Method
//
// A pattern is represented by windows of two to four of its bytes, chosen where they are rarest in traffic. A bit table
// that fits the L1 or L2 cache shows whether the bytes at a buffer position hash like some window. Only then is the
// window looked up exactly and the whole pattern compared. Four bytes are hashed at once (case is folded by one OR),
// and positions are independent of each other, so the processor works on several at a time, which a rolling hash or an
// automaton does not allow. AVX2 handles eight positions at once and NEON four (package vector). Other platforms use
// the Go implementation (filterBlocksPortable), against which the tests check both.
//
// Not every position is examined. A pattern of window+stride-1 bytes has stride consecutive windows, so wherever it
// occurs, one of them starts at a multiple of the stride. Tables of long patterns therefore examine every fourth
// position, and those with patterns of five bytes every second. Build plans the passes (plan.go), of which there are
// seldom more than two. Patterns of one byte are found by the standard library's vectorised search.
//
// With AVX2, a few dozen patterns are found faster by shuffles (teddy.go). That method handles a small table entirely,
// and the short patterns of a larger one.
//
// Many patterns can only occur near the start (depth). They are grouped into zones by where they must end, and the
// buffer is scanned for them only that far (AddWithin).
//
// On the TCP tables of 23 000 rules, this is 4 to 9 times as fast as a rolling window at every position with one pass
// for each pattern length and no zones. Byte rarity was measured over 20 MB of payload from mixed captures.
//
// With the build tag hyperscan (Debian: libhyperscan-dev or libvectorscan-dev, cgo), that library searches buffers of
// 64 bytes and more instead. A test under the same tag checks that both give the same results. The default build needs
// no C.
//
// A Table is immutable after Build and safe for concurrent use. Hits belongs to one goroutine and is reused, so a scan
// allocates nothing once its slices have grown.
//
// Memory: a bit table of 256 bytes to 128 KiB per pass, 32 to 48 bytes per window, up to four windows per pattern, and
// the patterns.
package prefilter
