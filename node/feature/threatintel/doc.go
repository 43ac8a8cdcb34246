// Package threatintel is a site's threat intelligence store. It holds the indicators from the site's own sources and
// from those of the sites above.
//
// A claim is one source's statement about one value, such as an address. An [Entry] combines all claims about a value.
// Guards (warning lists and the site's own assets) hold back likely false positives.
//
// # Storage and distribution
//
// Sources and manual entries are documents in the document store. A source's claims are stored in parts (files in the
// format of analyze/intel/index) in an encrypted directory on each node. The source's document lists its parts by
// digest, and an update adds one part with the difference.
//
// The leader signs a catalogue of the sources and manual entries, which is distributed down the tree like any policy.
// Nodes fetch missing parts as blobs. Sightings are kept in the last-writer-wins store (package lwwstore), and are
// replicated upward. Package sharing reports to the sites above the indicators that users have marked for sharing, and
// supplies the indicators that this site has adopted from below.
//
// # Matching
//
// Each node builds an immutable view from the documents and catalogues, and swaps it in atomically. A source keeps its
// previous content until all its new parts have arrived. Confidence, expiry and guards are evaluated at the time of a
// hit, so the passing of time needs no rebuild. Each node searches its own stored events for new indicators
// (retro-hunting). A site that was disconnected does so when it reconnects.
//
// All methods are safe for concurrent use. Errors caused by the caller wrap those of the document store.
package threatintel
