package transcript

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"context"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

const (
	up, down = packet.ToServer, packet.ToClient
	adminGBK = "\xb9\xdc\xc0\xed\xd4\xb1" // 管理员
)

var client, server = netip.MustParseAddrPort("198.51.100.7:40000"), netip.MustParseAddrPort("10.0.0.1:80")

// talk is a connection in which the client begins and the sides alternate.
func talk(said ...string) (*packettest.Capture, *packettest.Conversation) {
	c := packettest.NewCapture()
	v := c.TCP(client, server).Handshake()
	for i, s := range said {
		v.Send(packet.Direction(i%2), []byte(s))
	}
	return c, v
}

func get(path string) string { return "GET " + path + " HTTP/1.1\r\nHost: oa.example\r\n\r\n" }

func ok(headers, body string) string {
	return fmt.Sprintf("HTTP/1.1 200 OK\r\n%sContent-Length: %d\r\n\r\n%s", headers, len(body), body)
}

// hit makes a hit of a text with the match in brackets.
func hit(buffer, text string) Hit {
	from, to := strings.Index(text, "["), strings.Index(text, "]")
	return Hit{buffer, []byte(text[:from] + text[from+1:to] + text[to+1:]), from, to - 1}
}

func build(t testing.TB, c *packettest.Capture, a Alert) *Transcript {
	t.Helper()
	if !a.Source.IsValid() {
		a.Source, a.Destination = client, server
	}
	if a.Time.IsZero() {
		a.Time = c.Now
	}
	out, err := Build(t.Context(), c.PcapNG(binary.LittleEndian), a)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// marked is a content's text with the matches in brackets.
func marked(c Content) (text string) {
	for _, s := range c.Spans {
		if s.Match {
			s.Text = "[" + s.Text + "]"
		}
		text += s.Text
	}
	return text
}

func same[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %.300q, want %.300q", what, fmt.Sprint(got), fmt.Sprint(want))
	}
}

func packed(coding, text string) string {
	var b bytes.Buffer
	var w io.WriteCloser
	switch coding {
	case "gzip":
		w = gzip.NewWriter(&b)
	case "deflate":
		w, _ = flate.NewWriter(&b, 6)
	case "br":
		w = brotli.NewWriter(&b)
	case "zstd":
		w, _ = zstd.NewWriter(&b, zstd.WithEncoderConcurrency(1))
	}
	_, _ = io.WriteString(w, text)
	_ = w.Close()
	return b.String()
}

func TestChunkingAndCompressionAreUndone(t *testing.T) {
	for _, coding := range []string{"gzip", "deflate", "br", "zstd"} {
		body := packed(coding, "<b>"+adminGBK+"</b> uid=0(root)")
		c, v := talk(get("/a?x=1"),
			"HTTP/1.1 500 Oops\r\nContent-Type: text/html; charset=GBK\r\nContent-Encoding: "+coding+
				"\r\nTransfer-Encoding: chunked\r\n\r\n"+
				fmt.Sprintf("5\r\n%s\r\n%x\r\n%s\r\n0\r\n\r\n", body[:5], len(body)-5, body[5:]))
		v.Close()
		got := build(t, c, Alert{
			Source:      server,
			Destination: client,
			Hits:        []Hit{hit("file.data", "</b> [uid=0](root)")},
		})
		e := got.Exchanges[0]
		same(t, coding, marked(e.Response.Body), "<b>管理员</b> [uid=0](root)")
		same(t, coding,
			fmt.Sprint(e.Method, " ", e.Host, e.URL, " ", e.Status, " ", e.Response.Encoding, e.Response.Notes,
				got.Notes),
			"GET oa.example/a?x=1 500 "+coding+"[] []")
	}
}

func TestCharacterSets(t *testing.T) {
	for _, c := range [][4]string{
		{"", "plain", "plain", ""},
		{"", "管理员", "管理员", "utf-8"},
		{"", adminGBK, "管理员", "gb18030"},
		{"text/html; charset=gb2312", "\xd6\xa3\xce\xb0", "郑伟", "gbk"}, // valid UTF-8 too
		{"", "<meta charset='big5'>\xba\xde\xb2z", "<meta charset='big5'>管理", "big5"},
		{"text/html; charset=utf-8", adminGBK, "管理员", "gb18030"},
		{"text/html; charset=ISO-8859-1", adminGBK, "管理员", "gb18030"},
		{"text/html; charset=ISO-8859-1", "r\xe9sum\xe9s", "résumés", "windows-1252"},
		{"text/plain; charset=utf-16", "whoami", "whoami", ""},
		{"text/plain; charset=iso-2022-kr", "whoami", "whoami", ""},
		{"", "\xff\xfei\x00d\x00", "\ufeffid", "utf-16le"},
		{"", "一段很长的中文，中间有一个坏字节\xff，其余完好", `一段很长的中文，中间有一个坏字节\xff，其余完好`, "utf-8"},
		{"", "\xff\xfe\x01\x00\xff\xfb\x03\x00", "fffe0100fffb0300", ""},
		{"", "\x89PNG\r\n\x1a\n\x00\x00", "89504e470d0a1a0a0000", ""},
	} {
		got := (&field{data: []byte(c[1])}).render(c[0], new(displayBudget(shownMax)))
		same(t, c[0], marked(got)+" "+got.Charset, c[2]+" "+c[3])
	}
}

func TestAMarkTakesInWholeCharacters(t *testing.T) {
	for _, data := range []string{"管理员", adminGBK} {
		middle := len(data) / 2
		same(t, data,
			marked((&field{[]byte(data), [][2]int{{middle, middle + 1}}}).renderText(new(displayBudget(shownMax)))),
			"管[理]员")
	}
}

func TestTheAlertsTransactionComesFirst(t *testing.T) {
	c, v := talk(get("/select"), ok("", "one"), get("/q?union=1&id=1%27%20UNION%20Select%201"), ok("", "two"))
	during := c.Now
	v.Send(up, []byte(get("/last"))).Send(down, []byte(ok("", "three"))).Close()

	got := build(t, c, Alert{Hits: []Hit{hit("http.uri", "id=1' [UNION Select] 1")}})
	same(t, "by its match", marked(got.Exchanges[0].Request.Line),
		"GET /q?union=1&id=1%27%20[UNION%20Select]%201 HTTP/1.1")
	same(t, "order", fmt.Sprint(got.Exchanges[0].Number, got.Exchanges[1].Number, got.Exchanges[2].Number), "2 1 3")
	same(t, "by its time", marked(build(t, c, Alert{Time: during.Add(-c.Step)}).Exchanges[0].Response.Body), "two")
	same(t, "a match that is nowhere",
		fmt.Sprint(build(t, c, Alert{Hits: []Hit{hit("http.uri", "[nowhere]"), {From: 3, To: 9}}}).Notes),
		"[{match_not_shown 0}]")
}

func TestWhatIsMissingIsSaid(t *testing.T) {
	c, _ := talk(get("/"))
	got := build(t, c, Alert{})
	same(t, "no response", fmt.Sprint(got.Exchanges[0].Response, got.Notes), "<nil> [{no_end 0}]")

	c, v := talk(get("/"))
	v.NoAutoAck = true
	v.Send(down, []byte("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nroot:x"))
	r := build(t, c, Alert{}).Exchanges[0].Response
	same(t, "cut off, and not acknowledged", marked(r.Body)+fmt.Sprint(r.Notes), "root:x[{incomplete 94}]")

	c, v = talk(get("/"), "HTTP/1.1 200 OK\r\nContent-Length: 30\r\n\r\nfirst part")
	v.Lose(down, 10).Send(down, []byte("third part")).Close()
	got = build(t, c, Alert{})
	same(t, "a gap in a body", fmt.Sprint(got.Exchanges[0].Response.Notes), "[{gap 0}]")
	same(t, "a gap in the stream", fmt.Sprint(got.Stream[2].Missing, marked(got.Stream[2].Content)), "10third part")

	c, _ = talk(get("/"), "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n20\r\nhalf")
	same(t, "chunks that break off", fmt.Sprint(build(t, c, Alert{}).Exchanges[0].Response.Notes), "[{incomplete 0}]")

	c, _ = talk(get("/"), ok("Content-Encoding: lzma\r\n", "as sent"))
	same(t, "an unknown coding", fmt.Sprint(build(t, c, Alert{}).Exchanges[0].Response.Notes), "[{not_unpacked 0}]")

	c, _ = talk("HEAD / HTTP/1.1\r\nHost: a\r\n\r\n",
		"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 9\r\n\r\n")
	same(t, "HEAD", len(build(t, c, Alert{}).Exchanges[0].Response.Notes), 0)

	c, _ = talk(get("/"), ok("", "fine"))
	file := c.PcapNG(binary.LittleEndian)
	got, _ = Build(t.Context(), file[:len(file)-9], Alert{})
	same(t, "a damaged file", string(got.Notes[0].Code)+marked(got.Exchanges[0].Response.Body), "damagedfine")
}

func TestASessionIsReadFromItsMiddle(t *testing.T) {
	c := packettest.NewCapture()
	c.TCP(client, server).Send(down, []byte("the end of an earlier page")).Send(up, []byte(get("/x"))).Send(down,
		[]byte(ok("", "found"))).Close()
	got := build(t, c, Alert{})
	same(t, "client", got.Client+fmt.Sprint(got.Notes), client.String()+"[{no_start 0}]")
	same(t, "stream", fmt.Sprint(len(got.Stream), got.Stream[0].FromClient, got.Stream[1].Alert), "3 false true")
	same(t, "response", got.Exchanges[0].URL+marked(got.Exchanges[0].Response.Body), "/xfound")
}

func TestOtherProtocolsAreAStream(t *testing.T) {
	c, v := talk("USER root\r\n", "331 Password\r\n", "PASS root\r\n", "230 In\r\n", "\x00\x01\x02\xff")
	v.Close()
	got := build(t, c, Alert{Hits: []Hit{hit("stream", "PASS [root]\r\n")}})
	var lines []string
	for _, u := range got.Stream {
		lines = append(lines,
			fmt.Sprint(u.FromClient, u.Alert, u.Content.Hex, " ", strings.TrimSpace(marked(u.Content))))
	}
	same(t, "stream", strings.Join(lines, "|"),
		"true false false USER root|false false false 331 Password|true true false PASS [root]|false false false 230 In|true false true 000102ff")
	same(t, "packet", fmt.Sprint(got.Packets[1].Source, " ", got.Packets[1].Flags), "10.0.0.1:80 SYN ACK")

	c = packettest.NewCapture()
	resolver := netip.MustParseAddrPort("10.0.0.53:53")
	c.UDP(client, resolver,
		[]byte("\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x04evil\x02cn\x00\x00\x01\x00\x01"))
	got = build(t, c, Alert{Source: client, Destination: resolver, Hits: []Hit{hit("dns.query", "[evil.cn]")}})
	same(t, "datagram", got.Protocol+" "+marked(got.Stream[0].Content),
		"dns 00010100000100000000000004[6576696c02636e]0000010001")
}

func TestLimits(t *testing.T) {
	c, v := talk()
	var at time.Time
	for i := range 300 {
		if v.Send(up, []byte(get(fmt.Sprint("/", i)))).Send(down, []byte(ok("", "x"))); i == 200 {
			at = c.Now.Add(-c.Step)
		}
	}
	v.Close()
	got := build(t, c, Alert{Time: at})
	same(t, "many", fmt.Sprint(got.Exchanges[0].URL, len(got.Exchanges), len(got.Stream), len(got.Packets)),
		fmt.Sprint("/200", exchangesMax, chunksMax, packetsMax))
	same(t, "notes", fmt.Sprint(got.Notes[1:], string(got.Notes[0].Code)),
		"[{exchanges_limit 250} {stream_limit 400}]packets_limit")

	c, v = talk(get("/"))
	for window := range slices.Chunk([]byte(ok("", strings.Repeat("a", 3*textMax)+"needle"+strings.Repeat("b", 9000))),
		32<<10) {
		v.Send(down, window)
	}
	body := build(t, c, Alert{
		Source:      server,
		Destination: client,
		Hits:        []Hit{hit("file.data", "a[needle]b")},
	}).Exchanges[0].Response.Body
	if body.Offset == 0 || body.Shown > textMax || body.Bytes != 3*textMax+9006 ||
		!strings.Contains(marked(body), "a[needle]b") {
		t.Errorf("of a long body %d bytes from %d are shown, of %d", body.Shown, body.Offset, body.Bytes)
	}

	c, v = talk()
	bomb := ok("Content-Encoding: gzip\r\n", packed("gzip", strings.Repeat("0", 8*bodyMax)))
	for range 3 * decompressedMax / bodyMax {
		v.Send(up, []byte(get("/"))).Send(down, []byte(bomb))
	}
	got = build(t, c, Alert{Time: packettest.Start()})
	same(t, "bombs", string(got.Notes[0].Code)+" "+string(got.Exchanges[0].Response.Notes[0].Code),
		"unpacked_limit body_limit")
	if text, _ := json.Marshal(got); len(text) > 4<<20 {
		t.Errorf("the transcript of bombs has %d bytes", len(text))
	}
}

// Whatever was sent, the stream shows all of it, and marks what the rule has matched.
func TestTheStreamIsWhatWasSent(t *testing.T) {
	random := rand.New(rand.NewPCG(26, 1))
	for range 50 {
		var said []string
		for range 1 + random.IntN(6) {
			data := make([]byte, 40+random.IntN(4000))
			for i := range data {
				data[i] = byte(random.IntN(24))
			}
			said = append(said, string(data))
		}
		c, _ := talk(said...)
		from := random.IntN(len(said[0]) - 32)
		got := build(t, c, Alert{Hits: []Hit{{"stream", []byte(said[0][from : from+32]), 8, 16}}})
		want := make([]string, len(said))
		for i, s := range said {
			want[i] = hex.EncodeToString([]byte(s))
		}
		want[0] = want[0][:2*from+16] + "[" + want[0][2*from+16:2*from+32] + "]" + want[0][2*from+32:]
		if !slices.EqualFunc(got.Stream, want, func(u Chunk, s string) bool { return marked(u.Content) == s }) {
			t.Fatalf("%d chunks were sent, and differ from the %d that are shown", len(want), len(got.Stream))
		}
	}
}

func FuzzBuild(f *testing.F) {
	whole, _ := talk(get("/"), ok("", "page"))
	f.Add(whole.PcapNG(binary.LittleEndian), []byte(get("/%41")),
		[]byte(ok("Content-Encoding: gzip\r\n", packed("gzip", adminGBK))), []byte("/A"), 1, 2)
	f.Add([]byte{}, []byte("\xff\xfea\x00"), []byte(ok("Content-Type: a; charset=iso-2022-jp\r\n", "\x1b$B4I")),
		[]byte("a"), 0, 1)
	f.Fuzz(func(t *testing.T, file, request, response, match []byte, from, to int) {
		c, _ := talk(string(request), string(response))
		hits := []Hit{{"http.uri", match, from, to}, {"stream", match, from, to}}
		for i, capture := range [][]byte{file, c.PcapNG(binary.LittleEndian), c.PcapNG(binary.LittleEndian)} {
			got, err := Build(context.Background(), capture, Alert{
				Source: [...]netip.AddrPort{client, server}[i%2],
				Time:   c.Now,
				Hits:   hits,
			})
			if _, wrong := json.Marshal(got); err != nil || wrong != nil {
				t.Fatal(err, wrong)
			}
			var all []Content
			for _, u := range got.Stream {
				all = append(all, u.Content)
			}
			for _, e := range got.Exchanges {
				for _, m := range []*Message{e.Request, e.Response} {
					if m != nil {
						all = append(all, m.Line, m.Headers, m.Body)
					}
				}
			}
			for _, c := range all {
				if !utf8.ValidString(marked(c)) || c.Shown > textMax || int64(c.Offset+c.Shown) > c.Bytes {
					t.Fatalf("%+v", c)
				}
			}
		}
	})
}

func TestBodiesThatNeverEndCountAsUnpacked(t *testing.T) {
	frame := func(kind, flags byte, stream int, payload string) string {
		head := binary.BigEndian.AppendUint32(nil, uint32(len(payload))<<8|uint32(kind))
		return string(binary.BigEndian.AppendUint32(append(head, flags), uint32(stream))) + payload
	}
	const data, headers, settings, endHeaders = 0, 1, 4, 4
	const postGzip = "\x83\x86\x84\x0f\x0b\x04gzip" // HPACK for POST, http, / and content-encoding
	c, v := talk("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"+frame(settings, 0, 0, ""), frame(settings, 0, 0, ""))
	bomb := packed("gzip", strings.Repeat("0", 2*bodyMax))
	for i := range decompressedMax / bodyMax {
		v.Send(up, []byte(frame(headers, endHeaders, 2*i+1, postGzip)+frame(data, 0, 2*i+1, bomb))).Send(down,
			[]byte(frame(settings, 1, 0, "")))
	}
	got := build(t, c, Alert{Time: packettest.Start()})
	same(t, "note", got.Protocol+" "+string(got.Notes[0].Code), "http2 unpacked_limit")
}

func TestALongURLIsNotDecodedForEachPacket(t *testing.T) {
	allocated := func(path string) uint64 {
		c, v := talk("POST " + path + " HTTP/1.1\r\nHost: oa.example\r\nContent-Length: 9999\r\n\r\n")
		for range 1000 {
			v.Send(up, []byte("a"))
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		same(t, "body", build(t, c, Alert{}).Exchanges[0].Request.Body.Bytes, 1000)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if short, long := allocated("/"), allocated("/"+strings.Repeat("a", 15000)); long > short+4<<20 {
		t.Errorf("a slow request takes %d bytes with a long URL, and %d with a short one", long, short)
	}
}
