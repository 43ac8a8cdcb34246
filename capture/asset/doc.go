// Package asset maps a site's IP addresses to their organisational unit, asset name and owner. The type Seen tracks
// when each address was first seen.
//
// A Table is a site's own description of its networks. Any other source of assets can be used by implementing
// Directory.
//
// Concurrency: a Table is immutable; Seen is safe for concurrent use.
package asset
