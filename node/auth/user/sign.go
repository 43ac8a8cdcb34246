package user

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/auth/user/signature"
)

// Why somebody cannot sign.
var (
	ErrKeySealed   = errors.New("your signing key is locked until you show your second factor")
	ErrNotEntitled = errors.New("only a person signs, who is logged in at their own site and whose account is still as it was then")
)

// unsealedFor is how long a second factor lets its session sign: long enough for a few papers, as no code is good twice.
const unsealedFor = 2 * time.Minute

// unseal lets a session sign, if what it has just shown is a second factor.
func (l *live) unseal(digest [32]byte, a *stored, kind string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if u, ok := l.used[digest]; ok && (kind == recoveryFactor || slices.ContainsFunc(a.Factors, func(f storedFactor) bool { return f.Kind == kind })) {
		u.unsealed = u.proven
		l.used[digest] = u
	}
}

// Sign puts a person's own signature under a statement. Whether it is theirs to sign, the caller has decided by the session's roles.
func (b *Service) Sign(ctx context.Context, s *Session, what signature.Statement) (*signature.Signature, error) {
	if s == nil || s.Token != "" {
		return nil, ErrNotEntitled
	}
	now := time.Now()
	a, sessions, err := b.standing(s.Account.Number, now) // a change of roles has ended them all
	if err != nil {
		return nil, err
	}
	if over(a, now) != nil || len(a.Factors) == 0 || !slices.ContainsFunc(sessions, func(x standing) bool { return x.digest == s.digest }) {
		return nil, ErrNotEntitled
	}
	b.live.mu.Lock()
	unsealed := b.live.used[s.digest].unsealed
	b.live.mu.Unlock()
	if now.Sub(unsealed) > unsealedFor {
		return nil, ErrKeySealed
	}
	key, err := b.signingKey(ctx, a)
	if err != nil {
		return nil, fmt.Errorf("unseal the signing key of account %d: %w", a.Number, err)
	}
	b.cfg.Audit.Happened(ctx, object(a.Number), "signed "+what.Document.String())
	return signature.Sign(signature.Claim{Statement: what, Site: b.cfg.Site, Name: s.Account.Name, Full: s.Account.Full, Unit: s.Account.Unit, At: now}, key, b.cfg.Signer)
}

// signingKey opens an account's key, which is drawn when it first signs.
func (b *Service) signingKey(ctx context.Context, a *stored) (*gmcrypto.PrivateKey, error) {
	whose := fmt.Appendf(nil, "fengsui user signing key v1 %d", a.Number)
	if a.Key != nil {
		plain, err := b.cfg.Sealer.Open(nil, a.Key, whose)
		if err != nil {
			return nil, err
		}
		defer clear(plain)
		return gmcrypto.ParseKey(plain, nil)
	}
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		return nil, err
	}
	plain, err := gmcrypto.MarshalKey(key, nil)
	if err != nil {
		return nil, err
	}
	defer clear(plain)
	_, err = b.propose(ctx, KindProof, proofCommand{Number: a.Number, Key: b.cfg.Sealer.Seal(nil, plain, whose)})
	return key, err
}
