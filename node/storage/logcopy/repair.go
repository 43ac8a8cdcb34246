package logcopy

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"fengsui/federation/task"
)

// repair runs until ctx ends. It ensures that each of this node's log files has a complete copy on one peer, which is
// another node of the site. It also removes expired files.
func (s *Service) repair(ctx context.Context) {
	for sleepOrWake(ctx, s.wakeRepair, listInterval) {
		s.expireOrphans()
		files, err := s.ownFolder.list()
		if err != nil {
			s.cfg.Logger.Error("the copies of logs cannot be listed", "error", err)
			continue
		}
		s.removeUnneeded(ctx, files)
		// Wake the loop that sends new data to a peer, because the peer that held the newest file may have lost it.
		task.Signal(s.wakeShip)
		for _, name := range s.listUncopied(files) {
			err := s.send(ctx, name, files[name])
			if errors.Is(err, errNoPeer) || ctx.Err() != nil {
				break
			}
			if err != nil {
				s.cfg.Logger.Error("logs cannot be copied", "file", name, "error", err)
				continue
			}
			s.mu.Lock()
			s.uncopiedBytes -= files[name]
			s.mu.Unlock()
		}
	}
}

// listUncopied lists the files of which no peer has a complete copy, newest first. It sets s.uncopiedBytes to their
// total size. The copies on a peer that is only briefly down still count.
func (s *Service) listUncopied(files fileSizes) (names []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uncopiedBytes = 0
	if len(s.peers) == 0 {
		return nil
	}
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(files))) {
		// A peer that has not been asked yet is assumed to have the file.
		copiedToPeer := slices.ContainsFunc(s.peers, func(p *peer) bool {
			recentlyUp := p.up || time.Since(p.lastSeen) < peerDownGracePeriod
			hasFile := p.files[name] >= files[name] || !p.tried
			return recentlyUp && hasFile
		})
		if !copiedToPeer && files[name] > 0 && !s.isExpired(name) && !s.isPendingLocked(name) {
			names = append(names, name)
			s.uncopiedBytes = s.uncopiedBytes + files[name]
		}
	}
	return names
}

// isPendingLocked reports whether a file that was created since the service started is still being written, or awaits
// its first complete copy.
func (s *Service) isPendingLocked(name string) bool {
	return slices.ContainsFunc(s.pending, func(file *pendingFile) bool { return file.name == name })
}

// removeUnneeded removes this node's expired files, both here and on the peers. It also removes the extra copies that
// were made while a peer was down.
func (s *Service) removeUnneeded(ctx context.Context, files fileSizes) {
	for name := range files {
		if s.isExpired(name) {
			if err := s.ownFolder.remove(name); err != nil {
				s.cfg.Logger.Warn("an expired copy of logs cannot be removed", "error", err)
			}
		}
	}
	for _, p := range s.peersUp() {
		s.mu.Lock()
		peerFiles := maps.Clone(p.files)
		s.mu.Unlock()
		for name, size := range peerFiles {
			if !s.isExpired(name) && !s.isRedundant(p, name, size, files[name]) {
				continue
			}
			// The callback runs on success, with s.mu held.
			err := s.call(ctx, p, header{Op: opRemove, Owner: s.cfg.Node, Name: name}, nil, func(header, []byte) error {
				delete(p.files, name)
				return nil
			})
			if err != nil {
				break // give up on this peer for now; its remaining files are handled after they are next listed
			}
		}
	}
}

// isRedundant reports whether p's copy of a finished file can be removed. That requires that both this node and another
// peer, the one that bestHolder chooses, have all of the file. A file whose logs are still being restored into the
// event store is never redundant.
func (s *Service) isRedundant(p *peer, name string, peerSize, ownSize int64) bool {
	best, size := s.bestHolder(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	completeOnOtherPeer := best != nil && best != p && size >= ownSize
	completeHere := ownSize >= peerSize
	return completeOnOtherPeer && completeHere && !s.isPendingLocked(name) && !s.restoring[name]
}

// expireOrphans removes the expired files whose owner has been removed from the site. A file's owner is the node that
// wrote it. Owners that still exist expire their files themselves, by their own retention.
//
// expireOrphans also recounts the bytes on this disk, and the other owners that have files here.
func (s *Service) expireOrphans() {
	peers := s.cfg.Peers()
	owners := map[string]bool{}
	var totalBytes int64
	for owner, f := range s.foldersOnDisk() {
		files, err := f.list()
		for name, size := range files {
			if owner != s.cfg.Node && !slices.Contains(peers, owner) && s.isExpired(name) {
				err = errors.Join(err, f.remove(name))
				continue
			}
			totalBytes += size
			if owner != s.cfg.Node {
				owners[owner] = true
			}
		}
		if err != nil {
			s.cfg.Logger.Warn("copies of logs cannot be listed or removed", "error", err)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.owners = owners
	s.diskBytes = totalBytes
}
