// Package zone classifies flows by network zone: it finds the zones of the two addresses, and whether the flow crosses
// a boundary (north-south) or stays inside (east-west).
//
// A zone has a name, a kind and members: networks, VLANs, and network identifiers (VNI) of VXLAN or GENEVE tunnels. The
// kinds are:
//
//   - boundary: where the site meets other networks, such as the address ranges of its public services or the link to
//     the provincial network.
//   - management: the network from which the site is administered. Its traffic is classified separately.
//   - in-vpc: one virtual private cloud, or one segment of a site without clouds.
//   - inter-vpc: a transit network between such clouds or segments.
//
// # Membership
//
// An address is in the zone whose network contains it with the longest prefix. A zone with both networks and tags
// (VLANs or VNIs) matches its networks only in packets with one of its tags, because two clouds may use the same
// addresses. Such a zone takes precedence over zones without tags. A zone with only tags matches any address in a
// packet with one of its tags, unless a network matches that address. A packet's tags are its innermost VLAN and the
// VNI of its tunnel; a VNI takes precedence over a VLAN. An address that matches no zone is outside.
//
// # Class of a flow
//
// A flow with both ends outside has no class. Any other flow has the first of these classes that applies:
//
//  1. management, if either end is in a management zone.
//  2. boundary, if either end is in a boundary zone or is outside.
//  3. inter-vpc, if either end is in a transit network, or the ends are in different zones.
//  4. in-vpc.
//
// The first two classes are north-south, and the others are east-west (T/DSAG 003-2025, clause 6.4.1).
//
// The package does not define which traffic is allowed between zones, and keeps no per-flow state.
//
// # Limits
//
// The limits are 1024 zones, 65536 members, and 64 bytes for a name. A look-up takes at most 32 (IPv4) or 128 (IPv6)
// steps.
//
// Concurrency: a Table may be extended while any number of goroutines read it. A Sink belongs to one goroutine.
package zone
