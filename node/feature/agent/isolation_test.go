package agent

import (
	"context"
	"log/slog"
	"net/netip"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/feature/agent/protocol"
)

// fakeHost has a kernel whose timeout is monotonic, and a wall clock that can be set.
type fakeHost struct {
	t    *testing.T
	data string

	keeper *isolationManager
	stop   func()

	mu     sync.Mutex
	until  time.Time
	offset time.Duration
}

func (h *fakeHost) Isolate(_ []netip.AddrPort, _ []netip.Prefix, lasts time.Duration) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.until = time.Now().Add(lasts)
	return nil
}

func (h *fakeHost) Remaining() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	return max(0, time.Until(h.until))
}

func (h *fakeHost) Isolated() bool { return h.Remaining() > 0 }
func (h *fakeHost) Release() error { return h.Isolate(nil, nil, 0) }

func (h *fakeHost) wallClock() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return time.Now().Add(h.offset)
}

func (h *fakeHost) setClock(offset time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.offset = offset
}

func (h *fakeHost) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *fakeHost) startAgent() {
	keeper := newIsolationManager(Options{
		Data:     h.data,
		Allow:    []string{protocol.DoIsolate},
		Firewall: h,
		Logger:   slog.New(slog.DiscardHandler),
	})
	keeper.wallClock = h.wallClock
	ctx, cancel := context.WithCancel(h.t.Context())
	var running sync.WaitGroup
	running.Go(func() { keeper.run(ctx) })
	h.keeper = keeper
	h.stop = func() {
		cancel()
		running.Wait()
	}
	h.must(keeper.reconcile())
}

// wantLeft lets a minute of the bubble's time pass, and then compares the kernel's timeout.
func (h *fakeHost) wantLeft(when string, minutes time.Duration) {
	h.t.Helper()
	<-time.After(time.Minute)
	synctest.Wait()
	left := h.Remaining()
	if left != minutes*time.Minute {
		h.t.Fatalf("%s: %v left, want %v", when, left, minutes*time.Minute)
	}
}

// withIsolatedHost runs test on a host that has just been isolated for ten minutes.
func withIsolatedHost(t *testing.T, test func(t *testing.T, h *fakeHost)) {
	synctest.Test(t, func(t *testing.T) {
		h := &fakeHost{t: t, data: t.TempDir()}
		h.startAgent()
		h.must(h.keeper.begin(isolation{Nodes: []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:7400")}},
			10*time.Minute))
		test(t, h)
		h.stop()
	})
}

func TestAClockJumpDoesNotChangeTheLengthOfAnIsolation(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for _, jump := range []time.Duration{20 * time.Minute, year, -20 * time.Minute, -year} {
		t.Run(jump.String(), func(t *testing.T) {
			withIsolatedHost(t, func(t *testing.T, h *fakeHost) {
				h.setClock(jump)
				h.wantLeft("after the jump", 9)

				h.must(h.Release())
				h.wantLeft("after a firewall reload", 8)

				h.stop()
				h.setClock(2 * jump)
				h.startAgent()
				h.wantLeft("after another jump while the agent was stopped", 7)

				h.stop()
				h.must(h.Release())
				h.startAgent()
				h.wantLeft("after a reboot", 6)

				<-time.After(6 * time.Minute)
				h.wantLeft("after its end", 0)
				if _, err := os.Stat(h.keeper.path()); err == nil {
					t.Error("the file is left")
				}
			})
		})
	}
}

func TestARebootWithTheClockBehindDoesNotIsolateForLongerThanOrdered(t *testing.T) {
	withIsolatedHost(t, func(_ *testing.T, h *fakeHost) {
		h.stop()
		h.must(h.Release())
		h.setClock(-48 * time.Hour)
		h.startAgent()
		h.wantLeft("after the reboot", 9)
	})
}

func TestAFirewallReloadIsAGapAndAReleaseIsNone(t *testing.T) {
	withIsolatedHost(t, func(t *testing.T, h *fakeHost) {
		h.wantLeft("before the reload", 9)
		h.must(h.Release())
		h.wantLeft("after the reload", 8)
		from := time.Now().Add(-time.Minute)
		want := "keep the isolation: it was interrupted between " + from.Format(time.RFC3339) +
			" and " + from.Add(time.Second).Format(time.RFC3339) +
			", and has been restored"
		if got := h.keeper.describeLastGap(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}

		h.must(Release(h.data, h))
		h.wantLeft("after the release", 0)
		if got := h.keeper.describeLastGap(); got != "" {
			t.Errorf("after the release: %q", got)
		}
	})
}
