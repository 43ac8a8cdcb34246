package user

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/internal/timeutil"
	"fengsui/node/infra/clockguard"
)

// Values of Session.Todo: the tasks that a session must complete before it may do anything else.
const (
	TodoPassword = "password" // change the password
	TodoFactor   = "factor"   // bind a second factor
)

// Session is the login of a user, or of a program that acts for a user. From is the client's address. Factors names the
// authentication factors that were used. For a program, it names the kind of credential: a token or a certificate.
type Session struct {
	ID        string // public identifier for lists; not the secret token
	Account   Account
	Began     time.Time
	Until     time.Time
	From      string
	Factors   string
	Todo      []string
	Locked    bool // the user must authenticate again to continue
	AuthStale bool // the last authentication is too old for sensitive actions
	// TokenName is the name of the API token, not its secret. It is empty for a user's login.
	TokenName   string
	TokenRights []Right // the rights that a token is limited to

	digest [32]byte
}

// ByLink reports whether the session began with a login link instead of a password.
func (s *Session) ByLink() bool { return s.Factors == linkFactor }

// Errors of sessions.
var (
	ErrNoSession = errors.New("not logged in, or the session has expired")
	errInactive  = errors.New("the account is disabled or has expired")
)

const (
	addressAAD  = "fengsui user address v1"
	tokenPrefix = "fst_"
	secretLen   = 32
)

// localSessions is the session state that only this node has. Sessions are normally stored in the ledger, the site's
// replicated state. uncommitted holds those that could not be stored there for lack of a quorum. activity holds the
// activity of each session. Both maps are keyed by the digest of the session's token.
type localSessions struct {
	mu          sync.Mutex
	activity    map[[32]byte]sessionActivity
	uncommitted map[[32]byte]sessionRecord
}

// sessionActivity records when a session was last used, when its user last authenticated, and when an authentication
// last unlocked the user's signing key.
type sessionActivity struct{ lastUsed, authenticated, keyUnlocked time.Time }

// recentAuthWindow is how long an authentication counts as recent.
const recentAuthWindow = 15 * time.Minute

// maxLocalSessions limits each map of localSessions. A session whose activity is not tracked counts as locked.
const maxLocalSessions = 1 << 14

func newToken(prefix string) (token string, digest [32]byte) {
	raw := make([]byte, secretLen)
	_, _ = rand.Read(raw) // never fails
	token = prefix + base64.RawURLEncoding.EncodeToString(raw)
	return token, gmcrypto.SM3([]byte(token))
}

func decodeNumber(v []byte) uint32 {
	if len(v) != 4 {
		return 0
	}
	return binary.BigEndian.Uint32(v)
}

// beginSession creates a session and returns its token.
func (svc *Service) beginSession(
	ctx context.Context, a *storedAccount, from, factors string, now time.Time,
) (string, error) {
	const renewed = false
	return svc.startSession(ctx, a, from, factors, renewed, now)
}

// startSession creates a session and returns its token. renewed is true if the session replaces another one after a
// password change, and so is not a new login. Without a quorum, the session exists only on this node.
func (svc *Service) startSession(
	ctx context.Context, a *storedAccount, from, factors string, renewed bool, now time.Time,
) (string, error) {
	token, digest := newToken("")
	s := sessionRecord{
		User:         a.Number,
		SessionEpoch: a.SessionEpoch,
		Began:        now.UnixNano(),
		Until:        now.Add(time.Duration(svc.Rules().SessionHours) * time.Hour).UnixNano(),
		From:         svc.cfg.Sealer.Seal(nil, []byte(from), []byte(addressAAD)),
		Factors:      factors,
	}
	ctx = svc.withActor(ctx, a, from)
	// answered is false if the ledger neither committed nor refused the command, as when it has no quorum. The session
	// is then kept in memory only.
	answered, err := svc.tryPropose(ctx, KindSession, sessionCommand{Digest: digest[:], Begin: &s, Renewed: renewed})
	if !answered {
		if err = svc.sessions.addUncommitted(digest, s); err == nil {
			svc.cfg.Audit.RecordEvent(ctx, auditObject(a.Number), "logged in with "+factors)
		}
	}
	if err != nil {
		return "", err
	}
	svc.sessions.markAuthenticated(digest, now)
	return token, nil
}

// addUncommitted stores a session that the ledger could not commit.
func (l *localSessions) addUncommitted(digest [32]byte, s sessionRecord) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.uncommitted, func(_ [32]byte, old sessionRecord) bool { return old.Until <= s.Began })
	if len(l.uncommitted) >= maxLocalSessions {
		return ErrBusy
	}
	l.uncommitted[digest] = s
	return nil
}

// markActive resets a session's idle timer. It does nothing if the session was locked meanwhile, because Lock deletes
// the session's activity.
func (l *localSessions) markActive(digest [32]byte, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if activity, ok := l.activity[digest]; ok {
		activity.lastUsed = now
		l.activity[digest] = activity
	}
}

func (l *localSessions) markAuthenticated(digest [32]byte, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.activity) >= maxLocalSessions {
		maps.DeleteFunc(l.activity, func(_ [32]byte, activity sessionActivity) bool {
			return now.Sub(activity.lastUsed) > idleMinutesMax*time.Minute
		})
	}
	if len(l.activity) < maxLocalSessions {
		l.activity[digest] = sessionActivity{lastUsed: now, authenticated: now}
	}
}

// Lock locks a session immediately, so that a factor is required to continue. It is for a user who steps away.
func (svc *Service) Lock(s *Session) {
	svc.sessions.mu.Lock()
	defer svc.sessions.mu.Unlock()
	delete(svc.sessions.activity, s.digest)
}

// OnBehalf returns a session in which the node performs a user's earlier request, with the user's current rights.
func (svc *Service) OnBehalf(number uint32, from string) (*Session, error) {
	a, err := svc.loadAccount(number)
	if err != nil {
		return nil, err
	}
	if checkActive(a, time.Now()) != nil {
		return nil, invalidf("the account of who asked is stopped or has ended")
	}
	account, err := svc.decryptAccount(a)
	return &Session{Account: account, From: from}, err
}

// Session returns the session of a token. isActivity resets the idle timer; set it for calls made by a user, but not
// for automatic page refreshes.
func (svc *Service) Session(token string, isActivity bool) (*Session, error) {
	digest := gmcrypto.SM3([]byte(token))
	if strings.HasPrefix(token, tokenPrefix) {
		return svc.tokenSession(digest)
	}
	now := time.Now()
	svc.sessions.mu.Lock()
	uncommitted, isUncommitted := svc.sessions.uncommitted[digest]
	activity, tracked := svc.sessions.activity[digest]
	svc.sessions.mu.Unlock()
	var localRecord *sessionRecord
	if isUncommitted {
		localRecord = &uncommitted
	}
	record, a, err := loadCredential(svc, prefixSession, digest, localRecord, func(record *sessionRecord) uint32 {
		return record.User
	})
	if err != nil {
		return nil, err
	}
	// An account's SessionEpoch is a counter that is increased to end all of its sessions. A session is valid only
	// while its SessionEpoch equals that counter. A pending command under the session's ID is a logout that is not yet
	// committed.
	if record.SessionEpoch != a.SessionEpoch || record.Until <= now.UnixNano() || checkActive(a, now) != nil ||
		svc.pending.has(sessionID(digest)) {
		return nil, ErrNoSession
	}
	if timeutil.FromNanos(record.Began).Sub(now) > clockguard.Tolerance {
		// The session began while the clock was ahead, and would outlive its maximum lifetime by that much.
		return nil, ErrNoSession
	}
	session, err := svc.newSession(digest, &record, a, now)
	if err != nil {
		return nil, err
	}
	session.AuthStale = now.Sub(activity.authenticated) > recentAuthWindow
	session.Locked = !tracked || now.Sub(activity.lastUsed) > time.Duration(svc.Rules().IdleMinutes)*time.Minute
	if isActivity && !session.Locked {
		svc.sessions.markActive(digest, now)
	}
	return session, nil
}

func (svc *Service) newSession(digest [32]byte, s *sessionRecord, a *storedAccount, now time.Time) (*Session, error) {
	account, err := svc.decryptAccount(a)
	if err != nil {
		return nil, err
	}
	out := &Session{
		ID:      sessionID(digest),
		Account: account,
		Began:   timeutil.FromNanos(s.Began),
		Until:   timeutil.FromNanos(s.Until),
		Factors: s.Factors,
		digest:  digest,
	}
	if from, err := svc.cfg.Sealer.Open(nil, s.From, []byte(addressAAD)); err == nil {
		out.From = string(from)
	}
	// Source names the account's external authenticator, and is empty for a local password. Only local passwords
	// expire. account.Password is the time when the password was set.
	expired := a.Source == "" && now.Sub(account.Password) > time.Duration(svc.Rules().PasswordDays)*day
	// An expired password need not be changed while the ledger is read-only. ReadOnly returns nil if it is writable.
	if a.MustChangePassword || (expired && svc.cfg.ReadOnly() == nil) {
		out.Todo = append(out.Todo, TodoPassword)
	}
	// SourceAbove marks a user of a higher site in the tree of sites, who has already used two factors there.
	if len(a.Factors) == 0 && a.Source != SourceAbove {
		out.Todo = append(out.Todo, TodoFactor)
	}
	return out, nil
}

// checkActive returns an error if the account is disabled or has expired.
func checkActive(a *storedAccount, now time.Time) error {
	expired := a.ExpiresAt != 0 && a.ExpiresAt <= now.UnixNano()
	if a.DisabledReason != "" || expired {
		return errInactive
	}
	return nil
}

// tokenSession returns the session of a program that authenticates with an API token or with a certificate. Both are
// stored as a tokenRecord.
func (svc *Service) tokenSession(digest [32]byte) (*Session, error) {
	now := time.Now()
	r, a, err := loadCredential(svc, prefixToken, digest, nil, func(r *tokenRecord) uint32 { return r.User })
	if err != nil {
		return nil, err
	}
	if r.SessionEpoch != a.SessionEpoch || r.Until <= now.UnixNano() || checkActive(a, now) != nil {
		return nil, ErrNoSession
	}
	account, err := svc.decryptAccount(a)
	if err != nil {
		return nil, err
	}
	return &Session{
		ID:          sessionID(digest),
		Account:     account,
		Began:       timeutil.FromNanos(r.CreatedAt),
		Until:       timeutil.FromNanos(r.Until),
		TokenName:   r.Name,
		TokenRights: r.Rights,
		Factors:     r.credentialKind(),
	}, nil
}

// Sessions lists a user's sessions, newest first.
func (svc *Service) Sessions(user uint32) ([]Session, error) {
	now := time.Now()
	a, list, err := svc.activeSessions(user, now)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(list, func(x, y sessionEntry) int { return cmp.Compare(y.Began, x.Began) })
	out := make([]Session, 0, len(list))
	for i := range list {
		s, err := svc.newSession(list[i].digest, &list[i].sessionRecord, a, now)
		if err != nil {
			return nil, err
		}
		out = append(out, *s)
	}
	return out, nil
}

// Logout ends the session of a token.
func (svc *Service) Logout(ctx context.Context, token string) error {
	return svc.endSession(ctx, gmcrypto.SM3([]byte(token)))
}

func (svc *Service) endSession(ctx context.Context, digest [32]byte) error {
	svc.sessions.mu.Lock()
	delete(svc.sessions.activity, digest)
	delete(svc.sessions.uncommitted, digest)
	svc.sessions.mu.Unlock()
	queued, err := svc.proposeOrQueue(ctx, pendingCommand{
		key:  sessionID(digest),
		kind: KindSession,
		body: sessionCommand{Digest: digest[:]},
	})
	// The ledger did not answer and the logout was only queued, so record it in the audit trail here.
	if queued {
		svc.cfg.Audit.RecordEvent(ctx, "", "logged out")
	}
	return err
}

// activeSessions returns the sessions of an account that are valid on this node.
func (svc *Service) activeSessions(user uint32, now time.Time) (*storedAccount, []sessionEntry, error) {
	a, list, err := svc.sessionsOf(user, now)
	if err != nil {
		return nil, nil, err
	}
	list = slices.DeleteFunc(list, func(s sessionEntry) bool { return svc.pending.has(sessionID(s.digest)) })
	svc.sessions.mu.Lock()
	defer svc.sessions.mu.Unlock()
	for digest, s := range svc.sessions.uncommitted {
		if s.User == user && s.SessionEpoch == a.SessionEpoch && s.Until > now.UnixNano() {
			list = append(list, sessionEntry{digest, s})
		}
	}
	return a, list, nil
}

// EndSession ends the user's session with the given ID.
func (svc *Service) EndSession(ctx context.Context, user uint32, id string) error {
	_, list, err := svc.activeSessions(user, time.Now())
	if err != nil {
		return err
	}
	for _, s := range list {
		if sessionID(s.digest) == id {
			return svc.endSession(ctx, s.digest)
		}
	}
	return refuse(codeMissing, "there is no such session")
}

// sessionID returns the public ID of a session or token, which does not reveal its secret.
func sessionID(digest [32]byte) string { return base64.RawURLEncoding.EncodeToString(digest[:9]) }

// EndAllSessions ends all sessions of a user.
func (svc *Service) EndAllSessions(ctx context.Context, user uint32) error {
	_, err := svc.propose(ctx, KindSession, sessionCommand{User: user})
	return err
}

// Tokens lists a user's valid API tokens.
func (svc *Service) Tokens(user uint32) ([]Session, error) {
	list, err := svc.tokensOf(user, time.Now())
	out := make([]Session, 0, len(list))
	for _, t := range list {
		out = append(out, Session{
			ID:          sessionID(t.digest),
			TokenName:   t.Name,
			TokenRights: t.Rights,
			Began:       timeutil.FromNanos(t.CreatedAt),
			Until:       timeutil.FromNanos(t.Until),
			Factors:     t.credentialKind(),
		})
	}
	return out, err
}

// EndToken revokes the user's token with the given ID.
func (svc *Service) EndToken(ctx context.Context, user uint32, id string) error {
	list, err := svc.tokensOf(user, time.Now())
	if err != nil {
		return err
	}
	for _, t := range list {
		if sessionID(t.digest) == id {
			return svc.revokeToken(ctx, t)
		}
	}
	return refuse(codeMissing, "there is no such token")
}

// revokeToken deletes a token. If the account's epoch has advanced meanwhile, carryOverTokens may be about to store the
// token again, so all of the account's sessions and tokens are ended.
func (svc *Service) revokeToken(ctx context.Context, t tokenEntry) error {
	if _, err := svc.propose(ctx, KindToken, tokenCommand{Digest: t.digest[:]}); err != nil {
		return err
	}
	a, err := svc.loadAccount(t.User)
	if err == nil && a.SessionEpoch != t.SessionEpoch {
		_, err = svc.propose(ctx, KindSession, sessionCommand{User: t.User})
	}
	return err
}

// MakeToken creates an API token that lets a program act for a user, with limited rights and for a limited time. The
// token cannot be retrieved later.
func (svc *Service) MakeToken(
	ctx context.Context, user uint32, name string, rights []Right, lifetime time.Duration,
) (string, error) {
	token, digest := newToken(tokenPrefix)
	return token, svc.createToken(ctx, digest, tokenRecord{
		User:   user,
		Name:   name,
		Rights: rights,
		Until:  time.Now().Add(lifetime).UnixNano(),
	})
}

// createToken stores t, which authorizes the holder of the credential with this digest.
func (svc *Service) createToken(ctx context.Context, digest [32]byte, t tokenRecord) error {
	if t.Name == "" { // the name distinguishes a token's session from a user's
		return invalidf("a token needs a name")
	}
	a, err := svc.loadAccount(t.User)
	if err != nil {
		return err
	}
	// An externally authenticated account gets no token, because the token would stay valid after the external source
	// had disabled the account.
	if a.Source != "" {
		return invalidf("tokens are for the site's own accounts: one of this would outlast the word of who vouches for it")
	}
	if slices.Contains(t.Rights, RightUsers) { // managing accounts requires listing them
		t.Rights = union(t.Rights, []Right{RightListUsers})
	}
	// A token cannot have a right that its owner lacks. granted holds the rights from roles that the site has defined.
	owner := Account{Roles: a.roles(), granted: svc.siteRoleRights(a.roles())}
	needed := t.Rights
	if slices.Contains(t.Rights, RightWall) {
		if len(t.Rights) > 1 {
			return invalidf("a token for a wall display can have no other permission")
		}
		needed = []Right{RightViewSite}
	}
	for _, r := range needed {
		if !owner.HasRight(r) {
			return &ledger.Refusal{Code: codeConflict, Text: "the account has no right " + string(r) + " to give"}
		}
	}
	// The table would make room by ending the oldest token, which a program may still use.
	valid, err := svc.tokensOf(t.User, time.Now())
	if err != nil {
		return err
	}
	if len(valid) >= tokensMax {
		return invalidf("an account has at most %d tokens: revoke one first", tokensMax)
	}
	t.SessionEpoch = a.SessionEpoch
	t.CreatedAt = time.Now().UnixNano()
	_, err = svc.propose(ctx, KindToken, tokenCommand{Digest: digest[:], Create: &t})
	return err
}
