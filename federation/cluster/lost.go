package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"

	"github.com/hashicorp/raft"
)

// A node that has lost its log no longer knows which entries it acknowledged or how it voted. DropLog records that on
// disk, and Open then fails until it is safe to vote again: after Rejoin (from the leader's state), Reseed (from this
// node's own state) or Refound (as a new cluster of one node).

// ErrLogLost means that the log was dropped and has not been replaced yet. It wraps ErrMissing.
var ErrLogLost = fmt.Errorf("this node lost its log and does not vote until it has the site's state again: %w",
	ErrMissing)

// lostLogMarkerFile exists in the cluster's directory from DropLog until the log has been replaced.
const lostLogMarkerFile = "lost"

// LogLost reports whether the cluster in dir has lost its log and needs Rejoin or Reseed.
func LogLost(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, lostLogMarkerFile))
	return err == nil
}

// DropLog moves the log and the votes of a closed cluster to its quarantine directory, replacing any dropped before. It
// returns their new path, or "" if there was no log.
func DropLog(dir string) (quarantinePath string, err error) {
	logPath := filepath.Join(dir, "log")
	quarantinePath = filepath.Join(dir, "quarantine", "log")
	if err := durable.EnsureDir(filepath.Dir(quarantinePath), 0o700); err != nil {
		return "", err
	}
	if err := durable.WriteFile(filepath.Join(dir, lostLogMarkerFile),
		[]byte("The log was lost. This node does not vote while this file is here.\n"), 0o600); err != nil {
		return "", err
	}
	if _, err := os.Stat(logPath); errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	if err := os.RemoveAll(quarantinePath); err != nil {
		return "", fmt.Errorf("setting the log aside: %w", err)
	}
	return quarantinePath, durable.Move(logPath, quarantinePath)
}

// DropSnapshot moves a snapshot of a closed cluster to its quarantine directory. It returns the new path, or "" if the
// snapshot does not exist.
func DropSnapshot(dir, id string) (quarantinePath string, err error) {
	if _, err := os.Stat(filepath.Join(dir, "snapshots", id)); errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	return filepath.Join(dir, "quarantine", id), quarantine(dir, id)
}

// Rejoin replaces a lost log with the leader's state. leader is a stream opened like those of Config.Forward; Rejoin
// closes it. The leader first commits an entry without this node. That proves that it is still the leader, and that its
// state holds every entry that this node may have acknowledged.
func Rejoin(ctx context.Context, cfg Config, leader net.Conn) error {
	if err := commitMark(ctx, leader); err != nil {
		return errors.Join(fmt.Errorf("asking the leader to commit without this node: %w", err), leader.Close())
	}
	// Fetch downloads the leader's state, and stores it as a snapshot.
	if err := Fetch(ctx, cfg.Dir, cfg.FSM, leader, cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))); err != nil {
		return err
	}
	noChange := func(*storage, *Config) error { return nil } // Fetch has already stored the snapshot
	return repairStorage(cfg, noChange)
}

// commitMark asks the leader on conn to commit a KindMark command, which does not change the state, and waits for the
// result.
func commitMark(ctx context.Context, conn net.Conn) error {
	payload, err := encodeProposal([]ledger.Command{{Kind: fsm.KindMark}})
	if err != nil {
		return err
	}
	if err := conn.SetDeadline(time.Now().Add(2 * forwardTimeout)); err != nil {
		return err
	}
	// Cancellation aborts pending I/O through a deadline in the past.
	stopWatchingContext := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer stopWatchingContext()
	if err := writeFrame(conn, byte(opPropose), payload); err != nil {
		return err
	}
	code, reply, err := readFrame(conn)
	if err != nil {
		return err
	}
	const nodeName = "it" // statusError names the node; the caller's message already names the leader
	return statusError(nodeName, status(code), reply)
}

// Reseed replaces a lost log or snapshot with a snapshot of this node's own state. That is safe in a site of one node,
// because its state holds every acknowledged entry. It is also safe in a site of two, because the other node has every
// committed entry. The caller must ensure that there is no third node. other is the second node, or nil in a site of
// one.
func Reseed(cfg Config, other *Server) error {
	if applied, _ := cfg.FSM.Applied(); applied == 0 {
		return errors.New("the state is lost as well")
	}
	return repairStorage(cfg, func(s *storage, cfg *Config) error { return s.reseed(cfg, other) })
}

// repairStorage opens the storage, calls change, and removes the marker of a lost log. The node may then vote again,
// but only in terms later than that of its state.
func repairStorage(cfg Config, change func(*storage, *Config) error) (err error) {
	// The repair uses only files, so it needs no network transport.
	cfg.Layer = nullLayer{}
	cfg, err = cfg.withDefaults()
	if err != nil {
		return err
	}
	s, err := openFiles(&cfg, newLogAdapter(cfg.Logger))
	if err != nil {
		return err
	}
	if err = change(s, &cfg); err == nil {
		_, term := cfg.FSM.Applied()
		err = s.recordVoteInTerm(term)
	}
	if err := errors.Join(err, s.close()); err != nil {
		return err
	}
	return errors.Join(durable.Remove(filepath.Join(cfg.Dir, lostLogMarkerFile)), durable.SyncDir(cfg.Dir))
}

// recordVoteInTerm raises the current term to term and records a vote for a placeholder candidate in it. This node may
// have voted in that term before it lost its log, and must not vote in it again.
func (s *storage) recordVoteInTerm(term uint64) error {
	if currentTerm, err := s.logs.GetUint64([]byte(keyTerm)); err != nil || currentTerm >= term {
		return err
	}
	// These are raft's own keys for the term and the candidate of the last vote.
	return errors.Join(s.logs.SetUint64([]byte("LastVoteTerm"), term),
		s.logs.Set([]byte("LastVoteCand"), []byte("unknown")), s.logs.SetUint64([]byte(keyTerm), term))
}

// reseed makes sure that the newest snapshot covers this node's state, and then empties the log. A snapshot that it
// writes lists this node and other, if not nil, as the members.
func (s *storage) reseed(cfg *Config, other *Server) error {
	conf := singleNodeConfiguration(cfg)
	if other != nil {
		conf.Servers = append(conf.Servers, raft.Server{
			Suffrage: raft.Voter,
			ID:       raft.ServerID(other.Node),
			Address:  serverAddress(other.Node, other.Address),
		})
	} else {
		// With a single node, every log entry is committed. Apply them all before the log is emptied.
		if _, _, err := s.applyLog(cfg); err != nil {
			return err
		}
	}
	if _, _, err := s.loadNewestSnapshot(cfg); err != nil {
		return err
	}
	snapshots, err := s.snaps.List()
	if err != nil {
		return fmt.Errorf("listing the snapshots: %w", err)
	}
	index, term := cfg.FSM.Applied()
	needsSnapshot := len(snapshots) == 0 || snapshots[0].Index < index // snapshots is ordered newest first
	if needsSnapshot {
		// The FSM refuses to take a snapshot until it has applied an entry. Apply a no-op at the index that it has
		// already reached, which changes nothing.
		_ = cfg.FSM.Apply(&raft.Log{Index: index, Term: term, Type: raft.LogNoop})
		if err := s.writeSnapshot(cfg, conf, index, term); err != nil {
			return err
		}
	} else if err := s.recordVoteInTerm(snapshots[0].Term); err != nil {
		return err
	}
	first, err := s.logs.FirstIndex()
	last, lastErr := s.logs.LastIndex()
	// last is 0 if the log is already empty.
	if err := errors.Join(err, lastErr); err != nil || last == 0 {
		return err
	}
	return s.logs.DeleteRange(first, last) // the next entry follows the snapshot
}
