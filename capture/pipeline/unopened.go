package pipeline

import "fengsui/capture/packet"

// UnopenedStats counts the packets whose content could not be decoded. Both arrays are indexed by packet.Unopened,
// which is the reason, such as an unknown tunnel. They have spare elements for reasons that may be added.
type UnopenedStats struct {
	Packets [32]uint64
	// LastType holds the latest link type, EtherType or GRE protocol that was not recognized.
	LastType [32]uint16
}

func (pi *Pipeline) countUnopened(p *packet.Packet) {
	if p.Unopened != packet.UnopenedNone {
		pi.stats.Unopened.Packets[p.Unopened]++
		pi.stats.Unopened.LastType[p.Unopened] = p.UnopenedType
	}
}

// mergeTypes copies the nonzero LastType values of another worker. Unlike counters, they cannot be summed.
func (s *UnopenedStats) mergeTypes(other *UnopenedStats) {
	for reason, number := range other.LastType {
		if number != 0 {
			s.LastType[reason] = number
		}
	}
}

// appendUnopenedFaults appends one Fault for each reason, even if its count is zero. The Fault states how many packets
// (Count) out of all packets (Of) could not be decoded for that reason.
func appendUnopenedFaults(faults []Fault, s *Stats) []Fault {
	for _, reason := range packet.UnopenedReasons() {
		faults = append(faults, Fault{
			Kind:         FaultKind(reason.String()),
			Count:        s.Unopened.Packets[reason],
			Of:           s.Packets,
			Unopened:     reason,
			UnopenedType: s.Unopened.LastType[reason],
		})
	}
	return faults
}
