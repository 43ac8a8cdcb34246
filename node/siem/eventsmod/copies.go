package eventsmod

import (
	"context"
	"net"
	"path/filepath"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/link"
	"fengsui/node/api"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/infra/telemetry"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/format"
	"fengsui/node/storage/logcopy"
	"fengsui/node/storage/victorialogs"
)

// externalStoreCopyTTL is how long copies of logs are kept when the event store is an external cluster. With a local
// store, the copies are kept as long as the store keeps the logs. An external store needs them only briefly, because a
// log depends on this node's disk only until it has left the journal.
const externalStoreCopyTTL = 8 * 24 * time.Hour

// LogJournal is the journal (write-ahead log) for inputs that acknowledge logs to their senders. Its Commit also waits
// for the logs to be copied to a second node, so that an acknowledged log survives the loss of one disk.
type LogJournal struct {
	*wal.Journal
	copies *logcopy.Service // nil if this node stores no events
}

// Commit commits the journal. In a site of several nodes, it also waits until a second node has the logs on disk.
func (j LogJournal) Commit(ctx context.Context) error {
	if j.copies == nil {
		return j.Journal.Commit(ctx)
	}
	return j.copies.Commit(ctx)
}

// Logs returns the journal for inputs that acknowledge logs to their senders.
func (m *Module) Logs() LogJournal { return LogJournal{m.Journal, m.copies} }

// MissingLogs returns the reason why searches are incomplete: some logs exist as copies but are not in the event store.
// It returns "" if no logs are missing.
func (m *Module) MissingLogs() string {
	if m.copies == nil {
		return ""
	}
	return m.copies.Missing()
}

// openCopies opens the service that copies logs to other nodes. The store must be open, and so must the pump, which
// moves events from the journal into the store.
func (m *Module) openCopies() (err error) {
	cfg := logcopy.Config{
		Dir:     filepath.Join(m.Config.Data, format.CopiesDir),
		Node:    m.Config.Node,
		Journal: m.Journal,
		Sealer:  m.Cred.Sealer,
		Peers:   m.OtherNodes,
		Clock:   m.Clock,
		Dial: func(ctx context.Context, node string) (net.Conn, error) {
			return m.mesh.OpenNode(ctx, node, link.KindLogCopy)
		},
		// origin is the node that first received the logs. It differs from this node for logs that were taken over from
		// a removed node; see Adopt below.
		Store: func(origin string) logcopy.Store {
			if origin == m.Config.Node {
				return m.Store
			}
			return m.Store.ForNode(m.Site.String() + "/" + origin)
		},
		IsRejected: isRefusal,
		Stored: func() uint64 {
			accounts := m.Pump.Accounts()
			logs := accounts[event.ClassLog]
			alerts := accounts[event.ClassAlert]
			return logs.Journaled - logs.Waiting + alerts.Journaled - alerts.Waiting
		},
		StoreFlushDelay: victorialogs.DurabilityDelay,
		Retention:       func() time.Duration { return m.Store.Retention(event.ClassLog) },
		CopyTimeout:     m.Config.Store.CopyWait,
		Disabled:        m.Config.Store.CopyOff,
		Adopt:           m.Config.Store.Adopt,
		Logger:          m.Log.With("part", "log copies"),
	}
	if m.Config.Store.IsExternal() {
		cfg.Retention = func() time.Duration { return externalStoreCopyTTL }
	}
	m.copies, err = logcopy.Open(cfg)
	if err != nil {
		return err
	}
	m.mesh.Link.Handle(link.KindLogCopy, func(ctx context.Context, s *link.Stream) {
		m.copies.Serve(ctx, s.Peer().Node, s)
	})
	m.Lifecycle.Add(lifecycle.Service{
		Name: "log copies",
		// Services stop in descending Order. Why gives the reason for this position: the service stops after the
		// inputs, so that their last logs are copied. Budget is the timeout for stopping it.
		Order:  175,
		Budget: 3 * time.Second,
		Run:    m.copies.Run,
		Why:    "the inputs have ended, and their last logs have a copy",
	})
	m.Health.Add("copies", func(context.Context) (telemetry.State, string) {
		if problem := m.copies.Status().Problem; problem != "" {
			return telemetry.Degraded, problem
		}
		return telemetry.OK, ""
	})
	m.Gauge("fengsui_log_copy_waiting", "Logs taken since the start that no second node has yet.", func() uint64 {
		return m.copies.Status().Waiting
	})
	m.Gauge("fengsui_log_copy_backlog_bytes", "Size of earlier logs whose copy is being made again.", func() uint64 {
		return uint64(m.copies.Status().Backlog)
	})
	m.Gauge("fengsui_log_copy_bytes", "Disk that copies of logs take on this node.", func() uint64 {
		return uint64(m.copies.Status().Bytes)
	})
	m.AddFamily(telemetry.Family{
		Name: "fengsui_log_copy_timeouts_total",
		Help: "Acknowledgements given before a second node had the logs.",
		Kind: telemetry.Counter,
		Read: func(emit func(float64, ...string)) { emit(float64(m.copies.Status().UncopiedCommits)) },
	})
	return nil
}

// copyStatus returns the status of the log copies, or nil if there is nothing to show.
func (m *Module) copyStatus() *api.LogCopyStatus {
	if m.copies == nil {
		return nil
	}
	s := m.copies.Status()
	disabledAndEmpty := m.Config.Store.CopyOff && s.Bytes == 0
	if !s.Active || disabledAndEmpty {
		return nil
	}
	return &api.LogCopyStatus{
		Waiting:   s.Waiting,   // logs accepted since this process started that have no copy yet
		Backlog:   s.Backlog,   // bytes of logs from earlier processes that have no complete copy
		Uncopied:  s.Uncopied,  // logs that left the journal before they could be copied
		Restoring: s.Restoring, // files of logs that are being restored
		Bytes:     s.Bytes,
		Error:     s.Problem,
	}
}
