package asset

import (
	"slices"
	"time"
)

// Any host inside the network can spoof DHCP and UDP. These limits bound the effect of that on the records.
const (
	// UDPOnlyMax is how many of the MachinesMax machines may be known from datagrams alone, by default.
	UDPOnlyMax = 20_000
	// udpServicesMax leaves the rest of a machine's services to TCP.
	udpServicesMax = ServicesMax / 4
	// servingGracePeriod is how long after it last served over TCP a machine keeps its addresses despite conflicting
	// DHCP leases.
	servingGracePeriod = 7 * 24 * time.Hour
)

// recentlyServed reports whether the machine has recently accepted a TCP connection from a client or a scan.
func (m *Machine) recentlyServed(now time.Time) bool {
	return m != nil && !m.Offline && slices.ContainsFunc(m.Services, func(s OpenPort) bool {
		return s.Transport == "tcp" && (s.Reached || len(s.Clients) > 0 || !s.Exposed.IsZero()) &&
			now.Sub(s.Last) < servingGracePeriod
	})
}

// contestedServer returns the server that a lease would replace, merge into another machine, or move, or nil if there
// is none. holder is the machine with the lease's address, and known the one with its hardware address.
func contestedServer(s *Sighting, atAddr, withMAC *Machine) *Machine {
	switch {
	case !s.UDPOnly || !s.Leased:
	case atAddr != withMAC && atAddr.recentlyServed(s.At) && (withMAC != nil || atAddr.contradicts(s.Mark)):
		return atAddr
	case withMAC.recentlyServed(s.At) && (withMAC != atAddr || withMAC.Leased.IsValid() && withMAC.Leased != s.Addr):
		return withMAC
	case withMAC == nil && atAddr.recentlyServed(s.At) && atAddr.Leased.IsValid() && atAddr.Leased != s.Addr:
		return atAddr
	}
	return nil
}

// canAddService reports whether s fits within the machine's limits on services.
func (u *update) canAddService(s OpenPort) bool {
	udp := 0
	for i := range u.Services {
		if u.Services[i].Transport == "udp" {
			udp++
		}
	}
	return len(u.Services) < ServicesMax && (!u.sighting.UDPOnly || s.Transport != "udp" || udp < udpServicesMax)
}
