// Package logreader turns log files into events, without a node.
//
// The format of a log is detected from its content: JSON objects (one per line, spread over several lines, or in an
// array), Windows events in any of the forms that exporters write, native Windows EVTX files, or lines of text, which
// the mapping packs parse. Each may also be gzipped. Unreadable records are counted and reported, and the rest are
// evaluated.
package logreader
