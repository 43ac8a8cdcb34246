package asset

import (
	"cmp"
	"encoding/hex"
	"hash/maphash"
	"net"
	"net/netip"
	"strings"
	"unicode/utf8"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/hostmap"
	"fengsui/capture/event"
)

// addDHCPMessage records the name in a client's message, and a lease of DHCPv6. addLease records those of IPv4.
func (l *Listener) addDHCPMessage(e *event.Event) {
	if e.Text(event.DHCPDHCPType) == "reply" {
		l.addLeaseClaim(e, e.FindAddress(event.DHCPAssignedIP))
	}
	request := hostmap.Claim{Source: hostmap.SourceRequest, Mark: leaseMarkOf(e)}.WithName(leaseNameOf(e))
	if e.Text(event.DHCPType) == "request" && request.Mark != "" && request.Name != "" {
		l.addDistinctClaim(e, request)
	}
}

// addLeaseClaim records that the client of a DHCP message, or of a DHCP server's log, has got an address.
func (l *Listener) addLeaseClaim(e *event.Event, a netip.Addr) {
	lease := hostmap.Claim{Source: hostmap.SourceDHCP, Address: a, Mark: leaseMarkOf(e)}.WithName(leaseNameOf(e))
	if lease.Mark == "" || !l.isHostAddress(a) {
		return
	}
	// A relayed message and a renewal may be seen in the server's VLAN.
	if e.Find(event.DHCPRelayIP) == nil && e.Find(event.DHCPClientIP) == nil {
		lease.VLAN = hostmap.VLANOf(e)
	}
	l.addDistinctClaim(e, lease)
}

// leaseNameOf returns the client's name. Chinese Windows sends it in GBK.
func leaseNameOf(e *event.Event) string {
	name := e.FindRaw(event.DHCPHostname)
	if !utf8.Valid(name) {
		name = usertext.PlainText(name)
	}
	return string(name)
}

// leaseMarkOf returns the identifier of the client's machine, or "". Unlike a shared name, a shared mark joins two
// addresses into one host.
func leaseMarkOf(e *event.Event) string {
	if mac := cmp.Or(e.Text(event.DHCPClientMAC), e.Text(event.SourceMAC)); mac != "" {
		return markOfCard(mac)
	}
	// DHCPv6 identifies a client by a DUID. Its types 1 and 3 end in a hardware address.
	const macBytes, minBytes, maxBytes = 6, 4, 130
	duid, err := hex.DecodeString(strings.ReplaceAll(e.Text(event.DHCPClientID), ":", ""))
	if err != nil || len(duid) < minBytes || len(duid) > maxBytes {
		return ""
	}
	header := string(duid[:len(duid)-min(len(duid), macBytes)])
	if header == "\x00\x03\x00\x01" || len(header) == 8 && strings.HasPrefix(header, "\x00\x01\x00\x01") {
		return markOfCard(net.HardwareAddr(duid[len(header):]).String())
	}
	return "duid:" + hex.EncodeToString(duid)
}

func markOfCard(mac string) string {
	if mac = hostmap.HardwareAddress(mac); mac == "" {
		return ""
	}
	return hostmap.MACPrefix + mac
}

// addNetworkCard records the card that has opened an IPv6 flow, which joins a host's temporary addresses.
func (l *Listener) addNetworkCard(e *event.Event, client netip.Addr) {
	var buffer [32]byte
	digest := maphash.Bytes(l.seed, e.AppendText(buffer[:0], event.SourceMAC))
	l.addClaim(e, hostmap.SourceIPv6, client, digest, func() hostmap.Claim {
		return hostmap.Claim{Mark: markOfCard(e.Text(event.SourceMAC))}
	})
}

// addVPNClaims records the user to whom a VPN server has given addresses of its pools.
func (l *Listener) addVPNClaims(e *event.Event, peer netip.Addr) {
	user := sanitize(e.Text(event.UserName))
	for _, field := range []string{"fengsui.vpn.assigned_ip", "fengsui.vpn.assigned_ipv6"} {
		address, err := netip.ParseAddr(e.TextOf(field))
		if err != nil || user == "" || !l.isHostAddress(address) {
			continue
		}
		// Several machines may share an account, so only its sessions from one outside address are one host.
		mark := "vpn:" + user + "@" + cmp.Or(peer, address).String()
		l.addDistinctClaim(e, hostmap.Claim{Source: hostmap.SourceVPN, Address: address, User: user, Mark: mark})
	}
}
