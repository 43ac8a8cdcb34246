// Package eve writes events as EVE JSON, one object per line, in the format that Suricata 8 writes and existing tools
// read. The event types are alert, flow, fileinfo, anomaly, stats, and one for each application protocol (http, dns in
// version 3 of the format, tls, smtp, ftp, ssh, smb, krb5, …).
//
// A Logger is the last of a worker's inspectors. An alert that a detector raised on a packet is passed to Logger.Alert.
// It is written when the Logger sees that packet, with the current state of its transaction and flow. Transactions are
// written when both directions are complete, and flows when they end. The Logger does no detection and keeps no state
// after a flow ends, except the cached text described below.
//
// http, dns, tls, flow, anomaly, fileinfo and alert records are appended directly from the worker's state and allocate
// nothing but the output buffer. The other protocols go through their transaction's Event: the field
// "fengsui.<protocol>.a.b" becomes {"<protocol>":{"a":{"b":…}}}. The tables in names.go map the names that differ from
// Suricata's.
//
// # Format differences from Suricata 8
//
//   - flow_id is a number below 2^52, derived from the flow's start time and its number in the run. It is the same in all
//     records of a flow and when the same capture is read again, but it is not Suricata's number.
//   - The timestamp of a flow is that of its last packet; Suricata uses the time at which the flow was released. The packet
//     (pcap_cnt, timestamp) of a TLS record is the one that completed the visible handshake.
//   - tls: a rejected handshake has a record, which includes the TLS alert; Suricata writes none.
//   - http: length excludes the framing of a chunked body. A response without a request has no url, where Suricata writes
//     "/libhtp::request_uri_not_seen".
//   - flow: response_icmp_type and response_icmp_code are not written.
//   - metadata (flowbits), tunnel, ts_progress/tc_progress, exception_policy and ts_max_regions/tc_max_regions are not
//     written.
//   - Protocols that Suricata does not know (tlcp, redis, mongodb, mssql, tns, irc, …) have their own event types.
//   - Only applayer anomalies are written, unless the type "decode" is selected. It adds decode and stream anomalies, which
//     carry the packet's addresses.
//   - Invalid UTF-8 is written as \xNN, as in Suricata.
//
// # Limits
//
// A line holds no more of a transaction than the parser keeps. The payload and packet of an alert are truncated to 4
// KiB and 16 KiB. The cache of formatted flow addresses has 1024 slots. Lines are collected in a 64 KiB buffer before
// they are written.
//
// Concurrency: a Logger belongs to one worker. Several Loggers may share one Output.
package eve
