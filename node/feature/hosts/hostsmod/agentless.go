package hostsmod

import (
	"cmp"
	"net/netip"
	"strings"
	"time"

	"fengsui/analyze/hostmap"
	"fengsui/node/feature/hosts"
)

// listWindowsHosts returns the Windows hosts that send logs or were discovered, with their verdicts and vulnerabilities.
func (m *Module) listWindowsHosts() ([]hosts.AgentlessHost, error) {
	list := m.findWindowsHosts()
	if len(list) == 0 {
		return nil, nil
	}
	certainties := map[string]string{} // by address and by short name
	err := m.compromised.Service.EachOpenVerdict(func(address netip.Addr, name, certainty string) {
		certainties[address.String()] = certainty
		certainties[hostmap.HostName(name)] = certainty
	})
	delete(certainties, "")
	for i := range list {
		h := &list[i]
		h.Certainty = cmp.Or(certainties[h.Address], certainties[h.Name])
		h.Vulnerabilities, h.Scanned = m.vulns.ListOpenSeverities(cmp.Or(h.Address, h.Name))
	}
	return list, err
}

func (m *Module) findWindowsHosts() (list []hosts.AgentlessHost) {
	positions := map[string]int{} // in list, by address and by name
	for _, sender := range m.collector.ListWindowsHosts() {
		h := hosts.AgentlessHost{Name: sender.Name, OS: "Windows", LastLog: sender.Last, LogsStopped: sender.Silent}
		subject := m.assets.Hosts.SubjectOf(hostmap.Reference{Name: sender.Name, At: time.Now()})
		if address, err := netip.ParseAddr(sender.Name); err == nil {
			h.Address = address.String()
		} else if address := m.assets.Hosts.Identify(subject).Address; address.IsValid() {
			h.Address = address.String()
		}
		positions[h.Name] = len(list)
		positions[h.Address] = len(list)
		list = append(list, h)
	}
	delete(positions, "")
	for _, machine := range m.assets.Service.Machines(m.Site) {
		address := machine.Addr().String()
		name := hostmap.HostName(cmp.Or(machine.Names...))
		i, isListed := positions[address]
		if !isListed {
			i, isListed = positions[name]
		}
		switch {
		case isListed:
			list[i].Address = cmp.Or(list[i].Address, address)
		case strings.Contains(strings.ToLower(machine.OS), "windows"):
			list = append(list, hosts.AgentlessHost{Name: cmp.Or(name, address), Address: address, OS: machine.OS})
		}
	}
	return list
}
