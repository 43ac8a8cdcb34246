package upload

import (
	"errors"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// isFromFormerRoot tells whether a stored statement was signed before this site joined its present tree. The parent would refuse it.
func (s *session) isFromFormerRoot(v *journal.Signed) bool {
	return v != nil && errors.Is(v.Verify(s.cfg.Trust), identity.ErrUntrusted)
}

// grantFor returns the grant to show for a life. One for a site below that was signed under a former root is signed again, and stored.
func (s *session) grantFor(epoch journal.EpochInfo) (*journal.Signed, error) {
	if epoch.Origin == s.cfg.Origin || !s.isFromFormerRoot(epoch.Grant) {
		return epoch.Grant, nil
	}
	statement := epoch.Grant.Statement
	statement.By, statement.At = s.cfg.Origin, time.Now().UnixNano()
	grant, err := statement.Sign(s.cfg.Signer)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved = append(s.unsaved, grant)
	return grant, nil
}
