// Package alertcodec converts alerts between their wire and storage form (cascade/wire) and the node's own types:
// detector alerts, query rows, and alerts of the local API.
//
// It is the only package under node that imports the protobuf runtime, so an internal rename never changes the wire
// format, and a new wire field is added only here. It stores nothing and decrypts nothing: payloads are in plaintext,
// and encryption is left to cascade/upload, cascade/issue and node/storage/ingest.
//
// # Concurrency
//
// All functions are pure.
package alertcodec
