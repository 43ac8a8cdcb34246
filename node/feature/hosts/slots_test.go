package hosts

import (
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"fengsui/node/feature/agent"
	"fengsui/node/feature/agent/protocol"
)

// stall begins a visit and sends no report.
func (p puppet) stall() (net.Conn, protocol.Welcome) {
	conn := must(p.site.dial(p.site.t.Context(), agent.Home{}, p.key, ""))
	p.site.t.Cleanup(func() { _ = conn.Close() })
	var w protocol.Welcome
	p.site.ok(errors.Join(protocol.Write(conn, protocol.Hello{Host: p.name}),
		protocol.Read(conn, protocol.HelloMax, &w)))
	return conn, w
}

func TestSlowHostsGiveWay(t *testing.T) {
	play(t, func(t *testing.T, s *site) {
		quick := s.puppet("quick")
		var slow []puppet
		var conns []net.Conn
		for i := range maxCheckIns {
			slow = append(slow, s.puppet(fmt.Sprint("slow", i)))
			conn, _ := slow[i].stall()
			conns = append(conns, conn)
		}
		visit := func(within time.Duration, ended uint64) {
			t.Helper()
			began := time.Now()
			if a, err := quick.visit(protocol.Hello{Host: quick.name},
				protocol.Report{}); !a.Accepted || time.Since(began) > within || s.Preempted() != ended {
				t.Fatalf("%+v, %v after %v; %d visits were ended", a, err, time.Since(began), s.Preempted())
			}
		}
		visit(slowThreshold, 1)

		// The host that was cut off takes the free seat again, and now loses it at once.
		if _, w := slow[maxCheckIns-1].stall(); w.Refusal != "" {
			t.Fatal(w.Refusal)
		}
		pass(time.Millisecond)
		visit(0, 2)

		// It pushes out nobody itself.
		s.puppet("another").stall()
		if _, w := slow[maxCheckIns-1].stall(); w.Refusal != errBusy.Error() || s.Preempted() != 2 {
			t.Errorf("%+v; %d visits were ended", w, s.Preempted())
		}

		// However many come, the oldest visits may finish.
		for i := range maxCheckIns - protectedSlots + 1 {
			pass(time.Second / 2)
			s.puppet(fmt.Sprint("later", i)).stall()
		}
		var a protocol.Answer
		oldest := conns[protectedSlots-1]
		if err := errors.Join(protocol.Write(oldest, protocol.Report{}),
			protocol.Read(oldest, protocol.FrameMax, &a)); !a.Accepted {
			t.Errorf("a host on a slow link: %v", err)
		}
	})
}
