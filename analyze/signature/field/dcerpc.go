package field

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/flow"
	"fengsui/capture/proto/dcerpc"
)

// rpcCarrier is a transaction that may hold an RPC call. The transactions of packages dcerpc and smb implement it. Both
// report their progress with the same constants, such as dcerpc.Begun and dcerpc.Done.
type rpcCarrier interface {
	RPC() *dcerpc.Call // nil when there is none
}

// rpcCall returns the operation call of a transaction, or nil if it is something else, such as a bind or a file.
func rpcCall(v *View) *dcerpc.Call {
	t, ok := v.Tx.(rpcCarrier)
	if !ok {
		return nil
	}
	c := t.RPC()
	if c == nil || !c.IsRequest() {
		return nil
	}
	return c
}

// DCEOrder reports whether the numbers sent in direction v.Dir are in little-endian order. The keywords byte_test and
// byte_jump need this for their option dce. known is false if the transaction is not DCE/RPC, or has no data in that
// direction.
func DCEOrder(v *View) (little, known bool) {
	t, ok := v.Tx.(rpcCarrier)
	if !ok {
		return false, false
	}
	c := t.RPC()
	if c == nil || !c.Sides[v.Dir].Seen {
		return false, false
	}
	return c.Sides[v.Dir].Little, true
}

// rpcBuffers returns the keywords that select a buffer of an RPC call. The dcerpc and smb protocols share them. Need is
// the progress that a transaction must have reached before the keyword is evaluated.
func rpcBuffers() []Buffer {
	return []Buffer{{
		Names: []string{"dcerpc.stub_data", "dce_stub_data"}, Dirs: Both, Need: After(dcerpc.Done),
		Get: func(v *View, _ int, _ []byte) ([]byte, bool) {
			c := rpcCall(v)
			if c == nil || !c.Sides[v.Dir].Seen {
				return nil, false
			}
			return c.Sides[v.Dir].Stub, true
		},
	}}
}

// rpcTests returns the keywords that test a property of an RPC call. The dcerpc and smb protocols share them.
func rpcTests() []Test {
	need := Need{flow.ToServer: dcerpc.Begun} // the values come from the request, even when a response is matched
	return []Test{
		{
			Names: []string{"dcerpc.iface", "dce_iface"},
			Dirs:  Both,
			Need:  need,
			Value: ValueNeeded,
			Parse: parseInterface,
		},
		{Names: []string{"dcerpc.opnum", "dce_opnum"}, Dirs: Both, Need: need, Value: ValueNeeded, Parse: parseOpnum},
	}
}

// parseInterface reads "uuid[,[<>!=]version][,any_frag]".
func parseInterface(value string) (func(v *View) bool, error) {
	parts := strings.Split(value, ",")
	uuid, ok := dcerpc.ParseUUID(strings.TrimSpace(parts[0]))
	if !ok {
		return nil, fmt.Errorf("%q is not an interface UUID", strings.TrimSpace(parts[0]))
	}
	anyFragment := false
	operator := byte(0)
	version := uint16(0)
	for i, p := range parts[1:] {
		p = strings.TrimSpace(p)
		switch {
		case p == "any_frag" && !anyFragment:
			anyFragment = true
		case i == 0 && len(p) > 1 && strings.IndexByte("<>!=", p[0]) >= 0:
			n, err := strconv.ParseUint(strings.TrimSpace(p[1:]), 10, 16)
			if err != nil {
				return nil, fmt.Errorf("interface version %q is not a 16-bit number", p[1:])
			}
			operator = p[0]
			version = uint16(n)
		default:
			return nil, fmt.Errorf("%q is neither a version with operator nor any_frag", p)
		}
	}
	return func(v *View) bool {
		c := rpcCall(v)
		if c == nil {
			return false
		}
		// Use the current direction's side of the call, or the request if that side has not been seen.
		side := &c.Sides[v.Dir]
		if !side.Seen {
			side = &c.Sides[flow.ToServer]
		}
		// Without any_frag, only the first fragment of a call matches.
		if !side.Seen || !anyFragment && !side.First {
			return false
		}
		for i := range c.Interfaces {
			if c.Interfaces[i].UUID == uuid && versionMatches(operator, c.Interfaces[i].Major, version) {
				return true
			}
		}
		return false
	}, nil
}

// versionMatches reports whether got compares to want as operator requires. An operator of 0 means that the rule names
// no version, and matches any.
func versionMatches(operator byte, got, want uint16) bool {
	switch operator {
	case '<':
		return got < want
	case '>':
		return got > want
	case '!':
		return got != want
	case '=':
		return got == want
	}
	return true
}

// parseOpnum reads a list of numbers and ranges, bounds included.
func parseOpnum(value string) (func(v *View) bool, error) {
	type span struct{ from, to uint16 }
	var list []span
	for _, p := range strings.Split(value, ",") {
		low, high, isRange := strings.Cut(strings.TrimSpace(p), "-")
		from, err := strconv.ParseUint(strings.TrimSpace(low), 10, 16)
		if err != nil {
			return nil, fmt.Errorf("operation %q is not a 16-bit number", p)
		}
		to := from
		if isRange {
			to, err = strconv.ParseUint(strings.TrimSpace(high), 10, 16)
			if err != nil {
				return nil, fmt.Errorf("operation range %q does not end with a number of 16 bits", p)
			}
			if to <= from {
				return nil, errors.New("operation range ends before it begins")
			}
		}
		list = append(list, span{uint16(from), uint16(to)})
	}
	return func(v *View) bool {
		c := rpcCall(v)
		if c == nil || !c.Sides[flow.ToServer].Seen {
			return false
		}
		for _, s := range list {
			if c.Opnum >= s.from && c.Opnum <= s.to {
				return true
			}
		}
		return false
	}, nil
}

// dceRPC returns the rule keywords of DCE/RPC over TCP and UDP.
func dceRPC() Protocol {
	return Protocol{
		App:     flow.AppDCERPC,
		Buffers: rpcBuffers(),
		Tests:   rpcTests(),
		Events:  dcerpc.Anomalies,
		Frames:  dcerpc.Frames,
	}
}
