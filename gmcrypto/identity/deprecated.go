package identity

import (
	"time"

	"fengsui/gmcrypto"
)

// WithGuests is the earlier name of [Trust.WithEnrollingPeers].
//
// Deprecated: Use [Trust.WithEnrollingPeers].
func (t *Trust) WithGuests() *Trust {
	return t.WithEnrollingPeers()
}

// ErrGuest is the earlier name of [ErrEnrolmentOnly].
//
// Deprecated: Use [ErrEnrolmentOnly].
var ErrGuest = ErrEnrolmentOnly

// Guest is the earlier name of [NewEnrolmentCertificate].
//
// Deprecated: Use [NewEnrolmentCertificate].
func Guest(key *gmcrypto.PrivateKey, site Site, node string, from time.Time) (*Certificate, error) {
	return NewEnrolmentCertificate(key, site, node, from)
}

// RoleGuest is the earlier name of [RoleEnrolling].
//
// Deprecated: Use [RoleEnrolling].
const RoleGuest = RoleEnrolling

// CheckLine is the earlier name of [CheckSuccession].
//
// Deprecated: Use [CheckSuccession].
func CheckLine(roots []*Certificate) error {
	return CheckSuccession(roots)
}

// LineMax is the earlier name of [MaxRoots].
//
// Deprecated: Use [MaxRoots].
const LineMax = MaxRoots
