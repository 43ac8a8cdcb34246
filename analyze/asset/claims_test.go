package asset

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/capture/packettest"
)

// eventWith returns an event with fields that are written as name=value. A name may be repeated.
func eventWith(kind string, class event.Class, fields string) *event.Event {
	e := &event.Event{}
	e.Reset(kind, packettest.Start())
	e.Class = class
	for field := range strings.FieldsSeq(fields) {
		name, value, _ := strings.Cut(field, "=")
		if number, err := strconv.ParseInt(value, 10, 64); err == nil {
			e.Int(e.Name(name), number)
		} else {
			e.Str(e.Name(name), value)
		}
	}
	return e
}

func TestClaims(t *testing.T) {
	const (
		ends    = "source.ip=10.0.0.1 destination.ip=10.0.0.2 "
		ntlm    = ends + "fengsui.smb.ntlmssp.host=PC1 fengsui.smb.ntlmssp.server=FS fengsui.smb.status_code="
		answer  = ends + "dns.answers.type=A dns.answers.name=fs.corp.example dns.answers.data="
		windows = "winlog.computer_name=PC1 "
		card    = "mac:02:00:00:00:00:0a"
		sysmon  = windows + ends + "winlog.event_id=3 winlog.event_data.Protocol=tcp winlog.event_data.Initiated="
		ticket  = "winlog.computer_name=DC winlog.event_id=4769 source.ip=::ffff:10.0.0.1 event.outcome=success "
	)
	for _, c := range []struct {
		kind         string
		class        event.Class
		fields, want string
	}{
		{"krb5", event.ClassTraffic, ends + "user.name=PC1$ event.outcome=success", "kerberos 10.0.0.1 pc1"},
		{"krb5", event.ClassTraffic, ends + "user.name=PC1$ event.outcome=failure", ""},
		{"krb5", event.ClassTraffic, ends + "user.name=li event.outcome=success", ""},
		{"smb", event.ClassTraffic, ntlm + "0x0", "ntlm 10.0.0.1 pc1, ntlm 10.0.0.2 fs"},
		{"smb", event.ClassTraffic, ntlm + "0xc000006d", ""},
		{"dns", event.ClassTraffic, answer + "10.0.0.9", "dns 10.0.0.9 fs"},
		{"dns", event.ClassTraffic, answer + "203.0.113.9", ""},
		{"dns", event.ClassTraffic, answer + "10.0.0.9 dns.answers.data=10.0.0.8", ""},
		{"flow", event.ClassTraffic, "source.ip=fd00::1 source.mac=02:00:00:00:00:0a destination.packets=1", "ipv6 fd00::1 " + card},
		{"flow", event.ClassTraffic, "source.ip=fd00::1 source.mac=02:00:00:00:00:0a", ""},
		{"flow", event.ClassTraffic, "source.ip=2001:db8::1 source.mac=02:00:00:00:00:0a destination.packets=1", ""},
		{
			"dhcp", event.ClassTraffic,
			"fengsui.dhcp.type=request fengsui.dhcp.client_mac=02:00:00:00:00:0a fengsui.dhcp.hostname=\xb2\xc6\xce\xf1",
			"request invalid IP 财务" + card,
		},
		{
			"dhcp", event.ClassTraffic,
			"fengsui.dhcp.dhcp_type=reply fengsui.dhcp.client_id=000100012b3c4d5e02000000000a fengsui.dhcp.assigned_ip=fd00::9",
			"dhcp fd00::9 " + card,
		},
		{
			"openvpn", event.ClassLog,
			"event.action=vpn_address_assigned user.name=li source.ip=203.0.113.9 fengsui.vpn.assigned_ip=10.8.0.6",
			"vpn 10.8.0.6 vpn:li@203.0.113.9",
		},
		{"sshd", event.ClassLog, "host.name=web1 fengsui.sender=10.0.0.7 source.ip=10.0.0.1", "sender 10.0.0.7 web1"},
		{"sshd", event.ClassLog, "host.name=web1 fengsui.sender=/var/log/secure", ""},
		{"windows", event.ClassLog, "winlog.computer_name=PC1.corp.example host.ip=10.0.0.1", "domain invalid IP pc1, log 10.0.0.1 pc1"},
		{"edr", event.ClassLog, "host.name=pc1 fengsui.sender=10.0.0.7 observer.vendor=Sangfor", ""},
		{"windows", event.ClassLog, sysmon + "true", "log 10.0.0.1 pc1"},
		{"windows", event.ClassLog, sysmon + "false", ""},
		{"windows", event.ClassLog, windows + "host.ip=fe80::1 host.ip=10.0.0.1", "log 10.0.0.1 pc1"},
		{"windows", event.ClassLog, windows + "host.ip=172.17.0.1 host.ip=10.0.0.1", ""},
		{"windows", event.ClassLog, windows + "host.ip=10.0.0.7 host.hostname=wec", ""},
		{"windows", event.ClassLog, ticket + "user.name=PC1$@CORP.EXAMPLE", "kerberos 10.0.0.1 pc1"},
		{
			"dhcpd", event.ClassLog,
			"event.action=dhcpack fengsui.dhcp.assigned_ip=10.0.0.1 source.mac=02-00-00-00-00-0A",
			"dhcp 10.0.0.1 mac:02:00:00:00:00:0a",
		},
	} {
		listener := NewListener(netip.Addr.IsPrivate)
		e := eventWith(c.kind, c.class, c.fields)
		listener.Event(e)
		listener.Event(e) // a repeat adds nothing
		var got []string
		for _, claim := range listener.DrainClaims() {
			got = append(got, fmt.Sprintf("%s %s %s", claim.Source, claim.Address, claim.Name+claim.Mark))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", c.fields, got, c.want)
		}
	}
}

func TestAScanClaimsNoAddress(t *testing.T) {
	n := newNetwork()
	scanner := netip.MustParseAddr("192.168.0.1")
	var e event.Event
	for i := range 1_000_000 {
		e.Reset(event.KindFlow, n.now)
		e.Addr(event.SourceIP, scanner)
		e.Addr(event.DestinationIP, netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}))
		e.Uint(event.DestinationPort, 445)
		e.Str(event.NetworkTransport, "tcp")
		n.Event(&e)
	}
	sightings, _ := n.Drain()
	if claims := n.DrainClaims(); len(claims) != 0 || len(sightings) != 0 {
		t.Errorf("%d claims and %d sightings", len(claims), len(sightings))
	}
}
