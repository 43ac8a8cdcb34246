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
// zstd decoder 8 MiB.
//
// Output stops at the limit given to New. It also stops at a decompression bomb, which is detected in two ways:
//
//   - The output exceeds both BombBytes and RatioMax times the input.
//   - The output exceeds 16 times the input, and the worker has used up its credit. The credit allows all decoders of
//     one worker 64 MiB of such excess output, and further input earns it back (see Pool).
//
// Concurrency: a decoder belongs to the worker of its flow.
package coding
