// Package tftp parses TFTP requests (RFC 1350) with their options (RFC 2347 to 2349, 7440), and the packets that follow
// in the same flow: errors, option acknowledgements and blocks. A transaction is one request.
//
// A server answers from a new port, so most transfers run in a flow that this parser does not see, and their data is
// not collected.
//
// Limits: 512 bytes of name and mode, and 16 options. Detection requires a request that is valid up to its last byte,
// on any port.
//
// Concurrency: a parser belongs to the worker of its flow.
package tftp
