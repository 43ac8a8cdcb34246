// Package driver controls third-party devices. A [Profile] describes, as data, the commands that make a kind of device
// block or isolate an address, check that state, and undo it. A [Session] runs these commands over SSH, a switch's
// shell, HTTP or a script, and records both requests and responses.
//
// The only network input that becomes part of a command is a parsed address, and words from the device's own responses
// that contain no shell metacharacters.
//
// Package response decides when to act and how to handle failures.
//
// # Concurrency
//
// A Profile is read-only. A Device and its Sessions must be used by one goroutine.
package driver
