package place

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
)

const ranges = `start,end,country,province,city,operator
1.0.0.0,1.0.255.255,澳大利亚
1.0.1.0,1.0.3.255,中国,福建省,福州市,电信
1.0.2.0,1.0.2.255,中国,福建省,厦门市,电信
255.255.255.0,255.255.255.255,保留
`

func TestTheNarrowerRangeCounts(t *testing.T) {
	table, err := Read(strings.NewReader(ranges))
	if err != nil {
		t.Fatal(err)
	}
	for addr, want := range map[string]string{
		"0.255.255.255":   "",
		"1.0.0.0":         "澳大利亚",
		"1.0.0.255":       "澳大利亚",
		"1.0.1.0":         "中国福州市",
		"1.0.2.7":         "中国厦门市",
		"1.0.3.0":         "中国福州市",
		"1.0.4.0":         "澳大利亚",
		"1.1.0.0":         "",
		"255.255.255.255": "保留",
		"::ffff:1.0.2.7":  "中国厦门市",
		"2001:db8::1":     "",
	} {
		if p, _ := table.Find(netip.MustParseAddr(addr)); p.Country+p.City != want {
			t.Errorf("%s is in %q, want %q", addr, p.Country+p.City, want)
		}
	}
	var e event.Event
	e.Reset("log", time.Time{})
	e.Addr(event.SourceIP, netip.MustParseAddr("1.0.2.7"))
	e.Addr(event.DestinationIP, netip.MustParseAddr("10.0.0.1"))
	table.Tag(&e)
	if got := string(e.AppendJSON(nil)); !strings.Contains(got, `"source.geo.city_name":"厦门市"`) ||
		strings.Contains(got, "destination.geo") {
		t.Error(got)
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	for text, want := range map[string]string{
		ranges + "1.2.3.4,1.2.3.3,x\n": "line 6", ranges + "1.2.3.4\n": "line 6", "a,b,\"c": "line 1",
	} {
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add(ranges, uint32(1<<24+512))
	f.Fuzz(func(t *testing.T, text string, at uint32) {
		table, err := Read(strings.NewReader(text))
		if err != nil {
			return
		}
		for i := 1; i < len(table.starts); i++ {
			if table.starts[i] <= table.starts[i-1] {
				t.Fatalf("pieces out of order: %v", table.starts)
			}
		}
		table.Find(netip.AddrFrom4([4]byte{byte(at >> 24), byte(at >> 16), byte(at >> 8), byte(at)}))
	})
}
