// Package replica supervises this node's Raft cluster membership for as long as the program runs.
//
// A cluster.Cluster runs once, and ends when its log, its state or its disk fails. A [Replica] then reports that the
// ledger is read-only, with the reason and the start time. It closes the failed cluster, and retries with a backoff
// from 5 seconds to 5 minutes. A failing disk thus costs a node only its vote and its ability to propose commands. The
// state stays readable, and capture, detection and enforcement are unaffected. A state that is unreadable, or that
// differs from the majority of the site's nodes, is replaced before the next attempt.
//
// The package opens, closes and reopens the cluster and the state machine, and describes failures for operators. It
// does not know the content of proposals, nor where alerts are buffered in the meantime.
//
// Run opens and reopens the cluster, and blocks until its context ends. Close closes everything except the state. All
// methods are safe for concurrent use at any time. While there is no cluster, status methods behave as on a node that
// knows no leader, and requests fail with a *ledger.ReadOnly.
package replica
