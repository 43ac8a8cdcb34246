package collector

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"fengsui/capture/logs"
	"fengsui/federation/durable"
	"fengsui/federation/task"
)

// input runs one configured source of logs, such as a syslog port or a set of files. It implements logs.Intake, through
// which the source's implementation delivers its lines.
//
// A sender is one device or file that delivers lines to the input. A sender that goes silent is forgotten: it is
// removed, and only its counters are kept, as part of a total.
type input struct {
	Input
	collector *Collector
	log       *slog.Logger

	openCount   atomic.Uint32 // counts the calls of Open, to spread their callers over the collector's workers
	firstOpen   chan error    // tells Collector.Add whether the input's first start succeeded
	recentLines lastLines

	// These describe the connections and datagrams from outside the networks in Allow.
	refused     atomic.Uint64
	lastRefused atomic.Pointer[netip.Addr]

	cancel context.CancelFunc // cancel and ended are guarded by the collector's lock; nil before the start
	ended  chan struct{}

	mu            sync.Mutex
	senders       map[string]*logs.Sender
	forgotten     logs.SenderStatus   // totals of the senders that were forgotten
	silentSenders []logs.SenderStatus // forgotten senders that were expected to keep sending
	listenAddrs   []string            // addresses that it listens on
	state         string
	err           error

	unreadable []logs.UnreadableFile // copy-on-write
	gaps       map[string]string     // by topic; see logs.GapReporter
}

// States of an input.
const (
	StateWaiting = "waiting" // for the node to start
	StateRunning = "running"
	StateStandby = "standby" // another node runs it
	StateFailed  = "failed"  // will be retried soon
	StateDone    = "done"    // it finished normally
)

const (
	sendersMax      = 16384 // default per input; further senders share one name
	overflowSender  = "(others)"
	silentMax       = 100                // silent senders per input that are still listed by name
	silentRetention = 7 * 24 * time.Hour // after this, a silent device is assumed to be out of service
	minRetryDelay   = time.Second
	maxRetryDelay   = time.Minute
)

// Gone is the name of the pseudo-sender that holds the totals of all forgotten senders of an input.
const Gone = "(gone)"

// run keeps the input running until ctx ends.
func (in *input) run(ctx context.Context) {
	retry := task.Backoff{First: minRetryDelay, Max: maxRetryDelay}
	ctx = logs.WithUnreadable(ctx, in.setUnreadable)
	ctx = logs.WithGapReporter(ctx, in.setGap)
	in.setState(StateRunning, nil)
	for { // after a failure, the state stays StateFailed until the input listens or reaches its source
		started := time.Now()
		// The embedded Input's field Run is the implementation of the input, so in.Run.Run starts it. The receipts in
		// its context let it find out which lines were stored before a crash. A panic is treated as a failure, so this
		// input is retried and the others are unaffected.
		err := task.Catch(func() error { return in.Run.Run(in.withReceipts(ctx), in) })
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			in.setState(StateDone, nil)
			return
		}
		// Explain adds a suggested remedy to an error from listening on a port.
		err = hidePassword(in.Run, Explain(err))
		in.setState(StateFailed, err)
		in.reportOpened(err)
		if time.Since(started) > maxRetryDelay {
			retry.Reset()
		}
		pause := retry.Next()
		in.log.Error("an input has failed and will be tried again", "error", err, "after", pause)
		if !task.Sleep(ctx, pause) {
			return
		}
	}
}

func (in *input) setState(state string, err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.state = state
	in.err = err
	in.listenAddrs = nil
	in.unreadable = nil
}

func (in *input) setUnreadable(files []logs.UnreadableFile) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.unreadable = files
}

func (in *input) setGap(topic, description string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	switch {
	case description == "":
		delete(in.gaps, topic)
	case in.gaps == nil:
		in.gaps = map[string]string{topic: description}
	default:
		in.gaps[topic] = description
	}
}

// Open implements logs.Intake. It returns an output for lines. onFull says how to handle lines for which there is no
// space.
func (in *input) Open(onFull logs.Full) logs.Out {
	in.clearFailure()
	return in.collector.open(onFull, int(in.openCount.Add(1)))
}

// clearFailure moves a failed input back to the running state.
func (in *input) clearFailure() {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.state == StateFailed {
		in.state = StateRunning
		in.err = nil
	}
}

// Standby implements failover.Standby. It is called with true while another node runs the input, and with false when
// this node takes over.
func (in *input) Standby(standby bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if standby {
		// Another node runs the input, so this node forgets its senders and keeps only their totals.
		in.state = StateStandby
		in.err = nil
		in.unreadable = nil
		in.gaps = nil
		for _, s := range in.senders { // their silence on this node is expected
			in.forgotten.Add(s.Evict())
		}
		clear(in.senders)
		in.silentSenders = nil
	} else if in.state == StateStandby {
		in.state = StateRunning
	}
}

// Sender implements logs.Intake.
func (in *input) Sender(name string, addr netip.Addr) *logs.Sender {
	in.mu.Lock()
	defer in.mu.Unlock()
	s := in.senders[name]
	if s == nil && len(in.senders) >= cmp.Or(in.collector.cfg.SendersMax, sendersMax) {
		in.collector.senderOverflows.Add(1)
		name = overflowSender
		addr = netip.Addr{}
		s = in.senders[name]
	}
	if s == nil {
		s = &logs.Sender{
			Input: in.Name,
			Kind:  in.Kind,
			Name:  name,
			Addr:  addr,

			OnLoss: in.collector.cfg.OnLoss,
			// Unit is the organization that the sender belongs to. Pack names the mapping pack that parses its lines.
			Unit:     in.Unit,
			Pack:     in.Pack,
			Zone:     in.Zone, // the time zone for lines that state none
			Encoding: in.Encoding,
		}
		in.senders[name] = s
		if name == overflowSender {
			// The shared overflow sender must never be reported as silent. MarkFinite has that effect: it marks a
			// sender that is expected to end, like a file.
			s.MarkFinite()
		}
	}
	// Until the sender delivers a line, its silence is measured from this time.
	s.RecordLookup(time.Now())
	return s
}

// forgetSilent drops the silent senders, and returns those that were expected to keep sending, the busiest first.
func (in *input) forgetSilent(now time.Time) (silences []Silence) {
	in.mu.Lock()
	defer in.mu.Unlock()
	// Stop listing the senders that have returned, or that have been silent for too long.
	in.silentSenders = slices.DeleteFunc(in.silentSenders, func(s logs.SenderStatus) bool {
		return in.senders[s.Name] != nil || now.Sub(s.Last) > silentRetention
	})
	for key, s := range in.senders {
		since, isSilent := s.Silent(now)
		if !isSilent {
			continue
		}
		expected := s.Expected()
		status := s.Evict()
		delete(in.senders, key)
		in.forgotten.Add(status)
		if expected {
			silences = append(silences, Silence{From: s, Since: since, lines: status.Lines})
			in.silentSenders = append(in.silentSenders, status)
		}
	}
	// Keep the busiest senders, so that spoofed addresses cannot displace a real device.
	slices.SortFunc(in.silentSenders, func(a, b logs.SenderStatus) int { return cmp.Compare(b.Lines, a.Lines) })
	in.silentSenders = slices.Clone(in.silentSenders[:min(len(in.silentSenders), silentMax)])
	slices.SortFunc(silences, func(a, b Silence) int {
		return cmp.Or(cmp.Compare(b.lines, a.lines), cmp.Compare(a.From.Name, b.From.Name))
	})
	return silences
}

// restoreSender registers a forgotten sender again. It is needed when a connection has kept its pointer to the sender,
// and delivers lines again after a silence.
func (in *input) restoreSender(s *logs.Sender) {
	in.mu.Lock()
	defer in.mu.Unlock()
	key := s.Name
	// If another connection has registered the name in the meantime, append spaces to make the key unique.
	for in.senders[key] != nil && in.senders[key] != s {
		key += " "
	}
	in.senders[key] = s
}

func (in *input) allSenders() []*logs.Sender {
	in.mu.Lock()
	defer in.mu.Unlock()
	out := make([]*logs.Sender, 0, len(in.senders))
	for _, s := range in.senders {
		out = append(out, s)
	}
	return out
}

// positionFile returns the file in which a position is stored. The name is a hash, because keys may be paths or names
// of senders.
func (in *input) positionFile(key string) string {
	sum := sha256.Sum256([]byte(in.Name + "\x00" + key))
	return filepath.Join(in.collector.cfg.Dir, hex.EncodeToString(sum[:16]))
}

// Position implements logs.Intake. It loads the read position saved under key, or returns nil if there is none.
func (in *input) Position(key string) ([]byte, error) {
	b, err := os.ReadFile(in.positionFile(key))
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the position of %s: %w", key, err)
	}
	// Record which input the file belongs to, so that it can expire after the input is removed.
	in.collector.recordOwner(in.Name, in.positionFile(key))
	return b, nil
}

// Keep implements logs.Intake. It saves a read position under key.
func (in *input) Keep(key string, position []byte) error {
	if err := durable.EnsureDir(in.collector.cfg.Dir, 0o700); err != nil {
		return err
	}
	if err := durable.WriteFile(in.positionFile(key), position, 0o600); err != nil {
		return fmt.Errorf("save the position of %s: %w", key, err)
	}
	in.collector.recordOwner(in.Name, in.positionFile(key))
	return nil
}

// Listening implements logs.Intake.
func (in *input) Listening(at net.Addr) {
	in.clearFailure()
	in.mu.Lock()
	defer in.mu.Unlock()
	in.listenAddrs = append(in.listenAddrs, at.String())
	in.reportOpened(nil)
}

// TLS implements logs.Intake.
func (in *input) TLS() (*tls.Config, error) {
	if in.collector.cfg.TLS == nil {
		return nil, errors.New("this site has no certificate for TLS")
	}
	return in.collector.cfg.TLS()
}

// Log implements logs.Intake.
func (in *input) Log() *slog.Logger { return in.log }

// Status is the current state of one input.
type Status struct {
	Name, Kind, State string
	ListenAddrs       []string // addresses that it listens on
	Err               error
	Unreadable        []logs.UnreadableFile // files that are currently unreadable, by path
	Gaps              []string              // why logs were missed, or may be missed or repeated
	Senders           []logs.SenderStatus   // the busiest first
	Silent            []logs.SenderStatus   // senders that have gone silent; their totals are in Senders under Gone

	Refused     uint64     // connections and datagrams from outside the allowed networks
	LastRefused netip.Addr // where the latest of them came from
}

// Status lists the inputs in the order of the configuration.
func (c *Collector) Status() []Status {
	var out []Status
	for _, in := range c.list() {
		in.mu.Lock()
		s := Status{
			Name:        in.Name,
			Kind:        in.Kind,
			State:       cmp.Or(in.state, StateWaiting),
			ListenAddrs: slices.Clone(in.listenAddrs),
			Err:         in.err,
			Unreadable:  in.unreadable,
			Gaps:        slices.Sorted(maps.Values(in.gaps)),
			Refused:     in.refused.Load(),
		}
		if last := in.lastRefused.Load(); last != nil {
			s.LastRefused = *last
		}
		// The totals of the forgotten senders are listed as one sender named Gone. Its Faults are the kinds of
		// malformed input that they delivered.
		if in.forgotten.Lines > 0 || len(in.forgotten.Faults) > 0 {
			status := in.forgotten
			status.Input = in.Name
			status.Kind = in.Kind
			status.Name = Gone
			status.Faults = slices.Clone(status.Faults)
			s.Senders = append(s.Senders, status)
		}
		for _, status := range in.silentSenders {
			if in.senders[status.Name] == nil {
				s.Silent = append(s.Silent, status)
			}
		}
		in.mu.Unlock()
		for _, sender := range in.allSenders() {
			s.Senders = append(s.Senders, sender.Status())
		}
		slices.SortFunc(s.Senders, func(a, b logs.SenderStatus) int {
			return cmp.Or(cmp.Compare(b.Lines, a.Lines), cmp.Compare(a.Name, b.Name))
		})
		out = append(out, s)
	}
	return out
}
