package benchmark

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"time"

	"fengsui/capture/event"
)

// These constants set the number of distinct values and the time span of the events.
const (
	clients       = 4_000
	servers       = 400_000
	hosts         = 20_000
	eventTimeSpan = 20 * time.Hour
)

// generator produces a deterministic sequence of events. The numbers in its methods shape the synthetic traffic; a
// value that is repeated in a list is chosen more often.
type generator struct {
	r           *rand.Rand
	client      *rand.Zipf
	server      *rand.Zipf
	host        *rand.Zipf
	start       time.Time
	step        time.Duration
	generated   int
	communityID bool
	e           event.Event
}

func newGenerator(rows int, end time.Time, communityID bool) *generator {
	r := rand.New(rand.NewPCG(1, 2))
	return &generator{
		r: r,
		// Zipf distributions make a few clients, servers and host names far more frequent than the rest.
		client:      rand.NewZipf(r, 1.1, 20, clients-1),
		server:      rand.NewZipf(r, 1.05, 2000, servers-1),
		host:        rand.NewZipf(r, 1.1, 10, hosts-1),
		start:       end.Add(-eventTimeSpan),
		step:        eventTimeSpan / time.Duration(rows),
		communityID: communityID,
	}
}

// fill resets b and adds n events to it: half of them flows, a quarter DNS and a quarter HTTP.
func (g *generator) fill(b *event.Batch, n int) {
	b.Reset()
	first := uint64(g.generated) + 1
	for range n {
		at := g.start.Add(time.Duration(g.generated) * g.step)
		client := address(10, g.client.Uint64())
		server := address(100, g.server.Uint64())
		switch g.generated % 4 {
		case 0, 2:
			g.makeFlow(at, client, server)
		case 1:
			g.makeDNS(at, client)
		default:
			g.makeHTTP(at, client, server)
		}
		b.Add(&g.e)
		g.generated++
	}
	b.Number(first)
}

// address returns the nth IPv4 address of the /8 network whose first byte is net.
func address(net byte, n uint64) netip.Addr {
	return netip.AddrFrom4([4]byte{net, byte(n >> 16), byte(n >> 8), byte(n)})
}

func (g *generator) setEndpoints(client, server netip.Addr, port uint64) {
	g.e.Addr(event.SourceIP, client)
	g.e.Addr(event.DestinationIP, server)
	g.e.Uint(event.SourcePort, 32768+g.r.Uint64N(28000))
	g.e.Uint(event.DestinationPort, port)
}

func (g *generator) makeFlow(at time.Time, client, server netip.Addr) {
	port := []uint64{443, 443, 443, 80, 53, 22, 3389, 445, 8080, 25}[g.r.IntN(10)]
	g.e.Reset(event.KindFlow, at)
	g.setEndpoints(client, server, port)
	g.e.Str(event.NetworkTransport, "tcp")
	g.e.Str(event.NetworkProtocol, map[uint64]string{443: "tls", 80: "http", 53: "dns", 22: "ssh"}[port])
	packets := 2 + uint64(g.r.ExpFloat64()*20)
	g.e.Uint(event.SourceBytes, packets*(60+g.r.Uint64N(200)))
	g.e.Uint(event.SourcePackets, packets)
	g.e.Uint(event.DestinationBytes, packets*(60+g.r.Uint64N(1400)))
	g.e.Uint(event.DestinationPackets, packets)
	g.e.At(event.EventStart, at.Add(-time.Duration(g.r.ExpFloat64()*float64(5*time.Second))))
	g.e.Str(event.FlowState, "closed")
	g.e.Str(event.FlowEndReason, []string{"fin", "fin", "fin", "rst", "timeout"}[g.r.IntN(5)])
	if g.communityID {
		// as random and as long as a real ID
		g.e.Str(event.NetworkCommunityID, fmt.Sprintf("1:%016x%08x", g.r.Uint64(), g.r.Uint32()))
	}
}

func (g *generator) hostName() string {
	return fmt.Sprintf("host%d.example%d.cn", g.host.Uint64(), g.r.IntN(50))
}

func (g *generator) makeDNS(at time.Time, client netip.Addr) {
	g.e.Reset(event.KindDNS, at)
	g.setEndpoints(client, address(10, 53), 53)
	g.e.Str(event.DNSType, "answer")
	g.e.Str(event.DNSQuestionName, g.hostName())
	g.e.Str(event.DNSQuestionType, "A")
	g.e.Str(event.DNSResponseCode, "NOERROR")
	g.e.Strs(event.DNSAnswersData, []string{address(100, g.server.Uint64()).String()})
}

func (g *generator) makeHTTP(at time.Time, client, server netip.Addr) {
	g.e.Reset(event.KindHTTP, at)
	g.setEndpoints(client, server, 80)
	g.e.Str(event.HTTPRequestMethod, []string{"GET", "GET", "GET", "POST"}[g.r.IntN(4)])
	g.e.Str(event.URLDomain, g.hostName())
	word := "index"
	if g.r.IntN(100_000) == 0 {
		// The keyword search of the benchmark looks for this rare word.
		word = "needle"
	}
	g.e.Str(event.URLPath, fmt.Sprintf("/%s/%d.html", word, g.r.IntN(5000)))
	g.e.Uint(event.HTTPResponseStatusCode, []uint64{200, 200, 200, 304, 404, 500}[g.r.IntN(6)])
	g.e.Uint(event.HTTPResponseBodyBytes, uint64(g.r.ExpFloat64()*8000))
	g.e.Str(event.UserAgentOriginal,
		fmt.Sprintf("Mozilla/5.0 (Windows NT 10.0; Win64; x64) Chrome/%d.0", 100+g.r.IntN(30)))
}
