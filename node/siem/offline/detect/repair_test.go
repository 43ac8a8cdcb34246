package detect

import (
	"encoding/binary"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
)

func TestRepairFlag(t *testing.T) {
	c := packettest.NewCapture()
	c.TCP(packettest.Client, packettest.Server).Handshake().Send(flow.ToServer,
		[]byte("GET /evil HTTP/1.1\r\nHost: h\r\n\r\n")).Close()
	c.Frames[0], c.Frames[1] = c.Frames[1], c.Frames[0]
	pcap := write(t, "a.pcap", string(c.Pcap(binary.LittleEndian, false)))
	rules := write(t,
		"a.rules", `alert http any any -> any any (msg:"evil"; flow:established; http.uri; content:"/evil"; sid:1;)`)
	if code, out, log := runCommand("--rules", rules,
		"--pcap", pcap); code != 0 || out != "" || !strings.Contains(log, "give --repair synack_first") {
		t.Errorf("without the flag: %d %q %s", code, out, log)
	}
	if code, out, log := runCommand("--rules", rules, "--pcap", pcap, "--repair",
		"synack_first"); code != 0 || !strings.Contains(out, "evil") {
		t.Errorf("with it: %d %q %s", code, out, log)
	}
	if code, _, log := runCommand("--rules", rules, "--pcap", pcap, "--repair",
		"all,vlans"); code != 2 || !strings.Contains(log, `"vlans" is not one of`) {
		t.Errorf("a wrong name: %d %s", code, log)
	}
}

func TestHalfAHandshakeIsNamedAndRepaired(t *testing.T) {
	for lost, name := range []string{"SYN", "SYN/ACK"} {
		c := dialogue(80, "GET /evil HTTP/1.1\r\nHost: h\r\n\r\n", "HTTP/1.1 204 No Content\r\n\r\n")
		c.Frames = slices.Delete(c.Frames, lost, lost+1)
		rules := numbered("http any any -> any any", `flow:established; http.uri; content:"/evil"`,
			`flow:established; http.stat_code; content:"204"`)
		if alerts, log := detectIn(t, c, rules); len(alerts) != 0 || !strings.Contains(log, "give --repair midstream") {
			t.Errorf("without the %s: %d alerts\n%s", name, len(alerts), log)
		}
		if alerts, log := detectIn(t, c, rules,
			"--midstream"); (len(alerts) == 2) != strings.Contains(log, "they were inspected") {
			t.Errorf("without the %s, with --midstream: %d alerts\n%s", name, len(alerts), log)
		}
		wantAlerts(t, c, "1 2", rules, "--repair", "midstream")
		wantAlerts(t, c, "1 2", rules, "--repair", "all")
	}
}

// TestRepairsOpenNoEvasion plays the evasion cases as a node reads them. No signature may fall silent, and none alert
// for a request that the server did not take.
func TestRepairsOpenNoEvasion(t *testing.T) {
	for _, dir := range caseDirs(t, evasionDir) {
		strict, repaired := runCase(t, dir), runRepaired(t, dir, pipeline.AllRepairs())
		var host verdict
		readJSON(t, filepath.Join(dir, "expected.json"), &host)
		var want expectation
		readJSON(t, filepath.Join(dir, "expected.json"), &want)
		// Data behind a SYN/FIN is data without a handshake, which is what picking up in mid-stream is for.
		refused := host.Accepts.Request != nil && !*host.Accepts.Request && filepath.Base(dir) != "open-syn-fin"
		for sid, n := range want.Alerts {
			before, after := n+strict.more[sid], n+repaired.more[sid]
			if before > 0 && after == 0 || after > before && refused && sid <= "2" {
				t.Errorf("%s, sid %s: %d alerts, without repairs %d", filepath.Base(dir), sid, after, before)
			}
		}
	}
}
