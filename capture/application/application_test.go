package application

import (
	"encoding/binary"
	"math/rand/v2"
	"strings"
	"testing"

	"fengsui/capture/flow"
	"fengsui/capture/packet"
)

// withLength puts a length of 4 bytes, which counts itself, before data.
func withLength(data string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32((len(data)+4)&0xffff))) + data
}

var (
	body    = strings.Repeat("\xa7", 16)
	oicq    = "\x02\x3a\x21\x00\x58\x12\x34" + body + "\x03"
	ping    = "\x01\x33\x52\x39\x00\x00\x00\x00\x04MSF"
	account = "\x00" + withLength("10001") + body
)

var exchanges = []struct {
	want            string
	kind            packet.Kind
	request, answer string
}{
	{"wechat", packet.KindTCP, "\x16\xf1\x04\x01\x04\x00\x00\x01\x00\x01" + body, "\x16\xf1\x04\x00\x15\x00\x00\x00\x11\x02" + body},
	{"wechat", packet.KindTCP, "\x19\xf1\x03\x00\x10" + body + "\x17\xf1\x03\x00\x10" + body, "\x16\xf1\x03\x00\x10" + body},
	{"wechat", packet.KindTCP, withLength("\x00\x10\x00\x01\x00\x00\x00\x06seq1"), withLength("\x00\x10\x00\x01\x3b\x9a\xca\x06seq1")},
	{"qq", packet.KindUDP, oicq, oicq},
	{"qq", packet.KindTCP, "\x00\x1a" + oicq, "\x00\x1a" + oicq},
	{"qq", packet.KindTCP, withLength("\x00\x00\x00\x0a\x01" + withLength(body) + account), withLength("\x00\x00\x00\x0a\x01" + account)},
	{"qq", packet.KindTCP, withLength("\x00\x00\x00\x0d\x01seq1" + account), withLength("\x00\x00\x00\x0d\x01" + account)},
	{"qq", packet.KindTCP, withLength(ping + "\x05"), withLength(ping + "\x00")},
	{"qq", packet.KindTCP, "(\x00\x00\x00\x10\x00\x00\x00\x10" + body + body + ")", "(\x00\x00\x00\x10\x00\x00\x00\x00" + body + ")"},
	{"mipush", packet.KindTCP, "\xc2\xfe\x00\x05\x00\x00\x00\x10" + body + "summ", "\xc2\xfe\x00\x05\x00\x00\x00\x10" + body + "summ"},
	{"mqtt", packet.KindTCP, "\x10\x0d\x00\x04MQTT\x04\x02\x00\x3c\x00\x01a", "\x20\x02\x00\x00"},
	{"pppp", packet.KindUDP, "\xf1\x00\x00\x00", "\xf1\x01\x00\x10" + body},
	{"stun", packet.KindUDP, "\x00\x01\x00\x00" + body, "\x01\x01\x00\x0c" + body + "\x00\x20\x00\x08\x00\x01ptaddr"},
}

func identify(kind packet.Kind, request, answer string) string {
	var s State
	s.addMessage(kind, []byte(request), flow.ToServer)
	s.addMessage(kind, []byte(answer), flow.ToClient)
	return s.Name()
}

func TestBothSidesMustSpeakTheProtocol(t *testing.T) {
	filler := strings.Repeat("\xe9", 60)
	for i, e := range exchanges {
		if got := identify(e.kind, e.request, e.answer); got != e.want {
			t.Errorf("exchange %d: got %q, want %q", i, got, e.want)
		}
		for name, twin := range map[string][2]string{
			"no answer":        {e.request, ""},
			"another answer":   {e.request, filler},
			"another request":  {filler, e.answer},
			"only magic bytes": {e.request[:4] + filler, e.answer[:4] + filler},
		} {
			if got := identify(e.kind, twin[0], twin[1]); got != "" {
				t.Errorf("exchange %d with %s: got %q, want nothing", i, name, got)
			}
		}
	}
}

func TestAnAnswerMustBelongToItsRequest(t *testing.T) {
	if got := identify(packet.KindUDP, oicq, strings.Replace(oicq, "\x12\x34", "\x12\x35", 1)); got != "" {
		t.Errorf("got %q, want nothing", got)
	}
}

func TestRandomDataIsNoApplication(t *testing.T) {
	random := rand.NewChaCha8([32]byte{})
	data := make([]byte, 400)
	for i := range 20_000 {
		_, _ = random.Read(data) // never fails
		size := i % 200
		for _, kind := range []packet.Kind{packet.KindTCP, packet.KindUDP} {
			if got := identify(kind, string(data[:size]), string(data[size:2*size])); got != "" {
				t.Fatalf("%x: got %q, want nothing", data[:2*size], got)
			}
		}
	}
}

// FuzzFormats also tries the beginnings of each input.
func FuzzFormats(f *testing.F) {
	for _, e := range exchanges {
		f.Add([]byte(e.request))
		f.Add([]byte(e.answer))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for size := range min(len(data), 100) + 1 {
			for _, candidate := range formats {
				_, isRequest := candidate.match(data[:size:size], flow.ToServer)
				_, isAnswer := candidate.match(data[:size:size], flow.ToClient)
				if size < 4 && (isRequest || isAnswer) {
					t.Errorf("%x: got %s, want no match for so few bytes", data[:size], candidate.name)
				}
			}
		}
	})
}
