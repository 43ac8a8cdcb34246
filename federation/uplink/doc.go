// Package uplink maintains this node's connection to the parent site, and opens streams over it.
//
// Any node of the parent site may serve the connection, and there is one connection at a time. The next address is
// tried when the connection ends, is silent for two seconds, or a caller reports that its node is not serving.
// Addresses are dialled in turn, a fraction of a second apart, so a dead node causes little delay. While the link is
// down, handshake packets are sent at least every 1.6 s, so service resumes less than 2 s after the link is back,
// however long the outage was.
//
// The package sends no data of its own, retries no call and knows nothing of the Raft cluster. The caller must resend
// any data that was in flight when a connection ended.
//
// # Concurrency
//
// Run is a single goroutine that owns the state. During a round of dialling it starts one goroutine per address, and
// waits for them before it returns. All other methods may be called from any goroutine, even before Run.
package uplink
