package cluster

import (
	"errors"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"fengsui/federation/durable"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
)

// Levels of free disk space, which decide which proposals are accepted.
const (
	spaceOK       = iota
	spaceLow      // below FreeBytesMin: only commands with ledger.FlagReserve
	spaceCritical // below a quarter of that: no commands, so that raft can still write terms and votes
)

// monitorLoop announces changes of leadership, and periodically checks disk space and log size.
func (c *Cluster) monitorLoop(observed <-chan raft.Observation) {
	timer := time.NewTimer(task.UntilTick(monitorInterval))
	defer timer.Stop()
	m := monitor{c: c}
	m.check()
	c.notifyLeaderChange() // covers changes from before the observer was registered
	for {
		select {
		case <-observed:
			c.notifyLeaderChange()
		case <-timer.C:
			m.check()
			timer.Reset(task.UntilTick(monitorInterval))
		case <-c.stopping:
			m.waitForSnapshot()
			return
		}
	}
}

// monitor holds the state of monitorLoop between checks.
type monitor struct {
	c               *Cluster
	bytesAtSnapshot uint64 // log bytes written when the last snapshot was requested
	// trailingEntries is the number of entries that raft was last told to keep after a snapshot.
	trailingEntries uint64
	spaceLevel      int32
	snapshotDone    chan struct{} // closed when the latest snapshot has finished; nil before the first
}

func (m *monitor) check() {
	m.checkSpace()
	m.checkLog()
}

func (m *monitor) checkSpace() {
	c := m.c
	free, err := updateReserve(&c.cfg)
	if err != nil {
		// Keep accepting proposals. If the disk is really full, the failed write stops this node.
		c.cfg.Logger.Warn("the free disk space is unknown", "error", err)
		return
	}
	c.counters.freeBytes.Store(free)
	level := int32(spaceOK)
	switch {
	case free < c.cfg.FreeBytesMin/4:
		level = spaceCritical
	case free < c.cfg.FreeBytesMin:
		level = spaceLow
	}
	if level != m.spaceLevel {
		c.cfg.Logger.Warn("disk space has changed", "free_bytes", free, "refusing_proposals", level != spaceOK,
			"below_bytes", c.cfg.FreeBytesMin)
	}
	if m.spaceLevel == spaceOK && level != spaceOK {
		c.lowSince.Store(time.Now().UnixNano())
	}
	m.spaceLevel = level
	c.spaceLevel.Store(level)
}

// updateReserve allocates or releases the reserve file, and returns the free space. The file takes up half of
// FreeBytesMin.
//
// The file is released when the disk is nearly full. The space is meant for commands with ledger.FlagReserve, which
// revoke, expire or discard data. Other commands cannot use it, because the free space is still below FreeBytesMin
// after the release. The file is allocated again when there is ample space.
func updateReserve(cfg *Config) (free uint64, err error) {
	measure := cfg.MeasureFreeSpace
	if measure == nil {
		measure = durable.FreeSpace
	}
	free, err = measure(cfg.Dir)
	if err != nil {
		return 0, err
	}
	r := durable.Reserve{Path: filepath.Join(cfg.Dir, "reserve"), Bytes: int64(cfg.FreeBytesMin / 2)}
	isAllocated := r.Held()
	switch {
	case isAllocated && free < cfg.FreeBytesMin/4:
		cfg.Logger.Error("the disk is full: releasing the space reserved for revocation, expiry and shedding",
			"free_bytes", free, "kept_bytes", r.Bytes)
		err = r.Release()
	case !isAllocated && free/3 > cfg.FreeBytesMin: // ample space is more than three times the minimum
		err = r.Hold()
	case free/3 > cfg.FreeBytesMin && r.HasOtherSize(): // the minimum has changed, or a restore has used the default
		err = errors.Join(r.Release(), r.Hold())
	default:
		return free, nil
	}
	if err != nil {
		cfg.Logger.Warn("updating the reserved disk space failed", "error", err)
	}
	return measure(cfg.Dir)
}

// LowSpace reports whether this node is the leader and refuses proposals for lack of disk space, and since when.
func (c *Cluster) LowSpace() (since time.Time, low bool) {
	low = c.spaceLevel.Load() != spaceOK && c.IsLeader()
	return time.Unix(0, c.lowSince.Load()), low
}

// hasSpaceFor reports whether the free disk space allows cmds to be proposed.
func (c *Cluster) hasSpaceFor(cmds []ledger.Command) bool {
	switch c.spaceLevel.Load() {
	case spaceOK:
		return true
	case spaceCritical:
		return false
	}
	for i := range cmds {
		if cmds[i].Flags&ledger.FlagReserve == 0 {
			return false
		}
	}
	return true
}

// checkLog bounds the size of the log in bytes. raft itself counts only entries, and an entry may hold one command or a
// megabyte of them.
func (m *monitor) checkLog() {
	c, logs := m.c, m.c.storage.logs
	r := c.raft.Load()
	entriesWritten := logs.entries.Load()
	bytesWritten := logs.bytes.Load()
	if trailing := trailingEntries(c.cfg.TrailingBytes, entriesWritten, bytesWritten); trailing != m.trailingEntries {
		m.setTrailing(r, trailing)
	}
	if bytesWritten-m.bytesAtSnapshot < c.cfg.SnapshotBytes {
		return
	}
	if m.isSnapshotRunning() {
		return
	}
	m.bytesAtSnapshot = bytesWritten
	m.startSnapshot(r)
}

func (m *monitor) isSnapshotRunning() bool {
	if m.snapshotDone == nil {
		return false
	}
	select {
	case <-m.snapshotDone:
		return false
	default:
		return true
	}
}

func (m *monitor) setTrailing(r *raft.Raft, entries uint64) {
	select {
	case m.c.trailingTurn <- struct{}{}:
		defer func() { <-m.c.trailingTurn }()
	default:
		return // a node is joining, so the next check does it
	}
	rc := r.ReloadableConfig()
	rc.TrailingLogs = entries
	if err := r.ReloadConfig(rc); err != nil {
		m.c.cfg.Logger.Warn("updating the number of retained log entries failed", "error", err)
	}
	m.trailingEntries = entries
}

// trailingEntries returns how many entries of the average size so far add up to wanted bytes. The result changes in
// powers of two, so that raft's configuration is not reloaded every second.
func trailingEntries(wanted, entries, bytes uint64) uint64 {
	if entries == 0 || bytes == 0 {
		return trailingMin
	}
	n := uint64(trailingMin)
	for n*2 <= trailingMax && n*2*bytes/entries <= wanted {
		n *= 2
	}
	return n
}

// startSnapshot takes a snapshot in the background, because writing it may take minutes.
func (m *monitor) startSnapshot(r *raft.Raft) {
	done := make(chan struct{})
	m.snapshotDone = done
	go func() {
		defer close(done)
		if err := m.c.Snapshot(); err != nil && !errors.Is(err, ErrClosed) {
			m.c.cfg.Logger.Warn("no snapshot was taken; the log keeps growing", "error", err)
		}
	}()
}

func (m *monitor) waitForSnapshot() {
	if m.snapshotDone != nil {
		<-m.snapshotDone
	}
}
