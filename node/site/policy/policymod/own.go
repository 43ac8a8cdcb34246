package policymod

import (
	"context"
	"errors"
	"fmt"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
)

// IssueDraft signs and commits a policy that a module has generated. A policy is a versioned document, such as a rule
// set, for this site and the sites below. IssueDraft skips the checks that Issue applies to a user's request.
func (m *Module) IssueDraft(ctx context.Context, draft issue.Draft) (*wire.Document, error) {
	return m.tree.Publisher.Issue(ctx, draft)
}

// ReadOwn returns the text and the number of the newest version of a policy that this site has issued. The version is 0
// if there is no such policy.
func (m *Module) ReadOwn(kind, name string) (body []byte, version uint64, err error) {
	store := m.PolicyStore()
	info, err := store.DocumentInfo(issue.Key{Issuer: m.Site, Kind: kind, Name: name})
	if err != nil || info.Newest() == nil {
		return nil, 0, err
	}
	// Versions lists the newest first.
	stored, readErr := store.Body(info.Versions[0])
	text, decodeErr := policy.Text(stored)
	return []byte(text), info.Newest().Version, errors.Join(readErr, decodeErr)
}

// ReplaceOwn issues the next version of one of this site's policies, to the same targets as before. replaces is the
// version that the caller has read, or 0 for a new policy. ReplaceOwn fails with docstore.ErrChanged if that is no
// longer the newest version.
func (m *Module) ReplaceOwn(ctx context.Context, kind, name string, body []byte, replaces uint64) error {
	info, err := m.PolicyStore().DocumentInfo(issue.Key{Issuer: m.Site, Kind: kind, Name: name})
	if err != nil {
		return err
	}
	// Replaces: 0 alone would disable the conflict check. First makes the call fail if any version exists.
	draft := issue.Draft{Kind: kind, Name: name, Body: body, Replaces: replaces, First: replaces == 0}
	for _, target := range info.Newest().GetTargets() {
		draft.Targets = append(draft.Targets, identity.Site(target))
	}
	_, err = m.IssueDraft(ctx, draft)
	if wire.CodeOf(err) == wire.CodeConflict {
		// Wait until this node has applied the conflicting change, so that a caller who reads again sees the new
		// version.
		m.WaitApplied(ctx)
		return fmt.Errorf("%w: %w", docstore.ErrChanged, err)
	}
	// FinishProposal converts err to an API error or, on success, waits until this node has applied the change.
	return m.FinishProposal(ctx, err)
}
