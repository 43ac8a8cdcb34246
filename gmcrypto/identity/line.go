package identity

import (
	"fmt"
	"time"

	"fengsui/gmcrypto"
)

const (
	// Overlap is how long a root is believed after another has taken its place: a year, and the day by which
	// certificates begin in the past.
	Overlap = 366 * 24 * time.Hour
	// LineMax is the most roots a tree remembers.
	LineMax = 8
)

// Succeed makes the certificate of the root that takes the place of an earlier one. The earlier one signs it: whoever
// believes that, and has heard of nothing else, believes its successor by the chain alone.
func Succeed(old *gmcrypto.PrivateKey, root *Certificate, next *gmcrypto.PublicKey, from time.Time, valid time.Duration) (*Certificate, error) {
	if err := checkIssuer(old, root); err != nil {
		return nil, fmt.Errorf("make the successor of %s: %w", root, err)
	}
	t, err := newTemplate(root.subject, root.displayName, next, from, valid)
	if err != nil {
		return nil, fmt.Errorf("make the successor of %s: %w", root, err)
	}
	if !t.NotBefore.After(root.NotBefore()) { // two of a day, or a clock that was set back: the line keeps its order
		t.NotBefore = root.NotBefore().Add(time.Second)
	}
	t.MaxPathLen = pathLengthMax
	t.AuthorityKeyId = root.x.SubjectKeyId // issuer and subject have one name, so nothing else tells them apart
	return sign(t, root.x.ToX509(), next, old)
}

// CheckLine tells whether roots are those of one tree, the newest first, each signed by the one after it.
func CheckLine(roots []*Certificate) error {
	if len(roots) == 0 || len(roots) > LineMax {
		return fmt.Errorf("%d roots in a line, want 1 to %d: %w", len(roots), LineMax, ErrMalformed)
	}
	for i, c := range roots {
		if c.Role() != RoleSite || c.Site() != roots[0].Site() {
			return newChainError(roots, i, fmt.Errorf("%w: it is no root of %s", ErrLevel, roots[0].Site()))
		}
		if i == 0 {
			continue
		}
		next := roots[i-1]
		if !namesIssuer(next, c) || !next.NotBefore().After(c.NotBefore()) {
			return newChainError(roots, i-1, fmt.Errorf("%w: it does not follow the root before it", ErrSignature))
		}
		if err := next.checkSignedBy(c); err != nil {
			return newChainError(roots, i-1, err)
		}
	}
	return nil
}

// Follow makes t believe the roots of a line that CheckLine accepts, and nobody else: the newest without end, each other
// one until Overlap after its successor began.
func (t *Trust) Follow(line []*Certificate) error {
	if err := CheckLine(line); err != nil {
		return err
	}
	anchors := map[gmcrypto.Fingerprint]anchor{}
	for i, c := range line {
		a := anchor{cert: c}
		if i > 0 {
			a.replacedAt = line[i-1].NotBefore()
		}
		anchors[c.Fingerprint()] = a
	}
	t.anchors.Store(&anchors)
	return nil
}

// anchor is an authority that is believed without further proof.
type anchor struct {
	cert       *Certificate // nil: known by fingerprint only
	replacedAt time.Time    // when its successor began; zero: it has none
}

// checkRotation tells whether a path that ends in the anchor may still be believed at now. What has lapsed is good for being
// certified anew, like any certificate that has ended.
func (a anchor) checkRotation(path []*Certificate, now time.Time) error {
	top := len(path) - 1
	switch {
	case a.replacedAt.IsZero():
		return nil
	case now.After(a.replacedAt.Add(Overlap)):
		return newChainError(path, top, fmt.Errorf("%w (another root took its place on %s)", ErrExpired, a.replacedAt.Format(time.DateOnly)))
	case top > 0 && path[top-1].Role() == RoleSite && path[top-1].NotBefore().After(a.replacedAt):
		return newChainError(path, top-1, fmt.Errorf("%w (issued by a root that had been replaced)", ErrExpired))
	}
	return nil
}
