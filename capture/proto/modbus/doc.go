// Package modbus parses Modbus over TCP (Modbus Application Protocol 1.1b3, Messaging on TCP/IP 1.0b). A transaction is
// a request with its response, matched by transaction number and unit.
//
// Requests are parsed as far as access control needs: the function, the data type that is read or written (coils,
// discrete inputs, input and holding registers), addresses, quantities and written values. Responses are validated, and
// their exception code is kept.
//
// Limits: the protocol limits a message to 260 bytes, and at most 512 requests are pending. After a gap, parsing
// resumes at the next plausible header. Recognition requires a header that is consistent with its message, and a known
// function. Concurrency: a parser belongs to the worker of its flow.
package modbus
