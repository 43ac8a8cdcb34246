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
	// serving is how long after it has last served over TCP a machine keeps its addresses against DHCP.
	serving = 7 * 24 * time.Hour
)

// serves tells whether the machine has lately accepted a connection from a client or a scan.
func (m *Machine) serves(now time.Time) bool {
	return m != nil && !m.Offline && slices.ContainsFunc(m.Services, func(s OpenPort) bool {
		return s.Transport == "tcp" && (s.Reached || len(s.Clients) > 0 || !s.Exposed.IsZero()) && now.Sub(s.Last) < serving
	})
}

// contested returns the server that a lease would replace, merge into another machine, or move away; nil when there is none. holder has the
// lease's address, and known its hardware address.
func contested(s *Sighting, holder, known *Machine) *Machine {
	switch {
	case !s.UDPOnly || !s.Leased:
	case holder != known && holder.serves(s.At) && (known != nil || holder.contradicts(s.Mark)):
		return holder
	case known.serves(s.At) && (known != holder || known.Leased.IsValid() && known.Leased != s.Addr):
		return known
	case known == nil && holder.serves(s.At) && holder.Leased.IsValid() && holder.Leased != s.Addr:
		return holder
	}
	return nil
}

// roomFor tells whether the machine takes one more service.
func (u *update) roomFor(s OpenPort) bool {
	udp := 0
	for i := range u.Services {
		if u.Services[i].Transport == "udp" {
			udp++
		}
	}
	return len(u.Services) < ServicesMax && (!u.seen.UDPOnly || s.Transport != "udp" || udp < udpServicesMax)
}
