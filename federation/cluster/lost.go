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

// A node that has lost its log has forgotten what it acknowledged and whom it voted for. DropLog notes that on disk, and Open then refuses until
// Rejoin, Reseed or Refound has made it safe to vote again.

// ErrLogLost says that the log was dropped and has not been replaced yet. It is an ErrMissing.
var ErrLogLost = fmt.Errorf("this node lost its log and does not vote until it has the site's state again: %w", ErrMissing)

const lostFile = "lost"

// LogLost tells whether the cluster in dir waits for Rejoin or Reseed.
func LogLost(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, lostFile))
	return err == nil
}

// DropLog moves log and votes of a closed cluster into its quarantine, in place of those dropped before, and returns where they lie; "" if nothing was left.
func DropLog(dir string) (aside string, err error) {
	from, aside := filepath.Join(dir, "log"), filepath.Join(dir, "quarantine", "log")
	if err := durable.EnsureDir(filepath.Dir(aside), 0o700); err != nil {
		return "", err
	}
	if err := durable.WriteFile(filepath.Join(dir, lostFile), []byte("The log was lost. This node does not vote while this file is here.\n"), 0o600); err != nil {
		return "", err
	}
	if _, err := os.Stat(from); errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	if err := os.RemoveAll(aside); err != nil {
		return "", fmt.Errorf("setting the log aside: %w", err)
	}
	return aside, durable.Move(from, aside)
}

// DropSnapshot moves a snapshot of a closed cluster into its quarantine, and returns where it lies; "" if nothing was left.
func DropSnapshot(dir, id string) (aside string, err error) {
	if _, err := os.Stat(filepath.Join(dir, "snapshots", id)); errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	return filepath.Join(dir, "quarantine", id), quarantine(dir, id)
}

// Rejoin replaces a lost log by the state of the leader, which it asks over a stream like those of Config.Forward. The leader first commits an
// entry without this node. That proves that it still leads, and that its state holds all that this node may have acknowledged. It closes leader.
func Rejoin(ctx context.Context, cfg Config, leader net.Conn) error {
	if err := commitMark(ctx, leader); err != nil {
		return errors.Join(fmt.Errorf("asking the leader to commit without this node: %w", err), leader.Close())
	}
	if err := Fetch(ctx, cfg.Dir, cfg.FSM, leader, cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))); err != nil {
		return err
	}
	return repairStorage(cfg, func(*storage, *Config) error { return nil })
}

func commitMark(ctx context.Context, conn net.Conn) error {
	payload, err := encodeProposal([]ledger.Command{{Kind: fsm.KindMark}})
	if err != nil {
		return err
	}
	if err := conn.SetDeadline(time.Now().Add(2 * forwardTimeout)); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	if err := writeFrame(conn, byte(opPropose), payload); err != nil {
		return err
	}
	code, reply, err := readFrame(conn)
	if err != nil {
		return err
	}
	return statusError("it", status(code), reply)
}

// Reseed replaces a lost log or snapshot by a snapshot of this node's own state. That is safe in a site of one node, whose state holds all that was
// acknowledged, and in a site of two, where the other has every committed entry. The caller makes sure that there is no further node; other is nil
// in a site of one.
func Reseed(cfg Config, other *Server) error {
	if applied, _ := cfg.FSM.Applied(); applied == 0 {
		return errors.New("the state is lost as well")
	}
	return repairStorage(cfg, func(s *storage, cfg *Config) error { return s.reseed(cfg, other) })
}

// repairStorage calls change with the files open. Afterwards the node may vote again, from the term after that of its state on.
func repairStorage(cfg Config, change func(*storage, *Config) error) (err error) {
	cfg.Layer = nullLayer{}
	if cfg, err = cfg.withDefaults(); err != nil {
		return err
	}
	s, err := openFiles(&cfg, newLogAdapter(cfg.Logger))
	if err != nil {
		return err
	}
	if err = change(s, &cfg); err == nil {
		_, term := cfg.FSM.Applied()
		err = s.markVotedInTerm(term)
	}
	if err := errors.Join(err, s.close()); err != nil {
		return err
	}
	return errors.Join(durable.Remove(filepath.Join(cfg.Dir, lostFile)), durable.SyncDir(cfg.Dir))
}

// markVotedInTerm raises the term, as one in which this node has voted already.
func (s *storage) markVotedInTerm(term uint64) error {
	if have, err := s.logs.GetUint64([]byte(keyTerm)); err != nil || have >= term {
		return err
	}
	return errors.Join(s.logs.SetUint64([]byte("LastVoteTerm"), term), s.logs.Set([]byte("LastVoteCand"), []byte("unknown")), s.logs.SetUint64([]byte(keyTerm), term))
}

func (s *storage) reseed(cfg *Config, other *Server) error {
	conf := singleNodeConfiguration(cfg)
	if other != nil {
		conf.Servers = append(conf.Servers, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(other.Node), Address: serverAddress(other.Node, other.Address)})
	} else if _, _, err := s.applyLog(cfg); err != nil { // alone, what is in the log is committed
		return err
	}
	if _, _, err := s.loadNewestSnapshot(cfg); err != nil {
		return err
	}
	list, err := s.snaps.List()
	if err != nil {
		return fmt.Errorf("listing the snapshots: %w", err)
	}
	if index, term := cfg.FSM.Applied(); len(list) == 0 || list[0].Index < index {
		// A state gives no snapshot before it has been shown its last entry again, which changes nothing.
		_ = cfg.FSM.Apply(&raft.Log{Index: index, Term: term, Type: raft.LogNoop})
		if err := s.writeSnapshot(cfg, conf, index, term); err != nil {
			return err
		}
	} else if err := s.markVotedInTerm(list[0].Term); err != nil {
		return err
	}
	first, err := s.logs.FirstIndex()
	last, lastErr := s.logs.LastIndex()
	if err := errors.Join(err, lastErr); err != nil || last == 0 {
		return err
	}
	return s.logs.DeleteRange(first, last) // the next entry follows the snapshot
}
