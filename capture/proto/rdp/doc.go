// Package rdp parses the start of a remote desktop session ([MS-RDPBCGR] 2.2.1): the connection request with its
// cookie, and the negotiated protocol. If the session then continues unencrypted, it also parses the client's core data
// (name, build, keyboard, desktop), its channels and the server's security settings. Each flow has one transaction.
//
// A session that continues under TLS or CredSSP is passed to the TLS parser. Its handshake becomes a TLS transaction of
// the same flow, whose protocol stays rdp.
//
// Limits: 64 KiB per PDU (the range of the length field), 255 bytes of cookie, 31 channels. A gap before the session is
// set up stops parsing. The protocol is recognised by an X.224 connection request or confirm in a TPKT. A parser is
// used only by the worker that owns its flow.
package rdp
