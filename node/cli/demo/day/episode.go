package day

import (
	"cmp"
	"fmt"
	"net/netip"
	"time"

	"fengsui/capture/packet"
	"fengsui/internal/chinatime"
)

// episode is one simulated connection from outside. Those that episodes returns are attacks that fail, which the rules
// in the embedded file "day.rules" detect. A harmless page view is described with the same type.
type episode struct {
	weight int    // relative frequency
	severe bool   // high or critical
	hosts  []int  // possible targets, as indexes into hosts()
	from   string // the client's address
	port   uint16

	request, agent string // HTTP request line and User-Agent; without a request, only body is sent
	host           string // the Host header; "" for the portal's name
	body           string
	page           string // the body of the response; "" for a page that only names the status
}

const browserUserAgent = "Mozilla/5.0 (X11; Linux loongarch64) Chrome/120.0.0.0"

func episodes() []episode {
	return []episode{
		{
			weight:  26,
			hosts:   []int{0, 1, 2},
			from:    "198.51.100.201",
			port:    80,
			request: "GET /",
			agent:   "Mozilla/5.0 zgrab 2",
		},
		{
			weight:  22,
			hosts:   []int{0, 3, 5},
			from:    "198.51.100.117",
			port:    80,
			request: "GET /HNAP1",
			agent:   "Mozilla/5.0 (compatible; Nmap Scripting Engine)",
		},
		{weight: 16, hosts: []int{1, 4}, from: "198.51.100.142", port: 80, request: "GET /wwwroot.zip"},
		{weight: 11, hosts: []int{0, 2}, from: Intruder, port: 8080, request: "GET /actuator/env"},
		{
			weight:  7,
			hosts:   []int{3},
			from:    "198.51.100.163",
			port:    7001,
			request: "POST /console/j_security_check",
			body:    "j_username=weblogic&j_password=weblogic",
		},
		{
			weight:  9,
			severe:  true,
			hosts:   []int{1},
			from:    Intruder,
			port:    80,
			request: "GET /index.php?s=/app/invokefunction&function=call_user_func_array",
		},
		{
			weight: 5,
			severe: true,
			hosts:  []int{2},
			from:   "198.51.100.230",
			port:   6379,
			body:   "CONFIG SET dir /root/.ssh\r\n",
		},
	}
}

// pickEpisode chooses a random episode by weight.
func (s *Site) pickEpisode(allowSevere bool) (chosen episode) {
	sum := 0
	for _, e := range episodes() {
		if e.severe && !allowSevere {
			continue
		}
		sum += e.weight
		// Weighted reservoir sampling: replace the choice with probability weight/sum.
		if s.rng.IntN(sum) < e.weight {
			chosen = e
		}
	}
	return chosen
}

// addEpisode adds an episode to t, which collects a site's packets and log lines. It also adds a harmless page view and
// a failed SSH login.
func (s *Site) addEpisode(t *Traces, e episode) {
	from := netip.MustParseAddr(e.from)
	to := s.addr(hosts()[e.hosts[s.rng.IntN(len(e.hosts))]])
	t.Syslog = fmt.Appendf(t.Syslog, "<38>1 %s jump-1 sshd %d - - Failed password for root from %s port %d ssh2\n",
		t.packets.Now.Format(time.RFC3339), 2000+s.rng.IntN(7000), from, s.randomPort())
	s.addConnection(t, from, to, e, "404 Not Found")

	pages := [...]string{"/", "/notice/list", "/service/guide?dept=7", "/booking?mobile=13800138000"}
	pageView := episode{port: 80, request: "GET " + pages[s.rng.IntN(len(pages))]}
	// The page view goes to one of the first four hosts, which run web applications.
	s.addConnection(t, netip.AddrFrom4([4]byte{192, 0, 2, byte(100 + s.rng.IntN(100))}),
		s.addr(hosts()[s.rng.IntN(4)]), pageView, "200 OK")
}

func (s *Site) randomPort() uint16 { return uint16(32768 + s.rng.IntN(28000)) }

// addConnection adds one TCP connection to t. For HTTP, it also adds the server's access log line. status is the status
// of the HTTP response, such as "200 OK"; the log line gets only its three digits.
func (s *Site) addConnection(t *Traces, from, to netip.Addr, e episode, status string) {
	c := t.packets.TCP(netip.AddrPortFrom(from, s.randomPort()), netip.AddrPortFrom(to, e.port)).Handshake()
	defer c.Close()
	if e.request == "" {
		c.Send(packet.ToServer, []byte(e.body))
		return
	}
	agent := cmp.Or(e.agent, browserUserAgent)
	page := cmp.Or(e.page, "<html><body>"+status+"</body></html>\n")
	c.Send(packet.ToServer, fmt.Appendf(nil,
		"%s HTTP/1.1\r\nHost: %s\r\nUser-Agent: %s\r\nContent-Length: %d\r\n\r\n%s", e.request,
		cmp.Or(e.host, "zwfw.example"), agent, len(e.body), e.body))
	c.Send(packet.ToClient, fmt.Appendf(nil,
		"HTTP/1.1 %s\r\nServer: nginx\r\nContent-Type: text/html\r\nContent-Length: %d\r\n\r\n%s", status, len(page),
		page))
	t.Access = fmt.Appendf(t.Access, "%s - - [%s] \"%s HTTP/1.1\" %.3s %d \"-\" %q\n",
		from, t.packets.Now.In(chinatime.Zone()).Format("02/Jan/2006:15:04:05 -0700"), e.request, status, len(page),
		agent)
}
