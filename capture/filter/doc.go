// Package filter compiles tcpdump's filter expressions (pcap-filter(7)) to classic BPF programs, in pure Go. The kernel
// runs them for live capture, and Program.Match runs them over frames from capture files.
//
// The package contains the parser, the code generator and a BPF interpreter. It reads only the packet offsets that an
// expression names. It does no DNS lookups, because a filter's meaning must not change over time, and it resolves
// service names with a short built-in table.
//
// Supported syntax:
//   - host, net, port, portrange and proto, with src, dst, "src or dst" and "src and dst"
//   - ether host, ether proto
//   - ip, ip6, arp, rarp, tcp, udp, sctp, icmp, icmp6, igmp, pim, vrrp, ah, esp and others
//   - broadcast, multicast, less, greater
//   - vlan, mpls, pppoed, pppoes (each shifts the offsets of later tests, as in tcpdump)
//   - arithmetic over proto[offset:size] and len, with + - * / % & | ^ << >>
//   - the named constants (tcpflags, tcp-syn, icmptype, …)
//   - and, or, not, parentheses, and carried-over qualifiers ("port 80 or 443")
//
// As in tcpdump, "and" and "or" have equal precedence and associate to the left.
//
// These are rejected with a specific error, because they need information that is not in the packet or concern traffic
// that is not captured here: gateway, protochain, "ip broadcast", IEEE 802.11, ATM, LLC, PF, geneve and vxlan. The
// decoder unwraps tunnels, so a port filter is enough to capture them.
//
// Where tcpdump and its manual differ, this package follows the manual. proto[...] is read only if the packet has that
// protocol, also on the right side of an operator. % has the precedence of *, and ^ is between | and &. A service name
// matches its port on every transport.
//
// # VLAN tags of live interfaces
//
// The kernel strips the outermost tag from a frame before a filter sees it, and keeps it as packet metadata. With
// Target.Metadata, the first vlan of an expression tests that metadata, and "tcp port 80" alone also matches tagged
// frames. In a file the tag is part of the frame, so only "vlan and tcp port 80" matches. tcpdump behaves the same way.
//
// # Limits
//
// An expression has at most 16 KiB of text and a nesting depth of 64. A program has at most 4096 instructions (the
// kernel's limit).
//
// Concurrency: an Expr and a Program are immutable and may be shared.
package filter
