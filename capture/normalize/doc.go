// Package normalize converts log lines to events. The conversion is defined by mapping packs: YAML files that compile
// to steps, which split a line into named slots, and field mappings, which write event fields from those slots. The
// pack language is described in docs/en/normalize.md; the built-in packs are in the packs directory.
//
//	Source --Compile--> Set (immutable) --Packs--> Reader (one per goroutine) --Line--> event.Event
//
// A Reader switches to a new Set between lines. It chooses the pack by the sender's setting, then by the program in the
// header, then by the earliest marker (identifying substring) in the line, and only then by guessing. A pack that does
// not match has no effect on the event, so the next one can be tried.
//
// The package does not parse headers (package logs does), convert character sets, or decide what is stored. A line that
// no pack matches still becomes an event, with the fields of its header.
//
// Concurrency: Set and Packs may be shared, a Reader may not. The input line is neither modified nor retained after
// Line returns.
package normalize
