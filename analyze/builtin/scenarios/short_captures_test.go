package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

func queryDNS(flags, class int) string {
	return ">\x00\x01" + big16(flags) + big16(1) + zeroBytes(6) + "\x07example\x03com\x00" + big16(1) + big16(class)
}

// sendToClosedPort writes a datagram and the ICMP error that quotes it.
func (r *recording) sendToClosedPort(port uint16) {
	const ethernetBytes, quotedBytes = 14, 28
	r.sendUDP(port, ">?")
	quoted := r.Frames[len(r.Frames)-1].Data[ethernetBytes:][:quotedBytes]
	r.AddIP(r.server, r.client, 1, packettest.ICMP(r.server, r.client, 3, 3, slices.Concat(make([]byte, 4), quoted)))
}

// sendMidstream is like sendTCP, for a capture that shows neither the start nor the end of the session.
func (r *recording) sendMidstream(port uint16, messages ...string) {
	start := len(r.Frames)
	session := r.TCP(r.nextEnds(port)).Handshake()
	r.Frames = r.Frames[:start]
	for _, message := range messages {
		direction := packet.ToServer
		if message[0] == '<' {
			direction = packet.ToClient
		}
		session.Send(direction, []byte(message[1:]))
	}
}

func TestFormsOfUDPSweeps(t *testing.T) {
	const found, inside, public = "outbound-udp-scan", "10.1.1.10", "198.51.100.7"
	const scattered, adjacent, recursion, tenth = "45.%d.7.9", "45.1.7.%d", 0x100, 100 * time.Millisecond
	type probe func(*recording, int)
	sweep := func(source, targets string, count int, pause time.Duration, send probe) func(*recording) {
		return func(r *recording) {
			r.repeat(count, pause, func(i int) { send(r.between(source, fmt.Sprintf(targets, i+1)), i) })
		}
	}
	silent := func(ports ...uint16) probe {
		return func(r *recording, i int) { r.sendUDP(ports[i%len(ports)], ">?") }
	}
	ask := func(query string) probe { return func(r *recording, _ int) { r.sendUDP(53, query) } }
	closed := func(r *recording, _ int) { r.sendToClosedPort(1900) }
	anyPort := func(r *recording, i int) { r.sendUDP(uint16(20000+i*13), ">?") }
	checkTrafficCases(t, []trafficCase{
		{"a public source", found, sweep(public, scattered, 60, 0, silent(5060))},
		{"a carrier's address", found, sweep("100.64.3.3", adjacent, 60, 0, silent(5060))},
		{"IPv6", found, sweep("fd00::1", "2001:db8::%x", 60, 0, silent(5060))},
		{"background noise", "", sweep(public, adjacent, 250, 0, silent(1900))},
		{"closed ports", found, sweep(inside, scattered, 25, 0, closed)},
		{"closed ports inside", "udp-sweep", sweep(inside, "10.2.2.%d", 25, 0, closed)},
		{"closed ports of public addresses", "public-sweep", sweep(public, adjacent, 25, 0, closed)},
		{"closed ports of one host", "port-scan", func(r *recording) {
			r.repeat(30, 0, func(i int) { r.sendToClosedPort(uint16(600 + i)) })
		}},
		{"a few answers", found, sweep(inside, scattered, 60, tenth, func(r *recording, i int) {
			r.sendUDP(5060, []string{">?", "<!"}[:1+i%5/4]...)
		})},
		{"changing services", found, sweep(inside, scattered, 24, time.Second, silent(69, 111, 1900, 11211))},
		{"changing low ports", found, sweep(inside, scattered, 60, tenth, silent(123, 161, 389, 500))},
		{"a fixed source port", found, sweep(inside, scattered, 250, 0, func(r *recording, i int) {
			r.clientPort = 3999
			anyPort(r, i)
		})},
		{"changing ports in one network", found, sweep(inside, adjacent, 120, tenth, anyPort)},
		{"changing ports at once", found, sweep(inside, scattered, 250, 0, anyPort)},
		{"the port of QUIC in one network", found, sweep(inside, adjacent, 120, tenth, silent(443))},
		{"blocked QUIC", "", sweep(inside, scattered, 250, 0, silent(443))},
		{"a slow sweep", found, sweep(inside, scattered, 25, time.Minute, silent(1900))},
		{"amplifiers that answer", found, sweep(inside, scattered, 25, 0, func(r *recording, _ int) { r.sendUDP(19, ">?", "<!") })},
		{"peers that have left", "", sweep(inside, scattered, 250, tenth/3, anyPort)},
		{"a server's answers alone", "", sweep(inside, scattered, 250, 0, func(r *recording, i int) {
			r.clientPort = 1193
			anyPort(r, i)
		})},
		{"open resolvers", found, sweep(inside, scattered, 120, 0, ask(queryDNS(recursion, 1)))},
		{"versions of DNS servers", found, sweep(public, scattered, 120, 0, ask(queryDNS(0, 3)))},
		{"no DNS on its port", found, sweep(inside, scattered, 120, 0, silent(53))},
		{"a resolver", "", sweep(inside, scattered, 250, 0, ask(queryDNS(0, 1)))},
		{"a search for the fastest resolver", "", sweep(inside, scattered, 60, 0, ask(queryDNS(recursion, 1)))},
	})
}

func TestFormsOfKerberosSprays(t *testing.T) {
	const unknown, revoked, wrong, needsPassword = 6, 18, 24, 25
	addLengths := func(messages []string) (framed []string) {
		for _, m := range messages {
			framed = append(framed, m[:1]+big32(len(m)-1)+m[1:])
		}
		return framed
	}
	for name, send := range map[string]func(*recording, []string){
		"UDP": func(r *recording, m []string) { r.sendUDP(88, m...) },
		"one UDP socket": func(r *recording, m []string) {
			r.clientPort = 40000
			r.sendUDP(88, m...)
		},
		"TCP":                       func(r *recording, m []string) { r.sendTCP(88, addLengths(m)...) },
		"TCP without handshakes":    func(r *recording, m []string) { r.sendMidstream(88, addLengths(m)...) },
		"TCP with the length apart": func(r *recording, m []string) { r.sendTCP(88, ">"+big32(len(m[0])-1), m[0], addLengths(m)[1]) },
	} {
		for _, pause := range []time.Duration{0, 2 * time.Second} {
			r := newRecording()
			codes := []int{unknown, wrong, unknown, revoked, wrong}
			r.repeat(len(codes), pause, func(i int) {
				if codes[i] == wrong {
					send(r, loginKerberos(numberedUser(i), needsPassword))
				}
				send(r, loginKerberos(numberedUser(i), codes[i]))
			})
			if got := r.replay(t); got != "kerberos-spraying" {
				t.Errorf("%s, every %s: got %q, want kerberos-spraying", name, pause, got)
			}
		}
	}
}

func TestAKerberosSprayThatDoesNotWaitForAnswers(t *testing.T) {
	const wrongPassword = 24
	streams := []string{">", "<"}
	for i := range 4 {
		for side, message := range loginKerberos(numberedUser(i), wrongPassword) {
			streams[side] += big32(len(message)-1) + message[1:]
		}
	}
	checkTrafficCases(t, []trafficCase{{"one connection", "kerberos-spraying", func(r *recording) { r.sendTCP(88, streams...) }}})
}

// encodeCall returns a DCE/RPC request (kind 0) or response (kind 2).
func encodeCall(kind, opnum, stubBytes int, isSealed bool) string {
	body := zeroBytes(6) + little16(opnum) + makeCiphertext(stubBytes)
	signatureBytes := 0
	if isSealed {
		padding := -stubBytes & 15
		signatureBytes = 16
		body += zeroBytes(padding) + "\x0a\x06" + oneByte(padding) + zeroBytes(5+signatureBytes)
	}
	return "\x05\x00" + oneByte(kind) + "\x03\x10\x00\x00\x00" + little16(16+len(body)) + little16(signatureBytes) + little32(2) + body
}

func exchangeSMB2(command uint32, request, response string) []string {
	encode := func(flags uint32, body string) string {
		header := "\xfeSMB\x40" + zeroBytes(7) + little32(command) + little32(flags) + zeroBytes(4) + little32(command) + zeroBytes(36)
		return big32(len(header+body)) + header + body
	}
	return []string{">" + encode(0, request), "<" + encode(1, response)}
}

func encodeSMB1Command(command, flags int, words, data string) string {
	message := "\xffSMB" + oneByte(command) + zeroBytes(4) + oneByte(flags) + zeroBytes(22) +
		oneByte(len(words)/2) + words + little16(len(data)) + data
	return big32(len(message)) + message
}

func TestPasswordResetsWithoutTheirBind(t *testing.T) {
	handle := strings.Repeat("\x07", 16)
	size := func(data string) string { return little32(uint32(len(data))) }
	for name, carry := range map[string]func(request, response string) []string{
		"TCP": func(request, response string) []string { return []string{">" + request, "<" + response} },
		"an SMB 2 ioctl": func(request, response string) []string {
			transceive := little32(0x11c017) + handle
			return exchangeSMB2(11, little32(57)+transceive+little32(120)+size(request)+zeroBytes(24)+request,
				little32(49)+transceive+zeroBytes(8)+little32(112)+size(response)+zeroBytes(8)+response)
		},
		"an SMB 2 write": func(request, response string) []string {
			return slices.Concat(
				exchangeSMB2(9, little16(49)+little16(112)+size(request)+zeroBytes(8)+handle+zeroBytes(16)+request,
					little32(17)+zeroBytes(12)),
				exchangeSMB2(8, little32(49)+little32(4280)+zeroBytes(8)+handle+zeroBytes(17),
					little16(17)+little16(80)+size(response)+zeroBytes(8)+response))
		},
		"an SMB 1 transaction": func(request, response string) []string {
			return []string{
				">" + encodeSMB1Command(0x25, 0, zeroBytes(22)+little16(len(request))+little16(67)+"\x02\x00\x26\x00\x07\x00", request),
				"<" + encodeSMB1Command(0x25, 0x80, zeroBytes(12)+little16(len(response))+little16(55)+zeroBytes(4), response),
			}
		},
		"an SMB 1 write": func(request, response string) []string {
			const last, file = "\xff\x00\x00\x00", "\x07\x00"
			return []string{
				">" + encodeSMB1Command(0x2f, 0, last+file+zeroBytes(14)+little16(len(request))+little16(59), request),
				"<" + encodeSMB1Command(0x2f, 0x80, last+zeroBytes(8), ""),
				">" + encodeSMB1Command(0x2e, 0, last+file+zeroBytes(14), ""),
				"<" + encodeSMB1Command(0x2e, 0x80, last+zeroBytes(6)+little16(len(response))+little16(59)+zeroBytes(10), response),
			}
		},
	} {
		const found = "account-modification"
		for _, c := range []struct {
			opnum, stubBytes int
			want             string
		}{{37, 59, found}, {58, 557, found}, {58, 752, found}, {38, 124, found}, {58, 28, ""}, {55, 1150, ""}} {
			for _, isSealed := range []bool{false, true} {
				r := newRecording()
				r.sendMidstream(445, carry(encodeCall(0, c.opnum, c.stubBytes, isSealed), encodeCall(2, 0, 4, isSealed))...)
				if got := r.replay(t); got != c.want {
					t.Errorf("call %d of %d bytes in %s, sealed %t: got %q, want %q", c.opnum, c.stubBytes, name, isSealed, got, c.want)
				}
			}
		}
	}
}

func TestPipesInCapturesThatBeginLate(t *testing.T) {
	const name, last = "\\PIPE\\msagent_4f\x00", "\xff\x00\x00\x00"
	send := func(messages ...string) func(*recording) {
		return func(r *recording) { r.sendMidstream(445, messages...) }
	}
	checkTrafficCases(t, []trafficCase{
		{"SMB 2", "tool-pipe", send(openOverSMB("IPC$", "gruntsvc")[2:]...)},
		{"without an answer", "tool-pipe", send(openOverSMB("IPC$", "RemCom_communicaton")[2])},
		{"SMB 1", "tool-pipe", send(">" + encodeSMB1Command(0xa2, 0, last+"\x00"+little16(len(name))+zeroBytes(41), name))},
		{"the older command of SMB 1", "tool-pipe", send(">" + encodeSMB1Command(0x2d, 0, last+zeroBytes(26), name))},
	})
}

func TestCommandsAfterTheFirstBytesOfTelnet(t *testing.T) {
	const options = "<\xff\xfb\x01\xff\xfb\x03"
	send := func(messages ...string) func(*recording) { return func(r *recording) { r.sendTCP(4444, messages...) } }
	checkTrafficCases(t, []trafficCase{
		{"a listener", "shell-commands", send(options, ">\xff\xfd\x01\xff\xfd\x03", "<ls\n", ">a.php\n", "<pwd\n", ">/srv\n")},
		{"a server's echo", "", send(options, ">ls\r\n", "<ls\r\n", ">pwd\r\n", "<pwd\r\n", ">ps\r\n", "<ps\r\n", ">exit\r\n")},
	})
}

func TestAServerNameLowersADrivenConnectionOnlyIfItIsCredible(t *testing.T) {
	const medium, low, name = "remote-driven remote-driven-named", "remote-driven-named", "www.example.com"
	const unfamiliar = "remote-driven-named remote-driven-unfamiliar"
	withLength := func(data string) string { return big16(len(data)) + data }
	handshake := func(kind int, rest string) []byte {
		return []byte("\x16\x03\x03" + withLength(oneByte(kind)+"\x00"+withLength("\x03\x03"+zeroBytes(33)+rest)))
	}
	connect := func(r *recording, name string, port uint16) *packettest.Conversation {
		session := r.TCP(r.between("10.1.1.10", calledServer).nextEnds(port)).Handshake()
		extension := zeroBytes(2) + withLength(withLength("\x00"+withLength(name)))
		session.Send(packet.ToServer, handshake(1, "\x00\x02\x13\x01\x01\x00"+withLength(extension)))
		session.Send(packet.ToClient, handshake(2, "\x13\x01\x00"+withLength("\x00\x2b\x00\x02\x03\x04")))
		return session
	}
	// The name is looked up once a day, with the given answers.
	drive := func(name string, port uint16, answers ...string) func(*recording) {
		return func(r *recording) {
			for _, address := range answers {
				r.Now = r.Now.Add(25 * time.Hour)
				r.lookUp("10.1.1.53", name, address)
			}
			session := connect(r, name, port)
			r.repeat(8, 5*time.Second, func(i int) {
				session.Send(packet.ToClient, []byte(encodeTLSRecord(40+3*i)))
				session.Send(packet.ToServer, []byte(encodeTLSRecord(300+130*i)))
			})
			session.Close()
		}
	}
	afterAWeek := func(then func(*recording)) func(*recording) {
		return func(r *recording) {
			r.repeat(8, 25*time.Hour, func(int) { connect(r, name, 443).Close() })
			then(r)
		}
	}
	checkTrafficCases(t, []trafficCase{
		{"a name that is new to the site", medium, afterAWeek(drive("www.example.net", 443, calledServer))},
		{"a name that the site has used", low, afterAWeek(drive(name, 443, calledServer))},
		{"the address of another name", medium, func(r *recording) {
			r.lookUp("10.1.1.53", name, "198.51.100.1")
			r.Now = r.Now.Add(25 * time.Hour)
			r.lookUp("10.1.1.53", name, "198.51.100.1")
			r.lookUp("10.1.1.53", "www.example.net", calledServer)
			drive(name, 443)(r)
		}},
		{"no public name", medium, drive("localhost", 443)},
		{"an invented suffix", medium, drive("server.lan", 443)},
		{"dynamic DNS", medium, drive("a.f3322.net", 443, calledServer)},
		{"an unusual port without a lookup", medium, drive(name, 4444)},
		{"another server's name", medium, drive(name, 443, "198.51.100.1", "198.51.100.1")},
		{"the server's own name, at a new site", unfamiliar, drive(name, 4444, calledServer, calledServer)},
		{"a lookup before the capture", unfamiliar, drive(name, 8883)},
		{"a known service, at a new site", low, drive("a.dingtalk.com", 443, calledServer)},
		{"its name without a lookup", unfamiliar, drive("a.dingtalk.com", 443)},
	})
}
