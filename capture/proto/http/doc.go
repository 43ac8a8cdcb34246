// Package http parses HTTP/1.x (and 0.9) from both directions of a stream. It handles pipelined requests matched with
// their responses in order, 100 Continue, HEAD, chunked, length-delimited and close-delimited bodies, gzip, deflate,
// brotli and zstd, multipart forms with files, and protocol switches by CONNECT or Upgrade (WebSocket, h2c).
//
// It exposes each message as the rule language expects it, both raw and normalised (see Message, Request), following
// libhtp, Suricata's HTTP parser. It is as tolerant as libhtp, because real servers are: malformed lines are parsed as
// far as possible and recorded as anomalies, under the names used by app-layer-event.
//
// # Choices
//
//   - With both Content-Length and chunked encoding, chunked wins (RFC 9112 6.3).
//   - Repeated headers are joined with ", ", except Content-Length, where the first wins.
//   - The path is percent-decoded once and cleaned. The query is percent-decoded once, and "+" is kept. UTF-8 is unchanged,
//     except that overlong forms of ASCII become ASCII. An invalid escape is unchanged.
//   - Encoded bodies are decoded as they arrive (package coding). A decompression bomb is abandoned at its limit and recorded.
//     lzma and compress bodies are not decoded and are exposed as sent. An unknown coding is skipped and recorded.
//   - Bytes that directly follow a message and start no new one belong to its body (trailing.go), because declared lengths
//     can be wrong or missing.
//   - After a rejected Expect: 100-continue, the client's next bytes decide whether it sends the body.
//   - Trailers are exposed among the headers.
//   - Files are response bodies, bodies of POST and PUT, and the form parts that have a file name (the form itself is then
//     not a file). A file is named by Content-Disposition, or else by the path. A byte range is a separate file with its
//     offset in file.File.Start; ranges from several responses are not joined.
//   - Client bytes after CONNECT or Upgrade are held until the response arrives.
//   - A gap inside a body is counted. A gap elsewhere ends the message, and parsing resumes at the next start line.
//
// # Limits
//
// The limits are 100 KiB of a decoded body for inspection, 64 MiB of output from an encoded body, 64 KiB each for a
// start line and a header block, 1024 header fields and 2 content codings. A form may have 1024 files, and a part's
// header 8 KiB.
package http
