package signatures

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/source"
)

// The traffic of a case is a list of steps separated by " ;; ", all between one client and one server:
//
//	port N                          the server's port from here on
//	outside, visitor                the server, the client has a public address from here on
//	times N STEP                    the step N times
//	> DATA, < DATA                  TCP to the server, to the client
//	udp> DATA, udp< DATA            a datagram
//	icmp TYPE DATA, icmp6 TYPE DATA a message; DATA follows the checksum
//	ping DATA -> DATA               an echo request and its reply
//	GET URI ## FIELD ### BODY       an HTTP request, of any method in capitals
//	200 ## FIELD ### BODY           an HTTP response, of any status
//	dns TYPE NAME                   a query
//	cert CN=a,O=b,until=YEAR        a TLS handshake with a self-signed certificate; also serial=N, sha512=1, issuer=CN
//	rpc UUID OPNUM STUB -> STUB     a DCE/RPC bind and call; the stub of the answer may be left out
//	open NAME, put SHARE NAME DATA  SMB2: a request to open a file; a whole session that writes one
//	get SHARE NAME DATA             SMB2: a whole session that reads a file
//	pipe NAME UUID OPNUM STUB       a DCE/RPC bind and call in a named pipe
//	dhcp6 DATA                      a datagram from a DHCPv6 server
//	smb1> COMMAND DATA, smb1< …     an SMB1 message; DATA follows the 32 bytes of the header
//	mail TEXT                       an SMTP session
//	redis WORDS; mysql, pgsql or mssql QUERY
//
// In DATA stand \r, \n, \xNN and \\, and between backticks: `x HEX`, `u TEXT` in UTF-16LE, `r COUNT TEXT` repeated, `z
// COUNT` zeros, `n COUNT` random bytes.
type script struct {
	t              *testing.T
	capture        *packettest.Capture
	client, server netip.AddrPort
	tcp            *packettest.Conversation
	asked          bool // an HTTP request waits for its response
}

var le, be = binary.LittleEndian, binary.BigEndian

func traffic(t *testing.T, steps string) []source.Frame {
	s := &script{
		t:       t,
		capture: packettest.NewCapture(),
		client:  netip.MustParseAddrPort("10.1.1.10:50000"),
		server:  netip.MustParseAddrPort("10.2.2.20:8000"),
	}
	for step := range strings.SplitSeq(steps, " ;; ") {
		s.step(step)
	}
	if s.asked {
		s.response("200", "")
	}
	if s.tcp != nil {
		s.tcp.Close()
	}
	return s.capture.Frames
}

func (s *script) step(step string) {
	verb, rest, _ := strings.Cut(step, " ")
	first, more, _ := strings.Cut(rest, " ")
	switch verb {
	case "port":
		s.port(s.number(rest))
	case "outside":
		s.server = netip.AddrPortFrom(netip.MustParseAddr("203.0.113.9"), s.server.Port())
	case "visitor":
		s.client = netip.MustParseAddrPort("198.51.100.7:50000")
	case "times":
		for range s.number(first) {
			s.step(more)
		}
	case ">":
		s.up(s.data(rest))
	case "<":
		s.down(s.data(rest))
	case "udp>":
		s.capture.UDP(s.client, s.server, s.data(rest))
	case "udp<":
		s.capture.UDP(s.server, s.client, s.data(rest))
	case "icmp":
		s.capture.AddIP(s.client.Addr(), s.server.Addr(), 1,
			packettest.ICMP(s.client.Addr(), s.server.Addr(), uint8(s.number(first)), 0, s.data(more)))
	case "ping":
		s.ping(rest)
	case "icmp6":
		from, to := netip.MustParseAddr("fe80::1"), netip.MustParseAddr("fe80::2")
		s.capture.AddIP(from, to, 58, packettest.ICMP(from, to, uint8(s.number(first)), 0, s.data(more)))
	case "dns":
		s.dns(s.number(first), s.data(more))
	case "cert":
		s.cert(rest)
	case "rpc":
		opnum, stub, _ := strings.Cut(more, " ")
		stub, answer, _ := strings.Cut(stub, " -> ")
		s.rpc(first, s.number(opnum), s.data(stub), s.data(cmp.Or(answer, "`z 4`")))
	case "get", "pipe", "dhcp6":
		s.windowsStep(verb, rest)
	case "open":
		s.port(445)
		s.up(smb2(5, false, 0, create(rest)))
	case "put":
		name, data, _ := strings.Cut(more, " ")
		s.put(first, name, s.data(data))
	case "smb1>", "smb1<":
		s.port(445)
		message := sized(4, slices.Concat([]byte("\xffSMB"), s.data("`x "+first+"`"), make([]byte, 32))[:32],
			s.data(more))
		if verb == "smb1>" {
			s.up(message)
		} else {
			s.down(message)
		}
	case "mail":
		s.mail(s.data(rest))
	case "redis", "mysql", "pgsql", "mssql":
		s.database(verb, s.data(rest))
	default:
		if _, err := strconv.Atoi(verb); err == nil {
			s.response(verb, " "+rest)
		} else if verb == strings.ToUpper(verb) {
			s.request(verb, rest)
		} else {
			s.t.Fatalf("unknown step %q", step)
		}
	}
}

func (s *script) number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		s.t.Fatal(err)
	}
	return n
}

func (s *script) data(text string) []byte {
	var out []byte
	for i, part := range strings.Split(text, "`") {
		if i%2 == 0 {
			out = append(out, s.unescape(part)...)
			continue
		}
		kind, value, _ := strings.Cut(part, " ")
		switch kind {
		case "x":
			b, err := hex.DecodeString(strings.ReplaceAll(value, " ", ""))
			if err != nil {
				s.t.Fatal(err)
			}
			out = append(out, b...)
		case "u":
			out = append(out, wide(value)...)
		case "r":
			count, unit, _ := strings.Cut(value, " ")
			out = append(out, bytes.Repeat(s.unescape(unit), s.number(count))...)
		case "z":
			out = append(out, make([]byte, s.number(value))...)
		case "n":
			b := make([]byte, s.number(value))
			_, _ = rand.NewChaCha8([32]byte{}).Read(b)
			out = append(out, b...)
		default:
			s.t.Fatalf("unknown data `%s`", part)
		}
	}
	return out
}

func (s *script) unescape(text string) []byte {
	var out []byte
	for text != "" {
		if len(text) > 1 && text[0] == '\\' && strings.Contains(`rnx\`, text[1:2]) {
			c, _, rest, err := strconv.UnquoteChar(text, 0)
			if err != nil {
				s.t.Fatalf("%q: %v", text, err)
			}
			out, text = append(out, byte(c)), rest
		} else {
			out, text = append(out, text[0]), text[1:]
		}
	}
	return out
}

func wide(text string) []byte {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		out = le.AppendUint16(out, unit)
	}
	return out
}

// sized joins the parts and puts their length before them, big-endian in so many bytes.
func sized(width int, parts ...[]byte) []byte {
	body := slices.Concat(parts...)
	return append(be.AppendUint32(nil, uint32(len(body)))[4-width:], body...)
}

func (s *script) port(n int) { s.server = netip.AddrPortFrom(s.server.Addr(), uint16(n)) }

func (s *script) send(dir packet.Direction, data []byte) {
	if s.tcp == nil {
		s.tcp = s.capture.TCP(s.client, s.server).Handshake()
	}
	s.tcp.Send(dir, data)
}

func (s *script) up(parts ...[]byte)   { s.send(packet.ToServer, slices.Concat(parts...)) }
func (s *script) down(parts ...[]byte) { s.send(packet.ToClient, slices.Concat(parts...)) }

// message completes an HTTP message: start is its first line without the protocol, and what follows.
func (s *script) message(text string, line func(start string) string) []byte {
	head, body, hasBody := strings.Cut(text, " ### ")
	fields := strings.Split(head, " ## ")
	fields[0] = line(fields[0])
	content := s.data(body)
	isResponse := strings.HasPrefix(fields[0], "HTTP/")
	if !isResponse && !strings.Contains(head, "## Host:") {
		fields = slices.Insert(fields, 1, "Host: www.example.test")
	}
	if hasBody || isResponse {
		fields = append(fields, fmt.Sprint("Content-Length: ", len(content)))
	}
	return append(s.data(strings.Join(fields, "\r\n")+"\r\n\r\n"), content...)
}

func (s *script) request(method, rest string) {
	if s.asked {
		s.response("200", "")
	}
	s.up(s.message(rest, func(uri string) string { return method + " " + uri + " HTTP/1.1" }))
	s.asked = true
}

func (s *script) response(status, rest string) {
	if !s.asked {
		s.request("GET", "/")
	}
	s.down(s.message(rest, func(string) string { return "HTTP/1.1 " + status + " Status" }))
	s.asked = false
}

func (s *script) ping(text string) {
	const echoReply, echoRequest, idAndSequence = 0, 8, "`x 00010001`"
	request, reply, _ := strings.Cut(text, " -> ")
	client, server := s.client.Addr(), s.server.Addr()
	s.capture.AddIP(client, server, 1, packettest.ICMP(client, server, echoRequest, 0, s.data(idAndSequence+request)))
	s.capture.AddIP(server, client, 1, packettest.ICMP(server, client, echoReply, 0, s.data(idAndSequence+reply)))
}

func (s *script) dns(kind int, name []byte) {
	s.port(53)
	query := []byte{0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0}
	for label := range bytes.SplitSeq(name, []byte(".")) {
		query = append(query, sized(1, label)...)
	}
	s.capture.UDP(s.client, s.server, append(be.AppendUint16(append(query, 0), uint16(kind)), 0, 1))
}

func (s *script) cert(subject string) {
	template := &x509.Certificate{
		SerialNumber: big.NewInt(7),
		NotBefore:    packettest.Start(),
		NotAfter:     packettest.Start().AddDate(1, 0, 0),
	}
	issuer := template
	attributes := map[string]int{"CN": 3, "C": 6, "L": 7, "ST": 8, "street": 9, "O": 10, "OU": 11, "postalCode": 17}
	for part := range strings.SplitSeq(subject, ",") {
		switch key, value, _ := strings.Cut(part, "="); key {
		case "until":
			template.NotAfter = time.Date(s.number(value), 12, 31, 23, 59, 59, 0, time.UTC)
		case "sha512":
			// The name of sha512WithRSAEncryption, without the time that making an RSA key takes.
			oid := s.data("`x 06092a864886f70d01010d`")
			template.ExtraExtensions = []pkix.Extension{{Id: []int{1, 2, 3}, Value: oid}}
		case "issuer":
			issuer = &x509.Certificate{Subject: pkix.Name{CommonName: value}}
		case "Email":
			template.Subject.ExtraNames = append(template.Subject.ExtraNames, pkix.AttributeTypeAndValue{
				Type:  []int{1, 2, 840, 113549, 1, 9, 1},
				Value: value,
			})
		case "serial":
			template.SerialNumber = big.NewInt(int64(s.number(value)))
		default:
			template.Subject.ExtraNames = append(template.Subject.ExtraNames, pkix.AttributeTypeAndValue{
				Type:  []int{2, 5, 4, attributes[key]},
				Value: string(s.data(value)),
			})
		}
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	der, err := x509.CreateCertificate(rand.NewChaCha8([32]byte{}), template, issuer, key.Public(), key)
	if err != nil {
		s.t.Fatal(err)
	}
	handshake := func(kind byte, parts ...[]byte) []byte {
		return append([]byte{22, 3, 3}, sized(2, []byte{kind}, sized(3, parts...))...)
	}
	hello := append([]byte{3, 3}, make([]byte, 33)...)
	s.up(handshake(1, hello, []byte{0, 2, 0xc0, 0x2f, 1, 0}))
	s.down(handshake(2, hello, []byte{0xc0, 0x2f, 0}), handshake(11, sized(3, sized(3, der))), handshake(14))
}

func (s *script) rpc(uuid string, opnum int, stub, answer []byte) {
	pdu := func(kind, id byte, parts ...[]byte) []byte {
		body := slices.Concat(parts...)
		return slices.Concat(le.AppendUint16([]byte{5, 0, kind, 3, 0x10, 0, 0, 0}, uint16(16+len(body))),
			[]byte{0, 0, id, 0, 0, 0}, body)
	}
	id := s.data("`x " + strings.ReplaceAll(uuid, "-", "") + "`")
	slices.Reverse(id[:4])
	slices.Reverse(id[4:6])
	slices.Reverse(id[6:8])
	ndr := s.data("`x 045d888aeb1cc9119fe808002b104860 02000000`")
	s.up(pdu(11, 1, s.data("`x b810b810 00000000 01000000 00000100`"), id, []byte{1, 0, 0, 0}, ndr))
	s.down(pdu(12, 1, s.data("`x b810b810 01000000 0400 31333500 0000 01000000 00000000`"), ndr))
	s.up(pdu(0, 2, le.AppendUint32(nil, uint32(len(stub))), le.AppendUint16([]byte{0, 0}, uint16(opnum)), stub))
	s.down(pdu(2, 2, make([]byte, 8), answer))
}

func smb2(command byte, reply bool, id byte, body []byte) []byte {
	header := make([]byte, 64)
	copy(header, "\xfeSMB\x40")
	header[12], header[24], header[36], header[40] = command, id, 1, 1
	if reply {
		header[16] = 1
	}
	return sized(4, header, body)
}

// structure is the fixed part of an SMB2 body: its stated size is odd when data follows.
func structure(size int) []byte {
	b := make([]byte, size&^1)
	b[0] = byte(size)
	return b
}

func create(name string) []byte {
	b := structure(57)
	b[36], b[44] = 5, 120 // FILE_OVERWRITE_IF
	le.PutUint16(b[46:], uint16(len(wide(name))))
	return append(b, wide(name)...)
}

func (s *script) put(share, name string, data []byte) {
	s.port(445)
	exchange := func(command byte, request, response []byte) {
		s.up(smb2(command, false, command, request))
		s.down(smb2(command, true, command, response))
	}
	path := wide(`\\server\` + share)
	connect, connected := structure(9), structure(16)
	connect[4], connect[6], connected[2] = 72, byte(len(path)), 1
	exchange(3, append(connect, path...), connected)
	created := structure(89)
	created[64] = 9
	exchange(5, create(name), created)
	write := structure(49)
	write[2], write[16] = 112, 9
	le.PutUint32(write[4:], uint32(len(data)))
	exchange(9, append(write, data...), structure(17))
	closing := structure(24)
	closing[8] = 9
	exchange(6, closing, structure(60))
}

func (s *script) mail(text []byte) {
	s.port(587)
	s.down([]byte("220 mail.example.test ESMTP\r\n"))
	for _, line := range []string{"EHLO pc", "MAIL FROM:<a@example.test>", "RCPT TO:<b@example.test>"} {
		s.up([]byte(line + "\r\n"))
		s.down([]byte("250 OK\r\n"))
	}
	s.up([]byte("DATA\r\n"))
	s.down([]byte("354 Go on\r\n"))
	s.up([]byte("From: a@example.test\r\n"), text, []byte("\r\n.\r\n"))
	s.down([]byte("250 OK\r\n"))
}

func (s *script) database(kind string, query []byte) {
	switch kind {
	case "redis":
		s.port(6379)
		words := bytes.Split(query, []byte(" "))
		command := fmt.Appendf(nil, "*%d\r\n", len(words))
		for _, word := range words {
			command = fmt.Appendf(command, "$%d\r\n%s\r\n", len(word), word)
		}
		s.up(command)
		s.down([]byte("+OK\r\n"))
	case "mysql":
		s.port(3306)
		message := func(seq byte, body []byte) []byte {
			return slices.Concat(le.AppendUint16(nil, uint16(len(body))), []byte{0, seq}, body)
		}
		ok := []byte{0, 0, 0, 2, 0, 0, 0}
		s.down(message(0, s.data("\\x0a5.7.30`x 00 01000000`12345678`x 00 fff7 21 0200 0800 15``z 10`123456789012\\x00mysql_native_password\\x00")))
		s.up(message(1, s.data("`x 05a20000 00000001 21``z 23`root`z 2`")))
		s.down(message(2, ok))
		s.up(message(0, append([]byte{3}, query...)))
		s.down(message(1, ok))
	case "pgsql":
		s.port(5432)
		ready := s.data("Z`x 00000005`I")
		s.up(s.data("`x 00000017 00030000`user\\x00postgres`z 2`"))
		s.down(s.data("R`x 00000008 00000000`"), ready)
		s.up(be.AppendUint32([]byte("Q"), uint32(len(query)+5)), query, []byte{0})
		s.down(ready)
	case "mssql":
		s.port(1433)
		message := func(kind byte, body []byte) []byte {
			return slices.Concat(be.AppendUint16([]byte{kind, 1}, uint16(len(body)+8)), []byte{0, 0, 1, 0}, body)
		}
		prelogin := s.data("`x 00000b0006 0100110001 ff 0f0000000000 02`")
		s.up(message(18, prelogin))
		s.down(message(4, prelogin))
		s.up(message(1, append(s.data("`x 16000000 12000000 0200``z 8``x 01000000`"), wide(string(query))...)))
		s.down(message(4, s.data("\\xfd`z 12`")))
	}
}
