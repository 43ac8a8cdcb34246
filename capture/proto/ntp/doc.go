// Package ntp parses the Network Time Protocol: time messages of versions 1 to 4 (RFC 1059, 1119, 1305, 5905), control
// messages (mode 6, RFC 9327) and the reference implementation's private messages (mode 7, which monlist amplification
// uses). Each message is a transaction of its own, in its own direction.
//
// Limits: 1 KiB of a control message's text is kept. Extension fields are skipped, but the key identifier of an
// authenticator is read. A malformed datagram in a recognised flow raises malformed_data.
//
// A flow is recognised by port 123 and a plausible first word. On other ports, a time message of exactly 48 bytes is
// recognised if its stratum, poll and precision have values that real clocks send.
//
// A parser is used only by the worker that owns its flow.
package ntp
