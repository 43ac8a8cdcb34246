package cluster

import (
	"sync"

	"github.com/hashicorp/raft"

	"fengsui/federation/task"
)

// failFastTransport is raft's transport with pipelines that close at the first failed response.
//
// It works around a deadlock in raft 1.8.0. After a failed response, raft stops reading the pipeline's responses, but
// closes the pipeline only when its sending goroutine returns. If that goroutine has more requests in flight, it waits
// forever for their responses to be read. The follower then gets no more entries, and raft cannot stop.
type failFastTransport struct {
	*raft.NetworkTransport
	notices  *commitNotifier
	requests chan raft.RPC // filled by relayRequests
}

// Consumer implements raft.Transport.
func (t failFastTransport) Consumer() <-chan raft.RPC { return t.requests }

// AppendEntriesPipeline implements raft.Transport.
func (t failFastTransport) AppendEntriesPipeline(
	id raft.ServerID, target raft.ServerAddress,
) (raft.AppendPipeline, error) {
	inner, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	p := &pipeline{
		AppendPipeline: inner,
		responses:      make(chan raft.AppendFuture),
		closed:         make(chan struct{}),
		stored:         make(chan struct{}, 1),
	}
	p.relaying.Go(p.relayResponses)
	// This goroutine sends commit notices, which are empty AppendEntries requests that tell the follower the new commit
	// index. pipeline.Close does not wait for it, because an unresponsive follower would block it.
	t.notices.sending.Go(func() {
		t.notices.notifyFollower(p, func(r *raft.AppendEntriesRequest) {
			// A failure is harmless, because raft's own messages deliver the commit index later.
			_ = t.AppendEntries(id, target, r, new(raft.AppendEntriesResponse))
		})
	})
	return p, nil
}

type pipeline struct {
	raft.AppendPipeline
	responses chan raft.AppendFuture
	closed    chan struct{}
	once      sync.Once
	relaying  sync.WaitGroup

	progress followerProgress
	stored   chan struct{} // signaled when the follower has stored more entries
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(
	r *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse,
) (raft.AppendFuture, error) {
	p.progress.recordSent(r)
	return p.AppendPipeline.AppendEntries(r, answer)
}

// relayResponses passes the follower's responses on to raft and records its progress. It closes the wrapped pipeline
// after the first failed response.
func (p *pipeline) relayResponses() {
	succeeded := true
	for succeeded {
		select {
		case answer := <-p.AppendPipeline.Consumer():
			succeeded = answer.Response().Success
			if succeeded {
				if advanced := p.progress.recordAck(answer.Request()); advanced {
					task.Signal(p.stored)
				}
			}
			select {
			case p.responses <- answer:
			case <-p.closed:
				return
			}
		case <-p.closed:
			return
		}
	}
	_ = p.AppendPipeline.Close() // unblocks the sender; always nil
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.responses }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.closed) })
	p.relaying.Wait()
	return p.AppendPipeline.Close()
}
