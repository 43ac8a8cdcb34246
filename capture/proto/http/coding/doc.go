// Package coding incrementally decodes the content codings of HTTP bodies and WebSocket messages: gzip, deflate (zlib
// or raw), brotli and zstd. A body is decoded as it arrives, so its beginning can be inspected before its end is
// received, and its digest covers all of it regardless of size.
//
// DEFLATE has its own decoder here, Inflater, because the standard library's cannot pause in the middle of its input
// and resume later. Trailing checksums are not verified, as receivers of such files ignore them too. lzma is not
// decoded (nor is it by browsers); such a body is exposed as sent.
//
// # Limits
//
// A DEFLATE decoder takes 100 KiB, a brotli decoder up to the window that the stream requests (16 MiB at most), and a
// zstd decoder 8 MiB. Output stops at the limit given to New, and at a decompression bomb: more than BombBytes and
// RatioMax times the input, or more than 16 times the input once the worker has produced 64 MiB of such output (see
// Pool).
//
// Concurrency: a decoder belongs to the worker of its flow.
package coding
