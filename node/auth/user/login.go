package user

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/auth/user/assertion"
)

// DeniedError is why somebody was not let in. It never tells whether there is such an account.
type DeniedError struct {
	Left  int       // tries left before the account is locked
	Until time.Time // locked until then
	What  string    // which step: picture, password, code
	Why   string    // for whom others have vouched for: there is nothing left to guess
}

// Error says it.
func (d *DeniedError) Error() string {
	switch {
	case !d.Until.IsZero():
		return "locked until " + d.Until.Format(time.RFC3339) + " after too many failures"
	case d.Why != "":
		return d.Why
	case d.What == StepExternal:
		return "the pass was used before: fetch another"
	case d.What == StepCaptcha:
		return "the letters of the picture are others"
	case d.What == StepCode:
		return fmt.Sprintf("the code is not right; %d tries left", d.Left)
	}
	return fmt.Sprintf("name or password is not right; %d tries left", d.Left)
}

// Steps of a login.
const (
	StepCaptcha  = "picture"
	StepPassword = "password"
	StepCode     = "code"
	StepExternal = "others" // the word of an identity provider, or of a site above
)

// failure is why a login has failed, as the audit says it; "" is none.
type failure string

const (
	failPassword             failure = "wrong name or password"
	failProof                failure = "wrong proof"
	failLocked               failure = "locked"
	failInactive             failure = "the account is stopped or has ended"
	failUnused               failure = "the account was not used for too long"
	failFirstPasswordExpired failure = "the first password has lapsed"
	failDirectory            failure = "the directory does not answer"
	failProvider             failure = "the identity provider does not vouch for this login"
	failGroup                failure = "in no group that is let in here"
	failName                 failure = "the name belongs to another account"
	failAccount              failure = "the account cannot be written now"
	failPass                 failure = "the pass is not good"
	failAdmission            failure = "no admission stands for this person"
)

// LoginResult is what a step of a login leads to.
type LoginResult struct {
	Token     string    // what the browser shows from now on; "" while a code is wanted
	Ticket    string    // to go on with, when a code is wanted
	Kinds     []string  // of factors that may answer
	FullName  string    // whose password it was
	LastLogin time.Time // their last login
	From      string
}

// Login is the first step: the picture's letters, name and password. With a second factor bound, that is wanted next.
func (svc *Service) Login(ctx context.Context, name, password, captchaID, captchaAnswer string, from netip.Addr) (LoginResult, error) {
	if w, ok := svc.challenges.redeem(captchaID, time.Now(), false); !ok || w.purpose != forCaptcha || !strings.EqualFold(w.answer, strings.TrimSpace(captchaAnswer)) {
		return LoginResult{}, &DeniedError{What: StepCaptcha}
	}
	return svc.LoginWithoutCaptcha(ctx, name, password, from)
}

// LoginWithoutCaptcha is Login for a caller that knows by other means that a person is asking.
func (svc *Service) LoginWithoutCaptcha(ctx context.Context, name, password string, from netip.Addr) (LoginResult, error) {
	a, err := svc.loadAccountByName(name)
	placeholder := &storedAccount{Number: binary.BigEndian.Uint32(svc.nameIndex(name)) | unknownAccountBit} // counted like somebody
	if errors.Is(err, ErrUnknown) || err == nil && (a.Source == SourceAbove || a.Source == SourceOIDC) {    // no password opens these, so none locks them
		a = placeholder
	} else if err != nil {
		return LoginResult{}, err
	}
	release, err := svc.beginAttempt(ctx, a, from, StepPassword)
	if err != nil {
		return LoginResult{}, err
	}
	defer release()
	proven, reason := svc.checkPassword(ctx, a, name, password)
	if reason == "" {
		reason = svc.checkBarred(proven, time.Now())
	}
	switch reason {
	case "":
		return svc.continueLogin(ctx, proven, from, StepPassword)
	case failPassword:
		return LoginResult{}, svc.denyAndCount(ctx, a, from, StepPassword, reason)
	case failDirectory: // reads like a wrong password, or it would tell whose accounts are the site's own; locks neither account nor place
		svc.auditFailure(ctx, a, from, reason)
		left, until := svc.throttle.recordFailure(svc.Rules(), placeholder.Number, netip.Addr{}, time.Now())
		return LoginResult{}, &DeniedError{Left: left, Until: until, What: StepPassword}
	}
	return LoginResult{}, svc.denyWithReason(ctx, a, from, reason) // the password was right
}

// unknownAccountBit marks the number that stands for a name which nobody has.
const unknownAccountBit = 1 << 31

func (a *storedAccount) exists() bool { return a != nil && a.Number&unknownAccountBit == 0 }

// checkPassword returns the account that a password opens. The hash is computed whether or not there is one to compare it with.
func (svc *Service) checkPassword(ctx context.Context, a *storedAccount, name, password string) (*storedAccount, failure) {
	verifier := a.Password
	if verifier == nil {
		verifier = svc.dummyVerifier()
	}
	switch matches := svc.verifyPassword(password, verifier); {
	case !a.exists() || a.Source == SourceLDAP:
		return svc.loginLDAP(ctx, name, password)
	case matches && a.Password != nil:
		return a, ""
	}
	return nil, failPassword
}

func (svc *Service) passwordCheck(name, password string) factorCheck {
	return func(ctx context.Context, a *storedAccount, _ time.Time) (string, error) {
		switch _, reason := svc.checkPassword(ctx, a, name, password); {
		case reason == "":
			return StepPassword, nil
		case reason == failPassword || len(normalizeCode(password)) <= recoveryCodeLength: // as a code it was a guess, whatever the directory does
			return "", nil
		default:
			return "", &DeniedError{What: StepExternal, Why: string(reason)}
		}
	}
}

// dummyVerifier is a verifier that no password fits: checking it takes as long as checking somebody's.
func (svc *Service) dummyVerifier() []byte {
	v := binary.BigEndian.AppendUint32([]byte{verifierVersion, argonPasses}, svc.cfg.KiB)
	return append(v, make([]byte, saltBytes+verifierBytes)...)
}

// checkBarred says why somebody who has proven who they are stays out.
func (svc *Service) checkBarred(a *storedAccount, now time.Time) failure {
	switch {
	case checkActive(a, now) != nil:
		return failInactive
	case a.Locked > now.UnixNano():
		return failLocked
	case isDormant(a, svc.Rules(), now):
		return failUnused
	case a.Fresh && now.Sub(timeFromNanos(a.Set)) > firstPasswordTTL:
		return failFirstPasswordExpired
	}
	return ""
}

// isDormant tells that nobody has logged in for so long that an administrator has to open the account. That of a visitor is watched at home.
func isDormant(a *storedAccount, r Rules, now time.Time) bool {
	return a.Source != SourceAbove && now.Sub(timeFromNanos(max(a.Made, a.Seen, a.Set, a.Opened))) > time.Duration(r.DormantDays)*day
}

// continueLogin goes on after the first step: to the second factor, or into a session that can do nothing but bind one.
func (svc *Service) continueLogin(ctx context.Context, a *storedAccount, from netip.Addr, first string) (LoginResult, error) {
	account, err := svc.decryptAccount(a)
	if err != nil {
		return LoginResult{}, err
	}
	out := LoginResult{FullName: account.Full, LastLogin: account.Seen, From: account.From}
	if len(a.Factors) == 0 {
		svc.throttle.reset(a.Number)
		out.Token, err = svc.beginSession(ctx, a, from.String(), first, time.Now())
		return out, err
	}
	for _, f := range a.Factors {
		if !slices.Contains(out.Kinds, f.Kind) {
			out.Kinds = append(out.Kinds, f.Kind)
		}
	}
	out.Ticket, err = svc.challenges.add(pendingChallenge{purpose: forFactor, user: a.Number, epoch: a.Epoch, firstFactor: first}, time.Now())
	return out, err
}

// finishLogin is the second step, whatever the factor.
func (svc *Service) finishLogin(ctx context.Context, ticket string, from netip.Addr, prove factorCheck) (LoginResult, error) {
	a, w, err := svc.accountForTicket(ticket, forFactor, true)
	if err != nil {
		return LoginResult{}, err
	}
	kind, err := svc.attemptProof(ctx, a, from, StepCode, prove)
	if err != nil {
		return LoginResult{}, err
	}
	svc.challenges.redeem(ticket, time.Now(), false)
	token, err := svc.beginSession(ctx, a, from.String(), w.firstFactor+" and "+kind, time.Now())
	svc.sessions.unlockSigningKey(gmcrypto.SM3([]byte(token)), a, kind)
	return LoginResult{Token: token}, err
}

// linkFactor is how a session was begun that came by a link.
const linkFactor = "link"

// Link returns what opens a new account once, at this node, instead of its first password: for the first administrator of a site.
func (svc *Service) Link(number uint32) (string, error) {
	a, err := svc.loadAccount(number)
	if err != nil {
		return "", err
	}
	if !a.Fresh || len(a.Factors) > 0 {
		return "", errors.New("the account has been used: reset it first")
	}
	return svc.challenges.add(pendingChallenge{purpose: forLink, user: a.Number, epoch: a.Epoch}, time.Now())
}

// LoginWithLink logs in by a link.
func (svc *Service) LoginWithLink(ctx context.Context, link string, from netip.Addr) (LoginResult, error) {
	a, _, err := svc.accountForTicket(link, forLink, false)
	if err != nil {
		return LoginResult{}, err
	}
	if len(a.Factors) > 0 {
		return LoginResult{}, ErrNoSession
	}
	token, err := svc.beginSession(ctx, a, from.String(), linkFactor, time.Now())
	return LoginResult{Token: token}, err
}

// UnlockSession opens a session that waits, with the password, a code, or a visitor's new pass.
func (svc *Service) UnlockSession(ctx context.Context, token, proof string, from netip.Addr) error {
	return svc.unlockSession(ctx, token, from, func(ctx context.Context, a *storedAccount, now time.Time) (string, error) {
		if a.Source == SourceAbove && strings.HasPrefix(proof, assertion.Prefix) {
			return svc.passCheck(proof)(ctx, a, now)
		}
		if kind, err := svc.codeCheck(proof)(ctx, a, now); kind != "" || err != nil {
			return kind, err
		}
		account, err := svc.decryptAccount(a)
		if err != nil {
			return "", err
		}
		return svc.passwordCheck(account.Name, proof)(ctx, a, now)
	})
}

func (svc *Service) unlockSession(ctx context.Context, token string, from netip.Addr, prove factorCheck) error {
	s, err := svc.Session(token, false)
	if err != nil {
		return err
	}
	a, err := svc.loadAccount(s.Account.Number)
	if err != nil {
		return err
	}
	kind, err := svc.attemptProof(ctx, a, from, StepPassword, prove)
	if err != nil {
		return err
	}
	svc.cfg.Audit.Happened(ctx, auditObject(a.Number), "session unlocked with "+kind)
	svc.sessions.markAuthenticated(s.digest, time.Now())
	svc.sessions.unlockSigningKey(s.digest, a, kind)
	return nil
}

// attemptProof gives somebody one try at a proof, and returns its kind.
func (svc *Service) attemptProof(ctx context.Context, a *storedAccount, from netip.Addr, step string, prove factorCheck) (string, error) {
	release, err := svc.beginAttempt(ctx, a, from, step)
	if err != nil {
		return "", err
	}
	defer release()
	kind, err := prove(svc.withActor(ctx, a, from.String()), a, time.Now())
	if err != nil {
		return "", err
	}
	if kind == "" {
		return "", svc.denyAndCount(ctx, a, from, step, failProof)
	}
	svc.throttle.reset(a.Number)
	return kind, nil
}

// beginAttempt waits for an account's turn at the gate, and refuses while it or the place is locked.
func (svc *Service) beginAttempt(ctx context.Context, a *storedAccount, from netip.Addr, step string) (release func(), err error) {
	if release, err = svc.throttle.acquire(ctx, a.Number); err != nil {
		return nil, err
	}
	now := time.Now()
	until := svc.throttle.lockedUntil(a.Number, timeFromNanos(a.Opened), from, now)
	if until.IsZero() && a.Locked > now.UnixNano() {
		until = time.Unix(0, a.Locked)
	}
	if until.IsZero() {
		return release, nil
	}
	release()
	svc.auditFailure(ctx, a, from, failLocked)
	return nil, &DeniedError{Until: until, What: step}
}

// denyAndCount counts a failure; the last of them locks the account at every node of the site.
func (svc *Service) denyAndCount(ctx context.Context, a *storedAccount, from netip.Addr, step string, reason failure) error {
	rules := svc.Rules()
	left, until := svc.throttle.recordFailure(rules, a.Number, from, time.Now())
	svc.auditFailure(ctx, a, from, reason)
	if !until.IsZero() && a.exists() {
		lock := lockCommand{Number: a.Number, Until: until.UnixNano(), Failures: uint32(rules.Failures)}
		if _, err := svc.proposeOrQueue(svc.cfg.Audit.WithAnonymousActor(ctx, from), pendingCommand{fmt.Sprint("lock ", lock), KindLock, lock}); err != nil {
			svc.log.Warn("an account could not be locked at the site's other nodes", "account", a.Number, "error", err)
		}
	}
	return &DeniedError{Left: left, Until: until, What: step}
}

// denyWithReason refuses somebody who has guessed nothing, and tells them why.
func (svc *Service) denyWithReason(ctx context.Context, a *storedAccount, from netip.Addr, reason failure) error {
	svc.auditFailure(ctx, a, from, reason)
	return &DeniedError{What: StepExternal, Why: string(reason)}
}

// auditFailure tells the audit. A name that nobody has is not written down: it may be a password in the wrong field.
func (svc *Service) auditFailure(ctx context.Context, a *storedAccount, from netip.Addr, reason failure) {
	about := "unknown user"
	if a.exists() {
		about = auditObject(a.Number)
	} else if reason == failGroup {
		about = "user of the directory, named in the node's log"
	}
	svc.cfg.Audit.Failed(ctx, from, about, string(reason))
}

// withActor names somebody who is just logging in as the actor of what follows.
func (svc *Service) withActor(ctx context.Context, a *storedAccount, from string) context.Context {
	account, _ := svc.decryptAccount(a) // without a readable name the number stands for them
	return svc.cfg.Audit.WithUserActor(ctx, &Session{Account: account, From: from})
}
