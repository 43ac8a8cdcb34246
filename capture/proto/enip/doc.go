// Package enip parses EtherNet/IP encapsulation over TCP and UDP and the CIP messages in it (ODVA, The CIP Networks
// Library, volumes 1 and 2): sessions, identity and service lists, and explicit messages with their paths. Unconnected
// send and multiple service packets are unwrapped.
//
// A transaction is a message and the other side's next message with the same command; either side may begin. Requests
// and responses are distinguished by content: CIP responses have the top bit of the service set.
//
// Limits: 64 CIP messages per transaction, 4 levels of wrapping, 64 attributes per message, 64 transactions waiting;
// service data is not kept. Implicit (I/O) messages on port 2222 are not parsed. After a gap, the parser waits for a
// header.
//
// Recognition: an exactly valid register session request on any port, or any plausible header on port 44818.
// Concurrency: a parser belongs to the worker of its flow.
package enip
