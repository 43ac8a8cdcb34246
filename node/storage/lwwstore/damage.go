package lwwstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"net"
	"os"
	"sync"
	"sync/atomic"

	"go.etcd.io/bbolt"

	"fengsui/federation/boltfile"
	"fengsui/gmcrypto/identity"
)

// guardedDB wraps the open file. If the file turns out to be damaged, it is replaced by an empty one, and the
// transaction is retried there.
type guardedDB struct {
	db         *boltfile.DB
	store      *Store
	retireOnce sync.Once // retires the file, either to replace it after damage or in Close
}

// View runs a read-only transaction.
func (g *guardedDB) View(f func(*bbolt.Tx) error) error {
	err := g.db.View(f)
	if next := g.replaceIfDamaged(err); next != nil {
		return next.View(f)
	}
	return err
}

// Update runs a read-write transaction.
func (g *guardedDB) Update(f func(*bbolt.Tx) error) error {
	change := func(tx *bbolt.Tx) error {
		// A peer cursor records how far a peer's changes have been received. A replication session that began before
		// the file was replaced may still store its cursor, although the new file lacks those changes. So while any
		// such stale session is running, every transaction also deletes the peer cursors.
		if err := f(tx); err != nil || g.store.inbound.staleCount.Load() == 0 {
			return err
		}
		return deletePeerCursors(tx)
	}
	err := g.db.Update(change)
	if next := g.replaceIfDamaged(err); next != nil {
		return next.Update(change)
	}
	return err
}

// Close closes the file, or its replacement if it has just been replaced.
func (g *guardedDB) Close() error {
	// Wait for a replacement that is in progress, and prevent a later one.
	g.retireOnce.Do(func() {})
	if current := g.store.file.Load().db; current != g {
		return current.Close()
	}
	return g.db.Close()
}

// replaceIfDamaged replaces the file if err reports damage, and returns the replacement. It returns nil if the file was
// not replaced or no new one could be created.
func (g *guardedDB) replaceIfDamaged(err error) *boltfile.DB {
	s := g.store
	if errors.Is(err, boltfile.ErrDamaged) {
		g.retireOnce.Do(func() {
			s.inbound.cancelAll()
			replaceErr := s.quarantine(err)
			if replaceErr == nil {
				replaceErr = s.openOrCreate()
			}
			if replaceErr != nil {
				s.cfg.Logger.Error("the damaged observation store could not be replaced", "error", replaceErr)
				return
			}
			_ = g.db.Close() // the damaged file is no longer needed
		})
	}
	// The file may also have been replaced by a concurrent transaction, so any error is worth a retry there.
	if current := s.file.Load().db; err != nil && current != g {
		return current.db
	}
	return nil
}

// quarantine moves the damaged file out of the way. It leaves that to the hook Config.Damaged, if there is one.
func (s *Store) quarantine(cause error) error {
	s.cfg.Logger.Error("the observation store is damaged and begins empty", "file", s.cfg.Path, "error", cause)
	if s.cfg.Damaged != nil {
		return s.cfg.Damaged()
	}
	return os.Rename(s.cfg.Path, s.cfg.Path+".damaged")
}

// deletePeerCursors deletes all peer cursors, so that every peer resends everything in its next session.
func deletePeerCursors(tx *bbolt.Tx) (err error) {
	peers := tablesOf(tx).peers
	var names [][]byte
	iterator := peers.Cursor()
	for k, _ := iterator.First(); k != nil; k, _ = iterator.Next() {
		// The keys of peer cursors have the form site/node. The bucket's other keys have no slash.
		if bytes.ContainsRune(k, '/') {
			names = append(names, bytes.Clone(k))
		}
	}
	for _, name := range names {
		err = errors.Join(err, peers.Delete(name))
	}
	return err
}

// inboundSessions tracks the replication sessions in which peers push their changes. A session's cursor is valid only
// for the file that was open when the session began, so the sessions must end when that file is replaced.
type inboundSessions struct {
	mu         sync.Mutex
	open       map[*context.CancelFunc]bool
	staleCount atomic.Int64 // sessions that began before the file was replaced, and are still running
}

// cancelAll cancels all open sessions, and counts them as stale until they have ended.
func (s *inboundSessions) cancelAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.staleCount.Add(int64(len(s.open)))
	for cancel := range s.open {
		(*cancel)()
	}
	clear(s.open)
}

// Receive wraps Serve for a running node. It ends the session when the file is replaced, so that the peer reconnects
// and resends everything.
func (s *Store) Receive(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	sessions := &s.inbound
	sessions.mu.Lock()
	if sessions.open == nil {
		sessions.open = map[*context.CancelFunc]bool{}
	}
	sessions.open[&cancel] = true
	sessions.mu.Unlock()
	defer func() {
		sessions.mu.Lock()
		defer sessions.mu.Unlock()
		// If the session is no longer listed, cancelAll has removed it and counted it as stale. Undo that count.
		if !sessions.open[&cancel] {
			sessions.staleCount.Add(-1)
		}
		delete(sessions.open, &cancel)
	}()
	return s.Serve(ctx, conn, peer)
}

// LastPeerChange returns the number of the newest change received from another node of the site, or 0 if there is none.
// Change numbers follow that node's clock, in nanoseconds.
func (s *Store) LastPeerChange() (newest uint64) {
	prefix := []byte(s.cfg.Site.String() + "/")
	_ = s.view(func(t tables) { // an unreadable store counts as having received nothing
		iterator := t.peers.Cursor()
		for k, v := iterator.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = iterator.Next() {
			// A stored cursor is the peer's file ID followed by the change number.
			if idLen := len(peerCursor{}.fileID); len(v) >= idLen+8 {
				newest = max(newest, binary.BigEndian.Uint64(v[idLen:]))
			}
		}
	})
	return newest
}
