package cluster

import (
	"sync"

	"github.com/hashicorp/raft"
)

// notices tells followers at once that an entry is committed. Raft itself tells them with the next entry, or after Timing.Commit.
//
// A notice is an ordinary AppendEntries without entries, so followers of every release take it. It names the committed entry, by index and term, both as
// the previous entry and as the commit index. A follower therefore commits only a log that matches up to that entry, however late the notice comes.
type notices struct {
	stop    <-chan struct{}
	sending sync.WaitGroup

	mu     sync.Mutex
	newest entryID       // committed
	moved  chan struct{} // closed when it changes; nil while nobody waits
}

type entryID struct{ index, term uint64 }

// committed notes an entry that raft has committed.
func (n *notices) committed(l *raft.Log) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.newest = entryID{l.Index, l.Term}
	if n.moved != nil {
		close(n.moved)
		n.moved = nil
	}
}

func (n *notices) watch() (entryID, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.moved == nil {
		n.moved = make(chan struct{})
	}
	return n.newest, n.moved
}

// serve sends one follower its notices while its pipeline is open.
func (n *notices) serve(p *pipeline, send func(*raft.AppendEntriesRequest)) {
	for {
		entry, moved := n.watch()
		if notice := p.progress.notice(entry); notice != nil {
			send(notice)
		}
		select {
		case <-moved:
		case <-p.stored:
		case <-p.closed:
			return
		case <-n.stop:
			return
		}
	}
}

// progress is what one follower has stored and has been told.
type progress struct {
	mu     sync.Mutex
	sender raft.AppendEntriesRequest // who leads in which term, as raft has said it
	stored uint64                    // the last entry that it has acknowledged
	told   uint64                    // the highest commit index sent
}

func lastIndex(r *raft.AppendEntriesRequest) uint64 { return r.PrevLogEntry + uint64(len(r.Entries)) }

func (p *progress) sent(r *raft.AppendEntriesRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.told = max(p.told, min(r.LeaderCommitIndex, lastIndex(r)))
}

// acknowledged notes a request that succeeded, and tells whether it stored entries that were not known to be there.
func (p *progress) acknowledged(r *raft.AppendEntriesRequest) (more bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sender = raft.AppendEntriesRequest{RPCHeader: r.RPCHeader, Term: r.Term}
	more, p.stored = lastIndex(r) > p.stored, lastIndex(r)
	return more
}

// notice returns what to send about a committed entry: nil if the follower lacks the entry or has been told.
func (p *progress) notice(e entryID) *raft.AppendEntriesRequest {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.index > p.stored || e.index <= p.told {
		return nil
	}
	p.told = e.index
	r := p.sender
	r.PrevLogEntry, r.PrevLogTerm, r.LeaderCommitIndex = e.index, e.term, e.index
	return &r
}

// announcing is the state, with a notice before each batch: followers then apply it while the leader does.
type announcing struct {
	follower
	notices *notices
}

// ApplyBatch implements raft.BatchingFSM.
func (a announcing) ApplyBatch(logs []*raft.Log) []any {
	a.notices.committed(logs[len(logs)-1])
	return a.follower.ApplyBatch(logs)
}
