// Package logstest provides an in-memory logs.Intake for testing log inputs without a node. It records the lines and
// events that it receives, and how many were committed.
package logstest

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
)

// Intake implements logs.Intake in memory. An intake is the interface through which a log input, such as a syslog
// listener, delivers its lines to the node. The input opens an output (logs.Out), writes lines to it, and commits them
// to make them durable.
type Intake struct {
	t       testing.TB
	Secured *tls.Config // returned by TLS

	mu        sync.Mutex
	changed   chan struct{} // closed and replaced with every change
	lines     []string
	committed int
	senders   map[string]*logs.Sender
	positions map[string][]byte
	addrs     []string
	full      bool
	stop      context.CancelFunc
	done      chan error
}

// New returns an empty intake.
func New(t testing.TB) *Intake {
	return &Intake{
		t:         t,
		changed:   make(chan struct{}),
		senders:   map[string]*logs.Sender{},
		positions: map[string][]byte{},
	}
}

// Start runs an input until the test ends or Stop is called.
func (in *Intake) Start(input logs.Input) {
	in.t.Helper()
	if problem := input.Check(); problem != "" {
		in.t.Fatalf("settings: %s", problem)
	}
	ctx, cancel := context.WithCancel(context.Background())
	in.stop = cancel
	in.done = make(chan error, 1)
	in.addrs = nil
	go func() { in.done <- input.Run(ctx, in) }()
	in.t.Cleanup(in.Stop)
}

// Stop stops the input, and fails the test if the input returned an error.
func (in *Intake) Stop() {
	if in.stop == nil {
		return
	}
	in.stop()
	in.stop = nil
	if err := <-in.done; err != nil {
		in.t.Errorf("the input ended: %v", err)
	}
}

// waitTimeout bounds the wait for a condition that should become true almost at once.
const waitTimeout = 20 * time.Second

// wait blocks until ready returns true. It calls ready with mu held.
func (in *Intake) wait(description string, ready func() bool) {
	in.t.Helper()
	timeout := time.After(waitTimeout)
	for {
		in.mu.Lock()
		ok, changed := ready(), in.changed
		in.mu.Unlock()
		if ok {
			return
		}
		select {
		case <-changed:
		case err := <-in.done:
			in.done <- err // put it back, because Stop receives it during cleanup
			in.t.Fatalf("the input ended while waiting for %s: %v", description, err)
		case <-timeout:
			in.t.Fatalf("no %s in %v; lines: %q", description, waitTimeout, in.lines)
		}
	}
}

// WaitForAddr waits until the input is listening, and returns its address.
func (in *Intake) WaitForAddr() (addr string) {
	in.t.Helper()
	in.wait("address", func() bool {
		if len(in.addrs) > 0 {
			addr = in.addrs[0]
		}
		return len(in.addrs) > 0
	})
	return addr
}

// Lines waits until at least n lines have been received, and returns all of them as "sender|line". Events are written
// as JSON.
func (in *Intake) Lines(n int) (out []string) {
	in.t.Helper()
	in.wait(fmt.Sprintf("%d lines", n), func() bool {
		out = slices.Clone(in.lines)
		return len(out) >= n
	})
	return out
}

// Committed waits until at least n lines have been committed.
func (in *Intake) Committed(n int) {
	in.t.Helper()
	in.wait(fmt.Sprintf("commit of %d lines", n), func() bool { return in.committed >= n })
}

// SetFull simulates a full store. While full is true, outputs opened with logs.Refuse return logs.ErrFull.
func (in *Intake) SetFull(full bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.full = full
}

// Positions returns the read positions that the input has saved, by key. An input saves them with Keep, so that it can
// resume after a restart.
func (in *Intake) Positions() map[string][]byte {
	in.mu.Lock()
	defer in.mu.Unlock()
	return maps.Clone(in.positions)
}

// Faults returns the counts of malformed input for all senders, as "sender: kind count".
func (in *Intake) Faults() (out []string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for name, s := range in.senders {
		for _, f := range s.Status().Faults {
			out = append(out, fmt.Sprintf("%s: %s %d", name, f.Kind, f.Count))
		}
	}
	slices.Sort(out)
	return out
}

func (in *Intake) update(f func()) {
	in.mu.Lock()
	defer in.mu.Unlock()
	f()
	close(in.changed)
	in.changed = make(chan struct{})
}

// Open implements logs.Intake.
func (in *Intake) Open(whenFull logs.Full) logs.Out { return &output{in: in, whenFull: whenFull} }

// Sender implements logs.Intake.
func (in *Intake) Sender(name string, addr netip.Addr) *logs.Sender {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.senders[name] == nil {
		in.senders[name] = &logs.Sender{Input: "test", Kind: "test", Name: name, Addr: addr, Zone: chinatime.Zone()}
	}
	return in.senders[name]
}

// Position implements logs.Intake.
func (in *Intake) Position(key string) ([]byte, error) { return in.Positions()[key], nil }

// Keep implements logs.Intake.
func (in *Intake) Keep(key string, position []byte) error {
	in.update(func() { in.positions[key] = slices.Clone(position) })
	return nil
}

// Listening implements logs.Intake.
func (in *Intake) Listening(at net.Addr) {
	in.update(func() { in.addrs = append(in.addrs, at.String()) })
}

// TLS implements logs.Intake.
func (in *Intake) TLS() (*tls.Config, error) { return in.Secured, nil }

// Log implements logs.Intake.
func (in *Intake) Log() *slog.Logger { return slog.New(slog.NewTextHandler(in.t.Output(), nil)) }

// output implements logs.Out. whenFull selects its behaviour while the store is full.
type output struct {
	in          *Intake
	whenFull    logs.Full
	uncommitted int
}

func (o *output) add(from *logs.Sender, text string) error {
	o.in.mu.Lock()
	full := o.in.full
	o.in.mu.Unlock()
	if full && o.whenFull == logs.Refuse {
		return logs.ErrFull
	}
	from.CountLine(len(text), time.Now().UnixNano())
	o.in.update(func() { o.in.lines = append(o.in.lines, from.Name+"|"+text) })
	o.uncommitted++
	return nil
}

// Line implements logs.Out.
func (o *output) Line(from *logs.Sender, raw []byte) error { return o.add(from, string(raw)) }

// Event implements logs.Out.
func (o *output) Event(from *logs.Sender, fill func(*event.Event) error) error {
	var e event.Event
	e.Reset(from.Kind, time.Time{})
	e.Class = event.ClassLog
	if err := fill(&e); err != nil {
		return err
	}
	return o.add(from, string(e.AppendJSON(nil)))
}

// Commit implements logs.Out.
func (o *output) Commit(context.Context) error {
	o.in.mu.Lock()
	full := o.in.full
	o.in.mu.Unlock()
	if full && o.whenFull == logs.Refuse {
		return logs.ErrFull
	}
	o.in.update(func() { o.in.committed += o.uncommitted })
	o.uncommitted = 0
	return nil
}
