// Package child implements the sandboxed process that runs the honeypot emulators, and the node's interface to it.
//
// The node accepts a connection and passes it to the child; it never reads a client's bytes. The child gives up the
// system calls that open files, start programs or make connections, and verifies that before it receives its first
// client. Where the machine allows, it also runs in namespaces without a network or the node's files. Its output is
// untrusted input, so the node records the source and time of each connection itself.
//
// A Process is safe for concurrent use.
package child
