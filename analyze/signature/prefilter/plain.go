//go:build !hyperscan

package prefilter

// Parted reports whether smaller tables are faster, so that it pays to build tables for subsets of the patterns.
const Parted = true

// accelerator is another engine for the patterns of a zone; this build has none.
type accelerator struct{}

// workspace is an accelerator's scratch memory in a Hits.
type workspace struct{} //nolint:unused // see Hits

func newAccelerator([]pattern) *accelerator { return nil }

func (*accelerator) scan([]byte, int, int, *Hits) bool { return false }
