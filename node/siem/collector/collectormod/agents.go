package collectormod

import (
	"context"
	"errors"
	"sync"

	"fengsui/capture/logs/agent"
	"fengsui/federation/link"
)

// AgentInput returns the input (a configured source of logs) that receives the logs of host agents, or nil if there is
// none.
func (m *Module) AgentInput() (found *agent.Config) {
	for _, in := range m.svc.Inputs() {
		if a, ok := in.Run.(*agent.Config); ok {
			found = a
		}
	}
	return found
}

// agentRouter passes the streams of agents to the agent input. That input has no listener of its own, because agents
// connect to the node's port for encrypted links.
type agentRouter struct {
	mu      sync.Mutex
	handle  agent.Handler   // nil while no agent input is running
	ctx     context.Context // ends when the input stops, which closes its streams
	serving sync.WaitGroup
}

// ErrNoAgents means that the node has no input for agents.
var ErrNoAgents = errors.New("this node has no input of type agent")

// run routes streams to handle until ctx ends, and then waits for the active ones.
func (a *agentRouter) run(ctx context.Context, handle agent.Handler) error {
	a.mu.Lock()
	a.handle = handle
	a.ctx = ctx
	a.mu.Unlock()
	<-ctx.Done()
	a.mu.Lock()
	a.handle = nil
	a.mu.Unlock()
	a.serving.Wait()
	return nil
}

// serve passes one stream to the agent input.
func (a *agentRouter) serve(ctx context.Context, s *link.Stream) error {
	a.mu.Lock()
	handle, inputCtx := a.handle, a.ctx
	if handle != nil {
		a.serving.Add(1)
	}
	a.mu.Unlock()
	if handle == nil {
		return ErrNoAgents
	}
	defer a.serving.Done()
	defer context.AfterFunc(inputCtx, func() { _ = s.Close() })()
	// The handler calls its last argument once the agent has presented a valid token. That extends the short time limit
	// of an unauthenticated connection.
	return handle(ctx, s, s.MarkInvitationVerified)
}
