package link_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go"

	"fengsui/federation/link"
	"fengsui/federation/link/linktest"
	"fengsui/internal/testenv"
)

// Strangers at 200 addresses of one network hold every place at the door, and come back as soon as they are thrown out.
// A member that was never seen there comes in at its first try, again and again. In simulated time, over a line of 40
// ms.
func TestAFloodKeepsNoMemberOut(t *testing.T) {
	testenv.Slow(t)
	testenv.RunInBubble(t, func(t *testing.T) {
		network := linktest.NewNetwork(1)
		network.Impair(0, 20*time.Millisecond)
		// Without jitter, hundreds of packets arrive in the same instant of simulated time. QUIC queues only eight Retry
		// packets, so the scheduler would decide whether the member's packet is answered.
		network.SetJitter(time.Millisecond)
		ca := linktest.Root(t, "440000")
		var wg sync.WaitGroup
		ctx, cancel := context.WithCancel(context.Background())
		open := func(name, addr string) *link.Transport {
			socket, err := network.Listen(addr)
			if err != nil {
				t.Fatal(err)
			}
			id := ca.Node(t, name)
			tr, err := link.Open(link.Config{
				PacketConn: socket,
				Key:        id.Key,
				Chain:      id.Chain,
				Admit:      linktest.Anything,
				Verify:     linktest.Verify(ca),
				Logger:     logger(t),
			})
			if err != nil {
				t.Fatal(err)
			}
			tr.Handle(kindEcho, echo)
			wg.Go(func() {
				if err := tr.Run(ctx); err != nil {
					t.Error(err)
				}
				_ = tr.Close()
				_ = socket.Close()
			})
			return tr
		}
		door := open("n1", "10.0.0.1:1")
		for i := range 200 {
			socket, err := network.Listen(fmt.Sprintf("198.51.%d.%d:1", i%3, i))
			if err != nil {
				t.Fatal(err)
			}
			s := &stranger{&quic.Transport{Conn: socket}}
			wg.Go(func() {
				for ctx.Err() == nil {
					if q, err := s.dial(ctx, door.Addr()); err == nil {
						select {
						case <-q.Context().Done():
						case <-ctx.Done():
						}
						continue
					}
					select { // refused: try again soon
					case <-time.After(50 * time.Millisecond):
					case <-ctx.Done():
					}
				}
				_ = s.Close()
				_ = socket.Close()
			})
		}
		for most := 0; most < 120; most = max(most, door.Stats().Handshaking) {
			<-time.After(10 * time.Millisecond)
		}
		for i := range 8 {
			member := open(fmt.Sprintf("m%d", i), fmt.Sprintf("203.0.%d.7:1", i))
			began := time.Now()
			if err := callEcho(timeout(t, 5*time.Second), member, link.Target{Addr: "10.0.0.1:1"},
				[]byte("let me in")); err != nil {
				t.Errorf("member %d: %v", i, err)
			}
			if took := time.Since(began); took > time.Second {
				t.Errorf("member %d came in after %s", i, took)
			}
			<-time.After(300 * time.Millisecond)
		}
		if busy := door.Stats().HandshakesFailed["busy"]; busy == 0 {
			t.Error("nobody had to give way")
		}
		cancel()
		wg.Wait()
		synctest.Wait()
	})
}
