// Package dhcp parses DHCP for IPv4 (RFC 2131, options of RFC 2132, long options of RFC 3396, overloading of RFC 2132
// 9.3). Each message is a separate transaction, in its own direction.
//
// Limits: 128 distinct options per message; the parts of one option are joined up to 4 KiB. If the options are damaged,
// the preceding ones are kept and an anomaly is raised: malformed_options (an impossible length) or truncated_options
// (no end option).
//
// Recognition: the magic cookie after a plausible fixed part, on any port. BOOTP without the cookie is not parsed.
// DHCPv6 (RFC 8415) is recognised on ports 546 and 547, also inside up to 8 relay messages. It yields the client,
// its name and its first address. Concurrency: a parser belongs to the worker of its flow.
package dhcp
