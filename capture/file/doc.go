// Package file represents a file seen in network traffic: a download, an upload or an attachment. A parser creates one
// File per file, writes the decoded bytes as they arrive, and closes it. Rules, events and the store read it.
//
// A File keeps its first bytes up to a limit, counts the rest, and computes only the configured digests. A gap in the
// traffic makes it Truncated and suppresses its digests, because they would match no real file. A file whose end was
// not seen is Truncated too, but has the digests of the bytes received, as in Suricata's records.
//
// # Type
//
// Type identifies the format from the first 64 KiB with a built-in table, without libmagic. It gives a MIME type and a
// description worded like that of file(1), for the formats that rules name (programs, documents, archives, images,
// media, scripts, keys). Details that file(1) reads from deep inside a file (page counts, authors, image comments) are
// omitted.
//
// # Store
//
// A Store keeps complete files on disk under their SHA-256. It is limited in bytes and in count, and removes the oldest
// files first. Packet processing never waits for the disk: a file's bytes are buffered in memory (limited per file and
// in total), queued when the file is complete, and written by the goroutine of Run. Files that exceed a limit are
// dropped and counted.
//
// # Limits
//
// 100 KiB of each file is kept for inspection, and a name has at most 4096 bytes. The store allows 16 MiB per file, 128
// MiB in memory, and 2 GiB and 100 000 files on disk.
//
// Concurrency: a File belongs to the worker of its flow. A Config is shared and read-only. A Store is safe for
// concurrent use by all workers.
package file
