// Package integration has only tests, which run whole nodes in one process. The files named sim_* use a simulated
// network and clock; the others use loopback.
package integration
