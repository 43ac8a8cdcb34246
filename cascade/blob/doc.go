// Package blob transfers large files down the tree of sites without storing them in the ledger. These files are upgrade
// bundles, rule sets, and draft rules that lower sites test before they are issued.
//
// A blob is identified by a [Ref], which holds its SM3 digest and its size. A caller that has a Ref, usually from a
// signed document, calls [Store.Fetch]. The serving node first fetches the blob itself if necessary, and caches it, so
// a blob crosses each link once regardless of the number of sites below. An interrupted transfer resumes where it
// stopped, even after a restart. A blob is available only after its digest has been verified.
//
// Each node stores blobs encrypted in a directory, which is an LRU cache.
//
// The package does not authorize peers (node/site/peerauth does) and does not retry. All methods are safe for
// concurrent use.
package blob
