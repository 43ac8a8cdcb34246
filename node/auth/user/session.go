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
	"fengsui/node/infra/clockguard"
)

// What a session has to do before anything else.
const (
	TodoPassword = "password" // change it
	TodoFactor   = "factor"   // bind a second one
)

// Session is somebody who has logged in, or a program that acts for them.
type Session struct {
	ID          string // names it in lists: not what the browser holds
	Account     Account
	Began       time.Time
	Until       time.Time
	From        string
	Factors     string
	Todo        []string
	Locked      bool // waits for a factor
	Stale       bool // its last proof is too old for what must not be done at a desk that somebody has left
	Token       string
	TokenRights []Right // of a token

	digest [32]byte
}

// ByLink tells whether the session began with a link instead of a password.
func (s *Session) ByLink() bool { return s.Factors == linkFactor }

// Errors of sessions.
var (
	ErrNoSession = errors.New("nobody is logged in, or no longer")
	errInactive  = errors.New("the account is stopped or has ended")
)

const (
	fromContext = "fengsui user address v1"
	tokenPrefix = "fst_"
	secretLen   = 32
)

// localSessions is what this node alone knows of sessions: when each was last used, and those that could not be committed because there was no quorum.
type localSessions struct {
	mu          sync.Mutex
	activity    map[[32]byte]sessionActivity
	uncommitted map[[32]byte]sessionRecord
}

// sessionActivity is when a session was last used, when its owner last proved to be there, and when that unsealed their signing key.
type sessionActivity struct{ lastUsed, authenticated, keyUnlocked time.Time }

// recentAuthWindow is how long a proof counts as recent.
const recentAuthWindow = 15 * time.Minute

// maxLocalSessions bounds the sessions whose last use is remembered; one that was forgotten has to be unlocked.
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

// beginSession makes a session and returns what the browser has to show from now on.
func (svc *Service) beginSession(ctx context.Context, a *storedAccount, from, factors string, now time.Time) (string, error) {
	return svc.startSession(ctx, a, from, factors, false, now)
}

func (svc *Service) startSession(ctx context.Context, a *storedAccount, from, factors string, renewed bool, now time.Time) (string, error) {
	token, digest := newToken("")
	s := sessionRecord{
		User: a.Number, Epoch: a.Epoch, Began: now.UnixNano(), Until: now.Add(time.Duration(svc.Rules().SessionHours) * time.Hour).UnixNano(),
		From: svc.cfg.Sealer.Seal(nil, []byte(from), []byte(fromContext)), Factors: factors,
	}
	ctx = svc.withActor(ctx, a, from)
	answered, err := svc.tryPropose(ctx, KindSession, sessionCommand{Digest: digest[:], Begin: &s, Renewed: renewed})
	if !answered {
		if err = svc.sessions.addUncommitted(digest, s); err == nil {
			svc.cfg.Audit.Happened(ctx, auditObject(a.Number), "logged in with "+factors)
		}
	}
	if err != nil {
		return "", err
	}
	svc.sessions.markAuthenticated(digest, now)
	return token, nil
}

// addUncommitted holds a session that the ledger could not take.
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

// markActive keeps a session awake, unless it was locked meanwhile.
func (l *localSessions) markActive(digest [32]byte, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if u, ok := l.activity[digest]; ok {
		l.activity[digest] = sessionActivity{now, u.authenticated, u.keyUnlocked}
	}
}

func (l *localSessions) markAuthenticated(digest [32]byte, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.activity) >= maxLocalSessions {
		maps.DeleteFunc(l.activity, func(_ [32]byte, u sessionActivity) bool { return now.Sub(u.lastUsed) > idleMinutesMax*time.Minute })
	}
	if len(l.activity) < maxLocalSessions {
		l.activity[digest] = sessionActivity{lastUsed: now, authenticated: now}
	}
}

// Lock has a session wait for a factor now: for who leaves the desk.
func (svc *Service) Lock(s *Session) {
	svc.sessions.mu.Lock()
	defer svc.sessions.mu.Unlock()
	delete(svc.sessions.activity, s.digest)
}

// OnBehalf returns a session in which the node does what somebody has asked for earlier, with the rights they have now.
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

// Session returns whose token it is. A call that a person made (not a page that refreshes itself) keeps the session awake.
func (svc *Service) Session(token string, isActivity bool) (*Session, error) {
	digest := gmcrypto.SM3([]byte(token))
	if strings.HasPrefix(token, tokenPrefix) {
		return svc.tokenSession(digest)
	}
	now := time.Now()
	svc.sessions.mu.Lock()
	uncommitted, isUncommitted := svc.sessions.uncommitted[digest]
	last, known := svc.sessions.activity[digest]
	svc.sessions.mu.Unlock()
	var only *sessionRecord
	if isUncommitted {
		only = &uncommitted
	}
	s, a, err := loadCredential(svc, prefixSession, digest, only, func(s *sessionRecord) uint32 { return s.User })
	if err != nil {
		return nil, err
	}
	if s.Epoch != a.Epoch || s.Until <= now.UnixNano() || checkActive(a, now) != nil || svc.pending.has(sessionID(digest)) {
		return nil, ErrNoSession
	}
	if timeFromNanos(s.Began).Sub(now) > clockguard.Tolerance {
		// It began while the clock was ahead, and would outlast its hours by that much.
		return nil, ErrNoSession
	}
	out, err := svc.newSession(digest, &s, a, now)
	if err != nil {
		return nil, err
	}
	out.Stale = now.Sub(last.authenticated) > recentAuthWindow
	out.Locked = !known || now.Sub(last.lastUsed) > time.Duration(svc.Rules().IdleMinutes)*time.Minute
	if isActivity && !out.Locked {
		svc.sessions.markActive(digest, now)
	}
	return out, nil
}

func (svc *Service) newSession(digest [32]byte, s *sessionRecord, a *storedAccount, now time.Time) (*Session, error) {
	account, err := svc.decryptAccount(a)
	if err != nil {
		return nil, err
	}
	out := &Session{ID: sessionID(digest), Account: account, Began: timeFromNanos(s.Began), Until: timeFromNanos(s.Until), Factors: s.Factors, digest: digest}
	if from, err := svc.cfg.Sealer.Open(nil, s.From, []byte(fromContext)); err == nil {
		out.From = string(from)
	}
	expired := a.Source == "" && now.Sub(account.Password) > time.Duration(svc.Rules().PasswordDays)*day
	if a.Fresh || expired && svc.cfg.ReadOnly() == nil { // nobody is held to a change that the ledger would not take
		out.Todo = append(out.Todo, TodoPassword)
	}
	if len(a.Factors) == 0 && a.Source != SourceAbove { // a visitor has shown two at home
		out.Todo = append(out.Todo, TodoFactor)
	}
	return out, nil
}

// checkActive says why an account lets nobody in.
func checkActive(a *storedAccount, now time.Time) error {
	if a.Stopped != "" || a.Until != 0 && a.Until <= now.UnixNano() {
		return errInactive
	}
	return nil
}

// tokenSession returns the session of a token.
func (svc *Service) tokenSession(digest [32]byte) (*Session, error) {
	now := time.Now()
	r, a, err := loadCredential(svc, prefixToken, digest, nil, func(r *tokenRecord) uint32 { return r.User })
	if err != nil {
		return nil, err
	}
	if r.Epoch != a.Epoch || r.Until <= now.UnixNano() || checkActive(a, now) != nil {
		return nil, ErrNoSession
	}
	account, err := svc.decryptAccount(a)
	if err != nil {
		return nil, err
	}
	return &Session{ID: sessionID(digest), Account: account, Began: timeFromNanos(r.Made), Until: timeFromNanos(r.Until), Token: r.Name, TokenRights: r.Rights, Factors: r.credentialKind()}, nil
}

// Sessions lists where somebody is logged in, the newest first.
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
	queued, err := svc.proposeOrQueue(ctx, pendingCommand{sessionID(digest), KindSession, sessionCommand{Digest: digest[:]}})
	if queued {
		svc.cfg.Audit.Happened(ctx, "", "logged out")
	}
	return err
}

// activeSessions returns the sessions of an account that are good at this node.
func (svc *Service) activeSessions(user uint32, now time.Time) (*storedAccount, []sessionEntry, error) {
	a, list, err := svc.sessionsOf(user, now)
	if err != nil {
		return nil, nil, err
	}
	list = slices.DeleteFunc(list, func(s sessionEntry) bool { return svc.pending.has(sessionID(s.digest)) })
	svc.sessions.mu.Lock()
	defer svc.sessions.mu.Unlock()
	for digest, s := range svc.sessions.uncommitted {
		if s.User == user && s.Epoch == a.Epoch && s.Until > now.UnixNano() {
			list = append(list, sessionEntry{digest, s})
		}
	}
	return a, list, nil
}

// End ends one session of somebody, by its ID.
func (svc *Service) End(ctx context.Context, user uint32, id string) error {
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

// sessionID names a session in lists without telling what opens it.
func sessionID(digest [32]byte) string { return base64.RawURLEncoding.EncodeToString(digest[:9]) }

// EndAll ends every session of somebody.
func (svc *Service) EndAll(ctx context.Context, user uint32) error {
	_, err := svc.propose(ctx, KindSession, sessionCommand{User: user})
	return err
}

// Tokens lists those of somebody that are good now.
func (svc *Service) Tokens(user uint32) ([]Session, error) {
	list, err := svc.tokensOf(user, time.Now())
	out := make([]Session, 0, len(list))
	for _, t := range list {
		out = append(out, Session{ID: sessionID(t.digest), Token: t.Name, TokenRights: t.Rights, Began: timeFromNanos(t.Made), Until: timeFromNanos(t.Until), Factors: t.credentialKind()})
	}
	return out, err
}

// EndToken ends one of them.
func (svc *Service) EndToken(ctx context.Context, user uint32, id string) error {
	list, err := svc.tokensOf(user, time.Now())
	if err != nil {
		return err
	}
	for _, t := range list {
		if sessionID(t.digest) == id {
			_, err := svc.propose(ctx, KindToken, tokenCommand{Digest: t.digest[:]})
			return err
		}
	}
	return refuse(codeMissing, "there is no such token")
}

// MakeToken lets a program act for somebody within some rights, for a time. The token is shown once.
func (svc *Service) MakeToken(ctx context.Context, user uint32, name string, rights []Right, valid time.Duration) (string, error) {
	token, digest := newToken(tokenPrefix)
	return token, svc.createToken(ctx, digest, tokenRecord{User: user, Name: name, Rights: rights, Until: time.Now().Add(valid).UnixNano()})
}

// createToken lets whoever shows what has this digest act as the record says.
func (svc *Service) createToken(ctx context.Context, digest [32]byte, t tokenRecord) error {
	if t.Name == "" { // by its name a token is told from a person
		return invalidf("a token needs a name")
	}
	a, err := svc.loadAccount(t.User)
	if err != nil {
		return err
	}
	if a.Source != "" {
		return invalidf("tokens are for the site's own accounts: one of this would outlast the word of who vouches for it")
	}
	if slices.Contains(t.Rights, RightUsers) { // nobody manages accounts without seeing them
		t.Rights = union(t.Rights, []Right{RightPeople})
	}
	owner := Account{Roles: a.roles(), granted: svc.siteRoleRights(a.roles())}
	for _, r := range t.Rights {
		if !owner.May(r) {
			return &ledger.Refusal{Code: codeConflict, Text: "the account has no right " + string(r) + " to give"}
		}
	}
	t.Epoch, t.Made = a.Epoch, time.Now().UnixNano()
	_, err = svc.propose(ctx, KindToken, tokenCommand{Digest: digest[:], Make: &t})
	return err
}
