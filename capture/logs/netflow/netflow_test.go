package netflow

import (
	"bytes"
	"encoding/binary"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// big writes numbers by their size: uint8, uint16, uint32, uint64, bytes.
func big(parts ...any) (b []byte) {
	for _, p := range parts {
		switch p := p.(type) {
		case []byte:
			b = append(b, p...)
		default:
			b, _ = binary.Append(b, binary.BigEndian, p)
		}
	}
	return b
}

func ip(s string) []byte { return netip.MustParseAddr(s).AsSlice() }

// set is a flow set of version 9 or 10.
func set(id uint16, body []byte) []byte { return big(id, uint16(4+len(body)), body) }

const at = 1796633953 // 2026-12-07T08:59:13Z

func version5() []byte {
	return big(uint16(5), uint16(1), uint32(60000), uint32(at), uint32(0), uint32(1), uint32(0),
		ip("10.0.0.1"), ip("192.0.2.7"), ip("0.0.0.0"), uint16(3), uint16(4), uint32(9), uint32(900), uint32(50000),
		uint32(59000), uint16(1234), uint16(443),
		uint8(0), uint8(0x1b), uint8(6), uint8(0), uint32(0), uint16(0), uint16(0))
}

func template9() []byte {
	return big(uint16(9), uint16(1), uint32(60000), uint32(at), uint32(1), uint32(7),
		set(0, big(uint16(256), uint16(5), uint16(8), uint16(4), uint16(12), uint16(4), uint16(1), uint16(4),
			uint16(22), uint16(4), uint16(21), uint16(4))))
}

func data9() []byte {
	return big(uint16(9), uint16(1), uint32(60000), uint32(at), uint32(2), uint32(7),
		set(256, big(ip("10.0.0.9"), ip("192.0.2.9"), uint32(77), uint32(50000), uint32(59000))))
}

func ipfix() []byte {
	body := big(set(2, big(uint16(300), uint16(4), uint16(27), uint16(16), uint16(4), uint16(1), uint16(152),
		uint16(8), uint16(153), uint16(8))),
		set(300, big(ip("2001:db8::1"), uint8(17), uint64(at*1000), uint64(at*1000+250))))
	return big(uint16(10), uint16(16+len(body)), uint32(at), uint32(1), uint32(7), body)
}

func sample() []byte {
	frame := big(make([]byte, 12), uint16(0x0800), uint8(0x45), uint8(0), uint16(40), uint32(0), uint8(64), uint8(6),
		uint16(0), ip("10.0.0.5"), ip("192.0.2.5"),
		uint16(55), uint16(80), uint32(1), uint32(0), uint16(0x5002), uint16(0), uint32(0))
	for len(frame)%4 != 0 {
		frame = append(frame, 0)
	}
	header := big(uint32(1), uint32(1500), uint32(0), uint32(len(frame)), frame)
	body := big(uint32(1), uint32(0), uint32(512), uint32(0), uint32(0), uint32(1), uint32(2), uint32(1), uint32(1),
		uint32(len(header)), header)
	return big(uint32(5), uint32(1), ip("10.1.1.1"), uint32(0), uint32(1), uint32(1), uint32(1), uint32(1),
		uint32(len(body)), body)
}

func TestEveryVersion(t *testing.T) {
	in := logstest.New(t)
	in.Start(&Config{Listen: "127.0.0.1:0"})
	conn, err := net.Dial("udp", in.WaitForAddr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for i, c := range []struct {
		send [][]byte
		want []string
	}{
		{
			[][]byte{version5()},
			[]string{
				`"source.ip":"10.0.0.1"`,
				`"destination.port":443`,
				`"source.bytes":900`,
				`"network.transport":"tcp"`,
				`"event.duration":9000000000`,
				`"@timestamp":"2026-12-07T08:59:12.000000000Z"`,
			},
		},
		{
			[][]byte{data9(), template9(), data9()},
			[]string{`"source.ip":"10.0.0.9"`, `"source.bytes":77`, `"event.start":"2026-12-07T08:59:03`},
		},
		{
			[][]byte{ipfix()},
			[]string{`"source.ip":"2001:db8::1"`, `"network.transport":"udp"`, `"event.duration":250000000`},
		},
		{
			[][]byte{sample()},
			[]string{
				`"source.ip":"10.0.0.5"`, `"destination.port":80`, `"source.packets":512`, `"source.bytes":768000`,
			},
		},
	} {
		for _, b := range c.send {
			if _, err := conn.Write(b); err != nil {
				t.Fatal(err)
			}
		}
		got := in.Lines(i + 1)
		for _, w := range append(c.want, `"event.dataset":"flow"`) {
			if !strings.Contains(got[i], w) {
				t.Errorf("datagram %d lacks %s: %s", i, w, got[i])
			}
		}
	}
	if f := in.Faults(); len(f) != 1 || f[0] != "127.0.0.1: flow record 1" {
		t.Errorf("faults %q, want the data that came before its template", f)
	}
}

func TestRecordsWithoutLengthAreRefused(t *testing.T) {
	d := decoder{out: nowhere{}, exporters: map[string]*exporterState{}}
	endless := big(uint16(9), uint16(1), uint32(0), uint32(at), uint32(1), uint32(7),
		set(0, big(uint16(256), uint16(1), uint16(8), uint16(0))))
	if wrong, _ := d.decode(&logs.Sender{}, endless); wrong == nil {
		t.Error("a template that makes endless records is accepted")
	}
}

func TestTemplatesAreBoundedInBytes(t *testing.T) {
	d := decoder{out: nowhere{}, exporters: map[string]*exporterState{}}
	taken := func(from string, b []byte) bool {
		wrong, _ := d.decode(&logs.Sender{Name: from}, b)
		return wrong == nil
	}
	huge := func(id uint16) []byte {
		return big(template9()[:20], set(0, big(id, uint16(16000), bytes.Repeat([]byte{0, 1, 0, 4}, 16000))))
	}
	if !taken("router", template9()) || !taken("one", huge(256)) || !taken("one", huge(257)) ||
		!taken("one", huge(257)) {
		t.Fatal("a template that fits is refused")
	}
	if taken("one", huge(258)) {
		t.Error("one exporter has no bound")
	}
	for i := 0; taken(strconv.Itoa(i), huge(256)); i++ {
		if i > 200 {
			t.Fatal("many exporters have no bound")
		}
	}
	if !taken("router", data9()) || !taken("router", template9()) {
		t.Error("the flood displaced a router")
	}
	if d.evictIdle(time.Now().Add(2 * exporterIdleMax)); !taken("late", huge(256)) {
		t.Error("the silent make no room")
	}
}

func FuzzDecode(f *testing.F) {
	for _, b := range [][]byte{version5(), template9(), data9(), ipfix(), sample()} {
		f.Add(b)
	}
	from := &logs.Sender{Name: "x"}
	f.Fuzz(func(t *testing.T, b []byte) {
		d := decoder{out: nowhere{}, exporters: map[string]*exporterState{}}
		for range 2 { // the second time its templates are known
			if _, err := d.decode(from, b); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// nowhere builds events and forgets them.
type nowhere struct{ logs.Out }

func (nowhere) Event(_ *logs.Sender, fill func(*event.Event) error) error {
	var e event.Event
	return fill(&e)
}
