package approval

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

// BodyBytesMax limits how much of a call's body is stored. For a longer body the approver sees a truncated form and the
// digest, and the requester must send the call again.
const BodyBytesMax = 128 << 10

const sealContext = "fengsui approval v1"

// ErrUnknown means that there is no such request.
var ErrUnknown = errors.New("there is no such request")

// ErrTooLong means that the call is too long to be shown to an approver.
var ErrTooLong = errors.New("the call is too long to be shown to a second person")

// Call is the API call that needs approval.
type Call struct {
	Operation string `json:"operation"`
	Method    string `json:"method"`
	Target    string `json:"target"` // path and query
	Body      []byte `json:"body,omitempty"`
	Bytes     int    `json:"bytes"`  // of the whole body
	Digest    string `json:"digest"` // SM3 of the whole body, hex
	From      string `json:"from"`   // the requester's address
	// RequesterRepeats is set if only the requester may see the response. The requester must then repeat the call after
	// it is approved.
	RequesterRepeats bool `json:"fetch"`
	// Node is set if the call acts on one node alone, which is then the only one that may make it. RequesterRepeats is set
	// too, so that a node of an earlier release does not make the call.
	Node string `json:"node,omitempty"`
	// BodyVaries is set if the approval covers the call with any body, because the requester cannot send the same again.
	BodyVaries bool `json:"body_varies,omitempty"`
}

// IsAutomaticAt reports whether the node can make the call itself as soon as it is approved.
func (c *Call) IsAutomaticAt(node string) bool {
	if c.BodyVaries || c.Bytes != len(c.Body) {
		return false
	}
	if c.Node != "" {
		return c.Node == node
	}
	return !c.RequesterRepeats
}

// identity returns the text that two calls share if one approval covers both.
func (c *Call) identity() string {
	text := c.Method + " " + c.Target
	if !c.BodyVaries {
		text += " " + c.Digest
	}
	if c.Node != "" {
		text += " at " + c.Node
	}
	return text
}

// Request is the approval state of one call.
type Request struct {
	Number                  uint32
	Operation               string
	State                   State
	Requester, Decider      uint32 // account numbers; 0: the node's operator, or not decided yet
	Asked, Decided, Expires time.Time
	// Justification is the reason that the requester gives. Remark says why the request was declined or the call
	// failed.
	Justification, Remark string
	// Offline is set if the approval was given on paper or by telephone, and the requester has recorded it.
	Offline *OfflineApproval
}

// Service manages a site's approval requests. Each change of a request's state is called a step, and is committed as a
// command to the site's replicated ledger. A step is attributed to the user that the context carries.
type Service struct {
	Ledger      *ledger.Handle
	Sealer      *gmcrypto.Sealer
	WaitApplied func(context.Context) // waits until this node has applied all committed commands
}

// ClaimOrRequest reports whether the call is approved, and consumes the approval if so. Otherwise it creates a request
// for the call, unless one is already waiting.
func (svc *Service) ClaimOrRequest(
	ctx context.Context, requester uint32, c Call,
) (number uint32, approved bool, err error) {
	c.Bytes = len(c.Body)
	c.Digest = fmt.Sprintf("%x", gmcrypto.SM3(c.Body))
	// Calls are stored encrypted. The blind index, a keyed hash, allows the same call to be recognized without
	// decrypting it. A stored request holds this index in its Digest field.
	callIndex := svc.Sealer.BlindIndex("call", []byte(c.identity()))
	all, err := svc.loadRequests()
	if err != nil {
		return 0, false, err
	}
	for _, r := range all {
		if r.Requester != requester || !bytes.Equal(r.Digest, callIndex) {
			continue
		}
		switch r.stateAt(time.Now()) { // an expired request matches neither case
		case Waiting:
			return r.Number, false, nil
		case Agreed:
			// The request is approved. Moving it to Done consumes the approval.
			_, err := svc.propose(ctx, step{Number: r.Number, Operation: r.Operation, To: Done})
			return r.Number, err == nil, err
		}
	}
	c.Body, err = truncateBody(c.Body)
	if err != nil {
		return 0, false, err
	}
	plain, err := json.Marshal(c)
	if err != nil {
		return 0, false, fmt.Errorf("encode a call: %w", err)
	}
	number, err = svc.propose(ctx, step{
		Operation: c.Operation,
		To:        Waiting,
		Digest:    callIndex,
		Call:      svc.Sealer.Seal(nil, plain, []byte(sealContext)),
	})
	return number, false, err
}

// truncateBody shortens a long JSON request body without dropping any field. It cuts only the value of the JSON field
// named "body", which holds an uploaded document. A requester therefore cannot hide a field from the approver by
// padding the request.
func truncateBody(body []byte) ([]byte, error) {
	if len(body) <= BodyBytesMax {
		return body, nil
	}
	var fields map[string]any
	if json.Unmarshal(body, &fields) != nil {
		return nil, ErrTooLong
	}
	if document, ok := fields["body"].(string); ok {
		fields["body"] = document[:min(len(document), BodyBytesMax/2)]
	}
	short, err := json.Marshal(fields)
	if err != nil || len(short) > BodyBytesMax {
		return nil, ErrTooLong
	}
	return short, nil
}

// Transition moves a request to another state, with a comment. The requester adds a justification by moving it to
// Waiting again.
func (svc *Service) Transition(ctx context.Context, number uint32, to State, comment string) error {
	r, err := svc.Request(number)
	if err != nil {
		return err
	}
	return svc.proposeTransition(ctx, r, to, comment)
}

// proposeTransition stores the request's offline approval with the comment, because the comment replaces the remark.
func (svc *Service) proposeTransition(ctx context.Context, r Request, to State, comment string) error {
	stored, err := encodeRemark(r.Offline, comment)
	if err != nil {
		return err
	}
	_, err = svc.propose(ctx, step{
		Number:    r.Number,
		Operation: r.Operation,
		To:        to,
		Comment:   svc.Sealer.Seal(nil, []byte(stored), []byte(sealContext)),
	})
	return err
}

// Requests lists the stored requests, newest first.
func (svc *Service) Requests() ([]Request, error) {
	all, err := svc.loadRequests()
	decrypt := func(sealed []byte) string {
		plain, _ := svc.Sealer.Open(nil, sealed, []byte(sealContext)) // fails if there is no comment
		return string(plain)
	}
	var out []Request
	for _, r := range slices.Backward(all) {
		offline, remark := decodeRemark(decrypt(r.Remark))
		out = append(out, Request{
			Number:        r.Number,
			Operation:     r.Operation,
			State:         r.stateAt(time.Now()),
			Requester:     r.Requester,
			Decider:       r.Decider,
			Asked:         r.RequestedAt,
			Decided:       r.DecidedAt,
			Expires:       r.Expires,
			Justification: decrypt(r.Justification),
			Remark:        remark,
			Offline:       offline,
		})
	}
	return out, err
}

// Request returns the request with the given number.
func (svc *Service) Request(number uint32) (Request, error) {
	all, err := svc.Requests()
	if err != nil {
		return Request{}, err
	}
	if i := slices.IndexFunc(all, func(r Request) bool { return r.Number == number }); i >= 0 {
		return all[i], nil
	}
	return Request{}, ErrUnknown
}

// Call returns the call of the given request.
func (svc *Service) Call(number uint32) (c Call, err error) {
	sealed, err := svc.sealedCall(number)
	if err != nil {
		return c, err
	}
	plain, err := svc.Sealer.Open(nil, sealed, []byte(sealContext))
	if err != nil {
		return c, fmt.Errorf("read request %d: %w", number, err)
	}
	err = json.Unmarshal(plain, &c)
	return c, err
}

// propose commits a step to the ledger, waits until this node has applied it, and returns the request's number.
func (svc *Service) propose(ctx context.Context, s step) (uint32, error) {
	v, err := svc.Ledger.ProposeJSON(ctx, KindStep, s)
	if err != nil {
		return 0, err
	}
	svc.WaitApplied(ctx)
	return binary.BigEndian.Uint32(v), nil
}
