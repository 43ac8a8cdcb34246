// Package evtx reads Windows event log files (*.evtx) as a stream, and converts each record to an event.
//
//	file    4096 bytes of header, then chunks of 64 KiB
//	chunk   "ElfChnk", 512 bytes of header, records
//	record  2A 2A 00 00, length, number, time, binary XML, length again
//
// Binary XML is tokenized XML. Names and templates are stored once in a chunk and referenced by offset. A template has
// substitutions, which the record's values fill. The reader walks it once and builds no tree.
//
// Files are untrusted. Every offset is checked against its chunk, and each record has a budget of tokens, depth and
// text, because templates can reference themselves. A record that violates these checks is counted and skipped.
package evtx
