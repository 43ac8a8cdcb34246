// Package engine runs detectors over traffic, and allows the set of detectors to be replaced while packets flow.
//
// A Ruleset is an immutable list of detectors, built and checked off the packet path. Swap activates a new one, and
// each Worker adopts it between two packets. Detectors keep their state about flows and hosts in the flow
// (flow.Flow.Ext) and in their shared state, so it survives a swap if the new detector was built with the same shared
// state and names.
//
// A Worker calls the traffic detectors, and an Evaluator calls the event detectors (Sigma rules). Both kinds belong to
// the same Ruleset and are swapped together.
//
// The engine depends on no specific detector: the builder of a Ruleset supplies them. It does no I/O and starts no
// goroutine.
//
// Concurrency: Engine's methods are safe for concurrent use. A Worker belongs to the one goroutine that owns its flows,
// and implements capture's pipeline.Inspector.
package engine
