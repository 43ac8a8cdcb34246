package upload

import (
	"errors"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// isFromFormerRoot reports whether a stored statement was signed before this site joined its current tree. The parent
// would refuse such a statement.
func (s *session) isFromFormerRoot(v *journal.Signed) bool {
	return v != nil && errors.Is(v.Verify(s.cfg.Trust), identity.ErrUntrusted)
}

// grantFor returns the grant to present for an epoch. If the grant is for a site below and was signed under a former
// root, grantFor signs it again and queues it for storage.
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
