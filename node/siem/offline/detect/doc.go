// Package detect implements the command `fengsui detect`, which runs rules over capture files and prints alerts,
// without a node.
//
// It reads rule files, folders and archives, capture files, a threshold file and reputation lists. It compiles the
// rules, runs every capture through capture/pipeline with the signature detector, and writes one line per alert to
// stdout and a summary to stderr. The file I/O for detection is here, because analyze/** does none.
//
// The captures of one run share flow numbers and host state, as one long capture would. The exit code is 0 on success,
// 1 if something could not be read or run, and 2 for wrong usage. A refused rule is not a failure: it is listed, and
// the run continues with the other rules.
//
// Run blocks until all its goroutines have ended.
package detect
