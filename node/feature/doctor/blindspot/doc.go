// Package blindspot finds reasons why a node may miss attacks: it has no source, no rules or no traffic, it drops
// packets, its mirror port is faulty, or its alerts would notify no one.
//
// Find lists these blind spots. The node's status, health checks and metrics, the doctor command and the console's home
// page all use its result. OfCapture returns only the blind spots in which a capture source misses packets. Those
// degrade the health check of packet capture, and Alarm raises alerts for them. None of the three does I/O.
package blindspot
