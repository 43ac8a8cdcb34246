// Package blindspot finds reasons why a node may miss attacks: it has no source, no rules or no traffic, it drops
// packets, its mirror port is faulty, or its alerts would notify no one.
//
// Find is the single evaluation behind the node's status, health, metrics, doctor and home page. OfCapture returns the
// subset that degrades the health check of capture, and for which Alarm raises alerts. None of them does I/O.
package blindspot
