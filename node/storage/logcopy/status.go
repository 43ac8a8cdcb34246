package logcopy

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Status describes the state of log replication. A node reads the logs from its event journal, appends them to files,
// and copies each file to a peer, which is another node of the site.
type Status struct {
	Active          bool   // the site has other nodes, or this node stores files of logs
	Waiting         uint64 // logs accepted since this process started that have no copy yet
	Backlog         int64  // bytes in files of earlier processes that have no complete copy
	Uncopied        uint64 // logs that left the event journal before they could be read for copying
	Restoring       int    // files being restored
	Bytes           int64  // on this disk, counted every minute
	UncopiedCommits uint64 // commits that stopped waiting for their copy and returned without it
	Problem         string // "" = healthy
}

// Status returns the current status.
func (s *Service) Status() Status {
	accepted := s.acceptedLogCount()
	missing := s.Missing()
	s.mu.Lock()
	defer s.mu.Unlock()
	st := Status{
		Active:          len(s.peers) > 0 || s.diskBytes > 0,
		Backlog:         s.uncopiedBytes,
		Restoring:       len(s.restoring),
		Bytes:           s.diskBytes,
		UncopiedCommits: s.uncopiedCommits,
	}
	if s.lastReader != nil && len(s.peers) > 0 {
		// Reconcile returns the journal reader's counts, including the logs that it has missed.
		_, counts := s.lastReader.Reconcile()
		st.Waiting = accepted - min(accepted, s.copiedLogCount)
		st.Uncopied = counts.Missed
	}
	switch {
	// A restore is under way or has yet to begin, and its last attempt failed.
	case (len(s.restoring) > 0 || s.storeLostPendingRestore) && s.restoreErr != nil:
		st.Problem = fmt.Sprintf("%s: %v", missing, s.restoreErr)
	case len(s.restoring) > 0 || len(s.orphansLocked(s.peerNamesLocked())) > 0:
		st.Problem = missing
	// A node without peers makes no copies, so the remaining problems do not apply.
	case len(s.peers) == 0:
	case s.writeErr != nil:
		st.Problem = fmt.Sprintf("%d logs are on this node only: %v", st.Waiting, s.writeErr)
	// A copy is overdue.
	case !s.copyDeadline.IsZero() && !time.Now().Before(s.copyDeadline):
		st.Problem = fmt.Sprintf("%d logs are on this node only, and senders are acknowledged without a copy%s",
			st.Waiting, s.peerErrorsLocked())
	case s.uncopiedBytes > 0:
		st.Problem = fmt.Sprintf("%d KiB of earlier logs are on this node only, until they are copied again%s",
			(s.uncopiedBytes+1023)>>10, s.peerErrorsLocked())
	}
	return st
}

// peerErrorsLocked returns the last error of each peer, as a suffix for a problem text.
func (s *Service) peerErrorsLocked() (text string) {
	for _, p := range s.peers {
		if p.err != nil {
			text += fmt.Sprintf("; %s: %v", p.name, p.err)
		}
	}
	return text
}

func (s *Service) peerNamesLocked() (names []string) {
	for _, p := range s.peers {
		names = append(names, p.name)
	}
	return names
}

// orphansLocked lists the removed nodes whose files are stored here.
func (s *Service) orphansLocked(peers []string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.owners)), func(owner string) bool {
		return slices.Contains(peers, owner)
	})
}

// Missing returns the reason why a search on this node would miss logs, or "" if it would not.
func (s *Service) Missing() string {
	peers := s.cfg.Peers() // not s.peers, which may be older than the membership known to the searching node
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.restoring) > 0 {
		return fmt.Sprintf("%d files of logs are being restored from their copies", len(s.restoring))
	}
	if s.storeLostPendingRestore {
		return "the event store was lost, and its logs are not yet restored from their copies"
	}
	if orphans := s.orphansLocked(peers); len(orphans) > 0 {
		return fmt.Sprintf("the logs of %s, removed from the site, are in copies only: add a node of that name, or name it in store.adopt on one node",
			strings.Join(orphans, ", "))
	}
	// A node that started without files may have a new disk. It cannot know whether it lacks logs until it has asked
	// every peer.
	for _, name := range peers {
		if s.startedEmpty && !slices.ContainsFunc(s.peers, func(p *peer) bool { return p.name == name && p.tried }) {
			return "the other nodes have not yet been asked for copies of this node's logs"
		}
	}
	return ""
}
