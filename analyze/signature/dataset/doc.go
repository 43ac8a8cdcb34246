// Package dataset holds the sets of values that rules query and extend at run time (the keywords dataset and datarep):
// strings, digests and addresses, each with an optional reputation.
//
// A Set is bounded by its memory limit. Values that do not fit are dropped and counted. It reads Suricata's file
// formats (one value per line, base64 for strings; CSV with a score; JSON documents and JSON lines) and writes the
// first of them. It opens no file itself.
//
// Concurrency: all methods of Set are safe for concurrent use.
package dataset
