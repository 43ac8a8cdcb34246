package intrusiontest

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

func decodeHex(text string) []byte {
	data, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		panic(err)
	}
	return data
}

// lookUp returns the step in which the site's DNS server gives a host's address.
func lookUp(host, address string) Step {
	return resolveName("10.20.9.9", "10.20.0.53", host+".corp.example", address)
}

func resolveName(clientAddress, serverAddress, name, address string) Step {
	return Step{traffic: func(c *packettest.Capture) {
		var question []byte
		for label := range strings.SplitSeq(name, ".") {
			question = append(append(question, byte(len(label))), label...)
		}
		question = append(question, decodeHex("00 0001 0001")...)
		answer := append(decodeHex("c00c 0001 0001 00000258 0004"), netip.MustParseAddr(address).AsSlice()...)
		client := netip.MustParseAddrPort(clientAddress + ":50000")
		server := netip.MustParseAddrPort(serverAddress + ":53")
		c.UDP(client, server, slices.Concat(decodeHex("0001 0100 0001 0000 0000 0000"), question))
		c.UDP(server, client, slices.Concat(decodeHex("0001 8580 0001 0001 0000 0000"), question, answer))
	}}
}

// callWebShell returns the step in which a client of the China Chopper kind gets an answer.
func callWebShell(client, server string) Step {
	return Step{Name: "web shell", traffic: func(c *packettest.Capture) {
		const body = "c=%40eval%01%28base64_decode%28%24_POST%5Bz0%5D%29%29%3B&z0=ZWNobyAxOw=="
		const answer = "->|/var/www/html\tLinux|<-"
		request := "POST /upload/a.php HTTP/1.1\r\nHost: " + server + "\r\nContent-Type: application/x-www-form-urlencoded\r\n"
		talk := c.TCP(netip.MustParseAddrPort(client+":51000"), netip.MustParseAddrPort(server+":80")).Handshake()
		talk.Send(packet.ToServer, fmt.Appendf(nil, "%sContent-Length: %d\r\n\r\n%s", request, len(body), body))
		talk.Send(packet.ToClient, fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(answer), answer))
		talk.Close()
	}}
}

// replicateDirectory returns the step in which a domain controller answers a request for replication (DCSync).
func replicateDirectory(client, controller string) Step {
	return Step{Name: "DCSync", traffic: func(c *packettest.Capture) {
		const bind, bindAck, request, response = 11, 12, 0, 2
		const drsuapi, ndr = "354251e3064bd111ab0400c04fc2dcd2 04000000", "045d888aeb1cc9119fe808002b104860 02000000"
		newPDU := func(kind, call byte, body []byte) []byte {
			header := binary.LittleEndian.AppendUint16([]byte{5, 0, kind, 3, 0x10, 0, 0, 0}, uint16(16+len(body)))
			return slices.Concat(header, []byte{0, 0, call, 0, 0, 0}, body)
		}
		talk := c.TCP(netip.MustParseAddrPort(client+":52000"), netip.MustParseAddrPort(controller+":49667")).Handshake()
		talk.Send(packet.ToServer, newPDU(bind, 1, decodeHex("b810b810 00000000 01000000 00000100"+drsuapi+ndr)))
		talk.Send(packet.ToClient, newPDU(bindAck, 1, decodeHex("b810b810 01000000 0400 31333500 0000 01000000 00000000"+ndr)))
		talk.Send(packet.ToServer, newPDU(request, 2, append(decodeHex("c8000000 0000 0300"), make([]byte, 200)...)))
		talk.Send(packet.ToClient, newPDU(response, 2, make([]byte, 1300)))
		talk.Close()
	}}
}
