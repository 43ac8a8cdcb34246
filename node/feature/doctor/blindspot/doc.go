// Package blindspot says why a node may miss attacks: it has no source, no rules or no traffic, it drops packets, its mirror port is faulty, or nobody would
// be told.
//
// Find is the one judgement behind the node's status, health, metrics, doctor and home page. OfCapture is the part of it that degrades the health check of
// capture, and that Alarm raises alerts for. None of them does I/O.
package blindspot
