package asset

import (
	"slices"
	"time"
)

// Anybody inside the network can send DHCP and UDP in another's name. These limit what that does to the records.
const (
	// UDPOnlyMax is how many of the MachinesMax machines may be known from datagrams alone, by default.
	UDPOnlyMax = 20_000
	// udpServicesMax leaves the rest of a machine's services to TCP.
	udpServicesMax = ServicesMax / 4
	// servingGracePeriod is how long after it has last served over TCP a machine keeps its addresses against DHCP.
	servingGracePeriod = 7 * 24 * time.Hour
)

// recentlyServed tells whether the machine has lately accepted a connection from a client or a scan.
func (m *Machine) recentlyServed(now time.Time) bool {
	return m != nil && !m.Offline && slices.ContainsFunc(m.Services, func(s OpenPort) bool {
		return s.Transport == "tcp" && (s.Reached || len(s.Clients) > 0 || !s.Exposed.IsZero()) && now.Sub(s.Last) < servingGracePeriod
	})
}

// contestedServer returns the server that a lease would replace, merge into another machine, or move away; nil when there is none. holder has the
// lease's address, and known its hardware address.
func contestedServer(s *Sighting, holder, known *Machine) *Machine {
	switch {
	case !s.UDPOnly || !s.Leased:
	case holder != known && holder.recentlyServed(s.At) && (known != nil || holder.contradicts(s.Mark)):
		return holder
	case known.recentlyServed(s.At) && (known != holder || known.Leased.IsValid() && known.Leased != s.Addr):
		return known
	case known == nil && holder.recentlyServed(s.At) && holder.Leased.IsValid() && holder.Leased != s.Addr:
		return holder
	}
	return nil
}

// canAddService tells whether the machine takes one more service.
func (u *update) canAddService(s OpenPort) bool {
	udp := 0
	for i := range u.Services {
		if u.Services[i].Transport == "udp" {
			udp++
		}
	}
	return len(u.Services) < ServicesMax && (!u.sighting.UDPOnly || s.Transport != "udp" || udp < udpServicesMax)
}
