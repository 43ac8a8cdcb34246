package cluster

import (
	"errors"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
)

// How much room the disk has for proposals.
const (
	spaceOK       = iota
	spaceLow      // below FreeBytesMin: only commands with ledger.FlagReserve
	spaceCritical // below a quarter of it: none, so that raft can still write terms and votes
)

// monitorLoop passes on changes of leadership and looks after disk space and log size.
func (c *Cluster) monitorLoop(observed <-chan raft.Observation) {
	ticker := time.NewTicker(monitorInterval)
	defer ticker.Stop()
	k := monitor{c: c}
	k.check()
	c.notifyLeaderChange() // what raft observed before it was listened to
	for {
		select {
		case <-observed:
			c.notifyLeaderChange()
		case <-ticker.C:
			k.check()
		case <-c.stopping:
			k.waitForSnapshot()
			return
		}
	}
}

// monitor remembers what has been logged and what is under way.
type monitor struct {
	c               *Cluster
	bytesAtSnapshot uint64 // written when the last snapshot was asked for
	trailing        uint64
	space           int32
	snapshotDone    chan struct{} // closed when the snapshot under way has ended; nil when none is
}

func (m *monitor) check() {
	m.checkSpace()
	m.checkLog()
}

func (m *monitor) checkSpace() {
	c := m.c
	free, err := updateReserve(&c.cfg)
	if err != nil {
		// Not knowing is no reason to refuse: a full disk still stops this node.
		c.cfg.Logger.Warn("the free disk space is unknown", "error", err)
		return
	}
	c.counters.freeBytes.Store(free)
	space := int32(spaceOK)
	switch {
	case free < c.cfg.FreeBytesMin/4:
		space = spaceCritical
	case free < c.cfg.FreeBytesMin:
		space = spaceLow
	}
	if space != m.space {
		c.cfg.Logger.Warn("disk space has changed", "free_bytes", free, "refusing_proposals", space != spaceOK, "below_bytes", c.cfg.FreeBytesMin)
	}
	if m.space == spaceOK && space != spaceOK {
		c.lowSince.Store(time.Now().UnixNano())
	}
	m.space = space
	c.spaceLevel.Store(space)
}

// updateReserve looks at the free space and holds, or gives up, a file of half FreeBytesMin:
// what revokes, expires and sheds must go through whatever else has filled the disk. Given
// up, it leaves less than FreeBytesMin free, so that only such commands use it; it is held
// again when there is plenty.
func updateReserve(cfg *Config) (free uint64, err error) {
	if free, err = durable.FreeSpace(cfg.Dir); err != nil {
		return 0, err
	}
	r := durable.Reserve{Path: filepath.Join(cfg.Dir, "reserve"), Bytes: int64(cfg.FreeBytesMin / 2)}
	held := r.Held()
	switch {
	case held && free < cfg.FreeBytesMin/4:
		cfg.Logger.Error("the disk is full: the space kept for revoking, expiring and shedding is given up", "free_bytes", free, "kept_bytes", r.Bytes)
		err = r.Give()
	case !held && free/3 > cfg.FreeBytesMin:
		err = r.Hold()
	default:
		return free, nil
	}
	if err != nil {
		cfg.Logger.Warn("the disk's reserve", "error", err)
	}
	return durable.FreeSpace(cfg.Dir)
}

// LowSpace tells whether this node leads and refuses proposals for lack of disk space, and since when.
func (c *Cluster) LowSpace() (since time.Time, low bool) {
	low = c.spaceLevel.Load() != spaceOK && c.IsLeader()
	return time.Unix(0, c.lowSince.Load()), low
}

// hasSpaceFor tells whether the disk has room for a proposal.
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

// checkLog bounds the log in bytes: raft itself counts entries only, and an entry may
// hold one command or a megabyte of them.
func (m *monitor) checkLog() {
	c, logs := m.c, m.c.storage.logs
	r := c.raft.Load()
	entries, bytes := logs.entries.Load(), logs.bytes.Load()
	if trailing := trailingEntries(c.cfg.TrailingBytes, entries, bytes); trailing != m.trailing {
		rc := r.ReloadableConfig()
		rc.TrailingLogs = trailing
		if err := r.ReloadConfig(rc); err != nil {
			c.cfg.Logger.Warn("the length of the kept log was not changed", "error", err)
		}
		m.trailing = trailing
	}
	if bytes-m.bytesAtSnapshot < c.cfg.SnapshotBytes {
		return
	}
	if m.snapshotDone != nil {
		select {
		case <-m.snapshotDone:
		default:
			return
		}
	}
	m.bytesAtSnapshot = bytes
	m.startSnapshot(r)
}

// trailingEntries is how many entries of the average size seen so far make the wanted bytes.
// It moves in powers of two, so that raft's configuration is not changed every second.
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

// startSnapshot asks raft for one beside the loop: writing it may take minutes.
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
