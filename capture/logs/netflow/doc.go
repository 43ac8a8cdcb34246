// Package netflow receives flow records from switches, routers and firewalls: NetFlow v5 and v9, IPFIX and sFlow,
// distinguished by their first bytes. The records become flow events like the sensor's, without the fields that need
// the packets themselves.
//
// NetFlow v9 and IPFIX exporters send templates periodically. Records that arrive before their template cannot be
// decoded, and are counted. sFlow sends packet samples, which are scaled by the sampling rate that the device reports.
package netflow
