// Package tunnel looks for signs that a flow is a tunnel or a remote shell, whichever program made it.
//
// An [Observer] sees the packets and finished transactions of each flow, and reports a [Finding] as soon as it has one,
// because such flows may last for days. A finding is not an alert: detection scenarios (rules over events) decide which
// findings deserve one.
//
// # Cost
//
// Each flow has a [State] of at most 128 bytes, plus the server's name. A flow of pings takes at most 512 bytes more.
// There are no other tables. Payload is read only in the first packets after a pause in the flow, and only near the
// start of each packet.
//
// Concurrency: an Observer and its States belong to one goroutine.
package tunnel
