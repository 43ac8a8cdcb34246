package cluster

import (
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
)

// Refound forces a new cluster with this node as its only member, from the node's state and every entry of its log. It
// then applies the given commands, with which the caller records in the state that the site's history continues from
// this point as a new branch (an epoch).
//
// Use it for a site that has permanently lost its quorum, or for a state restored from a backup. Entries that only
// other nodes had are lost, and those nodes must not be started again on their old disks.
//
// The node must not be running. The commands must have their time and ID set, and a refused command is an error.
// Refound can be called again after a crash.
func Refound(cfg Config, commands ...ledger.Command) (err error) {
	cfg.Layer = nullLayer{}
	cfg, err = cfg.withDefaults()
	if err != nil {
		return err
	}
	log := newLogAdapter(cfg.Logger)
	s, err := openFiles(&cfg, log)
	if err != nil {
		return fmt.Errorf("re-creating the site: %w", err)
	}
	if err := errors.Join(s.refound(&cfg, commands), s.close()); err != nil {
		return fmt.Errorf("re-creating the site: %w", err)
	}
	// lostLogMarkerFile marks a node that has lost its log and must not vote. That no longer applies to the new
	// cluster.
	return durable.Remove(filepath.Join(cfg.Dir, lostLogMarkerFile))
}

func (s *storage) refound(cfg *Config, commands []ledger.Command) error {
	first, last, err := s.applyLog(cfg)
	if err != nil {
		return err
	}
	term, err := s.logs.GetUint64([]byte(keyTerm))
	if err != nil {
		return fmt.Errorf("reading the term: %w", err)
	}
	index, appliedTerm := cfg.FSM.Applied()
	// The commands get a new term, so that any message from an old leader has a lower one.
	index = index + 1
	term = max(term, appliedTerm) + 1
	data, err := fsm.EncodeEntry(commands)
	if err != nil {
		return err
	}
	const strict = true // a refused command is an error
	entry := &raft.Log{Index: index, Term: term, Type: raft.LogCommand, Data: data}
	if err := applyEntry(cfg.FSM, entry, strict); err != nil {
		return err
	}
	if err := s.logs.SetUint64([]byte(keyTerm), term); err != nil {
		return err
	}
	if err := s.writeSingleNodeSnapshot(cfg, index, term); err != nil {
		return err
	}
	// The log is empty, so there is nothing to clear.
	if last == 0 {
		return nil
	}
	// Clear the log, because the next entry follows the snapshot and raft-wal accepts no gap.
	if err := s.logs.DeleteRange(first, last); err != nil {
		return fmt.Errorf("clearing the log: %w", err)
	}
	return nil
}

// applyLog applies all of this node's log entries to the state, committed or not, because no other node is left to
// determine which were committed. It returns the log's first and last index, which are 0 if it is empty.
func (s *storage) applyLog(cfg *Config) (first, last uint64, err error) {
	if _, _, err := s.loadNewestSnapshot(cfg); err != nil {
		return 0, 0, err
	}
	first, err = s.logs.FirstIndex()
	if err == nil {
		last, err = s.logs.LastIndex()
	}
	if err != nil {
		return 0, 0, fmt.Errorf("reading the log: %w", err)
	}
	index, _ := cfg.FSM.Applied()
	// The log has unapplied entries, but there is a gap between the last applied entry and the start of the log.
	if index < last && index+1 < first {
		return 0, 0, fmt.Errorf(
			"the state ends at entry %d and the log begins at %d: entries are missing: restore a backup", index, first)
	}
	for index++; index <= last; index++ {
		var l raft.Log
		if err := s.logs.GetLog(index, &l); err != nil {
			return 0, 0, fmt.Errorf("reading log entry %d: %w", index, err)
		}
		if l.Type != raft.LogCommand && l.Type != raft.LogConfiguration {
			continue
		}
		const strict = false // commands that were refused originally are refused again
		if err := applyEntry(cfg.FSM, &l, strict); err != nil {
			return 0, 0, err
		}
	}
	return first, last, nil
}

// applyEntry applies one entry. A refused command is an error only if strict is set, because replaying the log repeats
// earlier refusals.
func applyEntry(f *fsm.FSM, l *raft.Log, strict bool) error {
	switch r := f.Apply(l).(type) {
	case error:
		return fmt.Errorf("applying entry %d: %w", l.Index, r)
	case []ledger.Result:
		for i := range r {
			if strict && r[i].Err != nil {
				return fmt.Errorf("command %d: %w", i, r[i].Err)
			}
		}
	}
	return nil
}

// writeSingleNodeSnapshot writes a snapshot of the current state with this node as the only member.
func (s *storage) writeSingleNodeSnapshot(cfg *Config, index, term uint64) error {
	return s.writeSnapshot(cfg, singleNodeConfiguration(cfg), index, term)
}

func (s *storage) writeSnapshot(cfg *Config, conf raft.Configuration, index, term uint64) error {
	snapshot, err := cfg.FSM.Snapshot()
	if err != nil {
		return err
	}
	defer snapshot.Release()
	_, trans := raft.NewInmemTransport("") // used only to encode addresses
	// The second index is the one at which the configuration counts as committed.
	sink, err := s.snaps.Create(raft.SnapshotVersionMax, index, term, conf, index, trans)
	if err != nil {
		return fmt.Errorf("beginning a snapshot: %w", err)
	}
	return snapshot.Persist(sink)
}

// nullLayer is a stream layer that neither dials nor accepts connections.
type nullLayer struct{}

func (nullLayer) Accept() (net.Conn, error) { return nil, net.ErrClosed }

func (nullLayer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) { return nil, net.ErrClosed }
func (nullLayer) Close() error                                             { return nil }
func (nullLayer) Addr() net.Addr                                           { return nodeAddr("") }
