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

// BodyBytesMax is how much of a call's body is kept. Of a longer one the approver sees an outline and the digest, and who asked sends it again.
const BodyBytesMax = 128 << 10

const sealContext = "fengsui approval v1"

// ErrUnknown says that there is no such request.
var ErrUnknown = errors.New("there is no such request")

// ErrTooLong says that an approver could not be shown what they would agree to.
var ErrTooLong = errors.New("the call is too long to be shown to a second person")

// Call is what somebody wants done.
type Call struct {
	Operation string `json:"operation"`
	Method    string `json:"method"`
	Target    string `json:"target"` // path and query
	Body      []byte `json:"body,omitempty"`
	Bytes     int    `json:"bytes"`  // of the whole body
	Digest    string `json:"digest"` // SM3 of the whole body, hex
	From      string `json:"from"`   // address of who asked
	Fetch     bool   `json:"fetch"`  // the answer is for who asked alone, so they make the call again themselves
}

// Automatic tells whether the node can make the call as soon as it is agreed to.
func (c *Call) Automatic() bool { return !c.Fetch && c.Bytes == len(c.Body) }

// Request is a call on its way past an approver.
type Request struct {
	Number                uint32
	Operation             string
	State                 State
	Asker, Decider        uint32 // numbers of accounts; 0: the node's operator, or nobody yet
	Asked, Decided, Until time.Time
	Why, Remark           string
}

// Service keeps the requests of a site. Whoever acts is the actor of the context.
type Service struct {
	Ledger      *ledger.Handle
	Sealer      *gmcrypto.Sealer
	WaitApplied func(context.Context) // waits until this node holds what was committed
}

// ClaimOrRequest tells whether a call may be made now, and uses up the agreement if so. Otherwise the call waits from now on, if it did not already.
func (svc *Service) ClaimOrRequest(ctx context.Context, asker uint32, c Call) (number uint32, agreed bool, err error) {
	c.Bytes, c.Digest = len(c.Body), fmt.Sprintf("%x", gmcrypto.SM3(c.Body))
	digest := svc.Sealer.BlindIndex("call", []byte(c.Method+" "+c.Target+" "+c.Digest))
	all, err := svc.loadRequests()
	if err != nil {
		return 0, false, err
	}
	for _, r := range all {
		switch state := r.stateAt(time.Now()); {
		case r.Asker != asker || !bytes.Equal(r.Digest, digest):
		case state == Waiting:
			return r.Number, false, nil
		case state == Agreed:
			_, err := svc.propose(ctx, step{Number: r.Number, Operation: r.Operation, To: Done})
			return r.Number, err == nil, err
		}
	}
	if c.Body, err = truncateBody(c.Body); err != nil {
		return 0, false, err
	}
	plain, err := json.Marshal(c)
	if err != nil {
		return 0, false, fmt.Errorf("encode a call: %w", err)
	}
	number, err = svc.propose(ctx, step{Operation: c.Operation, To: Waiting, Digest: digest, Call: svc.Sealer.Seal(nil, plain, []byte(sealContext))})
	return number, false, err
}

// truncateBody shortens a long body without losing a field: only a document in it (the field "body") is cut. Nothing can hide behind padding.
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

// Transition takes a request to another state, with some words. Who asked "moves" it to Waiting to say why.
func (svc *Service) Transition(ctx context.Context, number uint32, to State, comment string) error {
	r, err := svc.Request(number)
	if err == nil {
		_, err = svc.propose(ctx, step{Number: number, Operation: r.Operation, To: to, Words: svc.Sealer.Seal(nil, []byte(comment), []byte(sealContext))})
	}
	return err
}

// Requests lists those that are kept, the newest first.
func (svc *Service) Requests() ([]Request, error) {
	all, err := svc.loadRequests()
	decrypt := func(sealed []byte) string {
		plain, _ := svc.Sealer.Open(nil, sealed, []byte(sealContext)) // nothing was said
		return string(plain)
	}
	var out []Request
	for _, r := range slices.Backward(all) {
		out = append(out, Request{
			Number: r.Number, Operation: r.Operation, State: r.stateAt(time.Now()), Asker: r.Asker, Decider: r.Decider,
			Asked: r.Asked, Decided: r.Decided, Until: r.Until, Why: decrypt(r.Why), Remark: decrypt(r.Remark),
		})
	}
	return out, err
}

// Request returns one of them.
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

// Call returns what a request asks for.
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

func (svc *Service) propose(ctx context.Context, s step) (uint32, error) {
	v, err := svc.Ledger.ProposeJSON(ctx, KindStep, s)
	if err != nil {
		return 0, err
	}
	svc.WaitApplied(ctx)
	return binary.BigEndian.Uint32(v), nil
}
