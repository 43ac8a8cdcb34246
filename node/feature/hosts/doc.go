// Package hosts is the server side of the host agents. It enrols, renews and revokes hosts, receives their reports,
// scores them, and sends them orders.
//
// A user's isolation is an order of package orders. Other decisions are kept in the document store: membership, updates
// and the baseline (the configuration checks that hosts run). Reports from hosts are kept in the observation store, a replicated
// last-writer-wins store, and only under the name that the host's key has authenticated. Only the site's aggregate
// statistics of those reports are replicated to the sites above.
//
// Orders are not queued: at each check-in, they are derived from the difference between the desired and the reported
// state. Any node can therefore serve any host, and a host that was offline for a month gets only the orders that
// currently apply.
//
// All methods are safe for concurrent use.
package hosts
