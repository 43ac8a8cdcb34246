package blockingmod

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strings"

	"fengsui/gmcrypto/identity"
	"fengsui/node/config"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/enforce"
	"fengsui/node/site/policy"
)

// publicResolvers are the widely used open resolvers. Notices name them by mistake, because malware asks them too.
const publicResolvers = `114.114.114.114 114.114.115.115 114.114.114.119 114.114.115.119 114.114.114.110 114.114.115.110
	223.5.5.5 223.6.6.6 2400:3200::1 2400:3200:baba::1 119.29.29.29 119.28.28.28 182.254.116.116 2402:4e00::
	180.76.76.76 2400:da00::6666 1.2.4.8 210.2.4.8 101.226.4.6 218.30.118.6 123.125.81.6 140.207.198.6
	180.184.1.1 180.184.2.2 240c::6666 240c::6644
	8.8.8.8 8.8.4.4 2001:4860:4860::8888 2001:4860:4860::8844 1.1.1.1 1.0.0.1 2606:4700:4700::1111 2606:4700:4700::1001
	9.9.9.9 149.112.112.112 208.67.222.222 208.67.220.220`

// reachesMachine reports whether blocks can affect the traffic of this node's machine.
func (m *Module) reachesMachine(method blocking.Method) bool {
	return method == blocking.Device || method == blocking.Machine && m.Config.Enforce.Namespace != config.NamespacePrivate
}

// listEssential returns the addresses of this site's nodes, of its links, and of this machine.
func (m *Module) listEssential(method blocking.Method) policy.ProtectedSet {
	var ranges []policy.ProtectedRange
	for _, a := range m.tree.Protected() {
		ranges = append(ranges, policy.ProtectAddress(a, fmt.Sprintf("the link to the node at %s", a)))
	}
	if m.reachesMachine(method) {
		for _, a := range enforce.ListMachineAddresses() {
			ranges = append(ranges, policy.ProtectAddress(a, fmt.Sprintf("this machine's own address %s", a)))
		}
	}
	return policy.NewProtectedSet(ranges)
}

// listOwn returns the essential addresses, the site's own networks, its child sites, gateways and resolvers.
func (m *Module) listOwn(method blocking.Method) (policy.ProtectedSet, error) {
	index, err := m.policy.Coverage()
	if err != nil {
		return nil, err
	}
	children, err := m.listNodes(func(_, parent identity.Site) bool { return parent == m.Site })
	if err != nil {
		return nil, err
	}
	ranges := append(index.ListOwn(), m.listEssential(method)...)
	for _, a := range children {
		ranges = append(ranges, policy.ProtectAddress(a, fmt.Sprintf("the link to the node at %s", a)))
	}
	var resolvers []netip.Addr
	for text := range strings.FieldsSeq(publicResolvers) {
		resolvers = append(resolvers, netip.MustParseAddr(text))
	}
	if m.reachesMachine(method) {
		root := os.DirFS("/")
		resolvers = append(resolvers, readResolvers(root)...)
		for _, a := range readGateways(root) {
			ranges = append(ranges, policy.ProtectAddress(a, fmt.Sprintf("the gateway %s", a)))
		}
	}
	for _, a := range resolvers {
		ranges = append(ranges, policy.ProtectAddress(a, fmt.Sprintf("the DNS resolver %s", a)))
	}
	return policy.NewProtectedSet(ranges), nil
}

// listNodeAddresses returns the nodes through which the data of a site passes on its way up, and the nodes below it.
func (m *Module) listNodeAddresses(site identity.Site) ([]netip.Addr, error) {
	nodes, err := m.listNodes(func(other, parent identity.Site) bool { return m.Lineage.Carries(other, site) || parent == site })
	return slices.Concat(nodes, m.tree.Protected()), err
}

// listNodes returns the addresses of this site's nodes, and of those of the wanted sites below.
func (m *Module) listNodes(isWanted func(site, parent identity.Site) bool) ([]netip.Addr, error) {
	subtree, err := m.tree.Subtree()
	var nodes []string
	for _, s := range subtree.GetSites() {
		if !isWanted(identity.Site(s.GetSite()), identity.Site(s.GetParent())) {
			continue
		}
		for _, node := range s.GetNodes() {
			nodes = append(nodes, node.GetAddress())
		}
	}
	return m.mesh.Protected(nodes), err
}

// readResolvers returns the machine's name servers. With systemd-resolved, the second file has the real ones.
func readResolvers(root fs.FS) (list []netip.Addr) {
	for _, name := range []string{"etc/resolv.conf", "run/systemd/resolve/resolv.conf"} {
		for _, words := range readWords(root, name, 2) {
			if a, err := netip.ParseAddr(words[1]); err == nil && words[0] == "nameserver" {
				list = append(list, a)
			}
		}
	}
	return list
}

// readGateways returns the next hops in the kernel's routing tables.
func readGateways(root fs.FS) (list []netip.Addr) {
	const ipv4Column, ipv6Column = 2, 4
	add := func(digits string) {
		raw, err := hex.DecodeString(digits)
		if len(raw) == 4 { // an IPv4 address is printed as a number in the processor's byte order
			binary.NativeEndian.PutUint32(raw, binary.BigEndian.Uint32(raw))
		}
		if a, _ := netip.AddrFromSlice(raw); err == nil && a.IsGlobalUnicast() {
			list = append(list, a)
		}
	}
	for _, words := range readWords(root, "proc/self/net/route", ipv4Column+1) {
		add(words[ipv4Column])
	}
	for _, words := range readWords(root, "proc/self/net/ipv6_route", ipv6Column+1) {
		add(words[ipv6Column])
	}
	return list
}

// readWords returns the lines of a file that have at least minWords words. A machine need not have the file.
func readWords(root fs.FS, name string, minWords int) (lines [][]string) {
	text, _ := fs.ReadFile(root, name)
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) >= minWords {
			lines = append(lines, words)
		}
	}
	return lines
}
