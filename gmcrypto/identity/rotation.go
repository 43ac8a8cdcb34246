package identity

import (
	"fmt"
	"time"

	"fengsui/gmcrypto"
)

const (
	// Overlap is how long a root remains trusted after it is replaced: a year, plus the day by which certificates are
	// backdated.
	Overlap = 366 * 24 * time.Hour
	// MaxRoots is the maximum number of successive root certificates that a tree of sites retains.
	MaxRoots = 8
)

// Succeed creates the certificate of a root that replaces an earlier one. The earlier root signs it, so a peer that
// trusts only the earlier root can verify the successor from the chain alone.
func Succeed(
	rootKey *gmcrypto.PrivateKey,
	root *Certificate,
	successorKey *gmcrypto.PublicKey,
	from time.Time,
	validity time.Duration,
) (*Certificate, error) {
	if err := checkIssuer(rootKey, root); err != nil {
		return nil, fmt.Errorf("make the successor of %s: %w", root, err)
	}
	template, err := newTemplate(root.subject, root.displayName, successorKey, from, validity)
	if err != nil {
		return nil, fmt.Errorf("make the successor of %s: %w", root, err)
	}
	// A successor must start later than its predecessor. That may not hold after two rotations in a day, or after the
	// clock was set back.
	if !template.NotBefore.After(root.NotBefore()) {
		template.NotBefore = root.NotBefore().Add(time.Second)
	}
	template.MaxPathLen = pathLengthMax
	// issuer and subject share a name, so only the key ID distinguishes them
	template.AuthorityKeyId = root.x.SubjectKeyId
	return sign(template, root.x, successorKey, rootKey)
}

// CheckSuccession checks that roots are the successive root certificates of one tree of sites, newest first, each
// signed by the next in the slice.
func CheckSuccession(roots []*Certificate) error {
	if len(roots) == 0 || len(roots) > MaxRoots {
		return fmt.Errorf("%d roots in the rotation chain, want 1 to %d: %w", len(roots), MaxRoots, ErrMalformed)
	}
	for i, c := range roots {
		if c.Role() != RoleSite || c.Site() != roots[0].Site() {
			return newChainError(roots, i, fmt.Errorf("%w: it is not a root of %s", ErrLevel, roots[0].Site()))
		}
		if i == 0 {
			continue
		}
		successor := roots[i-1]
		if !namesIssuer(successor, c) || !successor.NotBefore().After(c.NotBefore()) {
			return newChainError(roots, i-1, fmt.Errorf("%w: it does not follow the root before it", ErrSignature))
		}
		if err := successor.checkSignedBy(c); err != nil {
			return newChainError(roots, i-1, err)
		}
	}
	return nil
}

// Follow replaces t's anchors with a succession of roots that CheckSuccession accepts. The newest is trusted
// indefinitely, and each other root until Overlap after its successor became valid.
func (t *Trust) Follow(roots []*Certificate) error {
	if err := CheckSuccession(roots); err != nil {
		return err
	}
	anchors := map[gmcrypto.Fingerprint]anchor{}
	for i, c := range roots {
		a := anchor{cert: c}
		if i > 0 {
			a.replacedAt = roots[i-1].NotBefore()
		}
		anchors[c.Fingerprint()] = a
	}
	t.anchors.Store(&anchors)
	return nil
}

// anchor is a trust anchor.
type anchor struct {
	cert       *Certificate // nil: known by fingerprint only
	replacedAt time.Time    // its successor's NotBefore; zero if it has no successor
}

// checkRotation checks that a path ending in the anchor is still trusted at now, given that the anchor may have been
// replaced. It fails with ErrExpired, so the peer can renew as with any expired certificate.
func (a anchor) checkRotation(path []*Certificate, now time.Time) error {
	top := len(path) - 1
	switch {
	case a.replacedAt.IsZero():
		return nil
	case now.After(a.replacedAt.Add(Overlap)):
		return newChainError(path, top,
			fmt.Errorf("%w (another root took its place on %s)", ErrExpired, a.replacedAt.Format(time.DateOnly)))
	// A replaced root must not issue new site certificates, even during the overlap.
	case top > 0 && path[top-1].Role() == RoleSite && path[top-1].NotBefore().After(a.replacedAt):
		return newChainError(path, top-1, fmt.Errorf("%w (issued by a root that had been replaced)", ErrExpired))
	}
	return nil
}
