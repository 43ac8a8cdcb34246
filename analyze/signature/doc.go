// Package signature judges traffic by Suricata rules.
//
// Compile turns rule text into a Set, which is immutable and shared; a Worker judges the packets, stream chunks and transactions of one goroutine by
// it and emits alerts. Reading rule text, addresses, regular expressions, byte matching, prefiltering, transforms and counting live in packages of
// their own below this one; here they are joined with capture's packets, flows and transactions. DESIGN.md tells how matching works, and
// docs/conformance.md what differs from Suricata and which keywords are supported.
//
// What it does not do: it reads no file (Options.ReadFile does), drops no packet (a drop rule alerts), and keeps nothing on disk.
//
// A rule is in the set whole or not at all: whatever cannot be honoured refuses the rule, with file, line, column, keyword and reason.
//
// # Concurrency
//
// Set, Detector and Options are safe for concurrent use. A Worker belongs to the goroutine that owns its flows. Shared holds what belongs to hosts
// (thresholds, xbits, hostbits) behind one mutex each; it is touched only after a rule has matched. Names is used while compiling.
//
// # Sketch
//
// 23 000 rules: 1.0 s to compile on one core, about 110 MB. A packet that matches nothing costs one prefilter pass over its bytes (2–3 ns a byte with
// 10 000 patterns) and the header test of a few dozen rules without pattern; it allocates nothing.
package signature
