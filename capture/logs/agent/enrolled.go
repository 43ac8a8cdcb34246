package agent

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/netip"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/auditcall"
)

// Actions of the events that an agent receives from its kernel.
const (
	Started   = "process-started"
	Connected = "connection-attempted"
)

// Take stores batches of events from a host that is enrolled with this site. The caller must have authenticated the
// host's name. Take returns nil once the events are on disk. Malformed data is counted but is not an error, because the
// host would only send it again.
func (c *Config) Take(ctx context.Context, host string, batches []byte) error {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.runningIntake == nil {
		return errors.New("the agent input is not running")
	}
	from := c.runningIntake.Sender(host, netip.Addr{})
	// With logs.Wait, writes block while the event store is backlogged.
	out := c.runningIntake.Open(logs.Wait)
	// MarkFinite turns off the warning about a sender that has gone silent. An idle host may have no events to send,
	// and a host that is down is detected by its missed check-ins.
	from.MarkFinite()
	var r event.Reader
	rest := bytes.NewReader(batches)
	unpacked := 0
	for {
		text, err := readEvents(rest)
		unpacked += len(text)
		if unpacked > maxDecompressedBytes {
			err = errors.New("the events are too large when unpacked")
		}
		if err != nil {
			if !errors.Is(err, io.EOF) {
				from.Malformed("events", []byte(err.Error()), time.Now())
			}
			return out.Commit(ctx)
		}
		if err := storeBatch(&r, out, from, text); err != nil {
			return err
		}
	}
}

func (c *Config) setRunning(in logs.Intake) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.runningIntake = in
}

// setSigmaLogsource sets the logsource fields by which Sigma rules for Linux match kernel events.
func setSigmaLogsource(e *event.Event) {
	switch e.Text(event.EventAction) {
	case Started:
		e.Str(event.LogsourceCategory, "process_creation")
	case Connected:
		e.Str(event.LogsourceCategory, "network_connection")
	case auditcall.FileWritten, auditcall.FileRenamed, auditcall.FileDeleted:
		e.Str(event.LogsourceCategory, "file_event")
	default:
		return
	}
	e.Str(event.LogsourceProduct, "linux")
}
