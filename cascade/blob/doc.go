// Package blob transfers large bodies down the tree of sites, outside the ledger: upgrade bundles, rule sets and drafts
// for trial.
//
// A blob is identified by a [Ref], its SM3 digest and its size. A caller that has a Ref, usually from a signed
// document, calls [Store.Fetch]. The serving node first fetches the blob itself if necessary, and caches it, so a blob
// crosses each link once regardless of the number of sites below. An interrupted transfer resumes where it stopped,
// even after a restart. A blob is available only after its digest has been verified.
//
// Each node stores blobs encrypted in a directory, which is an LRU cache.
//
// The package does not authorize peers (node/site/peerauth does) and does not retry. All methods are safe for
// concurrent use.
package blob
