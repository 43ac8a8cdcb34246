package detect

import (
	"os"
	"path/filepath"
	"testing"

	"fengsui/node/infra/sampledata"
)

// Allocations do not depend on the machine, so a test can hold them where it cannot hold a speed.
func TestAllocationsPerPacket(t *testing.T) {
	const perPacketMax = 1.9 // the sample is mostly short flows
	pcap := filepath.Join(t.TempDir(), "county.pcap.gz")
	if err := os.WriteFile(pcap, sampledata.Capture(), 0o600); err != nil {
		t.Fatal(err)
	}
	once, err := benchRun{Mode: "norules", Workers: 1, Pcap: pcap}.child(t)
	if err != nil {
		t.Fatal(err)
	}
	often, err := benchRun{Mode: "norules", Workers: 1, Pcap: pcap, Repeats: 5}.child(t)
	if err != nil {
		t.Fatal(err)
	}
	// The difference leaves out what is allocated once.
	got := float64(often.Mallocs-once.Mallocs) / float64(often.Packets-once.Packets)
	t.Logf("%.2f allocations a packet in %d packets", got, once.Packets)
	if once.Packets == 0 || got > perPacketMax {
		t.Errorf("%.2f allocations a packet, want at most %v", got, perPacketMax)
	}
}
