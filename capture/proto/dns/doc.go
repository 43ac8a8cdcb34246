// Package dns parses DNS messages (RFC 1035 and its additions) over UDP and TCP, and multicast DNS (RFC 6762). Each
// message is a separate transaction in its own direction, as rules and Suricata 8 expect.
//
// Names are bytes: labels joined by dots, no trailing dot, unescaped. Compression is followed over at most 128 jumps; a
// name that is longer than 1024 bytes or loops is kept as far as it was read, and raises an anomaly. If the questions
// of a message are readable but its records are broken, the readable part is kept.
//
// Recognition: on port 53, a plausible header and questions are enough. On other ports, the whole message must parse to
// the last byte and have an ordinary form.
package dns
