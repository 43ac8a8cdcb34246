// Package websocket parses WebSocket (RFC 6455) after an HTTP/1 upgrade, including masks, fragments, interleaved
// control frames and permessage-deflate (RFC 7692) with and without context takeover.
//
// Each frame is a transaction in one direction. The last frame of a fragmented message carries the payload of the whole
// message, and a compressed message is decompressed. A gap ends parsing, because the next frame cannot be found.
//
// # Limits
//
// 64 KiB of a frame's payload are read (the rest is skipped and raises an anomaly), 64 KiB of a message are
// reassembled, and 64 KiB of a decompressed message are kept.
package websocket
