package upload

import (
	"errors"
	"time"

	"fengsui/cascade/journal"
	"fengsui/gmcrypto/identity"
)

// former tells whether a stored statement was signed before this site joined its present tree. The parent would refuse it.
func (s *session) former(v *journal.Signed) bool {
	return v != nil && errors.Is(v.Verify(s.cfg.Trust), identity.ErrUntrusted)
}

// grantFor returns the grant to show for a life. One for a site below that was signed under a former root is signed again, and stored.
func (s *session) grantFor(life journal.EpochInfo) (*journal.Signed, error) {
	if life.Origin == s.cfg.Origin || !s.former(life.Grant) {
		return life.Grant, nil
	}
	again := life.Grant.Statement
	again.By, again.At = s.cfg.Origin, time.Now().UnixNano()
	grant, err := again.Sign(s.cfg.Signer)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.store = append(s.store, grant)
	return grant, nil
}
