// Package rfb parses the start of remote framebuffer (VNC) sessions (RFC 6143): the versions, the security type and its
// result, and the desktop's name and size. Each flow has one transaction.
//
// Everything after ServerInit (screen updates, key strokes) is skipped. Security types other than None and VNC
// authentication have their own message formats, so the parser reports the type and stops.
//
// Limits: 32 security types, 255 bytes of reason, 255 bytes of name. A gap stops parsing. The protocol is recognised by
// the server's version line. A parser is used only by the worker that owns its flow.
package rfb
