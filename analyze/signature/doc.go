// Package signature matches traffic against Suricata rules.
//
// Compile turns rule text into a Set, which is immutable and shared. A Worker evaluates the packets, stream chunks and
// transactions of one goroutine against it and emits alerts. Rule parsing, addresses, regular expressions, byte
// matching, prefiltering, transforms and counting are in sub-packages; this package connects them to capture's packets,
// flows and transactions. DESIGN.md describes how matching works, and docs/conformance.md lists the supported keywords
// and the differences from Suricata.
//
// The package reads no file (Options.ReadFile does), drops no packet (a drop rule alerts), and keeps nothing on disk.
//
// A rule is loaded completely or not at all: any part that cannot be honoured rejects the rule, with file, line,
// column, keyword and reason.
//
// # Concurrency
//
// Set, Detector and Options are safe for concurrent use. A Worker belongs to the goroutine that owns its flows. Shared
// holds the per-host state (thresholds, xbits, hostbits), each part behind its own mutex, and is accessed only after a
// rule has matched. Names, which numbers the names of flowbits and similar variables, is used while compiling.
//
// # Performance
//
// 23 000 rules take 1.0 s to compile on one core, and about 110 MB. A packet that matches nothing costs one prefilter
// pass over its bytes (2–3 ns a byte with 10 000 patterns) and the header test of a few dozen rules without a pattern.
// It allocates nothing.
package signature
