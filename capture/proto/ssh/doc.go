// Package ssh parses the unencrypted part of SSH: both sides' identification (RFC 4253 4.2) and key exchange offer
// (7.1), up to NEWKEYS. Everything after that is encrypted, and the parser stops. One flow is one transaction.
//
// From the offers it computes HASSH and HASSHServer: the MD5 of "kex;encryption;mac;compression" with the algorithms of
// the sender's own direction, as https://github.com/salesforce/hassh defines them.
//
// Limits: an identification line of 255 bytes (a longer one is truncated and raises an anomaly), 64 lines or 4 KiB
// before it, and a binary packet of 256 KiB by its length field. Key exchange packets up to 64 KiB are parsed, and
// larger ones are skipped. For SSH 1.5, only the identification is parsed.
//
// A gap inside a skipped packet is harmless. Any other gap ends parsing of that side, because the stream has no marker
// for the start of the next packet.
//
// The parser does not examine user authentication, which is encrypted, and does not infer logins from packet sizes.
package ssh
