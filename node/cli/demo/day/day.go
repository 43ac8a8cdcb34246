package day

import (
	_ "embed"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strconv"
	"time"

	"fengsui/capture/packettest"
	"fengsui/internal/chinatime"
)

//go:embed day.rules
var rules []byte

// Rules returns the detection rules for the simulated traffic. Callers must not modify the result.
func Rules() []byte { return rules }

// Site is the simulated network of one site.
type Site struct {
	name    string
	network byte // second octet of the site's network, 10.network.0.0/16
	perHour float64
	rng     *rand.Rand
}

// New returns a site with about perHour episodes (simulated scans or attacks) in its busiest hour. code is the site's
// numeric code, such as 440100. It seeds the simulation, so the same code always gives the same traffic.
func New(code, name string, perHour float64) *Site {
	n, _ := strconv.ParseUint(code, 10, 64) // a parse error does not matter, because any number will do as a seed
	// The network's number is derived from the last four digits of the code, reduced to fit in a byte.
	network := byte(n % 10000 % 251)
	return &Site{name: name, network: network, perHour: perHour, rng: rand.New(rand.NewPCG(n, 0))}
}

// host is a machine of a site, with the address 10.network.subnet.number. unit is the organisation that owns it.
type host struct {
	subnet, number   byte
	name, unit       string
	inventoryColumns string // the remaining columns of Inventory
}

// hosts returns the machines that every site has. Each row holds the subnet, the number, the name, the unit and the
// remaining inventory columns.
func hosts() []host {
	return []host{
		{8, 11, "政务服务网", "政务服务中心", "服务器,政务服务,政务云机房,何俊杰,重要,否,重要敏感信息"},
		{8, 12, "教育局网站", "教育局", "服务器,智慧教育,政务云机房,林楚珊,一般,否,"},
		{9, 21, "预约挂号系统", "卫生健康局", "虚拟机,预约挂号,政务云机房,谭敏,重要,否,重要敏感信息"},
		{9, 22, "社保查询系统", "人社局", "虚拟机,社保查询,政务云机房,邹倩,特别重要,是,关键数据"},
		{10, 31, "档案馆文件服务器", "档案馆", "服务器,档案管理,数据中心,李敏,一般,否,"},
		{11, 5, "财政局跳板机", "财政局", "服务器,财政一体化,数据中心,郭颖,重要,否,"},
		{16, 40, "卫健局办公终端", "卫生健康局", "终端,办公,办公楼,谭敏,一般,否,"},
	}
}

func (s *Site) addr(h host) netip.Addr {
	return netip.AddrFrom4([4]byte{10, s.network, h.subnet, h.number})
}

// Zones returns the content of the site's zones_file, which assigns networks to named zones. The management zone
// includes the loopback network, because the simulated syslog senders run on this machine.
func (s *Site) Zones() []byte {
	return fmt.Appendf(nil, `互联网出口区 boundary 10.%[1]d.8.0/24
政务云平台区 in-vpc 10.%[1]d.9.0/24
数据中心 in-vpc 10.%[1]d.10.0/24
安管网管区 management 10.%[1]d.11.0/24 127.0.0.0/8
办公区 in-vpc 10.%[1]d.16.0/20
`, s.network)
}

// Assets returns the content of the site's assets_file.
func (s *Site) Assets() []byte {
	text := fmt.Appendf(nil, "10.%[1]d.8.0/24 name=%[2]s门户网站群 unit=信息中心\n10.%[1]d.16.0/20 name=%[2]s办公终端 unit=信息中心\n",
		s.network, s.name)
	for _, h := range hosts() {
		text = fmt.Appendf(text, "%s name=%s%s unit=%s\n", s.addr(h), s.name, h.name, h.unit)
	}
	return text
}

// Inventory returns the site's hosts as a CSV table, to be imported into the site's directory of assets.
func (s *Site) Inventory() string {
	table := []byte("ip,name,unit,type,system,place,owner,importance,cii,data\n")
	for _, h := range hosts() {
		table = fmt.Appendf(table, "%s,%s%s,%s,%s\n", s.addr(h), s.name, h.name, h.unit, h.inventoryColumns)
	}
	return string(table)
}

// Traces holds the packets and logs of a period at a site.
type Traces struct {
	Access  []byte // web server log lines
	Syslog  []byte // host log lines
	Portal  []byte // lines of the portal's system log
	packets *packettest.Capture
}

// Pcap returns the traffic as a capture file.
func (t *Traces) Pcap() []byte { return t.packets.Pcap(binary.LittleEndian, false /* nano */) }

// PastDay returns the traces of the 24 hours before now. Serious attacks occur only in the last three hours, since
// older ones would already have been handled.
func (s *Site) PastDay(now time.Time) *Traces {
	const recent = 3 * time.Hour
	// activityByHour is the activity in each hour of the day in China, relative to the peak.
	activityByHour := [24]float64{
		.3, .25, .22, .2, .2, .22, .3, .5, .8, .95, 1, .9, .7, .72, .85, .88, .82, .7, .58, .52, .48, .44, .4, .35,
	}
	t := &Traces{packets: packettest.NewCapture()}
	for at := now.Add(-24 * time.Hour); at.Before(now); {
		// packets.Now is the simulated clock. It advances as the episode adds packets, so the gap below starts at the
		// episode's end.
		t.packets.Now = at
		s.addEpisode(t, s.pickEpisode(now.Sub(at) < recent))
		episodesPerHour := s.perHour * activityByHour[at.In(chinatime.Zone()).Hour()]
		jitter := 0.2 + 1.6*s.rng.Float64() // between 0.2 and 1.8, so 1 on average
		gapHours := jitter / episodesPerHour
		at = t.packets.Now.Add(time.Duration(gapHours * float64(time.Hour)))
	}
	return t
}

// RandomEpisode returns the traces of one randomly chosen episode at time now.
func (s *Site) RandomEpisode(now time.Time) *Traces {
	return s.tracesOf(now, s.pickEpisode(true /* allowSevere */))
}

// RoutineLog returns the syslog line that a site's jump host writes even when nothing happens.
func RoutineLog(now time.Time) []byte {
	return fmt.Appendf(nil, "<30>1 %s jump-1 systemd 1 - - Finished system activity accounting tool.\n",
		now.Format(time.RFC3339))
}

func (s *Site) tracesOf(now time.Time, e episode) *Traces {
	t := &Traces{packets: packettest.NewCapture()}
	t.packets.Now = now
	s.addEpisode(t, e)
	return t
}
