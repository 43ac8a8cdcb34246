// Package snmp parses SNMP versions 1, 2c and 3 over UDP (RFC 1157, 3416, 3412, 3414). Each message is a one-sided
// transaction.
//
// Limits: 64 variable bindings, 256 bytes of each value, and 256 bytes of communities and names. The contents of
// encrypted version 3 messages are not visible.
//
// Anomalies: an unparsable datagram in a recognised flow raises malformed_data, a change of version within the flow
// raises version_mismatch, and a security model other than USM raises unknown_security_model.
//
// Detection requires a BER sequence that spans the datagram, a version, and the fields that follow it. The port does
// not matter.
//
// Concurrency: a parser belongs to the worker of its flow.
package snmp
