package cluster

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"fengsui/federation/durable"
	"fengsui/federation/fsm"

	"github.com/hashicorp/raft"
)

// This file lets each node convert the site's state to a new format independently of the other nodes.
//
// A node applies its whole log (Replay) and converts the resulting state. It keeps that state as its only snapshot,
// with an empty log (Resume).
//
// The snapshot has the term of the last entry. Its index is the last entry's index times indexMultiplier, plus a number
// that is unique to the node. A longer log thus still gives a higher index. An election therefore prefers the same
// nodes as before, and its winner has every committed entry.
//
// No two nodes have the same index, so the winner's log matches no other node's, and Raft sends the winner's snapshot
// to each of them. The replicas are therefore equal, even if their logs differed or the conversion uses random numbers.

// indexMultiplier scales old log indexes so that each node of a site gets a distinct new index for the same old one.
const indexMultiplier = 64

// convertedFile is the name of an empty file that marks the snapshot that a node made of its own converted state.
const convertedFile = "converted"

// History describes the end of a node's log.
type History struct {
	Index, Term uint64 // of the last entry; 0 when the node has none
	CurrentTerm uint64
	Servers     []Server
}

// translatingLog is a log whose commands are rewritten as they are read.
type translatingLog struct {
	walStore
	translate func([]byte) ([]byte, error)
}

// GetLog reads one entry.
func (t translatingLog) GetLog(index uint64, l *raft.Log) (err error) {
	if err = t.walStore.GetLog(index, l); err == nil && l.Type == raft.LogCommand {
		l.Data, err = t.translate(l.Data)
	}
	return err
}

// Replay applies every entry of the log in cfg.Dir to cfg.FSM, committed or not. translate converts each entry to the
// current encoding. The node must not be running.
func Replay(cfg Config, translate func(entry []byte) ([]byte, error)) (h History, err error) {
	err = withOfflineStorage(&cfg, func(s *storage) error {
		s.logs.walStore = translatingLog{s.logs.walStore, translate}
		// reconcile checks that the log belongs to the state, and restores the newest snapshot if necessary.
		if err := s.reconcile(&cfg); err != nil {
			return err
		}
		_, last, err := s.applyLog(&cfg)
		if err != nil {
			return err
		}
		snapshots, err := s.snaps.List()
		if err != nil {
			return fmt.Errorf("listing the snapshots: %w", err)
		}
		// The history ends at the newest snapshot or at the last log entry, whichever is later.
		if len(snapshots) > 0 {
			h.Index = snapshots[0].Index
			h.Term = snapshots[0].Term
		}
		if last > h.Index {
			var l raft.Log
			if err := s.logs.GetLog(last, &l); err != nil {
				return fmt.Errorf("reading log entry %d: %w", last, err)
			}
			h.Index = l.Index
			h.Term = l.Term
		}
		h.CurrentTerm, err = s.logs.GetUint64([]byte(keyTerm))
		if err != nil {
			return fmt.Errorf("reading the term: %w", err)
		}
		h.Servers, err = s.servers()
		return err
	})
	return h, err
}

// Resume initializes the empty cfg.Dir to continue from h, with cfg.FSM as the state at the end of h. No entry may have
// been applied to cfg.FSM yet.
func Resume(cfg Config, h History) error {
	return withOfflineStorage(&cfg, func(s *storage) error {
		if h.Index == 0 {
			return nil
		}
		// Votes are not carried over, so the term is raised to keep the node from voting in its old term again.
		if err := s.logs.SetUint64([]byte(keyTerm), max(h.CurrentTerm, h.Term)+1); err != nil {
			return err
		}
		var conf raft.Configuration
		var names []string
		for _, server := range h.Servers {
			member := raft.Server{
				Suffrage: raft.Nonvoter,
				ID:       raft.ServerID(server.Node),
				Address:  serverAddress(server.Node, server.Address),
			}
			if server.Voter {
				member.Suffrage = raft.Voter
			}
			conf.Servers = append(conf.Servers, member)
			names = append(names, server.Node)
		}
		if len(names) >= indexMultiplier {
			return fmt.Errorf("the site has %d nodes, at most %d can be converted", len(names), indexMultiplier-1)
		}
		slices.Sort(names)
		// The node's rank among the sorted names makes the index unique to this node.
		index := h.Index*indexMultiplier + uint64(slices.Index(names, cfg.Node)+1)
		// An empty entry moves the state's applied index to the new index. strict makes a refusal of that entry an
		// error.
		const strict = true
		if err := applyEntry(cfg.FSM, &raft.Log{Index: index, Term: h.Term, Type: raft.LogNoop}, strict); err != nil {
			return err
		}
		snapshot, err := cfg.FSM.Snapshot()
		if err != nil {
			return err
		}
		defer snapshot.Release()
		_, trans := raft.NewInmemTransport("") // used only to encode addresses
		// The first index is that of the snapshot, and the second that of its configuration.
		sink, err := s.snaps.Create(raft.SnapshotVersionMax, index, h.Term, conf, index, trans)
		if err != nil {
			return fmt.Errorf("beginning a snapshot: %w", err)
		}
		if err := snapshot.Persist(sink); err != nil {
			return err
		}
		return durable.WriteFile(filepath.Join(cfg.Dir, "snapshots", sink.ID(), convertedFile), nil, 0o600)
	})
}

// withOfflineStorage calls f with the open storage of a node that is not running.
func withOfflineStorage(cfg *Config, f func(*storage) error) (err error) {
	// No network is needed, so use a layer that neither dials nor accepts connections.
	cfg.Layer = nullLayer{}
	*cfg, err = cfg.withDefaults()
	if err != nil {
		return err
	}
	s, err := openFiles(cfg, newLogAdapter(cfg.Logger))
	if err != nil {
		return err
	}
	return errors.Join(f(s), s.close())
}

// raftFSM wraps the state machine that is passed to raft.
type raftFSM struct {
	*fsm.FSM
	dir string
}

// Restore installs the leader's snapshot, and then deletes the snapshot that Resume made. That snapshot may have a
// higher index than the leader's, in which case Raft would prefer it at the next start.
func (f raftFSM) Restore(source io.ReadCloser) error {
	if err := f.FSM.Restore(source); err != nil {
		return err
	}
	dir := filepath.Join(f.dir, "snapshots")
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("listing the snapshots: %w", err)
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if _, err := os.Stat(filepath.Join(path, convertedFile)); err != nil {
			continue
		}
		// rename first, because the next start removes any ".tmp" that a crash leaves
		if err := durable.Move(path, path+".tmp"); err != nil {
			return err
		}
		if err := os.RemoveAll(path + ".tmp"); err != nil {
			return fmt.Errorf("removing the converted snapshot: %w", err)
		}
	}
	return nil
}
