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
	"fengsui/internal/timeutil"
	"fengsui/node/auth/user/assertion"
)

// DeniedError reports a refused login. It never reveals whether the account exists.
type DeniedError struct {
	AttemptsLeft int       // attempts left before the account is locked
	Until        time.Time // locked until then
	Step         string    // the step that failed, such as StepPassword
	Reason       string    // the reason; set only if it cannot help a password guesser
}

// Error implements error.
func (d *DeniedError) Error() string {
	switch {
	case !d.Until.IsZero():
		return "locked until " + d.Until.Format(time.RFC3339) + " after too many failures"
	case d.Reason != "":
		return d.Reason
	case d.Step == StepExternal:
		return "the pass was used before: fetch another"
	case d.Step == StepCaptcha:
		return "the letters of the picture are others"
	case d.Step == StepCode:
		return fmt.Sprintf("the code is not right; %d tries left", d.AttemptsLeft)
	}
	return fmt.Sprintf("name or password is not right; %d tries left", d.AttemptsLeft)
}

// Steps of a login.
const (
	StepCaptcha  = "picture"
	StepPassword = "password"
	StepCode     = "code"
	// StepExternal is the check of a login through an identity provider, or with a pass. Sites form a tree, and a pass
	// is a signed assertion with which a user of a higher site (SourceAbove) logs in here. StepExternal is also used
	// for any refusal that states its Reason.
	StepExternal = "others"
)

// failure is the audit text for the reason that a login failed. It is "" on success.
type failure string

const (
	failPassword             failure = "wrong name or password"
	failInvalidCredential    failure = "wrong proof"
	failLocked               failure = "locked"
	failInactive             failure = "the account is disabled or has expired"
	failDormant              failure = "the account was not used for too long"
	failFirstPasswordExpired failure = "the first password has lapsed"
	failDirectoryUnavailable failure = "the directory does not answer"
	failProviderRejected     failure = "the identity provider does not vouch for this login"
	failNoMatchingGroup      failure = "in no group that is let in here"
	failNameTaken            failure = "the name belongs to another account"
	failAccountWrite         failure = "the account cannot be written now"
	failInvalidPass          failure = "the pass is not good"
	// An admission is a temporary grant that lets users of a higher site log in here.
	failNoAdmission failure = "no admission stands for this person"
)

// LoginResult is the result of a successful login step. LastLogin and From are the time and the source address of the
// previous login.
type LoginResult struct {
	Token     string   // the session token; "" if a second factor is still required
	Ticket    string   // one-time secret to present in the second step, if one is required
	Kinds     []string // kinds of second factor that the account has
	FullName  string   // the user's full name
	LastLogin time.Time
	From      string
}

// Login performs the first step of a login: it checks the CAPTCHA, the name and the password. If the account has a
// second factor, that is required next.
func (svc *Service) Login(
	ctx context.Context, name, password, captchaID, captchaAnswer string, from netip.Addr,
) (LoginResult, error) {
	challenge, ok := svc.challenges.redeem(captchaID, time.Now(), consumeChallenge)
	solved := ok && challenge.purpose == forCaptcha &&
		strings.EqualFold(challenge.answer, strings.TrimSpace(captchaAnswer))
	if !solved {
		return LoginResult{}, &DeniedError{Step: StepCaptcha}
	}
	return svc.LoginWithoutCaptcha(ctx, name, password, from)
}

// LoginWithoutCaptcha is like Login, for a caller that has verified by other means that the client is human.
func (svc *Service) LoginWithoutCaptcha(
	ctx context.Context, name, password string, from netip.Addr,
) (LoginResult, error) {
	a, err := svc.loadAccountByName(name)
	// An unknown name gets a placeholder account, so that it is throttled like a real one. The placeholder's number is
	// derived from a keyed hash of the name (nameIndex).
	placeholder := &storedAccount{Number: binary.BigEndian.Uint32(svc.nameIndex(name)) | unknownAccountBit}
	// Accounts from a higher site or from OpenID have no password, so wrong passwords must not lock them. They use the
	// placeholder too.
	hasNoPassword := err == nil && (a.Source == SourceAbove || a.Source == SourceOIDC)
	if errors.Is(err, ErrUnknown) || hasNoPassword {
		a = placeholder
	} else if err != nil {
		return LoginResult{}, err
	}
	release, err := svc.beginAttempt(ctx, a, from, StepPassword)
	if err != nil {
		return LoginResult{}, err
	}
	defer release()
	// authenticated is the account that the password unlocks. It differs from a if an LDAP user logs in for the first
	// time, because a is then the placeholder.
	authenticated, reason := svc.checkPassword(ctx, a, name, password)
	if reason == "" {
		reason = svc.checkBarred(authenticated, time.Now())
	}
	switch reason {
	case "":
		return svc.continueLogin(ctx, authenticated, from, StepPassword)
	case failPassword:
		return LoginResult{}, svc.denyAndCount(ctx, a, from, StepPassword, reason)
	case failDirectoryUnavailable:
		// Respond as for a wrong password, to hide which accounts are local. The failure counts only against the
		// placeholder, so it locks neither the account nor the source address.
		svc.auditFailure(ctx, a, from, reason)
		attemptsLeft, until := svc.throttle.recordFailure(svc.Rules(), placeholder.Number, netip.Addr{}, time.Now())
		return LoginResult{}, &DeniedError{AttemptsLeft: attemptsLeft, Until: until, Step: StepPassword}
	}
	return LoginResult{}, svc.denyWithReason(ctx, a, from, reason) // the password was correct
}

// unknownAccountBit marks the placeholder account number of a name that does not exist.
const unknownAccountBit = 1 << 31

// A challenge is a short-lived secret that this node has issued: a CAPTCHA, a ticket for the second step, or a login
// link. These values indicate whether looking up a challenge leaves it valid for another attempt.
const (
	keepChallenge    = true
	consumeChallenge = false
)

func (a *storedAccount) exists() bool { return a != nil && a.Number&unknownAccountBit == 0 }

// checkPassword returns the account if the password is correct. It hashes the password even if the account has no
// verifier (stored password hash), so that the response time does not reveal whether the account exists.
func (svc *Service) checkPassword(
	ctx context.Context, a *storedAccount, name, password string,
) (*storedAccount, failure) {
	verifier := a.Password
	if verifier == nil {
		verifier = svc.dummyVerifier()
	}
	matches := svc.verifyPassword(password, verifier)
	switch {
	// An unknown name may belong to an LDAP user who has not logged in here before.
	case !a.exists() || a.Source == SourceLDAP:
		return svc.loginLDAP(ctx, name, password)
	case matches && a.Password != nil:
		return a, ""
	}
	return nil, failPassword
}

// passwordCheck returns a check that accepts the account's password. The check returns the kind of factor that it
// verified, or "" for a wrong guess.
func (svc *Service) passwordCheck(name, password string) factorCheck {
	return func(ctx context.Context, a *storedAccount, _ time.Time) (string, error) {
		_, reason := svc.checkPassword(ctx, a, name, password)
		switch {
		case reason == "":
			return StepPassword, nil
		case reason == failPassword || len(normalizeCode(password)) <= recoveryCodeLength:
			// The same input may already have been tried as a one-time code. If it is short enough to be one, it counts
			// as a wrong guess even if the LDAP directory failed.
			return "", nil
		default:
			return "", &DeniedError{Step: StepExternal, Reason: string(reason)}
		}
	}
}

// dummyVerifier returns a verifier that matches no password, but takes as long to check as a real one.
func (svc *Service) dummyVerifier() []byte {
	v := binary.BigEndian.AppendUint32([]byte{verifierVersion, argonPasses}, svc.cfg.HashMemoryKiB)
	return append(v, make([]byte, saltBytes+verifierBytes)...)
}

// checkBarred returns the reason that an authenticated user may not log in, or "" if there is none.
func (svc *Service) checkBarred(a *storedAccount, now time.Time) failure {
	switch {
	case checkActive(a, now) != nil:
		return failInactive
	case a.LockedUntil > now.UnixNano():
		return failLocked
	case isDormant(a, svc.Rules(), now):
		return failDormant
	// A password that another person has set expires unless the user changes it in time. a.Set is the time when the
	// password was set.
	case a.MustChangePassword && now.Sub(timeutil.FromNanos(a.Set)) > firstPasswordTTL:
		return failFirstPasswordExpired
	}
	return ""
}

// isDormant reports whether the account has been unused for so long that an administrator must unlock it. Users from a
// higher site are exempt, because their home site checks this.
func isDormant(a *storedAccount, r Rules, now time.Time) bool {
	if a.Source == SourceAbove {
		return false
	}
	return now.After(dormantFrom(a, r))
}

// dormantFrom returns when the account is locked unless it is used before.
func dormantFrom(a *storedAccount, r Rules) time.Time {
	lastActivity := timeutil.FromNanos(max(a.CreatedAt, a.LastLoginAt, a.Set, a.UnlockedAt))
	return lastActivity.Add(time.Duration(r.DormantDays) * day)
}

// continueLogin continues after the first step. If the account has a second factor, it issues a ticket for the second
// step. Otherwise it starts a restricted session, in which the user can only register a second factor.
func (svc *Service) continueLogin(
	ctx context.Context, a *storedAccount, from netip.Addr, firstFactor string,
) (LoginResult, error) {
	account, err := svc.decryptAccount(a)
	if err != nil {
		return LoginResult{}, err
	}
	// Seen and From are the time and the source address of the previous login.
	out := LoginResult{FullName: account.FullName, LastLogin: account.Seen, From: account.From}
	if len(a.Factors) == 0 {
		svc.throttle.reset(a.Number)
		out.Token, err = svc.beginSession(ctx, a, from.String(), firstFactor, time.Now())
		return out, err
	}
	for _, f := range a.Factors {
		if !slices.Contains(out.Kinds, f.Kind) {
			out.Kinds = append(out.Kinds, f.Kind)
		}
	}
	// The ticket is valid only while the account's SessionEpoch is unchanged. That counter increases when the password
	// or the roles change.
	out.Ticket, err = svc.challenges.add(pendingChallenge{
		purpose:      forFactor,
		user:         a.Number,
		sessionEpoch: a.SessionEpoch,
		firstFactor:  firstFactor,
	}, time.Now())
	return out, err
}

// finishLogin performs the second step of a login, for any kind of factor.
func (svc *Service) finishLogin(
	ctx context.Context, ticket string, from netip.Addr, check factorCheck,
) (LoginResult, error) {
	a, challenge, err := svc.accountForTicket(ticket, forFactor, keepChallenge)
	if err != nil {
		return LoginResult{}, err
	}
	kind, err := svc.attemptAuthentication(ctx, a, from, StepCode, check)
	if err != nil {
		return LoginResult{}, err
	}
	// Consume the ticket only now, so that the user can retry after a wrong code.
	svc.challenges.redeem(ticket, time.Now(), consumeChallenge)
	token, err := svc.beginSession(ctx, a, from.String(), challenge.firstFactor+" and "+kind, time.Now())
	// Presenting a second factor also lets the session use the user's personal signing key for a while. A session is
	// identified by the digest of its token.
	svc.sessions.unlockSigningKey(gmcrypto.SM3([]byte(token)), a, kind)
	return LoginResult{Token: token}, err
}

// linkFactor is the factor recorded for a session that began with a login link.
const linkFactor = "link"

// NewLoginLink returns a one-time login link secret for a new account, valid on this node instead of its first
// password. It is meant for the first administrator of a site.
func (svc *Service) NewLoginLink(number uint32) (string, error) {
	a, err := svc.loadAccount(number)
	if err != nil {
		return "", err
	}
	if !a.MustChangePassword || len(a.Factors) > 0 {
		return "", errors.New("the account has been used: reset it first")
	}
	return svc.challenges.add(pendingChallenge{purpose: forLink, user: a.Number, sessionEpoch: a.SessionEpoch},
		time.Now())
}

// LoginWithLink logs in with the secret from [Service.NewLoginLink].
func (svc *Service) LoginWithLink(ctx context.Context, link string, from netip.Addr) (LoginResult, error) {
	a, _, err := svc.accountForTicket(link, forLink, consumeChallenge)
	if err != nil {
		return LoginResult{}, err
	}
	if len(a.Factors) > 0 {
		return LoginResult{}, ErrNoSession
	}
	token, err := svc.beginSession(ctx, a, from.String(), linkFactor, time.Now())
	return LoginResult{Token: token}, err
}

// UnlockSession unlocks a locked session. credential is the password, a one-time code or, for a user from a higher
// site, a new pass signed by that site. It is tried as a pass, then as a code, and then as the password.
func (svc *Service) UnlockSession(ctx context.Context, token, credential string, from netip.Addr) error {
	return svc.unlockSession(ctx, token, from,
		func(ctx context.Context, a *storedAccount, now time.Time) (string, error) {
			if a.Source == SourceAbove && strings.HasPrefix(credential, assertion.Prefix) {
				return svc.passCheck(credential)(ctx, a, now)
			}
			if kind, err := svc.codeCheck(credential)(ctx, a, now); kind != "" || err != nil {
				return kind, err
			}
			account, err := svc.decryptAccount(a)
			if err != nil {
				return "", err
			}
			return svc.passwordCheck(account.Name, credential)(ctx, a, now)
		})
}

func (svc *Service) unlockSession(ctx context.Context, token string, from netip.Addr, check factorCheck) error {
	const isActivity = false // an attempt to unlock does not reset the idle timer
	s, err := svc.Session(token, isActivity)
	if err != nil {
		return err
	}
	a, err := svc.loadAccount(s.Account.Number)
	if err != nil {
		return err
	}
	kind, err := svc.attemptAuthentication(ctx, a, from, StepPassword, check)
	if err != nil {
		return err
	}
	svc.cfg.Audit.RecordEvent(ctx, auditObject(a.Number), "session unlocked with "+kind)
	svc.sessions.markAuthenticated(s.digest, time.Now())
	svc.sessions.unlockSigningKey(s.digest, a, kind)
	return nil
}

// attemptAuthentication runs check as one throttled attempt, and returns the kind of factor that was verified.
func (svc *Service) attemptAuthentication(
	ctx context.Context, a *storedAccount, from netip.Addr, step string, check factorCheck,
) (string, error) {
	release, err := svc.beginAttempt(ctx, a, from, step)
	if err != nil {
		return "", err
	}
	defer release()
	kind, err := check(svc.withActor(ctx, a, from.String()), a, time.Now())
	if err != nil {
		return "", err
	}
	if kind == "" {
		return "", svc.denyAndCount(ctx, a, from, step, failInvalidCredential)
	}
	svc.throttle.reset(a.Number)
	return kind, nil
}

// beginAttempt waits until no other attempt on the account is in progress. It fails if the account or the source
// address is locked.
func (svc *Service) beginAttempt(
	ctx context.Context, a *storedAccount, from netip.Addr, step string,
) (release func(), err error) {
	release, err = svc.throttle.acquire(ctx, a.Number)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	until := svc.throttle.lockedUntil(a.Number, timeutil.FromNanos(a.UnlockedAt), from, now)
	if until.IsZero() && a.LockedUntil > now.UnixNano() {
		until = time.Unix(0, a.LockedUntil)
	}
	if until.IsZero() {
		return release, nil
	}
	release()
	svc.auditFailure(ctx, a, from, failLocked)
	return nil, &DeniedError{Until: until, Step: step}
}

// denyAndCount counts a failure and returns the error for it. The last allowed failure locks the account on every node
// of the site.
func (svc *Service) denyAndCount(
	ctx context.Context, a *storedAccount, from netip.Addr, step string, reason failure,
) error {
	rules := svc.Rules()
	attemptsLeft, until := svc.throttle.recordFailure(rules, a.Number, from, time.Now())
	svc.auditFailure(ctx, a, from, reason)
	if !until.IsZero() && a.exists() {
		lock := lockCommand{Number: a.Number, Until: until.UnixNano(), Failures: uint32(rules.Failures)}
		cmd := pendingCommand{key: fmt.Sprint("lock ", lock), kind: KindLock, body: lock}
		if _, err := svc.proposeOrQueue(svc.cfg.Audit.WithAnonymousActor(ctx, from), cmd); err != nil {
			svc.log.Warn("an account could not be locked at the site's other nodes", "account", a.Number, "error", err)
		}
	}
	return &DeniedError{AttemptsLeft: attemptsLeft, Until: until, Step: step}
}

// denyWithReason refuses a login that was not a guess, and reveals the reason to the client.
func (svc *Service) denyWithReason(ctx context.Context, a *storedAccount, from netip.Addr, reason failure) error {
	svc.auditFailure(ctx, a, from, reason)
	return &DeniedError{Step: StepExternal, Reason: string(reason)}
}

// auditFailure writes a failed login to the audit trail. An unknown name is not recorded, because it may be a password
// typed into the wrong field.
func (svc *Service) auditFailure(ctx context.Context, a *storedAccount, from netip.Addr, reason failure) {
	object := "unknown user"
	if a.exists() {
		object = auditObject(a.Number)
	} else if reason == failNoMatchingGroup {
		// The directory has authenticated this user, who has no account here. syncDirectoryUser has logged the name.
		object = "user of the directory, named in the node's log"
	}
	svc.cfg.Audit.RecordFailedLogin(ctx, from, object, string(reason))
}

// withActor returns a context whose audit actor is the user who is logging in.
func (svc *Service) withActor(ctx context.Context, a *storedAccount, from string) context.Context {
	account, _ := svc.decryptAccount(a) // if the name is unreadable, the number identifies the user
	return svc.cfg.Audit.WithUserActor(ctx, &Session{Account: account, From: from})
}
