package asset

import (
	"encoding/binary"
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
)

func TestTheLongestPrefixCounts(t *testing.T) {
	table, err := Parse("assets",
		"# ours\n10.20.0.0/16 unit=信息中心\n10.20.6.11\tunit=信息中心 name=oa-web-1 owner=\"李 工\" # the portal\n2001:db8::/32 unit=v6\n\n")
	if err != nil {
		t.Fatal(err)
	}
	for a, want := range map[string]Asset{
		"10.20.6.11":       {"oa-web-1", "信息中心", "李 工"},
		"10.20.6.12":       {"", "信息中心", ""},
		"10.21.0.1":        {},
		"2001:db8::1":      {"", "v6", ""},
		"::ffff:10.20.1.1": {"", "信息中心", ""},
	} {
		if got, ok := table.Find(netip.MustParseAddr(a)); got != want || ok != (want != Asset{}) {
			t.Errorf("%s: %+v, want %+v", a, got, want)
		}
	}
}

func TestMistakesHaveAPlace(t *testing.T) {
	for text, want := range map[string]string{
		"10.20.0.0/33 unit=x":             `f:1:1: "10.20.0.0/33" is no network`,
		"10.0.0.1 unit=x\n10.0.0.2 乙 x=1": `f:2:10: "乙": want name=`,
		"10.0.0.1 unit=":                  `f:1:10: "unit=": want name=`,
		"10.0.0.1 unit=a\n10.0.0.1/32":    "f:2:1: 10.0.0.1/32 stands in a line before",
	} {
		if _, err := Parse("f", text); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestWhoIsNew(t *testing.T) {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s, old, fresh := NewSeen(start), netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2")
	if first := s.First(old, start.Add(time.Hour)); !first.IsZero() {
		t.Errorf("everything is new while it learns: %v", first)
	}
	later := start.Add(10 * 24 * time.Hour)
	s, err := DecodeSeen(s.Encode())
	if err != nil {
		t.Fatal(err)
	}
	if first := s.First(old, later); !first.IsZero() {
		t.Errorf("an old acquaintance is new: %v", first)
	}
	if first := s.First(fresh, later); !first.Equal(later) {
		t.Errorf("a new one: %v", first)
	}
	if first := s.First(fresh, later.Add(time.Hour*24)); !first.Equal(later) {
		t.Errorf("a day later: %v", first)
	}
	if first := s.First(fresh, later.Add(Young)); !first.IsZero() {
		t.Errorf("it is no longer new: %v", first)
	}
	for n := uint32(0); len(s.addresses) < seenMax; n++ {
		s.First(netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, 0x0b000000+n))), later)
	}
	s.First(netip.MustParseAddr("10.0.0.3"), later)
	if known, full := s.Stats(); known != seenMax || full != 1 {
		t.Errorf("%d known, no room for %d", known, full)
	}
	if first := s.First(netip.MustParseAddr("10.0.0.3"), later.Add(staleAfter+2*time.Hour)); first.IsZero() {
		t.Error("nobody made room")
	}
}

func TestTag(t *testing.T) {
	table, err := Parse("assets", "10.20.6.11 unit=信息中心 name=oa owner=李")
	if err != nil {
		t.Fatal(err)
	}
	var e event.Event
	e.Reset("sshd", time.Now())
	e.Addr(event.SourceIP, netip.MustParseAddr("203.0.113.9"))
	e.Addr(event.DestinationIP, netip.MustParseAddr("10.20.6.11"))
	Tag(&e, table, NewSeen(time.Now().Add(-30*24*time.Hour)))
	if e.Text(event.DestinationUnit) != "信息中心" || e.Text(event.DestinationAsset) != "oa" ||
		e.Text(event.DestinationOwner) != "李" || e.Find(event.DestinationFirstSeen) == nil ||
		e.Find(event.SourceFirstSeen) != nil {
		t.Errorf("%s", e.AppendJSON(nil))
	}
}

func FuzzParse(f *testing.F) {
	f.Add("10.20.0.0/16 unit=x name=\"a b\"\n", []byte(seenMagic+"12345678"))
	f.Fuzz(func(t *testing.T, text string, memory []byte) {
		if table, err := Parse("f", text); err == nil {
			table.Find(netip.MustParseAddr("10.20.0.1"))
		} else if !strings.HasPrefix(err.Error(), "f:") {
			t.Error(err)
		}
		if s, err := DecodeSeen(memory); err == nil && len(s.Encode()) > len(memory) {
			t.Errorf("%d bytes became %d", len(memory), len(s.Encode()))
		}
	})
}

func TestSeenKeepsItsLimit(t *testing.T) {
	now := time.Unix(1e9, 0)
	s := NewSeen(now)
	s.Limit(10)
	for i := range byte(15) {
		s.First(netip.AddrFrom4([4]byte{10, 0, 0, i}), now)
	}
	if known, full := s.Stats(); known != 10 || full != 5 {
		t.Errorf("%d known, %d without room", known, full)
	}
}
