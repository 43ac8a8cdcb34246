package intrusiontest

import (
	"fmt"
	"net/netip"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

// InjectCommand returns a request whose parameter ip makes the page /ping.php run a command.
func InjectCommand(attacker, server string) Intrusion {
	const output = "uid=33(www-data) gid=33(www-data) groups=33(www-data)\n"
	return Intrusion{Steps: []Step{{traffic: func(c *packettest.Capture) {
		talk := c.TCP(netip.MustParseAddrPort(attacker+":50001"), netip.MustParseAddrPort(server+":80")).Handshake()
		talk.Send(packet.ToServer, []byte("GET /ping.php?count=4&ip=1;id HTTP/1.1\r\nHost: www.example\r\n\r\n"))
		talk.Send(packet.ToClient, fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(output), output))
		talk.Close()
	}}}}
}
