package hosts

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"fengsui/node/feature/agent/protocol"
)

const (
	maxMachines = 16 // per host
	// endTolerance covers the travel time of an order and of a report. Two ends that are closer count as one.
	endTolerance = 15 * time.Second
	// minAddressReturns is how often an agent must come back to an address in quick succession to count as two machines.
	// It applies where runs do not tell them apart: to agents of release 0.7.0, and to copies of a running machine.
	minAddressReturns = 3
)

// machine is one run of an agent at one address, with the isolation that it has last reported.
//
// A restart or a new address replaces a host's machine by another. Clones, which share the host's key, take turns
// instead: a machine comes back after another has checked in.
type machine struct {
	Run string `json:"run,omitempty"`
	// Address and From are those of [Status].
	Address string `json:"address,omitempty"`
	From    string `json:"from"`
	// Seen is zero for the machine that checked in last, so that a quiet host's status does not change.
	Seen    time.Time `json:"seen,omitzero"`
	Returns int       `json:"returns,omitempty"`
	IsClone bool      `json:"clone,omitempty"`

	Isolated bool `json:"isolated,omitempty"`
	// Decided and Until are zero if the agent has not reported them.
	Decided time.Time `json:"decided,omitzero"`
	Until   time.Time `json:"until,omitzero"`
}

// latestEnd returns when the machine's kernel ends its isolation at the latest.
func (m *machine) latestEnd() time.Time {
	return cmp.Or(m.Until, m.Seen.Truncate(day).Add(day+protocol.IsolationMax))
}

func (m *machine) isIsolated() bool { return m.Isolated && time.Now().Before(m.latestEnd()) }

// isMeantBy reports whether an isolation with a target applies to the machine. Of several clones, it newly cuts off only
// the one at the target.
func (m *machine) isMeantBy(target string, isPinned bool) bool {
	return m.From == target || !isPinned && (!m.IsClone || m.Isolated)
}

// currentMachine returns the machine that checked in last.
func (s *Status) currentMachine() machine {
	current := machine{Address: s.Address, From: s.RemoteAddress, Isolated: s.Condition.Isolated} // as 0.7.0 stores it
	if len(s.Machines) > 0 {
		current = s.Machines[len(s.Machines)-1]
	}
	current.Seen = s.LastSeen
	return current
}

// listMachines returns the host's present clones, if there are any, and last the machine that checked in last.
func (s *Status) listMachines() (list []machine) {
	for _, m := range s.Machines {
		if m.IsClone && time.Since(m.Seen) <= silentAfter {
			list = append(list, m)
		}
	}
	current := s.currentMachine()
	current.IsClone = len(list) > 0
	return append(list, current)
}

// lacksMachine reports whether a status was written by a node that has not heard of a machine.
func (s *Status) lacksMachine(m machine) bool {
	return len(s.Machines) > 0 && !slices.ContainsFunc(s.Machines, m.isSame)
}

// isSame ignores the address of a translator, which may change with every check-in.
func (m *machine) isSame(other machine) bool {
	return m.Run == other.Run && (m.From == other.From || m.Address == "" && other.Address == "")
}

// listCloneAddresses returns the addresses of the machines that share the host's key, or nil if there is only one.
func (s *Status) listCloneAddresses() (addresses []string) {
	for _, m := range s.listMachines() {
		if m.IsClone {
			addresses = append(addresses, m.From)
		}
	}
	slices.Sort(addresses)
	return addresses
}

// noteMachine records which machine has checked in. s has the addresses of this check-in, and old is the status before
// it. interval is the usual time between two check-ins.
func (s *Status) noteMachine(old *Status, run string, interval time.Duration) {
	list := slices.Clone(old.Machines)
	if len(list) > 0 {
		list[len(list)-1].Seen = old.LastSeen
	}
	list = slices.DeleteFunc(list, func(m machine) bool { return time.Since(m.Seen) > silentAfter })
	current := machine{Run: run, Address: s.Address, From: s.RemoteAddress}
	if i := slices.IndexFunc(list, current.isSame); i >= 0 {
		current = list[i]
		list = slices.Delete(list, i, i+1)
		current.markClones(list[i:], interval)
		// The findings that verify an address may be another clone's.
		if s.Address != "" || !current.IsClone {
			current.Address = s.Address
		}
	} else {
		for j := range list {
			// This is probably the same machine after a restart. If not, the other will come back.
			list[j].IsClone = list[j].IsClone && list[j].From != s.RemoteAddress
		}
	}
	current.From, current.Seen, current.Isolated = s.RemoteAddress, time.Time{}, s.Condition.Isolated
	// The oldest are kept, so that even among very many clones one is seen to come back.
	s.Machines = append(list[:min(len(list), maxMachines-1)], current)
}

// markClones looks at the machines that have checked in since m last did.
func (m *machine) markClones(others []machine, interval time.Duration) {
	if len(others) == 0 {
		return
	}
	m.Returns = min(m.Returns+1, minAddressReturns)
	if time.Since(m.Seen) > 3*interval {
		m.Returns = 0
	}
	for i, other := range others {
		takesTurns := m.Returns == minAddressReturns && m.Address != "" && other.Address != ""
		if other.Run != m.Run || takesTurns {
			others[i].IsClone, m.IsClone = true, true
		}
	}
}

// noteIsolation records what the current machine reports about its isolation. wanted may be nil.
func (s *Status) noteIsolation(reported *protocol.Isolation, wanted *Isolation) {
	m := &s.Machines[len(s.Machines)-1]
	switch {
	case !m.Isolated:
		m.Decided, m.Until = time.Time{}, time.Time{}
	case reported != nil:
		m.Decided = time.Unix(0, reported.Decided.UnixNano()).UTC() // not every time that can be decoded can be encoded
		end := time.Now().Add(min(reported.Left, protocol.IsolationMax))
		if wanted.isActive() && end.Sub(wanted.Until).Abs() <= endTolerance {
			m.Until = wanted.Until
		} else if end.Sub(m.Until).Abs() > endTolerance {
			m.Until = end.UTC()
		}
	// An agent of release 0.7.0 says only which order it has carried out. If it outlasts that, it has had a later one.
	case !m.Until.IsZero() && time.Since(m.Until) > endTolerance && !wanted.isActive():
		m.Decided, m.Until = m.Until, time.Time{}
	case wanted.isActive():
		if outcome := s.outcome(wanted.orderID()); outcome != nil && outcome.Error == "" {
			m.Decided, m.Until = wanted.Since, wanted.Until
		}
	}
}

// Clones names the machines that share one host's key.
type Clones struct {
	Host      string
	Addresses []string
}

// ListClones returns the hosts that run on several machines, sorted by name.
func (svc *Service) ListClones() (list []Clones, err error) {
	members, err := svc.members.All()
	for _, name := range slices.Sorted(maps.Keys(members)) {
		addresses := svc.statusOf(members[name]).listCloneAddresses()
		if addresses != nil && members[name].RevokeReason == "" {
			list = append(list, Clones{name, addresses})
		}
	}
	return list, err
}
