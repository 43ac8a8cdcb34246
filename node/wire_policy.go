package node

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/builtin"
	"fengsui/node/policy"
	"fengsui/node/policy/edit"
	"fengsui/node/soc/triage"
)

type policiesPort struct{ n *Node }

func (n *Node) editor() *edit.Editor {
	return &edit.Editor{Desk: n.rollouts(), Bench: n.detect.bench, Issue: policiesPort{n}.Issue, Builtin: n.detect.rules.builtinRules, Values: n.detect.rules.values}
}

// Issue signs and commits a document.
func (p policiesPort) Issue(ctx context.Context, r api.PolicyRequest) (api.Policy, error) {
	if err := editable(r.Kind, r.Name); err != nil {
		return api.Policy{}, err
	}
	skipped, err := p.n.editor().Unpack(ctx, &r)
	if err != nil {
		return api.Policy{}, err
	}
	if !r.Empty && policy.Empty(r.Body) {
		return api.Policy{}, api.Problemf(api.CodeBadRequest, "look at the file; to put out of force what this name held, add --empty (in the API \"empty\": true)",
			"%s %s has no entry, only empty lines or comments", r.Kind, r.Name)
	}
	if r.Kind == policy.KindSigma {
		if err := checkSigma(r.Name, r.Body); err != nil {
			return api.Policy{}, err
		}
	}
	if r.Kind == policy.KindBuiltin {
		if err := builtin.Check(r.Body); err != nil {
			return api.Policy{}, err
		}
	}
	if err := p.n.editor().Guard(r); err != nil {
		return api.Policy{}, err
	}
	issued, err := p.n.rollouts().Issue(ctx, r)
	issued.Skipped = skipped
	return issued, err
}

// editable refuses the documents that people do not issue by hand.
func editable(kind, name string) error {
	if triage.Reserved(name) {
		return api.Problemf(api.CodeRefused, "undo the decision at its alert, or choose another name", "%s is written from what people decide about alerts", name)
	}
	if !policy.Known(kind) {
		return api.Problemf(api.CodeBadRequest, "", "kind is %q, want one of %v", kind, policy.Kinds())
	}
	return nil
}

// Policies lists the newest version of every document.
func (p policiesPort) Policies(ctx context.Context) ([]api.Policy, error) {
	return p.n.rollouts().Policies(ctx)
}

// Policy returns one document with its body.
func (p policiesPort) Policy(_ context.Context, issuer, kind, name string) (api.Policy, error) {
	return p.n.rollouts().Policy(issuer, kind, name)
}

// PolicyStatus returns what every site and node did with a document.
func (p policiesPort) PolicyStatus(ctx context.Context, issuer, kind, name string) (api.PolicyStatus, error) {
	return p.n.rollouts().Status(ctx, issuer, kind, name)
}

func hexOf(b []byte) string { return hex.EncodeToString(b) }

// newID makes an identifier.
func newID() (id [wire.IDBytes]byte, err error) {
	if _, err = rand.Read(id[:]); err != nil {
		err = fmt.Errorf("read random bytes: %w", err)
	}
	return id, err
}
