// Package ike parses IKE versions 1 (RFC 2408, 2409) and 2 (RFC 7296), on its own port and after the non-ESP marker on
// port 4500 (RFC 3948). Each message is a separate transaction in one direction.
//
// From unencrypted messages it parses proposals with their transforms, and the key exchange, nonce, identity, vendor
// and notify payloads. From encrypted messages it parses the header. Version 2 proposals are evaluated against RFC 8247
// (events weak_crypto_enc, _prf, _auth, _dh, _nodh, _noauth, no_encryption).
//
// Limits: 64 payloads, 32 proposals, 512 transforms and 32 vendor IDs for a message, 1 KiB of a nonce or identity, and
// 2 KiB of a key exchange. ESP on port 4500 and keep-alives are skipped. RFC 7383 fragments are not reassembled.
//
// A flow is recognised, on any port, by a header with a known version and exchange type whose length equals the
// datagram's. A parser belongs to the worker of its flow.
package ike
