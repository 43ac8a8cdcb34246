// Package syslog receives syslog over UDP, TCP and RELP, the latter two optionally inside TLS.
//
// Over TCP, newline-terminated and length-prefixed messages are detected automatically. RELP acknowledges messages once
// they are on disk, so nothing is lost if this node stops. Over plain TCP a sender notices problems only through
// backpressure, and over UDP not at all. Package logs parses the content of the messages.
package syslog
