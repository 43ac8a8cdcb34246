// Package lwwstore keeps what a site has observed and could observe again: found assets, vulnerabilities, the states of hosts and websites. It is too much for the
// ledger and changes too often, and only the newest state of each thing matters.
//
// Each node has one Store: a file beside the ledger, made with the first write. A Shelf is the values of one type in it, by origin and key. Keys and
// values lie sealed. A site writes under its own name alone.
//
// A store numbers its changes, and pushes those that a peer has not had: all of them to the other nodes of its site, those of shelves that climb to the
// parent. A key that changed a thousand times during a cut travels once. Of two writes of one key the later wins, alike at every node. What climbs is
// signed as it leaves its origin and verified at each site above (cascade/attest), which keeps the proof beside the value and passes it on.
//
// Items expire after their Options's Keep. A collection that traffic fills also evicts its oldest items at a limit (Collection.Evict); any other refuses
// new ones. The file never shrinks, and its free pages are used again.
//
// Backups hold all rows (Export). A store whose file is new asks the parent for what its site has sent up (FetchOwn).
//
// What it does not promise: a write is on one disk when Put returns, not on a quorum's; there is no history and no audit. What people decide
// belongs in the ledger (node/storage/docstore), and what happened in an alert.
//
// Concurrency: everything may be used by any number of goroutines.
package lwwstore
