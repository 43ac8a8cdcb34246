package link_test

import (
	"io"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"fengsui/federation/link"
	"fengsui/federation/link/linktest"
	"fengsui/internal/testenv/shiftclock"
)

// pausedTestEnv marks the process in which a test may step the monotonic clock.
const pausedTestEnv = "LINK_PAUSED_TEST"

// A process that is frozen and resumed sees its monotonic clock jump, with acknowledgements waiting in its sockets.
func TestBusyLinkSurvivesALongPause(t *testing.T) {
	clock := shiftclock.New(t)
	if os.Getenv(pausedTestEnv) == "" {
		// A stepped clock would end all other tests, so this one runs in a process of its own.
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), pausedTestEnv+"=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	if err := clock.InstallHere(); err != nil {
		t.Fatal(err)
	}
	for name, passUDP := range map[string]func([]byte) bool{"udp": passAll, "tcp": passNone} {
		t.Run(name, func(t *testing.T) {
			ca := linktest.Root(t, "440000")
			server := startListening(t, ca)
			client := start(t, ca.Node(t, "client"), linktest.Verify(ca), withTCP(link.TCPConfig{}))
			target := link.Target{Addr: newFirewall(t, server, passUDP).addr}
			keepStreamBusy(t, client, target)

			clock.FireTimers(20 * 365 * 24 * time.Hour)

			waitUntil(t, "an echo after the pause", func() bool {
				return callEcho(timeout(t, 2*time.Second), client.Transport, target, make([]byte, 1<<16)) == nil
			})
		})
	}
}

// keepStreamBusy sends on one stream until the test or the connection ends. It returns once data flows both ways.
func keepStreamBusy(t *testing.T, from *node, to link.Target) {
	t.Helper()
	stream, err := from.OpenStream(t.Context(), to, kindEcho)
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() {
		_ = stream.SetDeadline(time.Now())
		wg.Wait()
		_ = stream.Close()
	})
	wg.Go(func() {
		chunk := make([]byte, 1<<16)
		for {
			if _, err := stream.Write(chunk); err != nil {
				return
			}
		}
	})
	if _, err := io.CopyN(io.Discard, stream, 1<<18); err != nil {
		t.Fatal(err)
	}
	wg.Go(func() { _, _ = io.Copy(io.Discard, stream) })
}
