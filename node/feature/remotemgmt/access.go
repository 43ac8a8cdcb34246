package remotemgmt

import (
	"context"
	"time"

	"fengsui/node/storage/docstore"
)

// Access is what a site allows the sites above to do.
type Access string

// These are the levels of access. A site that has not chosen has AccessRead.
const (
	AccessNone   Access = "none"
	AccessRead   Access = "read"
	AccessChange Access = "change"
)

const accessID = "site"

// AuditObject names the site's choice in the audit trail.
const AuditObject = "remote management"

var auditActions = map[Access]string{
	AccessNone:   "set to no access",
	AccessRead:   "set to read only",
	AccessChange: "set to read and change",
}

type storedAccess struct {
	docstore.Head
	Access Access `json:"access"`
}

// AccessStore holds the site's choice in its ledger.
type AccessStore struct {
	docs    *docstore.Store
	choices *docstore.Collection[*storedAccess]
}

// OpenAccess returns the AccessStore of a site.
func OpenAccess(docs *docstore.Store) *AccessStore {
	return &AccessStore{docs: docs, choices: docstore.Open[*storedAccess](docs, "remote management choices", 1)}
}

func (s *AccessStore) read() (storedAccess, error) {
	all, err := s.choices.All()
	if stored := all[accessID]; stored != nil {
		return *stored, err
	}
	return storedAccess{Head: docstore.Head{ID: accessID}, Access: AccessRead}, err
}

// Get returns the site's choice.
func (s *AccessStore) Get() (Access, error) {
	stored, err := s.read()
	return stored.Access, err
}

// Set changes the site's choice.
func (s *AccessStore) Set(ctx context.Context, access Access) error {
	action, known := auditActions[access]
	if !known {
		return docstore.Invalidf("%.32q is no level of access: choose none, read or change", access)
	}
	return docstore.Retry(func() error {
		stored, err := s.read()
		if err != nil {
			return err
		}
		stored.Access = access
		return s.docs.Commit(ctx, AuditObject, action, s.choices.Put(&stored))
	})
}

// RepeatRestriction repeats a choice that the audit trail shows at a time, if it allows less than the stored choice
// and is later. It reports whether it has changed anything.
func (s *AccessStore) RepeatRestriction(ctx context.Context, auditAction string, at time.Time) (bool, error) {
	stored, err := s.read()
	if err != nil || stored.Changed.After(at) {
		return false, err
	}
	for _, access := range []Access{AccessNone, AccessRead} {
		if access == stored.Access {
			break
		}
		if auditActions[access] == auditAction {
			return true, s.Set(ctx, access)
		}
	}
	return false, nil
}

// Watch returns a channel that is closed when the choice changes.
func (s *AccessStore) Watch() <-chan struct{} { return s.choices.Watch() }
