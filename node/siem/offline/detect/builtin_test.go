package detect

import (
	"encoding/binary"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/packettest"
)

func TestBuiltinNeedsNoRuleFile(t *testing.T) {
	c := packettest.NewCapture()
	c.TCP(packettest.Client, packettest.Server).Handshake().
		Send(flow.ToServer, []byte(
			"GET /news?id=1%27%20union%20select%201,2,3--%20 HTTP/1.1\r\nHost: h\r\nUser-Agent: sqlmap/1.8\r\n\r\n")).
		Send(flow.ToClient, []byte("HTTP/1.1 204 No Content\r\n\r\n")).Close()
	pcap := write(t, "a.pcap", string(c.Pcap(binary.LittleEndian, false)))
	code, out, log := runCommand("--builtin", "--pcap", pcap, "--json")
	if code != 0 || !strings.Contains(out, `"detector":"web"`) || !strings.Contains(out, `"signature_id":91`) {
		t.Errorf("want an alert of the web detector and one of a built-in signature: %d %q %s", code, out, log)
	}
}
