// Package driver talks to other makers' devices. A Profile says, as data, what a kind of device is told so that it blocks or isolates an address, how it is
// asked whether it does, and how that is taken back. A Session plays this over SSH, a switch's shell, HTTP or a script, and writes down both sides.
//
// Nothing from the network becomes part of a command but a parsed address, and words of a device's own answers that hold no character a shell cares for.
//
// When to act, and what follows from a failure, is package linkage.
//
// Concurrency: a Profile is read-only; a Device and its Sessions belong to one goroutine.
package driver
