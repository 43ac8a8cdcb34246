// Package tlcp implements the transport layer cryptography protocol of GB/T 38636-2020, which browsers with Chinese
// national algorithms use instead of TLS. It provides a server, a client and their SM2 certificates.
//
// A server has two certificates: one for signing, and one to whose key the client encrypts the premaster secret.
//
//	ClientHello                      →
//	                                 ←  ServerHello, Certificate, ServerKeyExchange, CertificateRequest*, ServerHelloDone
//	Certificate*, ClientKeyExchange,
//	CertificateVerify*,
//	ChangeCipherSpec, Finished       →
//	                                 ←  ChangeCipherSpec, Finished                       * when the server asks
//
// The cipher suites are ECC_SM4_GCM_SM3, which is preferred, and ECC_SM4_CBC_SM3. They have no forward secrecy: a
// leaked encryption key decrypts all traffic recorded under it, so a server should rotate that key often. Deliberately
// not supported are ECDHE (it requires two certificates from every client), the RSA and SM9 suites, compression,
// renegotiation, and resumption (a full handshake costs a server one signature and one decryption).
//
// A server checks that a client holds the key of the certificate that it presents. The caller must decide whose
// certificate it is and whether it is still valid.
//
// Concurrency: like any net.Conn, a Conn may be read, written and closed from several goroutines.
package tlcp
