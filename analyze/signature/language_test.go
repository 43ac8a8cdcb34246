package signature_test

import (
	"encoding/binary"
	"flag"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/signature"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
)

var captures = flag.String("captures",
	"", "write the traffic and rules of testdata/language to this folder, to ask another engine")

// lesson is a file of testdata/language: traffic and what rules make of it.
//
//	udp 7001          a datagram flow to that port of the server
//	> text            sent by the client, escaped as in Go
//	< text            sent by the server
//	tcp 25            a connection; it is closed in order where the next flow begins
//	2 alert … (…)     a rule that alerts twice on all of it; its sid is its line
//
// Counts are those of Suricata 8.0.8 unless the comment above says who is right.
type lesson struct {
	capture *packettest.Capture
	rules   []string
	want    map[uint32]int
}

func readLesson(t *testing.T, name string) *lesson {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	l := &lesson{capture: packettest.NewCapture(), want: map[uint32]int{}}
	send, end := func(packet.Direction, []byte) {}, func() {}
	port := uint16(40000)
	for i, line := range strings.Split(string(text), "\n") {
		word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		if word == "" || word[0] == '#' {
			continue
		}
		switch word {
		case "udp", "tcp":
			end()
			to, err := strconv.ParseUint(rest, 10, 16)
			if err != nil {
				t.Fatalf("%s:%d: %v", name, i+1, err)
			}
			port++
			send, end = begin(l.capture, word, port, uint16(to))
		case ">", "<":
			data, err := strconv.Unquote(`"` + strings.ReplaceAll(rest, `"`, `\"`) + `"`)
			if err != nil {
				t.Fatalf("%s:%d: %v", name, i+1, err)
			}
			dir := packet.ToServer
			if word == "<" {
				dir = packet.ToClient
			}
			send(dir, []byte(data))
		default:
			n, err := strconv.Atoi(word)
			body, ok := strings.CutSuffix(rest, ")")
			if err != nil || !ok {
				t.Fatalf("%s:%d: neither traffic nor a rule with its number of alerts", name, i+1)
			}
			l.rules = append(l.rules, fmt.Sprintf("%s sid:%d;)\n", body, i+1))
			l.want[uint32(i+1)] = n
		}
	}
	end()
	return l
}

// begin starts a flow; send sends in it, end closes it.
func begin(c *packettest.Capture, kind string, from, to uint16) (send func(packet.Direction, []byte), end func()) {
	ends := [2]netip.AddrPort{
		netip.AddrPortFrom(packettest.Client.Addr(), from),
		netip.AddrPortFrom(packettest.Server.Addr(), to),
	}
	if kind == "udp" {
		return func(dir packet.Direction, b []byte) { c.UDP(ends[dir], ends[dir.Other()], b) }, func() {}
	}
	v := c.TCP(ends[0], ends[1]).Handshake()
	return func(dir packet.Direction, b []byte) { v.Send(dir, b) }, func() { v.Close() }
}

// TestLanguage plays the lessons.
func TestLanguage(t *testing.T) {
	names, err := filepath.Glob("testdata/language/*.txt")
	if err != nil || len(names) == 0 {
		t.Fatalf("no lessons: %v", err)
	}
	for _, name := range names {
		l := readLesson(t, name)
		base := strings.TrimSuffix(filepath.Base(name), ".txt")
		if *captures != "" {
			writeLesson(t, filepath.Join(*captures, base), l)
		}
		set, refused := signature.Compile([]signature.Source{{Name: base, Text: strings.Join(l.rules, "")}},
			signature.Options{})
		for _, r := range refused {
			t.Errorf("%s:%d: refused: %s: %s", name, r.SID, r.Keyword, r.Reason)
		}
		got := map[uint32]int{}
		w := signature.NewWorker(set, &signature.Shared{}, func(a *alert.Alert) { got[a.SID]++ })
		pipe := pipeline.New(pipeline.Config{Frames: w.Frames}, []pipeline.Inspector{w}, nil)
		for i := range l.capture.Frames {
			pipe.Frame(&l.capture.Frames[i])
		}
		pipe.Flush()
		for sid, n := range l.want {
			if got[sid] != n {
				t.Errorf("%s:%d: %d alerts, want %d", name, sid, got[sid], n)
			}
		}
	}
}

func writeLesson(t *testing.T, path string, l *lesson) {
	t.Helper()
	for suffix, data := range map[string][]byte{
		".pcap":  l.capture.Pcap(binary.LittleEndian, false),
		".rules": []byte(strings.Join(l.rules, "")),
	} {
		if err := os.WriteFile(path+suffix, data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSilentMatchesHideNoAlert: the fifteen places of a packet go to what alerts, as in Suricata 8.0.8.
func TestSilentMatchesHideNoAlert(t *testing.T) {
	var rules strings.Builder
	for i := range 60 {
		option := [3]string{"noalert;", "threshold:type threshold,track by_src,count 99,seconds 9;", ""}[i/20]
		fmt.Fprintf(&rules, "alert udp any any -> any any (content:\"user\"; %s sid:%d;)\n", option, i+1)
	}
	set, refused := signature.Compile([]signature.Source{{Name: "many", Text: rules.String()}}, signature.Options{})
	var sids []uint32
	w := signature.NewWorker(set, &signature.Shared{}, func(a *alert.Alert) { sids = append(sids, a.SID) })
	c := packettest.NewCapture()
	c.UDP(packettest.Client, packettest.Server, []byte("user"))
	pipeline.New(pipeline.Config{}, []pipeline.Inspector{w}, nil).Frame(&c.Frames[0])
	if len(refused) > 0 || len(sids) != 15 || sids[0] != 41 || w.Stats().Overflow != 5 {
		t.Errorf("alerts %v and %d beyond them, want 41 to 55 and 5; refused: %v", sids, w.Stats().Overflow, refused)
	}
}
