// Package sigma implements the command `fengsui sigma`, which runs Sigma rules over log files without a node.
//
// The format of a log is detected from its content: JSON objects (one per line, spread over several lines, or in an
// array), Windows events in any of the forms that exporters write, native Windows EVTX files, or lines of text, which
// the mapping packs parse. Each may also be gzipped. Unreadable records are counted and reported, and the rest are
// evaluated.
//
// Memory use does not grow with the size of the logs, except for correlations: events that count towards one are
// buffered and replayed in time order, 64 MiB at a time.
package sigma
