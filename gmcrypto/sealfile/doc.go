// Package sealfile encrypts and authenticates files chunk by chunk, so that a capture can be written as it arrives and
// read before it is complete. After a power failure at most the last chunk is missing, and the reader reports the
// truncation.
//
//	file  = "FSSF" ‖ u8 1 ‖ file ID (16 random bytes) ‖ chunk …
//	chunk = u32 length, its highest bit set in the last chunk ‖ seal(at most 128 KiB)
//	        associated data: "fengsui sealed file v1" ‖ file ID ‖ u64 number ‖ u8 last ‖ context
//
// Chunks cannot be modified, dropped, reordered or moved to another file undetected, and a truncated file is
// distinguishable from a complete one. The context identifies the file's purpose; decryption fails with any other
// context.
//
// The package handles neither keys (a Sealer does) nor directories. A Writer or Reader is not safe for concurrent use.
package sealfile
