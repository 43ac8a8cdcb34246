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
	ID      string // names it in lists: not what the browser holds
	Account Account
	Began   time.Time
	Until   time.Time
	From    string
	Factors string
	Todo    []string
	Locked  bool // waits for a factor
	Stale   bool // its last proof is too old for what must not be done at a desk that somebody has left
	Token   string
	Only    []Right // of a token

	digest [32]byte
}

// ByLink tells whether the session began with a link instead of a password.
func (s *Session) ByLink() bool { return s.Factors == linkFactor }

// Errors of sessions.
var (
	ErrNoSession = errors.New("nobody is logged in, or no longer")
	errOver      = errors.New("the account is stopped or has ended")
)

const (
	fromContext = "fengsui user address v1"
	tokenPrefix = "fst_"
	secretLen   = 32
)

// live is what this node alone knows of sessions: when each was last used, and those that could not be committed because there was no quorum.
type live struct {
	mu    sync.Mutex
	used  map[[32]byte]use
	alone map[[32]byte]sessionRecord
}

// use is when a session was last used, when its owner last proved to be there, and when that unsealed their signing key.
type use struct{ at, proven, unsealed time.Time }

// proofLife is how long a proof counts as recent.
const proofLife = 15 * time.Minute

// usedMax bounds the sessions whose last use is remembered; one that was forgotten has to be unlocked.
const usedMax = 1 << 14

func newToken(prefix string) (token string, digest [32]byte) {
	raw := make([]byte, secretLen)
	_, _ = rand.Read(raw) // never fails
	token = prefix + base64.RawURLEncoding.EncodeToString(raw)
	return token, gmcrypto.SM3([]byte(token))
}

func number(v []byte) uint32 {
	if len(v) != 4 {
		return 0
	}
	return binary.BigEndian.Uint32(v)
}

// begin makes a session and returns what the browser has to show from now on.
func (b *Service) begin(ctx context.Context, a *stored, from, factors string, now time.Time) (string, error) {
	return b.start(ctx, a, from, factors, false, now)
}

func (b *Service) start(ctx context.Context, a *stored, from, factors string, renewed bool, now time.Time) (string, error) {
	token, digest := newToken("")
	s := sessionRecord{
		User: a.Number, Epoch: a.Epoch, Began: now.UnixNano(), Until: now.Add(time.Duration(b.Rules().Hours) * time.Hour).UnixNano(),
		From: b.cfg.Sealer.Seal(nil, []byte(from), []byte(fromContext)), Factors: factors,
	}
	ctx = b.acting(ctx, a, from)
	answered, err := b.attempt(ctx, KindSession, sessionCommand{Digest: digest[:], Begin: &s, Renewed: renewed})
	if !answered {
		if err = b.live.keep(digest, s); err == nil {
			b.cfg.Audit.Happened(ctx, object(a.Number), "logged in with "+factors)
		}
	}
	if err != nil {
		return "", err
	}
	b.live.prove(digest, now)
	return token, nil
}

// keep holds a session that the ledger could not take.
func (l *live) keep(digest [32]byte, s sessionRecord) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.alone, func(_ [32]byte, old sessionRecord) bool { return old.Until <= s.Began })
	if len(l.alone) >= usedMax {
		return ErrBusy
	}
	l.alone[digest] = s
	return nil
}

// touch keeps a session awake, unless it was locked meanwhile.
func (l *live) touch(digest [32]byte, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if u, ok := l.used[digest]; ok {
		l.used[digest] = use{now, u.proven, u.unsealed}
	}
}

func (l *live) prove(digest [32]byte, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.used) >= usedMax {
		maps.DeleteFunc(l.used, func(_ [32]byte, u use) bool { return now.Sub(u.at) > idleMinutesMax*time.Minute })
	}
	if len(l.used) < usedMax {
		l.used[digest] = use{at: now, proven: now}
	}
}

// Lock has a session wait for a factor now: for who leaves the desk.
func (b *Service) Lock(s *Session) {
	b.live.mu.Lock()
	defer b.live.mu.Unlock()
	delete(b.live.used, s.digest)
}

// OnBehalf returns a session in which the node does what somebody has asked for earlier, with the rights they have now.
func (b *Service) OnBehalf(number uint32, from string) (*Session, error) {
	a, err := b.numbered(number)
	if err != nil {
		return nil, err
	}
	if over(a, time.Now()) != nil {
		return nil, invalidf("the account of who asked is stopped or has ended")
	}
	account, err := b.open(a)
	return &Session{Account: account, From: from}, err
}

// Session returns whose token it is. A call that a person made (not a page that refreshes itself) keeps the session awake.
func (b *Service) Session(token string, awake bool) (*Session, error) {
	digest := gmcrypto.SM3([]byte(token))
	if strings.HasPrefix(token, tokenPrefix) {
		return b.program(digest)
	}
	now := time.Now()
	b.live.mu.Lock()
	alone, isAlone := b.live.alone[digest]
	last, known := b.live.used[digest]
	b.live.mu.Unlock()
	var only *sessionRecord
	if isAlone {
		only = &alone
	}
	s, a, err := holder(b, prefixSession, digest, only, func(s *sessionRecord) uint32 { return s.User })
	if err != nil {
		return nil, err
	}
	if s.Epoch != a.Epoch || s.Until <= now.UnixNano() || over(a, now) != nil || b.debts.has(idOf(digest)) {
		return nil, ErrNoSession
	}
	if moment(s.Began).Sub(now) > clockguard.Tolerance {
		// It began while the clock was ahead, and would outlast its hours by that much.
		return nil, ErrNoSession
	}
	out, err := b.session(digest, &s, a, now)
	if err != nil {
		return nil, err
	}
	out.Stale = now.Sub(last.proven) > proofLife
	out.Locked = !known || now.Sub(last.at) > time.Duration(b.Rules().Idle)*time.Minute
	if awake && !out.Locked {
		b.live.touch(digest, now)
	}
	return out, nil
}

func (b *Service) session(digest [32]byte, s *sessionRecord, a *stored, now time.Time) (*Session, error) {
	account, err := b.open(a)
	if err != nil {
		return nil, err
	}
	out := &Session{ID: idOf(digest), Account: account, Began: moment(s.Began), Until: moment(s.Until), Factors: s.Factors, digest: digest}
	if from, err := b.cfg.Sealer.Open(nil, s.From, []byte(fromContext)); err == nil {
		out.From = string(from)
	}
	expired := a.Source == "" && now.Sub(account.Password) > time.Duration(b.Rules().Days)*day
	if a.Fresh || expired && b.cfg.ReadOnly() == nil { // nobody is held to a change that the ledger would not take
		out.Todo = append(out.Todo, TodoPassword)
	}
	if len(a.Factors) == 0 && a.Source != SourceAbove { // a visitor has shown two at home
		out.Todo = append(out.Todo, TodoFactor)
	}
	return out, nil
}

// over says why an account lets nobody in.
func over(a *stored, now time.Time) error {
	if a.Stopped != "" || a.Until != 0 && a.Until <= now.UnixNano() {
		return errOver
	}
	return nil
}

// program returns the session of a token.
func (b *Service) program(digest [32]byte) (*Session, error) {
	now := time.Now()
	r, a, err := holder(b, prefixToken, digest, nil, func(r *tokenRecord) uint32 { return r.User })
	if err != nil {
		return nil, err
	}
	if r.Epoch != a.Epoch || r.Until <= now.UnixNano() || over(a, now) != nil {
		return nil, ErrNoSession
	}
	account, err := b.open(a)
	if err != nil {
		return nil, err
	}
	return &Session{ID: idOf(digest), Account: account, Began: moment(r.Made), Until: moment(r.Until), Token: r.Name, Only: r.Rights, Factors: r.shown()}, nil
}

// Sessions lists where somebody is logged in, the newest first.
func (b *Service) Sessions(user uint32) ([]Session, error) {
	now := time.Now()
	a, list, err := b.standing(user, now)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(list, func(x, y standing) int { return cmp.Compare(y.Began, x.Began) })
	out := make([]Session, 0, len(list))
	for i := range list {
		s, err := b.session(list[i].digest, &list[i].sessionRecord, a, now)
		if err != nil {
			return nil, err
		}
		out = append(out, *s)
	}
	return out, nil
}

// Logout ends the session of a token.
func (b *Service) Logout(ctx context.Context, token string) error {
	return b.end(ctx, gmcrypto.SM3([]byte(token)))
}

func (b *Service) end(ctx context.Context, digest [32]byte) error {
	b.live.mu.Lock()
	delete(b.live.used, digest)
	delete(b.live.alone, digest)
	b.live.mu.Unlock()
	owed, err := b.insist(ctx, debt{idOf(digest), KindSession, sessionCommand{Digest: digest[:]}})
	if owed {
		b.cfg.Audit.Happened(ctx, "", "logged out")
	}
	return err
}

// standing returns the sessions of an account that are good at this node.
func (b *Service) standing(user uint32, now time.Time) (*stored, []standing, error) {
	a, list, err := b.sessionsOf(user, now)
	if err != nil {
		return nil, nil, err
	}
	list = slices.DeleteFunc(list, func(s standing) bool { return b.debts.has(idOf(s.digest)) })
	b.live.mu.Lock()
	defer b.live.mu.Unlock()
	for digest, s := range b.live.alone {
		if s.User == user && s.Epoch == a.Epoch && s.Until > now.UnixNano() {
			list = append(list, standing{digest, s})
		}
	}
	return a, list, nil
}

// End ends one session of somebody, by its ID.
func (b *Service) End(ctx context.Context, user uint32, id string) error {
	_, list, err := b.standing(user, time.Now())
	if err != nil {
		return err
	}
	for _, s := range list {
		if idOf(s.digest) == id {
			return b.end(ctx, s.digest)
		}
	}
	return refuse(codeMissing, "there is no such session")
}

// idOf names a session in lists without telling what opens it.
func idOf(digest [32]byte) string { return base64.RawURLEncoding.EncodeToString(digest[:9]) }

// EndAll ends every session of somebody.
func (b *Service) EndAll(ctx context.Context, user uint32) error {
	_, err := b.propose(ctx, KindSession, sessionCommand{User: user})
	return err
}

// Tokens lists those of somebody that are good now.
func (b *Service) Tokens(user uint32) ([]Session, error) {
	list, err := b.tokensOf(user, time.Now())
	out := make([]Session, 0, len(list))
	for _, t := range list {
		out = append(out, Session{ID: idOf(t.digest), Token: t.Name, Only: t.Rights, Began: moment(t.Made), Until: moment(t.Until), Factors: t.shown()})
	}
	return out, err
}

// EndToken ends one of them.
func (b *Service) EndToken(ctx context.Context, user uint32, id string) error {
	list, err := b.tokensOf(user, time.Now())
	if err != nil {
		return err
	}
	for _, t := range list {
		if idOf(t.digest) == id {
			_, err := b.propose(ctx, KindToken, tokenCommand{Digest: t.digest[:]})
			return err
		}
	}
	return refuse(codeMissing, "there is no such token")
}

// MakeToken lets a program act for somebody within some rights, for a time. The token is shown once.
func (b *Service) MakeToken(ctx context.Context, user uint32, name string, rights []Right, valid time.Duration) (string, error) {
	token, digest := newToken(tokenPrefix)
	return token, b.grant(ctx, digest, tokenRecord{User: user, Name: name, Rights: rights, Until: time.Now().Add(valid).UnixNano()})
}

// grant lets whoever shows what has this digest act as the record says.
func (b *Service) grant(ctx context.Context, digest [32]byte, t tokenRecord) error {
	if t.Name == "" { // by its name a token is told from a person
		return invalidf("a token needs a name")
	}
	a, err := b.numbered(t.User)
	if err != nil {
		return err
	}
	if a.Source != "" {
		return invalidf("tokens are for the site's own accounts: one of this would outlast the word of who vouches for it")
	}
	if slices.Contains(t.Rights, RightUsers) { // nobody manages accounts without seeing them
		t.Rights = union(t.Rights, []Right{RightPeople})
	}
	owner := Account{Roles: a.roles(), granted: b.granted(a.roles())}
	for _, r := range t.Rights {
		if !owner.May(r) {
			return &ledger.Refusal{Code: codeClash, Text: "the account has no right " + string(r) + " to give"}
		}
	}
	t.Epoch, t.Made = a.Epoch, time.Now().UnixNano()
	_, err = b.propose(ctx, KindToken, tokenCommand{Digest: digest[:], Make: &t})
	return err
}
