package smb

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/dcerpc"
	"fengsui/capture/proto/pieces"
)

// tree is a connected share, which SMB calls a tree.
type tree struct {
	session uint64
	id      uint32
	name    []byte
	isPipe  bool
}

// handle is an open file or named pipe. It has no ID until the server has answered its create request. transfers holds
// its file transfers, indexed by direction. Its close method ends those transfers, as complete only if the end of the
// file was seen.
type handle struct {
	id        [16]byte
	hasID     bool // id is set
	name      []byte
	share     []byte
	isPipe    bool
	size      uint64 // the file's size when it was opened
	rpc       *dcerpc.Association
	transfers [2]*fileTransfer
}

// request is a command that waits for its response.
type request struct {
	version uint8
	command uint16
	// matchID pairs a response with its request. It is the message ID, or in SMB 1 the process and multiplex IDs.
	matchID          uint64
	messageID        uint64
	session          uint64
	tree             uint32
	tx               *Transaction
	handle           *handle
	share            []byte // for a tree connect, the name of the share
	offset           uint64 // for a read, the offset in the file
	length           uint32
	related          *request // in a compound request, the earlier command whose handle this one uses
	marksForDeletion bool
}

// Parser reads one flow. It implements proto.Parser.
type Parser struct {
	sides              [2]sideState
	pending            []*request
	handles            []*handle
	trees              []*tree
	pipes              []*handle // pipes that have carried calls
	dialect            string
	dialects           []string    // the dialects that an SMB 1 negotiate request offered; the response selects by index
	negotiatedVersions uint8       // bit set of the SMB versions that have been negotiated
	maxRead            uint32      // largest read that the SMB 2 negotiation allows; 0 if unknown
	maxWrite           uint32      // the same for a write
	pool               pieces.Pool // buffers out-of-order file data
	// opaqueTx is the transaction that reports, once per flow, that messages are encrypted or compressed.
	opaqueTx          *Transaction
	calls             []*Transaction // pipe calls that await a response
	lastHandleRequest *request       // in the current compound request, the last command that created or named a handle
}

var _ proto.Parser = (*Parser)(nil)

// New returns a parser. The argument, which is set for datagram flows, is ignored.
func New(bool) proto.Parser { return &Parser{} }

// begin starts a transaction for a request.
func (p *Parser) begin(c *proto.Context, r *request) *Transaction {
	t := &Transaction{
		Version:   r.version,
		Command:   r.command,
		MessageID: r.messageID,
		Session:   r.session,
		Tree:      r.tree,
		Dialect:   p.dialect,
	}
	c.Begin(t)
	return t
}

// addPending records a request that awaits its response. At the limit, the oldest is abandoned.
func (p *Parser) addPending(r *request) {
	if len(p.pending) >= pendingMax {
		old := p.pending[0]
		p.pending = append(p.pending[:0], p.pending[1:]...)
		if old.tx != nil {
			old.tx.Anomaly("too_many_transactions")
		}
		old.abandon()
	}
	p.pending = append(p.pending, r)
}

// abandon ends the transaction of a request that will not be answered. A transaction that carries an RPC call or a file
// stays open.
func (r *request) abandon() {
	if r.handle != nil && !r.handle.hasID {
		r.handle.close(false /* complete */)
	}
	if r.tx == nil {
		return
	}
	carriesFile := r.tx.files[0] != nil || r.tx.files[1] != nil
	if r.tx.call == nil && !carriesFile {
		r.tx.end(flow.ToServer)
		r.tx.end(flow.ToClient)
	}
}

// findPending returns the request that a response belongs to, or nil. It removes the request from the pending list
// unless keepPending is set.
func (p *Parser) findPending(version uint8, id uint64, command uint16, keepPending bool) *request {
	for i := len(p.pending) - 1; i >= 0; i-- {
		r := p.pending[i]
		if r.version != version || r.matchID != id || r.command != command {
			continue
		}
		if !keepPending {
			p.pending = append(p.pending[:i], p.pending[i+1:]...)
		}
		return r
	}
	return nil
}

// takeSMB1Negotiate removes and returns the pending SMB 1 negotiate request, if any.
func (p *Parser) takeSMB1Negotiate() *request {
	for i, r := range p.pending {
		if r.version == 1 && r.command == cmd1Negotiate {
			p.pending = append(p.pending[:i], p.pending[i+1:]...)
			return r
		}
	}
	return nil
}

// addTree remembers a share under its tree ID.
func (p *Parser) addTree(session uint64, id uint32, name []byte, pipe bool) {
	for i, t := range p.trees {
		if t.session == session && t.id == id {
			p.trees = append(p.trees[:i], p.trees[i+1:]...)
			break
		}
	}
	if len(p.trees) >= treesMax {
		p.trees = append(p.trees[:0], p.trees[1:]...)
	}
	p.trees = append(p.trees, &tree{session: session, id: id, name: name, isPipe: pipe})
}

// findTree returns the connected share with the given tree ID, or nil. SMB 1 passes 0 as the session.
func (p *Parser) findTree(session uint64, id uint32) *tree {
	for i := len(p.trees) - 1; i >= 0; i-- {
		if t := p.trees[i]; t.session == session && t.id == id {
			return t
		}
	}
	return nil
}

// newHandle creates the handle for a create request.
func (p *Parser) newHandle(r *request, name []byte) *handle {
	h := &handle{name: name}
	if t := p.findTree(r.session, r.tree); t != nil {
		h.share = t.name
		h.isPipe = t.isPipe
	}
	return h
}

// registerHandle gives a handle its ID and adds it to the open handles. It closes an earlier handle with the same ID,
// and the oldest handle if the limit is reached.
func (p *Parser) registerHandle(h *handle, id [16]byte) {
	for i, other := range p.handles {
		if other.id == id {
			other.close(false /* complete */)
			p.handles = append(p.handles[:i], p.handles[i+1:]...)
			break
		}
	}
	if len(p.handles) >= handlesMax {
		p.handles[0].close(false /* complete */)
		p.handles = append(p.handles[:0], p.handles[1:]...)
	}
	h.id = id
	h.hasID = true
	for _, transfer := range h.transfers {
		if transfer != nil {
			transfer.tx.Handle = id
			transfer.tx.HasHandle = true
		}
	}
	p.handles = append(p.handles, h)
}

// findOrAddHandle finds an open handle, or creates a placeholder for one whose open was not seen.
func (p *Parser) findOrAddHandle(r *request, id [16]byte) *handle {
	for i := len(p.handles) - 1; i >= 0; i-- {
		if p.handles[i].id == id {
			return p.handles[i]
		}
	}
	h := p.newHandle(r, nil)
	p.registerHandle(h, id)
	return h
}

// findHandle returns the open handle with the given ID, or nil.
func (p *Parser) findHandle(id [16]byte) *handle {
	for i := len(p.handles) - 1; i >= 0; i-- {
		if p.handles[i].id == id {
			return p.handles[i]
		}
	}
	return nil
}

// closeHandle forgets a handle and ends its file transfers.
func (p *Parser) closeHandle(id [16]byte) {
	for i := len(p.handles) - 1; i >= 0; i-- {
		if p.handles[i].id == id {
			p.handles[i].close(true /* complete */)
			p.removePipe(p.handles[i])
			p.handles = append(p.handles[:i], p.handles[i+1:]...)
			return
		}
	}
}

// removePipe discards the DCE/RPC state of a pipe.
func (p *Parser) removePipe(h *handle) {
	h.rpc = nil
	for i, other := range p.pipes {
		if other == h {
			p.pipes = append(p.pipes[:i], p.pipes[i+1:]...)
			return
		}
	}
}

// feedRPC passes bytes of a pipe to its DCE/RPC association. It returns the transaction of the last call that the bytes
// belong to. The boolean is false if they are not DCE/RPC.
func (p *Parser) feedRPC(c *proto.Context, h *handle, dir flow.Direction, r *request, b []byte) (*Transaction, bool) {
	if h.rpc == nil {
		// An association can begin only with client data that looks like DCE/RPC.
		if dir == flow.ToClient || !dcerpc.Plausible(b) {
			return nil, false
		}
		h.rpc = &dcerpc.Association{}
		p.pipes = append(p.pipes, h)
		if len(p.pipes) > pipesMax {
			p.removePipe(p.pipes[0])
		}
	}
	var last *Transaction
	// Feed calls this function for each call that the bytes advance. call.Owner links a call to its transaction.
	ok := h.rpc.Feed(dir, b, func(call *dcerpc.Call, dir flow.Direction, isNewCall bool) {
		t, _ := call.Owner.(*Transaction)
		if isNewCall || t == nil {
			isIoctlWithoutCall := r.tx != nil && r.tx.call == nil && r.command == cmd2Ioctl && r.version == 2
			if isIoctlWithoutCall {
				t = r.tx // reuse the transaction of the IOCTL command that carries the call
			} else {
				t = p.begin(c, r)
			}
			p.addCall(t)
			t.call = call
			t.treeShare = h.share
			t.Name = h.name
			t.Pipe = true
			t.Handle = h.id
			t.HasHandle = h.hasID
			call.Owner = t
			// A call that is first seen in its response will get no request data, so end the request side.
			if dir == flow.ToClient {
				t.end(flow.ToServer)
			}
		}
		// Once the response is complete, no more of the request can follow.
		if dir == flow.ToClient && call.Sides[dir].Done {
			t.end(flow.ToServer)
			p.removeCall(t)
		}
		// A rejected bind also ends the request side.
		if call.Sides[dir].Kind == dcerpc.BindNak {
			t.end(flow.ToServer)
		}
		// Touch marks a side as advanced, so that the rules inspect it.
		t.Touch(dir)
		if dir == flow.ToServer {
			t.Touch(flow.ToClient) // the request's details apply to both sides
		}
		last = t
	})
	return last, ok
}

// addCall records a call that awaits its response. At the limit, the oldest is ended.
func (p *Parser) addCall(t *Transaction) {
	if len(p.calls) >= pendingMax {
		old := p.calls[0]
		p.calls = append(p.calls[:0], p.calls[1:]...)
		old.end(flow.ToServer)
		old.end(flow.ToClient)
	}
	p.calls = append(p.calls, t)
}

func (p *Parser) removeCall(t *Transaction) {
	for i, other := range p.calls {
		if other == t {
			p.calls = append(p.calls[:i], p.calls[i+1:]...)
			return
		}
	}
}
