package link

import (
	"encoding/hex"

	"fengsui/gmcrypto/identity"
)

// Process is one run of a node. Two copies of a node's disk prove the same identity, but are different processes.
type Process struct {
	Peer identity.Peer
	ID   string // drawn at random when the process starts
	Addr string // source address of its packets
}

func (c *conn) process() Process {
	return Process{Peer: c.peer, ID: hex.EncodeToString(c.instance[:]), Addr: c.remote}
}

// Process returns the process at the other end of the stream.
func (s *Stream) Process() Process { return s.conn.process() }

// Screen sets a function that is asked about each connection that a node dials, after Config.Admit and before the
// connection replaces those of the node's earlier process. If it returns false, the dial fails with [ErrCopy].
func (t *Transport) Screen(accepts func(Process) bool) { t.screen.Store(&accepts) }

func (t *Transport) passesScreen(c *conn) bool {
	accepts := t.screen.Load()
	return accepts == nil || c.isSelfSigned() || (*accepts)(c.process())
}
