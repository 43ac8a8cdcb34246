package child

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"sync"
	"testing"

	"fengsui/node/feature/honeypot/emulator"
	"fengsui/node/infra/sandbox"
)

func TestMain(m *testing.M) {
	Enter()
	os.Exit(m.Run())
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestAFreeProcessFailsTheProof(t *testing.T) {
	if verifyConfinement() == nil {
		t.Error("this process passes for confined")
	}
}

func TestWithoutNamespacesItPlaysUntilTheNodeHangsUp(t *testing.T) {
	c := must(start(sandbox.SelfCommand(t.Context(), childArg, "0")))
	listener := must(net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	visitor, conn := must(net.Dial("tcp", listener.Addr().String())), must(listener.AcceptTCP())
	t.Cleanup(func() { _, _, _, _ = c.Wait(), listener.Close(), visitor.Close(), conn.Close() })

	ctx, cancel := context.WithCancel(t.Context())
	told := make(chan emulator.Line, 1)
	var playing sync.WaitGroup
	playing.Go(func() {
		must(0, c.Serve(ctx, conn, emulator.Role{Service: "redis"}, func(l emulator.Line) { told <- l }))
	})
	must(io.WriteString(visitor, "ping\r\n"))
	if answer, l := must(bufio.NewReader(visitor).ReadString('\n')), <-told; answer != "+PONG\r\n" || l.Text != "ping" {
		t.Errorf("it answers %q and tells %v", answer, l)
	}
	cancel()
	playing.Wait()
	must(io.ReadAll(visitor))
}
