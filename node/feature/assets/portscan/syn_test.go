package portscan

import (
	"encoding/hex"
	"net"
	"testing"
)

func TestSYNHasTheChecksumOfItsAddresses(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"192.0.2.1", "198.51.100.254", "f00001bb01020304000000006002faf0ba400000020405b4"},
		{"2001:db8::1", "2001:db8:ffff::ff02", "f00001bb01020304000000006002faf04cfe0000020405b4"},
	} {
		probe := synProbe{from: net.ParseIP(c.from), to: net.ParseIP(c.to), srcPort: 0xf000, sequence: 0x01020304}
		if got, err := probe.build(443); err != nil || hex.EncodeToString(got) != c.want {
			t.Errorf("SYN to %s = %x, %v, want %s", c.to, got, err, c.want)
		}
	}
}

func TestOnlyAcknowledgementsOfTheProbeAreReplies(t *testing.T) {
	probe := synProbe{srcPort: 0xf000, sequence: 6}
	for name, c := range map[string]struct {
		flags, acknowledged byte
		length              int
		isOpen, ok          bool
	}{
		"open":           {flags: 0x12, acknowledged: 7, length: 20, isOpen: true, ok: true},
		"closed":         {flags: 0x14, acknowledged: 7, length: 20, ok: true},
		"other sequence": {flags: 0x14, acknowledged: 8, length: 20},
		"no ACK":         {flags: 0x04, acknowledged: 7, length: 20},
		"cut off":        {flags: 0x12, acknowledged: 7, length: 19},
	} {
		segment := []byte{1: 22, 2: 0xf0, 11: c.acknowledged, 13: c.flags, 19: 0}
		port, isOpen, ok := probe.readReply(segment[:c.length])
		if ok != c.ok || ok && (port != 22 || isOpen != c.isOpen) {
			t.Errorf("%s: readReply = %d, %t, %t, want 22, %t, %t", name, port, isOpen, ok, c.isOpen, c.ok)
		}
	}
}
