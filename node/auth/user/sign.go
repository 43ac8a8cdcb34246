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

// Errors returned by Sign.
var (
	ErrKeyLocked   = errors.New("your signing key is locked until you verify your second factor")
	ErrNotEntitled = errors.New(
		"only a user logged in at their own site, whose account has not changed since, can sign")
)

// keyUnlockDuration is how long a session may sign after presenting a second factor. It is long enough for signing
// several documents, because the user cannot present the same one-time code again for each of them.
const keyUnlockDuration = 2 * time.Minute

// unlockSigningKey allows the session with the given token digest to sign for keyUnlockDuration from its latest
// authentication. kind is the kind of credential that the session has just presented. It must be a recovery code or one
// of the account's second factors; otherwise nothing is unlocked.
func (l *localSessions) unlockSigningKey(digest [32]byte, a *storedAccount, kind string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	activity, ok := l.activity[digest]
	if !ok {
		return
	}
	hasKind := func(f storedFactor) bool { return f.Kind == kind }
	if kind == recoveryFactor || slices.ContainsFunc(a.Factors, hasKind) {
		activity.keyUnlocked = activity.authenticated
		l.activity[digest] = activity
	}
}

// Sign signs a statement with the user's personal key. The caller must have checked that the session's roles allow the
// user to sign it.
func (svc *Service) Sign(ctx context.Context, s *Session, statement signature.Statement) (*signature.Signature, error) {
	if s == nil || s.TokenName != "" { // a session that uses an API token cannot sign
		return nil, ErrNotEntitled
	}
	now := time.Now()
	// A change of roles ends all sessions, so a session that is still listed has the account's current roles.
	a, sessions, err := svc.activeSessions(s.Account.Number, now)
	if err != nil {
		return nil, err
	}
	if checkActive(a, now) != nil || len(a.Factors) == 0 ||
		!slices.ContainsFunc(sessions, func(entry sessionEntry) bool { return entry.digest == s.digest }) {
		return nil, ErrNotEntitled
	}
	svc.sessions.mu.Lock()
	unlockedAt := svc.sessions.activity[s.digest].keyUnlocked
	svc.sessions.mu.Unlock()
	if now.Sub(unlockedAt) > keyUnlockDuration {
		return nil, ErrKeyLocked
	}
	key, err := svc.signingKey(ctx, a)
	if err != nil {
		return nil, fmt.Errorf("unseal the signing key of account %d: %w", a.Number, err)
	}
	svc.cfg.Audit.RecordEvent(ctx, auditObject(a.Number), "signed "+statement.Document.String())
	// The user's key signs the claim, and the site countersigns it with Signer.
	return signature.Sign(signature.Claim{
		Statement: statement,
		Site:      svc.cfg.Site,
		Name:      s.Account.Name,
		Full:      s.Account.FullName,
		Unit:      s.Account.Unit,
		At:        now,
	}, key, svc.cfg.Signer)
}

// signingKey returns an account's decrypted signing key, and generates one on first use.
func (svc *Service) signingKey(ctx context.Context, a *storedAccount) (*gmcrypto.PrivateKey, error) {
	aad := fmt.Appendf(nil, "fengsui user signing key v1 %d", a.Number)
	if a.SigningKey != nil {
		plain, err := svc.cfg.Sealer.Open(nil, a.SigningKey, aad)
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
	// Store the encrypted key. KindCredentials is the ledger command that changes an account's credentials.
	_, err = svc.propose(ctx, KindCredentials, credentialCommand{
		Number:     a.Number,
		SigningKey: svc.cfg.Sealer.Seal(nil, plain, aad),
	})
	return key, err
}
