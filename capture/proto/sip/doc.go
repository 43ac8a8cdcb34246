// Package sip parses SIP (RFC 3261) over UDP and TCP, including session descriptions (SDP, RFC 8866) in message bodies.
// As in Suricata, each request or response is a separate one-direction transaction. The Call-ID in the event links
// related messages.
//
// Compact header names are expanded. Over TCP, a message ends after Content-Length bytes of body, or after the header
// if that field is missing. Over UDP, it ends with the datagram, regardless of Content-Length. SDP is parsed both as
// the body and as a part of a multipart body (RFC 5621).
//
// Limits: a header of 64 KiB with 200 fields of 8 KiB each, 16 KiB retained of a body, 32 media descriptions, 512 SDP
// lines. After a gap, parsing resumes at the next line that can be a start line.
package sip
