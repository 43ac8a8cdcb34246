package cluster

import (
	"sync"

	"github.com/hashicorp/raft"
)

// commitNotifier tells followers at once that an entry is committed. Raft itself tells them with the next entry, or after Timing.Commit.
//
// A notice is an ordinary AppendEntries without entries, so followers of every release take it. It names the committed entry, by index and term, both as
// the previous entry and as the commit index. A follower therefore commits only a log that matches up to that entry, however late the notice comes.
type commitNotifier struct {
	stop    <-chan struct{}
	sending sync.WaitGroup

	mu            sync.Mutex
	lastCommitted entryID       // committed
	changed       chan struct{} // closed when it changes; nil while nobody waits
}

type entryID struct{ index, term uint64 }

// recordCommit notes an entry that raft has committed.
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

// notifyFollower sends one follower its notices while its pipeline is open.
func (n *commitNotifier) notifyFollower(p *pipeline, send func(*raft.AppendEntriesRequest)) {
	for {
		entry, changed := n.watch()
		if notice := p.progress.nextNotice(entry); notice != nil {
			send(notice)
		}
		select {
		case <-changed:
		case <-p.stored:
		case <-p.closed:
			return
		case <-n.stop:
			return
		}
	}
}

// followerProgress is what one follower has stored and has been told.
type followerProgress struct {
	mu         sync.Mutex
	template   raft.AppendEntriesRequest // who leads in which term, as raft has said it
	stored     uint64                    // the last entry that it has acknowledged
	sentCommit uint64                    // the highest commit index sent
}

func lastIndex(r *raft.AppendEntriesRequest) uint64 { return r.PrevLogEntry + uint64(len(r.Entries)) }

func (p *followerProgress) recordSent(r *raft.AppendEntriesRequest) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sentCommit = max(p.sentCommit, min(r.LeaderCommitIndex, lastIndex(r)))
}

// recordAck notes a request that succeeded, and tells whether it stored entries that were not known to be there.
func (p *followerProgress) recordAck(r *raft.AppendEntriesRequest) (more bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.template = raft.AppendEntriesRequest{RPCHeader: r.RPCHeader, Term: r.Term}
	more, p.stored = lastIndex(r) > p.stored, lastIndex(r)
	return more
}

// nextNotice returns what to send about a committed entry: nil if the follower lacks the entry or has been told.
func (p *followerProgress) nextNotice(e entryID) *raft.AppendEntriesRequest {
	p.mu.Lock()
	defer p.mu.Unlock()
	if e.index > p.stored || e.index <= p.sentCommit {
		return nil
	}
	p.sentCommit = e.index
	r := p.template
	r.PrevLogEntry, r.PrevLogTerm, r.LeaderCommitIndex = e.index, e.term, e.index
	return &r
}

// notifyingFSM is the state, with a notice before each batch: followers then apply it while the leader does.
type notifyingFSM struct {
	raftFSM
	notices *commitNotifier
}

// ApplyBatch implements raft.BatchingFSM.
func (f notifyingFSM) ApplyBatch(logs []*raft.Log) []any {
	f.notices.recordCommit(logs[len(logs)-1])
	return f.raftFSM.ApplyBatch(logs)
}
