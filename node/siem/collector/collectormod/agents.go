package collectormod

import (
	"context"
	"errors"
	"sync"

	"fengsui/capture/logs/agent"
	"fengsui/federation/link"
)

// AgentInput is the input that takes what hosts send, nil while there is none.
func (m *Module) AgentInput() (found *agent.Config) {
	for _, in := range m.svc.Inputs() {
		if a, ok := in.Run.(*agent.Config); ok {
			found = a
		}
	}
	return found
}

// agentRouter brings streams of agents from the secure port to the input that takes them.
type agentRouter struct {
	mu      sync.Mutex
	handle  agent.Handler // nil while no input takes agents
	ctx     context.Context
	serving sync.WaitGroup
}

// ErrNoAgents says that no input takes what agents send.
var ErrNoAgents = errors.New("this node has no input of type agent")

// run is the input's time to take streams.
func (a *agentRouter) run(ctx context.Context, handle agent.Handler) error {
	a.mu.Lock()
	a.handle, a.ctx = handle, ctx
	a.mu.Unlock()
	<-ctx.Done()
	a.mu.Lock()
	a.handle = nil
	a.mu.Unlock()
	a.serving.Wait()
	return nil
}

// serve hands one stream on.
func (a *agentRouter) serve(ctx context.Context, s *link.Stream) error {
	a.mu.Lock()
	handle, input := a.handle, a.ctx
	if handle != nil {
		a.serving.Add(1)
	}
	a.mu.Unlock()
	if handle == nil {
		return ErrNoAgents
	}
	defer a.serving.Done()
	defer context.AfterFunc(input, func() { _ = s.Close() })()
	return handle(ctx, s, s.MarkInvitationVerified)
}
