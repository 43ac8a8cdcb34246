package signature

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"fengsui/analyze/signature/address"
	"fengsui/capture/flow"
	"fengsui/capture/packet"
	"fengsui/internal/testenv"
)

func TestClassify(t *testing.T) {
	set := func(text string) *address.Ports {
		p, err := address.ParsePorts(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	sets := []*address.Ports{set("any"), set("80"), set("[80,443,8000:8080]"), set("!1024:"), set("65535")}
	c := classifyPorts(sets)
	members := map[uint16]string{}
	for port := range 1 << 16 {
		now := ""
		for _, s := range sets {
			now += map[bool]string{true: "1", false: "0"}[s.Contains(uint16(port))]
		}
		class := c.classOfPort(uint16(port))
		if before, ok := members[class]; ok && before != now {
			t.Fatalf("port %d is in class %d, whose rules are %s, not %s", port, class, before, now)
		}
		members[class] = now
		if rep := c.classOfPort(c.representative(class)); rep != class {
			t.Fatalf("the port of class %d is of class %d", class, rep)
		}
	}
	if len(members) != 6 { // 80; 443; below 1024; 8000 to 8080; 65535; the rest
		t.Errorf("%d classes: %v", len(members), members)
	}
	if c := classifyPorts(sets[:1]); c.classOf != nil || c.classOfPort(80) != 0 {
		t.Error("rules for any port tell ports apart")
	}
}

// Port bitmaps, tables by class and bounds from dsize only choose candidates: the alerts are those of trying every
// rule.
func TestCandidatesAgainstAllRules(t *testing.T) {
	testenv.Slow(t)
	rng := rand.New(rand.NewPCG(1, 2))
	pick := func(list ...string) string { return list[rng.IntN(len(list))] }
	port := func() string { return pick("any", "any", "80", "[0,443,65535]", "!80", "1024:") }
	ports := []uint16{0, 80, 443, 1023, 1024, 65535}
	alerts := 0
	for range 200 {
		var rules strings.Builder
		for sid := 1; sid <= 8; sid++ {
			fmt.Fprintf(&rules, "alert %s any %s %s any %s (ttl:64; %s %s %s sid:%d;)\n", pick("tcp", "udp"), port(),
				pick("->", "->", "<>"), port(),
				pick("", "flow:established;", "flow:not_established;"),
				pick("", "dsize:4;", "dsize:<6;", "dsize:<=5;", "dsize:2<>7;", "dsize:>3;", "dsize:!4;"),
				pick("", `content:"ab";`, `content:"b";`, `content:"ba"; offset:1; depth:4;`, `pcre:"/aa/";`), sid)
		}
		r := newRig(t, rules.String())
		flows := flow.NewTable(flow.Config{}, func(*flow.Flow) {})
		for range 200 {
			payload := ""
			for range rng.IntN(9) {
				payload += pick("a", "b")
			}
			p := makePacket([]packet.Kind{packet.KindTCP, packet.KindUDP}[rng.IntN(2)], payload)
			p.SrcPort, p.DstPort = ports[rng.IntN(len(ports))], ports[rng.IntN(len(ports))]
			f, dir, _ := flows.Packet(p)
			flows.SetState(f, flow.State(rng.IntN(2))) // for its next packet
			r.pkt, r.flow, r.dir = p, f, dir
			for _, s := range r.set.sigs {
				if s.protos&kindBits[kindOf(p)] != 0 {
					r.evaluatePacketRule(s)
				}
			}
			r.emitAlerts()
			want := r.take()
			r.Packet(p, f, dir)
			if got := r.take(); !slices.Equal(got, want) {
				t.Fatalf("%q from %d to %d, established %t: %v, want %v of\n%s", payload, p.SrcPort, p.DstPort,
					f.Established(), got, want, &rules)
			}
			alerts += len(want)
		}
	}
	if alerts < 1000 {
		t.Errorf("%d alerts: the test shows little", alerts)
	}
}
