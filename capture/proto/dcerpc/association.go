package dcerpc

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/login"
)

// Visitor is called for each PDU that belongs to a call. isNew is true for the call's first PDU.
type Visitor func(call *Call, dir flow.Direction, isNew bool)

// Association reads the PDUs of one connection or one open pipe. A request or response may be split into fragments,
// each of which is one PDU. The stub data is their payload: the call's marshalled arguments or results.
type Association struct {
	// interfaces holds the presentation contexts, each of which binds a context ID to an RPC interface.
	interfaces         []Interface
	calls              []*Call // unanswered, oldest first
	incompleteFragment [2][]byte
	stubBytes          int            // bytes of stub data stored for open calls
	pendingLogin       *login.Attempt // an NTLM login; the server's answer to the next request shows its result
	// Malformed counts PDUs that could not be read.
	Malformed uint64
}

// Plausible reports whether b begins with, or is the beginning of, the header of a connection-oriented PDU.
func Plausible(b []byte) bool {
	if len(b) < headerBytes {
		return len(b) >= 3 && b[0] == versionMajor && b[1] <= maxMinorVersion && b[2] <= typeMax
	}
	_, ok := readHeader(b)
	return ok
}

// Feed parses bytes of one direction, split arbitrarily: a pipe's writes need not end at fragment boundaries. It
// buffers an incomplete fragment, at most 64 KiB. If the bytes are not PDUs, it drops the buffer and returns false.
func (a *Association) Feed(dir flow.Direction, b []byte, visit Visitor) bool {
	for {
		// First complete a buffered fragment: its header, and then the length that the header gives.
		if buffered := a.incompleteFragment[dir]; len(buffered) > 0 {
			need := headerBytes
			if len(buffered) >= headerBytes {
				h, _ := readHeader(buffered)
				need = h.fragmentLen
			}
			n := min(need-len(buffered), len(b))
			buffered = append(buffered, b[:n]...)
			a.incompleteFragment[dir] = buffered
			b = b[n:]
			if len(buffered) < need {
				return true
			}
			// The header has just become complete. Validate it, and then read the rest of the fragment.
			if len(buffered) == headerBytes && need == headerBytes {
				h, ok := readHeader(buffered)
				if !ok {
					a.dropMalformed(dir)
					return false
				}
				if h.fragmentLen > headerBytes {
					continue
				}
			}
			a.PDU(dir, buffered, visit)
			a.incompleteFragment[dir] = buffered[:0]
			continue
		}
		if len(b) == 0 {
			return true
		}
		// Nothing is buffered, so parse directly from b. Buffer its end if that is an incomplete fragment.
		n, ok := a.parseNextPDU(dir, b, visit)
		if !ok {
			a.dropMalformed(dir)
			return false
		}
		if n == 0 {
			a.incompleteFragment[dir] = append(a.incompleteFragment[dir][:0], b...)
			return true
		}
		b = b[n:]
	}
}

func (a *Association) dropMalformed(dir flow.Direction) {
	a.Malformed++
	a.incompleteFragment[dir] = nil
}

// Lost handles a gap in one direction by dropping its incomplete fragment.
func (a *Association) Lost(dir flow.Direction) { a.incompleteFragment[dir] = nil }

// parseNextPDU parses the PDU at the start of b and returns its length, or 0 if it is incomplete. It returns false if b
// does not begin with a PDU.
func (a *Association) parseNextPDU(dir flow.Direction, b []byte, visit Visitor) (int, bool) {
	if len(b) < headerBytes {
		return 0, b[0] == versionMajor
	}
	h, ok := readHeader(b)
	if !ok {
		return 0, false
	}
	if len(b) < h.fragmentLen {
		return 0, true
	}
	a.PDU(dir, b[:h.fragmentLen], visit)
	return h.fragmentLen, true
}

// PDU parses one complete PDU.
func (a *Association) PDU(dir flow.Direction, b []byte, visit Visitor) {
	h, ok := readHeader(b)
	if !ok || len(b) < h.fragmentLen {
		a.Malformed++
		return
	}
	switch h.kind {
	case Request:
		ok = len(b) >= requestBytes
		if ok {
			a.parseRequest(dir, &h, b, visit)
		}
	// These headers are at least as long as that of a request, so the same minimum applies.
	case Response, Fault:
		ok = len(b) >= requestBytes
		if ok {
			a.parseResponse(dir, &h, b, visit)
		}
	case Auth3:
		a.rememberLogin(b)
	case Bind, AlterContext:
		a.rememberLogin(b)
		ok = a.parseBind(dir, &h, b, visit)
	case BindAck, AlterContextResp:
		ok = a.parseBindAck(dir, &h, b, visit)
	case BindNak:
		call, isNew := a.callForResponse(&h, dir)
		if len(b) >= headerBytes+2 {
			call.NakReason = h.order.Uint16(b[headerBytes:])
		}
		a.markRejected(call)
		a.recordAndVisit(call, dir, &h, isNew, visit)
	}
	if !ok {
		a.Malformed++
	}
}

// beginCall adds a new open call, dropping the oldest at the limit.
func (a *Association) beginCall(h *header) *Call {
	call := &Call{ID: h.callID, Version: versionMajor}
	if len(a.calls) >= callsMax {
		a.removeCall(a.calls[0])
	}
	a.calls = append(a.calls, call)
	return call
}

// findCall returns the newest open call with the given ID, or nil.
func (a *Association) findCall(id uint32) *Call {
	for i := len(a.calls) - 1; i >= 0; i-- {
		if a.calls[i].ID == id {
			return a.calls[i]
		}
	}
	return nil
}

func (a *Association) removeCall(call *Call) {
	for i, c := range a.calls {
		if c == call {
			a.stubBytes -= c.storedStubBytes()
			a.calls = append(a.calls[:i], a.calls[i+1:]...)
			return
		}
	}
}

// callForResponse returns the call that a PDU answers, or a new call if the request was not seen.
func (a *Association) callForResponse(h *header, dir flow.Direction) (call *Call, isNew bool) {
	call = a.findCall(h.callID)
	// This side has already sent the call's last fragment, so the PDU belongs to another call with the same ID.
	if call != nil && call.Sides[dir].Done {
		a.removeCall(call)
		call = nil
	}
	if call == nil {
		return a.beginCall(h), true
	}
	return call, false
}

// recordAndVisit records a fragment's header in its side of the call (request or response), and calls the visitor.
func (a *Association) recordAndVisit(call *Call, dir flow.Direction, h *header, isNew bool, visit Visitor) {
	call.Sides[dir].recordHeader(h)
	// The call is over once both sides are done, or the server's is.
	bothDone := call.Sides[flow.ToServer].Done && call.Sides[flow.ToClient].Done
	serverDone := dir == flow.ToClient && call.Sides[dir].Done
	if bothDone || serverDone {
		a.removeCall(call)
	}
	visit(call, dir, isNew)
}

func (a *Association) parseRequest(dir flow.Direction, h *header, b []byte, visit Visitor) {
	call := a.findCall(h.callID)
	isNew := false
	// A call ID may be reused before the answer arrives; the first-fragment flag then begins another call.
	idReused := call != nil && h.flags&flagFirst != 0 && call.Sides[dir].Seen
	if call == nil || idReused || call.Sides[dir].Done {
		call = a.beginCall(h)
		isNew = true
	}
	bodyOffset := requestBytes
	const uuidBytes = len(UUID{})
	if h.flags&flagObject != 0 && len(b) >= requestBytes+uuidBytes {
		bodyOffset += uuidBytes
		call.Object = readUUID(b[requestBytes:], h.littleEndian)
		call.HasObject = true
	}
	if isNew {
		call.login = a.pendingLogin
		a.pendingLogin = nil
		// A request has its context ID at byte 20, and its operation number at byte 22.
		call.ContextID = h.order.Uint16(b[20:])
		call.Opnum = h.order.Uint16(b[22:])
		for i := range a.interfaces {
			// The context must be accepted or still pending. Pending is less than Accepted, and all other results are
			// greater.
			if a.interfaces[i].ID == call.ContextID && a.interfaces[i].Result <= Accepted {
				call.Interfaces = append(call.Interfaces, a.interfaces[i])
				break
			}
		}
	}
	s := &call.Sides[dir]
	var body []byte
	body, s.AuthType, s.AuthLevel = h.splitTrailer(b, bodyOffset)
	s.appendStub(body, &a.stubBytes)
	a.recordAndVisit(call, dir, h, isNew, visit)
}

func (a *Association) parseResponse(dir flow.Direction, h *header, b []byte, visit Visitor) {
	call, isNew := a.callForResponse(h, dir)
	s := &call.Sides[dir]
	bodyOffset := requestBytes
	// A fault has its status at byte 24, and its body at byte 32.
	if h.kind == Fault && len(b) >= 32 {
		call.Status = h.order.Uint32(b[24:])
		bodyOffset = 32
	}
	var body []byte
	body, s.AuthType, s.AuthLevel = h.splitTrailer(b, bodyOffset)
	s.appendStub(body, &a.stubBytes)
	a.recordAndVisit(call, dir, h, isNew, visit)
}

// parseBind reads the presentation contexts that a client offers (C706 12.6.4.3).
func (a *Association) parseBind(dir flow.Direction, h *header, b []byte, visit Visitor) bool {
	// The fixed part of a bind has 28 bytes.
	if len(b) < 28 {
		return false
	}
	call := a.beginCall(h)
	_, call.Sides[dir].AuthType, call.Sides[dir].AuthLevel = h.splitTrailer(b, headerBytes)
	// Byte 24 holds the number of contexts, and their list begins at byte 28. Each context has four bytes with its ID
	// and its number of transfer syntaxes, then the interface's UUID and version, and then the transfer syntaxes.
	offset, complete := 28, true
	for range int(b[24]) {
		if len(b)-offset < 4+syntaxBytes {
			complete = false
			break
		}
		iface := Interface{
			ID: h.order.Uint16(b[offset:]), UUID: readUUID(b[offset+4:], h.littleEndian),
			Major: h.order.Uint16(b[offset+20:]), Minor: h.order.Uint16(b[offset+22:]), Result: Pending,
		}
		if !h.littleEndian { // the version is one 32-bit number, with the major version in its low half
			iface.Major, iface.Minor = iface.Minor, iface.Major
		}
		transfers := int(b[offset+2])
		offset += 4 + syntaxBytes + min(transfers, transfersMax)*syntaxBytes
		if len(call.Interfaces) < contextsMax {
			call.Interfaces = append(call.Interfaces, iface)
		}
		a.storeContext(iface)
	}
	a.recordAndVisit(call, dir, h, true /* isNew */, visit)
	return complete
}

// storeContext stores a presentation context, replacing any with the same ID.
func (a *Association) storeContext(i Interface) {
	for j := range a.interfaces {
		if a.interfaces[j].ID == i.ID {
			a.interfaces[j] = i
			return
		}
	}
	if len(a.interfaces) < contextsMax {
		a.interfaces = append(a.interfaces, i)
	}
}

// parseBindAck reads the server's result for each offered context (C706 12.6.4.4).
func (a *Association) parseBindAck(dir flow.Direction, h *header, b []byte, visit Visitor) bool {
	call, isNew := a.callForResponse(h, dir)
	defer func() { a.recordAndVisit(call, dir, h, isNew, visit) }()
	if len(b) < 26 {
		return false
	}
	_, call.Sides[dir].AuthType, call.Sides[dir].AuthLevel = h.splitTrailer(b, headerBytes)
	// The secondary address has its length at byte 24. The results follow it, aligned to four bytes.
	offset := 26 + int(h.order.Uint16(b[24:]))
	if offset > len(b) {
		return false
	}
	call.Endpoint = append([]byte(nil), bytes.TrimRight(b[26:offset], "\x00")...)
	offset = (offset + 3) &^ 3
	if len(b)-offset < 4 {
		return false
	}
	// The list begins with the number of results, padded to four bytes. Each entry holds a result, a reason and a
	// transfer syntax.
	n := int(b[offset])
	offset += 4
	for k := range n {
		if len(b)-offset < 4+syntaxBytes {
			return false
		}
		if k < len(call.Interfaces) {
			i := &call.Interfaces[k]
			i.Result = int(h.order.Uint16(b[offset:]))
			i.Reason = h.order.Uint16(b[offset+2:])
			a.storeContext(*i)
		}
		offset += 4 + syntaxBytes
	}
	return true
}

// markRejected marks all contexts that a refused bind offered as rejected.
func (a *Association) markRejected(call *Call) {
	for k := range call.Interfaces {
		call.Interfaces[k].Result = ProviderRejected
		a.storeContext(call.Interfaces[k])
	}
}
