package day

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
)

// Benefits is the policy that describes the business system whose log BusinessLog generates.
const Benefits = `system: benefits
title: 社保查询系统
logs: {app: benefits}
networks: 10.0.0.0/8
hours: always
roles:
  窗口: {accounts: [li.na, wu.hao, he.min, ma.jun]}
  审核: {accounts: [zhao.qian, sun.li]}
resources:
  参保人名册: {path: /citizens/export, sensitive: true}
  参保人档案: {path: /citizens/*, sensitive: true}
  缴费记录: {path: /payments/*}
  待遇申请: {path: /claims/*}
`

// BusinessLog returns the business system's syslog: clerks look up one person at a time, until one exports the whole
// register.
func (s *Site) BusinessLog(now time.Time) (lines []byte) {
	accounts := []string{"wu.hao", "he.min", "ma.jun", "zhao.qian", "sun.li", "li.na"}
	log := func(clerk int, path string, rows int) {
		lines = fmt.Appendf(lines,
			`<30>%s shebao benefits: {"app":"benefits","user":%q,"session":"%032x","ip":"10.%d.16.%d","method":"GET","path":%q,"status":200,"rows":%d}`+"\n",
			now.Format(time.RFC3339), accounts[clerk], clerk+1, s.network, 50+clerk, path, rows)
	}
	for clerk := range accounts {
		for range 4 + clerk {
			person := 1000 + s.rng.IntN(9000)
			log(clerk, fmt.Sprint("/citizens/", person), 1)
			// The first three clerks handle payments, and the others handle claims.
			section := "/payments/"
			if clerk >= 3 {
				section = "/claims/"
			}
			log(clerk, fmt.Sprint(section, person), 12)
		}
	}
	log(len(accounts)-1, "/citizens/export", 12000 /* rows */)
	return lines
}

// API returns the address of the business system's API.
func (s *Site) API() netip.Addr {
	const benefitsServer = 3 // index into hosts()
	return s.addr(hosts()[benefitsServer])
}

// APITraffic returns traffic to that API: an unauthenticated client reads persons one by one, and a clerk exports many.
func (s *Site) APITraffic(now time.Time) *Traces {
	t := &Traces{packets: packettest.NewCapture()}
	t.packets.Now = now.Add(-time.Minute)
	call := func(from netip.Addr, path, header, body string) {
		c := t.packets.TCP(netip.AddrPortFrom(from, s.randomPort()), netip.AddrPortFrom(s.API(), 80)).Handshake()
		defer c.Close()
		c.Send(packet.ToServer, fmt.Appendf(nil, "GET %s HTTP/1.1\r\nHost: shebao.example\r\n%s\r\n", path, header))
		c.Send(packet.ToClient, fmt.Appendf(nil,
			"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", len(body), body))
	}
	var all []string
	for n := range 120 {
		all = append(all, fakeCitizen(n))
	}
	for n, one := range all[:12] {
		call(netip.AddrFrom4([4]byte{198, 51, 100, 23}), fmt.Sprint("/api/insured/", 7100+n), "", one)
	}
	const officeTerminal = 6 // index into hosts()
	call(s.addr(hosts()[officeTerminal]), "/api/insured/export", "Authorization: Bearer clerk\r\n",
		"["+strings.Join(all, ",")+"]")
	return t
}

// fakeCitizen returns a fictitious person as JSON, with a well-formed identity number (GB 11643).
func fakeCitizen(n int) string {
	// The digits are the county's code, the date of birth and a serial number.
	digits := fmt.Sprintf("440106%d%02d%02d%03d", 1950+n%50, 1+n%12, 1+n%28, 100+n)
	// Compute the check character by ISO 7064 MOD 11-2.
	sum := 0
	for _, d := range digits {
		sum = (sum + int(d-'0')) * 2 % 11
	}
	// The name is a family name followed by two characters of a given name.
	name := string([]rune{[]rune("王李张刘陈")[n%5], []rune("建晓志秀海文丽")[n%7], []rune("华明英")[n%3]})
	return fmt.Sprintf(`{"name":%q,"idCard":"%s%c"}`, name, digits, "10X98765432"[sum])
}
