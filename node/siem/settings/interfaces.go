package settings

import (
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"fengsui/node/api"
)

// Interfaces lists this machine's network interfaces, and the source that captures each.
func (m *Manager) Interfaces() ([]api.NetworkInterface, error) {
	list, err := net.Interfaces()
	if err != nil {
		return nil, fmt.Errorf("list the network interfaces: %w", err)
	}
	counts := receivedPackets()
	running := m.current.Load().enabledItems()
	out := []api.NetworkInterface{}
	for _, i := range list {
		iface := api.NetworkInterface{
			Name:      i.Name,
			Up:        i.Flags&net.FlagUp != 0,
			Carrier:   i.Flags&net.FlagRunning != 0,
			Loopback:  i.Flags&net.FlagLoopback != 0,
			MAC:       i.HardwareAddr.String(),
			Addresses: []string{},
			Received:  counts[i.Name],
		}
		addrs, _ := i.Addrs() // the interface may have been removed meanwhile
		for _, a := range addrs {
			if n, ok := a.(*net.IPNet); ok && !n.IP.IsLinkLocalUnicast() {
				iface.Addresses = append(iface.Addresses, n.String())
			}
		}
		for _, it := range running {
			if it.source.Interface == i.Name {
				iface.Source = it.name
			}
		}
		out = append(out, iface)
	}
	return out, nil
}

// receivedPackets returns the number of packets that each interface has received, if the system reports it.
func receivedPackets() map[string]uint64 {
	counts := map[string]uint64{}
	text, _ := os.ReadFile("/proc/self/net/dev")
	for line := range strings.Lines(string(text)) {
		name, rest, _ := strings.Cut(line, ":")
		if fields := strings.Fields(rest); len(fields) > 1 {
			counts[strings.TrimSpace(name)], _ = strconv.ParseUint(fields[1], 10, 64)
		}
	}
	return counts
}
