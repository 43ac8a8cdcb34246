// Package sigma implements the command `fengsui sigma`, which runs Sigma rules over log files without a node.
//
// Memory use does not grow with the size of the logs, except for correlations: events that count towards one are
// buffered and replayed in time order, 64 MiB at a time.
package sigma
