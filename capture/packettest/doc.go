// Package packettest builds packets, conversations and capture files for tests: Ethernet, VLAN, IPv4, IPv6, TCP, UDP
// and ICMP, with correct checksums. It is a simple, slow, independent implementation of the formats that package packet
// decodes, so that the two check each other. Only tests use it.
package packettest
