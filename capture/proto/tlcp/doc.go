// Package tlcp detects TLCP, the transport layer cryptography protocol of GB/T 38636-2020 (record version 1.1, 0x0101).
// It parses the unencrypted part of the handshake with the parser of package tls, because the messages are those of TLS
// 1.1 and 1.2.
//
// TLCP differs in its SM2, SM3 and SM4 cipher suites (0xe011 and up), and in using a pair of certificates: the first
// for signing and the second for encryption (tls.Transaction.EncryptionCertificate). Extensions such as the server name
// are parsed if clients send them. Transactions are tls.Transaction with TLCP set; their protocol is "tlcp".
//
// Nothing is verified or decrypted, so the SM algorithms are not needed here.
//
// Limits are those of package tls.
package tlcp
