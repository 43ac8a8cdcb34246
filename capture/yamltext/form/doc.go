// Package form decodes a YAML tree against a strict schema: known keys, short values, short lists and no anchors. A
// Reader keeps the first error with its position, so that callers need not check after each value.
//
// Concurrency: a Reader belongs to one goroutine.
package form
