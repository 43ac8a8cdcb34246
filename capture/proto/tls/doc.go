// Package tls parses the cleartext part of TLS handshakes, SSL 3.0 to TLS 1.3, and SSL 2.0 hellos: the client's offer
// (server name, ALPN, JA3, JA4), the server's choice (JA3S), and the certificates that TLS 1.2 and older send in clear.
// Once both sides encrypt, the rest of the flow is neither parsed nor searched.
//
// Handshake messages are reassembled across records. Certificates are parsed by a small, lenient DER reader, because
// detection must see certificates that crypto/x509 rejects (negative serial numbers, odd strings, broken extensions).
// The package makes no trust decisions.
//
// A gap inside the handshake loses the message that it is in; parsing resumes where a record header follows the gap.
//
// # Limits
//
// A record is at most 18 432 bytes (RFC 8446 5.2, 5.4 with slack), a handshake message 128 KiB, a chain 16
// certificates, a hello 256 extensions and 1024 cipher suites, a certificate 4096 alternative names, of which events
// list 100.
//
// Sources: RFC 8446, 5246, 6101; JA3: https://github.com/salesforce/ja3; JA4: https://github.com/FoxIO-LLC/ja4.
package tls
