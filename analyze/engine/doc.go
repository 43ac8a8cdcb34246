// Package engine runs detectors over traffic, and allows the set of detectors to be replaced while packets flow.
//
// A Ruleset is an immutable list of detectors, built and checked off the packet path. Swap activates a new Ruleset, and
// each Worker adopts it between two packets.
//
// A detector keeps its state about flows and hosts outside itself: in the flow (flow.Flow.Ext), and in a shared state
// that it is given when it is built. That state survives a swap if the new detector was built with the same shared
// state, and with the same numbering of the names that rules define, such as flowbits (signature.Names).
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
