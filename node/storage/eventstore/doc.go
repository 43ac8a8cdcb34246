// Package eventstore delivers events from the node's journal to the storage engine, and accounts for every event.
//
// The engine acknowledges a write long before it is on disk. The journal therefore releases a batch only after the
// engine has held it long enough without exiting. After the engine exits or the node restarts, the pump asks the engine
// which events it has and sends the rest, so no event is lost or duplicated. The journal's DESIGN.md describes the
// stage before this one, and package engine the stage after it.
//
// The package does not start the engine and does not inspect events.
//
// # Concurrency
//
// A Pump runs one goroutine per class of events, because each class has its own engine. Its counters may be read at any
// time.
package eventstore
