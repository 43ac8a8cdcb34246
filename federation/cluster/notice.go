package cluster

import (
	"sync"

	"github.com/hashicorp/raft"
)

// commitNotifier sends commit notices, which inform followers immediately that an entry is committed. Raft itself does
// so only with the next entry, or after Timing.Commit.
//
// A commit notice is an ordinary AppendEntries without entries, so followers of every release accept it. It names the
// committed entry, by index and term, both as the previous entry and as the commit index. A follower therefore commits
// only a log that matches up to that entry, however late the notice arrives.
type commitNotifier struct {
	stop    <-chan struct{}
	sending sync.WaitGroup

	mu            sync.Mutex
	lastCommitted entryID
	changed       chan struct{} // closed when lastCommitted changes; nil while there are no watchers
}

type entryID struct{ index, term uint64 }

// recordCommit records an entry that raft has committed, and wakes the watchers.
func (n *commitNotifier) recordCommit(l *raft.Log) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lastCommitted = entryID{l.Index, l.Term}
	if n.changed != nil {
		close(n.changed)
		n.changed = nil
	}
}

func (n *commitNotifier) watch() (entryID, <-chan struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.changed == nil {
		n.changed = make(chan struct{})
	}
	return n.lastCommitted, n.changed
}

// notifyFollower sends commit notices to one follower while p, Raft's replication pipeline to that follower, is open.
func (n *commitNotifier) notifyFollower(p *pipeline, send func(*raft.AppendEntriesRequest)) {
	for {
		entry, changed := n.watch()
		if notice := p.progress.nextNotice(entry); notice != nil {
			send(notice)
		}
		select {
		case <-changed:
		case <-p.stored: // the follower has stored more entries
		case <-p.closed:
			return
		case <-n.stop:
			return
		}
	}
}

// followerProgress tracks the entries that one follower has stored and the commit index that it was sent.
type followerProgress struct {
	mu         sync.Mutex
	template   raft.AppendEntriesRequest // leader and term, copied from raft's last successful request
	stored     uint64                    // index of the last acknowledged entry
	sentCommit uint64                    // the highest commit index sent
}

func lastIndex(r *raft.AppendEntriesRequest) uint64 { return r.PrevLogEntry + uint64(len(r.Entries)) }

// recordSent records the commit index that a request conveys. A follower commits no further than the request's last
// entry.
func (p *followerProgress) recordSent(r *raft.AppendEntriesRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sentCommit = max(p.sentCommit, min(r.LeaderCommitIndex, lastIndex(r)))
}

// recordAck records a successful request and reports whether it advanced the follower's stored index.
func (p *followerProgress) recordAck(r *raft.AppendEntriesRequest) (advanced bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.template = raft.AppendEntriesRequest{RPCHeader: r.RPCHeader, Term: r.Term}
	advanced = lastIndex(r) > p.stored
	p.stored = lastIndex(r)
	return advanced
}

// nextNotice returns the commit notice to send for e, or nil if the follower lacks the entry or has already been
// notified.
func (p *followerProgress) nextNotice(e entryID) *raft.AppendEntriesRequest {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.index > p.stored || e.index <= p.sentCommit {
		return nil
	}
	p.sentCommit = e.index
	r := p.template
	r.PrevLogEntry = e.index
	r.PrevLogTerm = e.term
	r.LeaderCommitIndex = e.index
	return &r
}

// notifyingFSM wraps the state machine and triggers a commit notice before each batch, so that followers apply the
// batch at the same time as the leader.
type notifyingFSM struct {
	raftFSM
	notices *commitNotifier
}

// ApplyBatch implements raft.BatchingFSM.
func (f notifyingFSM) ApplyBatch(logs []*raft.Log) []any {
	f.notices.recordCommit(logs[len(logs)-1])
	return f.raftFSM.ApplyBatch(logs)
}
