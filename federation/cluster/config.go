package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"fengsui/federation/diskwatch"
	"fengsui/federation/fsm"

	"github.com/hashicorp/raft"
)

// Config configures a Cluster. Open makes a copy of it.
type Config struct {
	// Node is this node's name. It is unique in the site and never changes.
	Node string
	// Dir holds the log and the snapshots. It is created if missing, and only one process may use it.
	Dir string
	// Advertise is the address other nodes dial through their Layer; default Layer.Addr().
	Advertise string
	// Layer carries raft's own streams. It is closed when Run returns, or at the latest by Close.
	Layer raft.StreamLayer
	// Locate returns the address at which to dial a node, given the one in the Raft configuration. It lets nodes that
	// have all moved elect a leader, who can then record their new addresses. Nil dials the recorded address.
	Locate func(node, recorded string) string
	// CachedEntries is how many recent entries of the log stay in memory; default 128. A site of one node needs few.
	CachedEntries int
	// FSM is the state machine. The caller closes it after Close.
	FSM *fsm.FSM
	// Forward opens a stream to a node of this site, which passes it to ServeForward. If Forward is nil, the site can
	// have only this node.
	Forward func(ctx context.Context, node string) (net.Conn, error)
	// Confirm is called by Run before this node takes part in elections, with the site's other voters according to the
	// local disk. An error ends Run; it means that this node was started from an old copy of its disk. Nil skips the
	// check.
	Confirm func(ctx context.Context, others []Server) error
	// Disk is told of the log's writes. While it reports the disk as down, this node takes no part in Raft and knows
	// no leader. The caller runs it. It may be nil.
	Disk *diskwatch.Watchdog
	// Logger also receives raft's messages. By default nothing is logged.
	Logger *slog.Logger

	// Timing holds raft's timeouts. The zero value suits a LAN and a loaded machine.
	Timing Timing
	// LeaderWait is how long a call waits for a leader before ErrNoLeader; default 3 s,
	// the longest a change of leader takes.
	LeaderWait time.Duration
	// SnapshotEntries and SnapshotBytes limit how far the log grows before a snapshot is taken; the defaults are 8192
	// entries and 128 MiB. TrailingBytes is about how much log is kept after a snapshot, for followers that were
	// briefly offline; default 64 MiB.
	SnapshotEntries uint64
	SnapshotBytes   uint64
	TrailingBytes   uint64
	// SegmentBytes is the size of one file of the log, allocated in advance; default 16 MiB.
	SegmentBytes uint64
	// FreeBytesMin is the free disk space below which this node, as leader, refuses proposals with ErrLowSpace, except
	// those with ledger.FlagReserve. A reserve file holds half as much space, and is released for those proposals when
	// less than a quarter of FreeBytesMin is free. Default 256 MiB.
	FreeBytesMin uint64
	// MeasureFreeSpace stands in for the file system in simulations. Default durable.FreeSpace.
	MeasureFreeSpace func(dir string) (uint64, error)
	// CompareEvery is how often the nodes compare their states. Each comparison makes every node read its entire state.
	// Default 10 min.
	CompareEvery time.Duration
}

// Timing holds raft's timeouts. Raft requires Lease ≤ Heartbeat ≤ Election.
type Timing struct {
	// Heartbeat is the heartbeat timeout. A follower suspects the leader after one to two times this without contact; a
	// leader sends heartbeats ten times as often. Default 1 s: with an Election of 1 s, a new leader is elected within
	// 3 s, and a machine whose disk or CPU stalls for half a second keeps its leadership.
	Heartbeat time.Duration
	// Election is how long a candidate waits for votes before it tries again. Default 1 s.
	Election time.Duration
	// Lease is how long a leader that cannot reach a quorum waits before it steps down. Default 500 ms.
	Lease time.Duration
	// Commit is the delay (one to two times this) after which the followers of an idle leader learn of a commit if the
	// immediate commit notice did not reach them. Default 25 ms.
	Commit time.Duration
}

// withDefaults fills in the zero fields and validates c. It reports all problems at once.
func (c Config) withDefaults() (Config, error) {
	defaultDuration(&c.Timing.Heartbeat, time.Second)
	defaultDuration(&c.Timing.Election, time.Second)
	defaultDuration(&c.Timing.Lease, 500*time.Millisecond)
	defaultDuration(&c.Timing.Commit, 25*time.Millisecond)
	defaultDuration(&c.LeaderWait, 3*time.Second)
	defaultDuration(&c.CompareEvery, 10*time.Minute)
	defaultUint64(&c.SnapshotEntries, 8192)
	defaultUint64(&c.SnapshotBytes, 128<<20)
	defaultUint64(&c.TrailingBytes, 64<<20)
	defaultUint64(&c.SegmentBytes, 16<<20)
	defaultUint64(&c.FreeBytesMin, 256<<20)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	var problems []error
	if c.Node == "" || len(c.Node) > textBytesMax {
		problems = append(problems, errors.New("a node name is needed"))
	}
	if c.SegmentBytes < 64<<10 || c.SegmentBytes > 1<<30 {
		problems = append(problems, fmt.Errorf("log segments of %d bytes, want 64 KiB to 1 GiB", c.SegmentBytes))
	}
	if c.Dir == "" {
		problems = append(problems, errors.New("a directory is needed"))
	}
	if c.FSM == nil {
		problems = append(problems, errors.New("a state machine is needed"))
	}
	if c.Layer == nil {
		problems = append(problems, errors.New("a stream layer is needed"))
	} else if c.Advertise == "" {
		c.Advertise = c.Layer.Addr().String()
	}
	if c.Forward == nil {
		c.Forward = func(context.Context, string) (net.Conn, error) {
			return nil, errors.New("this node was given no way to reach others")
		}
	}
	if len(problems) == 0 {
		if err := raft.ValidateConfig(c.raftConfig(nil)); err != nil {
			problems = append(problems, fmt.Errorf("timing: %w", err))
		}
	}
	if len(problems) > 0 {
		return c, fmt.Errorf("configuring the cluster: %w", errors.Join(problems...))
	}
	return c, nil
}

func defaultDuration(d *time.Duration, value time.Duration) {
	if *d == 0 {
		*d = value
	}
}

func defaultUint64(n *uint64, value uint64) {
	if *n == 0 {
		*n = value
	}
}

func (c Config) raftConfig(logger *logAdapter) *raft.Config {
	rc := raft.DefaultConfig()
	rc.LocalID = raft.ServerID(c.Node)
	rc.HeartbeatTimeout = c.Timing.Heartbeat
	rc.ElectionTimeout = c.Timing.Election
	rc.LeaderLeaseTimeout = c.Timing.Lease
	rc.CommitTimeout = c.Timing.Commit
	rc.MaxAppendEntries = appendEntriesMax
	// Entries that are queued during a flush are flushed together.
	rc.BatchApplyCh = true
	rc.SnapshotThreshold = c.SnapshotEntries
	// This is only the initial number of entries. It is adjusted to TrailingBytes once their average size is known.
	rc.TrailingLogs = trailingMin
	rc.NoLegacyTelemetry = true
	// Open restores a snapshot if the state's applied index requires it; see start.go.
	rc.NoSnapshotRestoreOnStart = true
	// A removed node keeps running as a non-voting follower until the operator stops it.
	rc.ShutdownOnRemove = false
	if logger != nil {
		rc.Logger = logger.hclog()
	}
	return rc
}
