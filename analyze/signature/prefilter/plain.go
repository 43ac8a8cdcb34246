//go:build !hyperscan

package prefilter

// Parted reports whether callers should partition their patterns and build a search table for each subset. That pays in
// this build, because the built-in matcher is faster with smaller tables. It does not pay in the hyperscan build.
const Parted = true

// accelerator is a stub for the Hyperscan matcher, which replaces the built-in matcher in builds with the tag
// hyperscan.
type accelerator struct{}

// workspace is a stub for the accelerator's scratch memory. Hits, the collector of scan results, has a field of this
// type in every build.
type workspace struct{} //nolint:unused // see Hits

func newAccelerator([]pattern) *accelerator { return nil }

// scan always returns false, which tells the caller to use the built-in matcher.
func (*accelerator) scan([]byte, int, int, *Hits) bool { return false }
