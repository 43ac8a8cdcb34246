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

// guardedDB is the open file. When it turns out damaged, an empty one takes its place and the transaction runs there.
type guardedDB struct {
	db    *boltfile.DB
	store *Store
	ended sync.Once // by damage or by Close
}

// View runs a transaction that reads.
func (g *guardedDB) View(f func(*bbolt.Tx) error) error {
	err := g.db.View(f)
	if next := g.successor(err); next != nil {
		return next.View(f)
	}
	return err
}

// Update runs a transaction that writes.
func (g *guardedDB) Update(f func(*bbolt.Tx) error) error {
	change := func(tx *bbolt.Tx) error {
		if err := f(tx); err != nil || g.store.inbound.stale.Load() == 0 {
			return err
		}
		return deleteCursors(tx)
	}
	err := g.db.Update(change)
	if next := g.successor(err); next != nil {
		return next.Update(change)
	}
	return err
}

// Close closes the file, and one that has just taken its place.
func (g *guardedDB) Close() error {
	g.ended.Do(func() {})
	if current := g.store.file.Load().db; current != g {
		return current.Close()
	}
	return g.db.Close()
}

// successor returns the file that has replaced this one; nil if err is no damage, or none could be made.
func (g *guardedDB) successor(err error) *boltfile.DB {
	s := g.store
	if errors.Is(err, boltfile.ErrDamaged) {
		g.ended.Do(func() {
			s.inbound.cancelAll()
			replaceErr := s.quarantine(err)
			if replaceErr == nil {
				replaceErr = s.create()
			}
			if replaceErr != nil {
				s.cfg.Logger.Error("the damaged observation store could not be replaced", "error", replaceErr)
				return
			}
			_ = g.db.Close() // nothing more is wanted of it
		})
	}
	if current := s.file.Load().db; err != nil && current != g {
		return current.db
	}
	return nil
}

func (s *Store) quarantine(cause error) error {
	s.cfg.Logger.Error("the observation store is damaged and begins empty", "file", s.cfg.Path, "error", cause)
	if s.cfg.Damaged != nil {
		return s.cfg.Damaged()
	}
	return os.Rename(s.cfg.Path, s.cfg.Path+".damaged")
}

// deleteCursors makes every peer send all again at its next session.
func deleteCursors(tx *bbolt.Tx) (err error) {
	peers := tablesOf(tx).peers
	var names [][]byte
	c := peers.Cursor()
	for k, _ := c.First(); k != nil; k, _ = c.Next() {
		if bytes.ContainsRune(k, '/') {
			names = append(names, bytes.Clone(k))
		}
	}
	for _, name := range names {
		err = errors.Join(err, peers.Delete(name))
	}
	return err
}

// inboundSessions are the sessions in which peers push. They go on from what the file held when they began, so they must end with it.
type inboundSessions struct {
	mu    sync.Mutex
	open  map[*context.CancelFunc]bool
	stale atomic.Int64 // sessions of an earlier file that have not ended yet: no mark is kept meanwhile
}

func (s *inboundSessions) cancelAll() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stale.Add(int64(len(s.open)))
	for cancel := range s.open {
		(*cancel)()
	}
	clear(s.open)
}

// Receive is Serve for a running node: the session ends when the file is replaced, so that the peer begins again and sends everything.
func (s *Store) Receive(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := &s.inbound
	all.mu.Lock()
	if all.open == nil {
		all.open = map[*context.CancelFunc]bool{}
	}
	all.open[&cancel] = true
	all.mu.Unlock()
	defer func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		if !all.open[&cancel] {
			all.stale.Add(-1)
		}
		delete(all.open, &cancel)
	}()
	return s.Serve(ctx, conn, peer)
}

// LastPeerChange is the number of the newest change taken from another node of the site, which follows that node's clock in nanoseconds; 0 if there is none.
func (s *Store) LastPeerChange() (newest uint64) {
	prefix := []byte(s.cfg.Site.String() + "/")
	_ = s.view(func(t tables) { // what cannot be read has not been copied
		c := t.peers.Cursor()
		for k, v := c.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = c.Next() {
			if id := len(peerCursor{}.file); len(v) >= id+8 {
				newest = max(newest, binary.BigEndian.Uint64(v[id:]))
			}
		}
	})
	return newest
}
