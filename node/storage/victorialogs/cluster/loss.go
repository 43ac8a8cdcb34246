package cluster

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"fengsui/federation/durable"
)

// These files are in Config.Dir or in an outbox directory.
//
// A Pool manages the storage nodes (its members) that together hold one copy of the events. Each storage node has an
// outbox, which holds the batches of rows that the storage node may not have written to disk yet. An outbox stores its
// batches in segment files, in a directory that is named after the storage node's ID.
const (
	suspectFile = "suspect"      // the suspect marker: exists while the pool may lack events, and holds a random token
	historyFile = "history.json" // see history
	newestFile  = "newest.json"  // in an outbox: the key of the last row that the storage node has written to disk
)

// maxFormerNodes bounds each list of a history.
const maxFormerNodes = 256

// history records which storage nodes have lost data or have been removed from the configured list. The events of such
// a storage node are sent again, which is called a refill. The history prevents duplicates if the storage node later
// returns with its old data.
type history struct {
	// RefillTo is the storage node that last lost data. Resent events go there, so that a later restore of its
	// directory replaces them instead of duplicating them.
	RefillTo string `json:"refill_to,omitempty"`
	// Removed lists the storage nodes that were removed from the configured list, and whose events have not been sent
	// again yet.
	Removed []string `json:"removed,omitempty"`
	// Superseded lists removed storage nodes whose events were then stored on others.
	Superseded []string `json:"superseded,omitempty"`
}

// loadHistory reads the history and the suspect marker saved by earlier runs. A pool is suspect while it may lack
// events.
//
// A site may keep two full copies of its events, each in its own pool. They are called the first and the second copy.
func (p *Pool) loadHistory() error {
	entries, _ := os.ReadDir(p.cfg.Dir) // a missing directory counts as unused
	// The pool of the second copy starts as suspect if it has never been used, because the first copy may already have
	// events.
	if p.cfg.Second && len(entries) == 0 {
		return p.MarkSuspect()
	}
	text, err := os.ReadFile(filepath.Join(p.cfg.Dir, historyFile))
	if err == nil {
		err = json.Unmarshal(text, &p.history)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		p.cfg.Logger.Error("the list of removed storage nodes is damaged and begins anew", "error", err)
	}
	return p.readSuspectMarker()
}

// changeHistoryLocked applies a change and writes the result.
func (p *Pool) changeHistoryLocked(change func(*history)) error {
	next := history{
		RefillTo:   p.history.RefillTo,
		Removed:    slices.Clone(p.history.Removed),
		Superseded: slices.Clone(p.history.Superseded),
	}
	change(&next)
	next.Removed = next.Removed[max(0, len(next.Removed)-maxFormerNodes):]
	next.Superseded = next.Superseded[max(0, len(next.Superseded)-maxFormerNodes):]
	text, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(p.cfg.Dir, historyFile), text, 0o600); err != nil {
		return err
	}
	p.history = next
	return nil
}

// MarkSuspect does the same as Pool.MarkSuspect, from a process other than the one that runs the pool in dir.
func MarkSuspect(dir string) error {
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, suspectFile), []byte(rand.Text()), 0o600)
}

// MarkSuspect records that the storage nodes may lack events. Search results count as partial until ClearSuspect is
// called, even across a restart.
func (p *Pool) MarkSuspect() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.markSuspectLocked()
}

func (p *Pool) markSuspectLocked() error {
	if err := MarkSuspect(p.cfg.Dir); err != nil {
		return err
	}
	return p.readSuspectMarkerLocked()
}

func (p *Pool) readSuspectMarker() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.readSuspectMarkerLocked()
}

// readSuspectMarkerLocked reloads the suspect marker from disk, where another process may have written it.
func (p *Pool) readSuspectMarkerLocked() error {
	token, err := os.ReadFile(filepath.Join(p.cfg.Dir, suspectFile))
	switch {
	case err == nil:
		p.suspectToken = "token " + string(token) // the prefix keeps it non-empty even if the file is empty
	case errors.Is(err, fs.ErrNotExist):
		p.suspectToken = ""
	default:
		return err
	}
	return nil
}

// SuspectToken returns a token that changes with each call of MarkSuspect, or "" if the pool is not suspect.
func (p *Pool) SuspectToken() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.suspectToken
}

// ClearSuspect removes the suspect marker if token is still the current result of SuspectToken. If MarkSuspect has been
// called since the token was obtained, the pool stays suspect.
func (p *Pool) ClearSuspect(token string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.readSuspectMarkerLocked(); err != nil {
		return err
	}
	if token == "" || token != p.suspectToken {
		return nil
	}
	if err := durable.Remove(filepath.Join(p.cfg.Dir, suspectFile)); err != nil {
		return err
	}
	p.suspectToken = ""
	return nil
}

// noteLossLocked marks the pool as suspect because the storage node m has lost data. It also directs the refill to m,
// whose current ID is id.
func (p *Pool) noteLossLocked(m *member, id string) error {
	p.cfg.Logger.Warn("a storage node has lost data: its events are sent again", "address", m.address)
	if err := p.markSuspectLocked(); err != nil {
		return err
	}
	return p.changeHistoryLocked(func(h *history) { h.RefillTo = id })
}

// noteRemoval marks the pool as suspect because the storage node of an outbox has left the list.
func (p *Pool) noteRemoval(outboxDir string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.markSuspectLocked(); err != nil {
		return err
	}
	return p.changeHistoryLocked(func(h *history) { h.Removed = append(h.Removed, filepath.Base(outboxDir)) })
}

// newestRow is the content of newestFile. It is the stored form of a rowKey, which identifies one event (row) within
// the site.
type newestRow struct {
	At       int64  `json:"at"`
	Node     string `json:"node"`
	Sequence string `json:"sequence"`
}

// rememberNewest saves the key of the last row of a segment that is about to be removed from its outbox. detectRollback
// later checks that the storage node still has that row.
func (p *Pool) rememberNewest(segmentPath string) error {
	bodies, err := readSegment(segmentPath)
	if err != nil || len(bodies) == 0 {
		return err
	}
	plain, err := p.decoder.DecodeAll(bodies[len(bodies)-1], nil)
	if err != nil {
		return errDamagedBatch
	}
	rows, err := splitRows(plain)
	if err != nil || len(rows) == 0 {
		return err
	}
	last := rows[len(rows)-1]
	text, err := json.Marshal(newestRow{At: last.at, Node: last.node, Sequence: last.sequence})
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(filepath.Dir(segmentPath), newestFile), text, 0o600)
}

// detectRollback checks that a storage node still has the last row that it is known to have written, and records a loss
// otherwise. The row is missing if the storage node's directory was restored from an older backup.
func (p *Pool) detectRollback(ctx context.Context, m *member, sess session, nodeOutbox *outbox) error {
	file := filepath.Join(nodeOutbox.dir, newestFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var newest newestRow
	// If the storage node still has the row, nothing was lost. A missing row counts as a loss, and so does an
	// unreadable newestFile.
	if err == nil && json.Unmarshal(text, &newest) == nil {
		ctx, cancel := context.WithTimeout(ctx, resendTimeout)
		defer cancel()
		key := rowKey{at: newest.At, node: newest.Node, sequence: newest.Sequence}
		stored, err := p.countStoredRows(ctx, sess, []row{{rowKey: key}})
		if err != nil || stored[key] > 0 {
			return err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.noteLossLocked(m, filepath.Base(nodeOutbox.dir)); err != nil {
		return err
	}
	return durable.Remove(file)
}

// replaceOutboxLocked handles a storage node whose data directory has been replaced, so that it has a new ID and a new
// outbox directory. It records a loss, and moves the batches of the old outbox to newOutboxDir.
func (p *Pool) replaceOutboxLocked(m *member, newOutboxDir string) error {
	if err := p.noteLossLocked(m, filepath.Base(newOutboxDir)); err != nil {
		return err
	}
	if err := m.outbox.close(); err != nil {
		return err
	}
	// The address file ties an outbox to the address of a listed storage node. Remove it before moving the segments, so
	// that after a crash the old outbox no longer belongs to that storage node.
	if err := durable.Remove(filepath.Join(m.outbox.dir, addressFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return moveSegments(m.outbox.dir, newOutboxDir)
}

// admitLocked checks a newly listed storage node, and refuses it if searches would then find its events twice. That
// happens in two cases.
//
// In the first case, the storage node is superseded: it was removed, and its events were then sent again. Any current
// member that is not superseded itself may hold those events.
//
// In the second case, the storage node has served in the pool of the other copy, and some current member has not. The
// two may then hold both copies of the same events.
//
// An admitted storage node is taken off the Removed list.
func (p *Pool) admitLocked(id string) error {
	// OtherDir is the directory of the other copy's pool. It has an outbox for each storage node that has served there.
	inOtherCopy := func(id string) bool {
		_, err := os.Stat(filepath.Join(p.cfg.OtherDir, id))
		return p.cfg.OtherDir != "" && err == nil
	}
	superseded := slices.Contains(p.history.Superseded, id)
	for _, other := range p.members {
		if other.outbox == nil { // this storage node has not responded yet, so its ID is unknown
			continue
		}
		otherID := filepath.Base(other.outbox.dir)
		if superseded && !slices.Contains(p.history.Superseded, otherID) {
			return errors.New(
				"its events were stored again after it was taken out, and would be found twice: empty its directory")
		}
		if inOtherCopy(id) && !inOtherCopy(otherID) {
			return errors.New("it holds events of the other copy, which would be found twice: empty its directory")
		}
	}
	if !slices.Contains(p.history.Removed, id) {
		return nil
	}
	return p.changeHistoryLocked(func(h *history) {
		h.Removed = slices.DeleteFunc(h.Removed, func(removed string) bool { return removed == id })
	})
}

// checkNotInFirstCopy prevents one storage node from serving both copies. In the pool of the second copy, it refuses a
// storage node that the first copy lists under another address.
func (p *Pool) checkNotInFirstCopy(id string) error {
	if !p.cfg.Second {
		return nil
	}
	if address, err := os.ReadFile(filepath.Join(p.cfg.OtherDir, id, addressFile)); err == nil {
		return fmt.Errorf("it is the same storage node as %s: list it once", address)
	}
	return nil
}

type refillKey struct{}

// Refilling returns a context that marks inserts as replacements for lost events.
func Refilling(ctx context.Context) context.Context {
	return context.WithValue(ctx, refillKey{}, true)
}

// pickForRefillLocked returns the storage node that should receive resent events, which is the one that last lost data.
// It returns nil if any storage node will do.
func (p *Pool) pickForRefillLocked() (*member, error) {
	if len(p.history.Removed) > 0 {
		err := p.changeHistoryLocked(func(h *history) {
			// The removed storage nodes become superseded, because their events are about to be stored on others. This
			// also clears RefillTo, so that any storage node may receive the events.
			*h = history{Superseded: append(h.Superseded, h.Removed...)}
		})
		if err != nil {
			return nil, err
		}
	}
	for _, m := range p.members {
		// An outbox directory is named after the ID of its storage node.
		if m.outbox == nil || filepath.Base(m.outbox.dir) != p.history.RefillTo || m.status.Full {
			continue
		}
		// A storage node has no session token while it is down.
		if m.token == "" {
			return nil, fmt.Errorf("storage node %s is down: %w", m.address, m.downReason)
		}
		return m, nil
	}
	return nil, nil
}
