// Package http2 parses clear-text HTTP/2 (RFC 9113), started by the client's preface or by an upgrade from HTTP/1
// (h2c). It decodes frames and HPACK header blocks, exposes streams as transactions, and exposes decoded bodies as
// files.
//
// A stream's transaction embeds http.Transaction, so every rule keyword for HTTP/1 applies to it. As in Suricata,
// pseudo-fields such as ":path" appear among its headers. Each frame on stream 0 (settings, ping, window update,
// GOAWAY) is a separate transaction that is complete at once; an empty SETTINGS frame creates none.
//
// After an upgrade, the upgrade request is also the request of stream 1, and its settings become a connection-level
// frame.
//
// DNS over HTTP/2: messages in bodies of type application/dns-message and in the dns query parameter (RFC 8484) become
// DNS transactions alongside the stream's.
//
// Headers are decoded by golang.org/x/net's HPACK decoder, configured with small tables. If a block cannot be decoded
// or is lost in a gap, that direction's table is reset. Fields that refer to the old table are missing from then on,
// which is recorded as an anomaly.
//
// # Limits
//
// The limits are 512 open streams (older ones are closed), 256 KiB minus one byte for a frame other than DATA, 64 KiB
// and 1024 fields for a header list, 64 KiB for a header table, and 64 recorded values of each kind for a stream.
// Bodies are limited as in package http.
package http2
