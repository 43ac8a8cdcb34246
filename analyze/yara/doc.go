// Package yara matches files seen on the wire against YARA rules.
//
// It is an engine.Detector, like signatures and indicators. A file is scanned once, when its side of the transaction is
// complete. Only the bytes that capture retained (file.Config.Keep) are scanned, and an alert on a truncated file notes
// that in its metadata. A rule's meta may set severity (1 to 4, default 2) and description, which becomes the alert's
// message.
//
// There is no pure-Go YARA engine, so matching uses libyara, compiled in with `-tags yara` (cgo, libyara 4.2). Without
// the tag, Compile returns ErrNotBuilt and the binary contains no cgo.
//
// The package reads no files (callers pass the rule text) and follows no includes. A scan that exceeds ScanTimeout is
// counted as a failure and raises no alert.
//
// Concurrency: a Set is immutable and shared; an inspector belongs to one goroutine.
package yara
