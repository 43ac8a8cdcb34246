// Package backlog applies backpressure to writers while closed runs (completed groups of journal batches) enter a
// site's Raft state faster than they are moved to archive segments.
//
// It only delays proposals, and never refuses one. A record class is delayed only by its own runs, and only while they
// are still being archived. A site whose voters cannot store segments continues at full speed, and its state grows.
package backlog
