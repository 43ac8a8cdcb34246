// Package mqtt parses MQTT 3.1, 3.1.1 and 5.0 over TCP (the IBM specification of 2010, OASIS mqtt-v3.1.1-os,
// mqtt-v5.0-os), with all packet types and all properties.
//
// A transaction groups related packets: CONNECT with CONNACK, SUBSCRIBE with SUBACK, UNSUBSCRIBE with UNSUBACK, and a
// PUBLISH with the acknowledgements that its quality of service requires. Every other packet is a transaction of its
// own. A transaction has the direction of its first packet and is complete with its last packet.
//
// Limits: the first 128 KiB of a packet are parsed and the rest is skipped. A transaction keeps 64 packets, 256 topics
// and 64 properties. A flow keeps 512 unfinished transactions and 1 MiB of their payloads in total; beyond that, it
// keeps 1 KiB of each payload. A malformed packet becomes a transaction with the anomaly malformed_traffic. After a
// gap, the parser waits for a segment that begins with complete packets.
//
// Published payloads are not parsed, and MQTT-SN is not supported. A parser is used only by the worker that owns its
// flow.
package mqtt
