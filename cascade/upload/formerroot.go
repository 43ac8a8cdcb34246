package upload

import (
	"errors"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// isFromFormerRoot reports whether a stored statement was signed under the root certificate of a tree of sites to which
// this site no longer belongs. The current parent does not trust that root, and would refuse the statement.
func (s *session) isFromFormerRoot(v *journal.Signed) bool {
	return v != nil && errors.Is(v.Verify(s.cfg.Trust), identity.ErrUntrusted)
}

// grantFor returns the grant to present to the parent for an epoch. An epoch is one generation of a site's record
// streams, and its grant is the signed statement by which that site's parent accepted it.
//
// The stored grant is returned unchanged, unless it is for a site below and was signed under a former root. In that
// case this site signs the grant again, and queues the new grant to be stored in the ledger.
func (s *session) grantFor(epoch journal.EpochInfo) (*journal.Signed, error) {
	if epoch.Origin == s.cfg.Origin || !s.isFromFormerRoot(epoch.Grant) {
		return epoch.Grant, nil
	}
	statement := epoch.Grant.Statement
	statement.By = s.cfg.Origin
	statement.At = time.Now().UnixNano()
	grant, err := statement.Sign(s.cfg.Signer)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsavedStatements = append(s.unsavedStatements, grant)
	return grant, nil
}
