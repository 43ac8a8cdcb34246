// Package egress creates the node's outbound HTTP clients, and dials other protocols, under an address guard that
// prevents server-side request forgery (SSRF).
//
// The guard checks each address at connect time, that is, after DNS resolution and after every redirect. Callers choose
// a Guard, timeouts, a proxy and a redirect policy. They remain responsible for their protocols and for limiting the
// size of responses. The package imports no other package of node.
//
// Everything is safe for concurrent use.
package egress
