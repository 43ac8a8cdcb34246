package detect

import (
	"crypto/ed25519"
	"crypto/sha1" //nolint:gosec // the fingerprint that rules name
	"crypto/x509"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/big"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

// detectIn runs detect on a capture and a folder with these files. An argument that names one of them stands for its
// path.
func detectIn(
	t *testing.T, c *packettest.Capture, files map[string]string, args ...string,
) (alerts []*alert.Alert, log string) {
	t.Helper()
	dir := t.TempDir()
	all := []string{
		"--json", "--refused",
		"--rules", dir,
		"--pcap", write(t, "a.pcap", string(c.Pcap(binary.LittleEndian, false))),
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, arg := range args {
		if _, ok := files[arg]; ok {
			arg = filepath.Join(dir, arg)
		}
		all = append(all, arg)
	}
	code, out, log := runCommand(all...)
	if code != 0 {
		t.Fatalf("exit code %d: %s", code, log)
	}
	for line := range strings.Lines(out) {
		a, err := alert.ParseEVE([]byte(line))
		if err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		alerts = append(alerts, a)
	}
	return alerts, log
}

// wantAlerts checks that no rule of a.rules is refused, and which alert: their sids in rising order, each as often as
// it does.
func wantAlerts(t *testing.T, c *packettest.Capture, want string, files map[string]string, args ...string) {
	t.Helper()
	alerts, log := detectIn(t, c, files, args...)
	var sids []int
	for _, a := range alerts {
		sids = append(sids, int(a.SID))
	}
	slices.Sort(sids)
	if got := strings.Trim(fmt.Sprint(sids), "[]"); got != want || !strings.Contains(log, " 0 refused") {
		t.Errorf("alerts %q, want %q\n%s", got, want, log)
	}
}

// numbered makes a.rules of one rule for each list of options, with sids from 1.
func numbered(header string, options ...string) map[string]string {
	var b strings.Builder
	for i, o := range options {
		fmt.Fprintf(&b, "alert %s (%s; sid:%d;)\n", header, o, i+1)
	}
	return map[string]string{"a.rules": b.String()}
}

func serverAt(port uint16) netip.AddrPort { return netip.AddrPortFrom(packettest.Server.Addr(), port) }

func datagrams(port uint16, payloads ...string) *packettest.Capture {
	c := packettest.NewCapture()
	for _, p := range payloads {
		c.UDP(packettest.Client, serverAt(port), []byte(p))
	}
	return c
}

// dialogue makes a TCP session in which client and server speak by turns, the client first.
func dialogue(port uint16, turns ...string) *packettest.Capture {
	c := packettest.NewCapture()
	v := c.TCP(packettest.Client, serverAt(port)).Handshake()
	for i, text := range turns {
		if text != "" {
			v.Send(flow.Direction(i%2), []byte(text))
		}
	}
	v.Close()
	return c
}

// sized puts a length of so many bytes before the text.
func sized(width int, text string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(text)))[4-width:]) + text
}

func TestReputationOfZero(t *testing.T) {
	for _, entry := range []string{"192.168.1.10", "192.168.0.0/16"} {
		files := numbered("udp any any -> any any", "iprep:src,Seen,=,0", "iprep:src,Seen,<,5", "iprep:src,Seen,!=,5",
			"iprep:src,Seen,isset", "iprep:dst,Seen,isnotset",
			"iprep:src,Seen,isnotset", "iprep:src,Seen,!=,0", "iprep:dst,Seen,!=,5", "iprep:dst,Seen,=,0",
			"iprep:both,Seen,<=,0", "iprep:src,Seen,>,0")
		files["categories"], files["list"] = "3,Seen,text\n", entry+",3,0\n"
		wantAlerts(t, datagrams(9, "x"), "1 2 3 4 5", files, "--reputation-categories", "categories", "--reputation",
			"list")
	}
}

func TestDatasetMatchesSubdomains(t *testing.T) {
	for name, want := range map[string]string{
		"a.b.bad.example": "1 2",
		"bad.example":     "1 3",
		"notbad.example":  "3",
		"bad.example.cn":  "3",
	} {
		query := "\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00"
		for label := range strings.SplitSeq(name, ".") {
			query += sized(1, label)
		}
		const set = ",bad,type string,load bad.lst,match subdomain"
		files := numbered("dns any any -> any any", "dns.query; dotprefix; dataset:isset"+set,
			"dns.query; dataset:isset"+set, "dns.query; dataset:isnotset"+set)
		files["bad.lst"] = base64.StdEncoding.EncodeToString([]byte(".bad.example"))
		wantAlerts(t, datagrams(53, query+"\x00\x00\x01\x00\x01"), want, files)
	}
	wrong := numbered("dns any any -> any any", "dns.query; dataset:set,a,type string,match subdomain",
		"dns.query; dataset:isset,b,type md5,match subdomain",
		"dns.query; dataset:isset,c,type string,match suffix", "dns.query; datarep:d,>,1,type string,match subdomain",
		`content:"y"`)
	if _, log := detectIn(t, datagrams(9, "x"), wrong); !strings.Contains(log, "1 loaded 4 refused") {
		t.Error(log)
	}
}

func TestFileSizeOfOneDirection(t *testing.T) {
	c := dialogue(80, "PUT /up HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n\r\nabc",
		"HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\n12345678")
	const both = `http.uri; content:"/up"; http.stat_code; content:"200"; filesize:`
	wantAlerts(t, c,
		"1 2", numbered("http any any => any any", both+"to_client, 8", both+"to_server,3", both+"to_client,3",
			both+"to_server,>5"))
}

func TestIPv6HeaderHasItsExtensions(t *testing.T) {
	src, dst := netip.MustParseAddrPort("[2001:db8::1]:4000"), netip.MustParseAddrPort("[2001:db8::2]:9")
	udp := packettest.UDP(src, dst, []byte("data"))
	rules := numbered("ip any any -> any any",
		"ipv6.hdr; bsize:40", `ipv6.hdr; bsize:56; content:"|11 00 1e 04|mark"; offset:48`, `ipv6.hdr; content:"data"`)
	c := packettest.NewCapture()
	c.AddIP(src.Addr(), dst.Addr(), 17, udp)
	wantAlerts(t, c, "1", rules)
	c = packettest.NewCapture()
	c.AddIP(src.Addr(), dst.Addr(), 0, append([]byte("\x3c\x00\x01\x04\x00\x00\x00\x00\x11\x00\x1e\x04mark"), udp...))
	wantAlerts(t, c, "2", rules)
}

// tlsSession is a handshake up to the server's certificate, which it also returns.
func tlsSession(t *testing.T) (*packettest.Capture, []byte) {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1),
		NotBefore:    packettest.Start(),
		NotAfter:     packettest.Start(),
	}
	der, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	record := func(kind, body string) string { return "\x16\x03\x03" + sized(2, kind+sized(3, body)) }
	random := "\x03\x03" + strings.Repeat("r", 32) + "\x00"
	c := packettest.NewCapture()
	c.TCP(packettest.Client, serverAt(443)).Handshake().Send(flow.ToServer,
		[]byte(record("\x01", random+"\x00\x02\x00\x2f\x01\x00"))).
		Send(flow.ToClient,
			[]byte(record("\x02", random+"\x00\x2f\x00")+record("\x0b", sized(3, sized(3, string(der))))))
	return c, der
}

func TestFingerprintInCapitals(t *testing.T) {
	c, der := tlsSession(t)
	sum := sha1.Sum(der) //nolint:gosec // see import
	option := func(format string) string {
		return strconv.Quote(strings.ReplaceAll(fmt.Sprintf(format, sum), " ", ":"))
	}
	wantAlerts(t, c,
		"1 2", numbered("tls any any -> any any", "tls.fingerprint:"+option("% x"), "tls.fingerprint:"+option("% X"),
			"tls.fingerprint:!"+option("% X")))
}

// The server sends nothing behind its hello, so only a pseudo packet shows that to the rules.
func TestStreamSizeWithATransaction(t *testing.T) {
	c, _ := tlsSession(t)
	const hello = `flow:to_client; tls.random; content:"rrrr"; stream_size:server,`
	wantAlerts(t, c, "1", numbered("tls any any -> any any", hello+">,100", hello+">,5000"))
}

func TestWeakIKEOffers(t *testing.T) {
	offer := func(transforms ...string) *packettest.Capture {
		part := func(body string) string {
			return "\x00\x00" + string(binary.BigEndian.AppendUint16(nil, uint16(len(body)+4))) + body
		}
		proposal := "\x01\x01\x00" + string([]byte{byte(len(transforms))})
		for _, x := range transforms { // type and number
			proposal += part(x[:1] + "\x00\x00" + x[1:])
		}
		sa := part(part(proposal))
		return datagrams(500,
			"initiate"+strings.Repeat("\x00", 8)+"\x21\x20\x22\x08\x00\x00\x00\x00"+
				string(binary.BigEndian.AppendUint32(nil, uint32(28+len(sa))))+sa)
	}
	rules := numbered("ikev2 any any -> any any", "app-layer-event:ikev2.weak_crypto_dh",
		"app-layer-event:ike.weak_crypto_nodh", "app-layer-event:ike.weak_crypto_noauth",
		"flow:to_client; app-layer-event:ike.weak_crypto_dh")
	const cbc, gcm, sha256, none, modp1536, modp2048 = "\x01\x0c", "\x01\x14", "\x03\x0c", "\x03\x00", "\x04\x05", "\x04\x0e"
	wantAlerts(t, offer(cbc, sha256, modp2048), "", rules)
	wantAlerts(t, offer(gcm, none, modp2048), "", rules)
	wantAlerts(t, offer(cbc, sha256, modp1536), "1", rules)
	wantAlerts(t, offer(cbc), "2 3", rules)
}

func TestGoogleQUICReadsEveryLongHeader(t *testing.T) {
	hello := func(name string) string {
		return "\xc3Q046\x50\xf1\xf2\xf3\xf4\xf5\xf6\xf7\xf8\x00\x00\x00\x01" + strings.Repeat("h", 12) +
			"\xa0\x01\x04\x00CHLO\x01\x00\x00\x00SNI\x00\x09\x00\x00\x00" + name
	}
	c := datagrams(443, hello("a.example"))
	c.UDP(serverAt(443), packettest.Client,
		[]byte("\xc3Q046\x05\xf1\xf2\xf3\xf4\xf5\xf6\xf7\xf8\x00\x00\x00\x01REJ\x00"))
	c.UDP(packettest.Client, serverAt(443), []byte(hello("b.example")))
	wantAlerts(t, c,
		"1 1 1 2 3", numbered("quic any any -> any any", `quic.version; content:"Q046"`,
			`quic.sni; content:"a.example"`, `quic.sni; content:"b.example"`))
}

func TestMailWithinMail(t *testing.T) {
	const inner = "Subject: in\r\nContent-Type: application/octet-stream\r\nContent-Disposition: attachment; filename=\"run.scr\"\r\n\r\nhidden words\r\n"
	for _, body := range []string{inner, base64.StdEncoding.EncodeToString([]byte(inner)) + "\r\n"} {
		c := dialogue(25, "", "220 mail ESMTP\r\n", "EHLO a\r\n", "250 ok\r\n", "MAIL FROM:<a@a.example>\r\n",
			"250 ok\r\n", "RCPT TO:<b@b.example>\r\n", "250 ok\r\n", "DATA\r\n", "354 go\r\n",
			"Subject: out\r\nContent-Type: message/rfc822\r\nContent-Transfer-Encoding: base64\r\n\r\n"+body+".\r\n",
			"250 ok\r\n")
		wantAlerts(t, c,
			"1 2",
			numbered("smtp any any -> any any", `file.name; content:"run.scr"`, `file.data; content:"hidden words"`))
	}
}

func TestAnswerToSYNWithWrongEcho(t *testing.T) {
	for echo, want := range map[uint32]string{5000: "", 6000: "", 0: "", 4999: "1", 1 << 30: "1"} {
		c := packettest.NewCapture()
		send := func(from, to netip.AddrPort, seq, ack uint32, flags uint8, stamp, echo uint32) {
			options := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32([]byte{1, 1, 8, 10}, stamp), echo)
			segment := packettest.TCP{
				SrcPort: from.Port(),
				DstPort: to.Port(),
				Seq:     seq,
				Ack:     ack,
				Flags:   flags,
				Window:  1000,
				Options: options,
			}
			c.AddIP(from.Addr(), to.Addr(), 6, segment.Segment(from.Addr(), to.Addr(), nil))
		}
		send(packettest.Client, packettest.Server, 70, 0, packet.SYN, 5000, 0)
		send(packettest.Server, packettest.Client, 0, 71, packet.RST|packet.ACK, 9, echo)
		wantAlerts(t, c, want, numbered("tcp any any -> any any", "stream-event:pkt_invalid_timestamp"))
	}
}

func TestAnsweredLineWithoutEndIsARequest(t *testing.T) {
	const answer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
	rules := numbered("http any any -> any any", `http.method; content:"purge"`)
	wantAlerts(t, dialogue(80, "purge_all", answer), "1", rules)
	wantAlerts(t, dialogue(80, "GET / HTTP/1.1\r\nHost: h\r\n\r\n", answer, "purge_all"), "", rules)
}
