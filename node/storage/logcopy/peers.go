package logcopy

import (
	"context"
	"slices"
	"time"

	"fengsui/federation/task"
)

// setPeers updates the list of peers from the site's membership, and returns it. A peer is another node of the site,
// which may hold copies of this node's log files. The list is sorted by name, but starts after this node's own name and
// wraps around. Every node thus has a different first peer, which spreads the copies over the nodes.
func (s *Service) setPeers() []*peer {
	names := slices.Sorted(slices.Values(s.cfg.Peers()))
	ownIndex, _ := slices.BinarySearch(names, s.cfg.Node)
	s.mu.Lock()
	defer s.mu.Unlock()
	var peers []*peer
	for _, name := range slices.Concat(names[ownIndex:], names[:ownIndex]) {
		if i := slices.IndexFunc(s.peers, func(p *peer) bool { return p.name == name }); i >= 0 {
			peers = append(peers, s.peers[i])
		} else {
			peers = append(peers, &peer{
				name:     name,
				callLock: make(chan struct{}, 1),
				files:    fileSizes{},
				lastSeen: time.Now(),
			})
		}
	}
	if !slices.Equal(peers, s.peers) {
		s.peers = peers
		// Wake the goroutines that wait for a change of peers, and the loops that repair and restore copies.
		s.broadcastLocked()
		task.Signal(s.wakeRepair)
		task.Signal(s.wakeRestore)
	}
	return peers
}

// watchPeers runs pollPeer for every other node of the site.
func (s *Service) watchPeers(ctx context.Context) {
	ctx, pollers := task.WithContext(ctx)
	defer pollers.Close()
	running := map[*peer]context.CancelFunc{}
	for {
		peers := s.setPeers()
		for p, stop := range running {
			if !slices.Contains(peers, p) {
				stop()
				delete(running, p)
			}
		}
		for _, p := range peers {
			if running[p] == nil {
				ctx, stop := context.WithCancel(ctx)
				running[p] = stop
				pollers.Go(func() { s.pollPeer(ctx, p) })
			}
		}
		if !task.Tick(ctx, time.Second/4) {
			return
		}
	}
}

// pollPeer lists the files that a peer holds for this node, every minute and soon after a failed call.
func (s *Service) pollPeer(ctx context.Context, p *peer) {
	// Close the connection on return. callLock is a channel that serves as a mutex, and allows one call at a time.
	defer func() {
		p.callLock <- struct{}{}
		if p.conn != nil {
			_ = p.conn.Close() // no call is in progress
			p.conn = nil
		}
		<-p.callLock
	}()
	retry := task.Backoff{First: time.Second / 4, Max: 15 * time.Second}
	for ctx.Err() == nil {
		// call runs the callback with s.mu held. If the call fails, it marks the peer as down.
		err := s.call(ctx, p, header{Op: opList, Owner: s.cfg.Node}, nil, func(_ header, body []byte) error {
			files, err := parseList(body)
			if err == nil {
				p.files = files
				p.up = true
			}
			return err
		})
		if err == nil {
			// If the peer's copy of a file is longer than this node's own, mark that file for restoring.
			s.findMissing(p)
		}
		s.mu.Lock()
		// tried records that the peer has been asked at least once, whether or not it answered.
		p.tried = true
		s.mu.Unlock()
		if err != nil {
			retry.Wait(ctx)
			continue
		}
		retry.Reset()
		// The peer is reachable, so wake the loops that send, repair and restore copies.
		task.Signal(s.wakeShip)
		task.Signal(s.wakeRepair)
		task.Signal(s.wakeRestore)
		// Wait until the next listing is due, or until a failed call marks the peer as down.
		nextListing := time.Now().Add(listInterval)
		for task.Sleep(ctx, retryInterval) {
			if !s.isUp(p) || !time.Now().Before(nextListing) {
				break
			}
		}
	}
}

func (s *Service) isUp(p *peer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return p.up
}

func (s *Service) peersUp() []*peer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.peers), func(p *peer) bool { return !p.up })
}

// bestHolder returns the reachable peer with the longest copy of a file, and that copy's size. It returns nil if no
// peer is reachable.
func (s *Service) bestHolder(name string) (best *peer, size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.peers {
		if p.up && (best == nil || p.files[name] > size) {
			best = p
			size = p.files[name]
		}
	}
	return best, size
}
