package api

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/federation/ledger"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
)

// Cookie is the name of the session cookie. Its __Host- prefix makes browsers accept it only over TLS.
const Cookie = "__Host-fengsui"

// sessionResponse is a response that begins, renews or ends a browser's session.
type sessionResponse[T any] struct {
	SetCookie http.Cookie `header:"Set-Cookie"`
	Body      T
}

// sessionCookie returns the cookie for a session token. An empty token deletes the cookie.
func sessionCookie(token string) http.Cookie {
	c := http.Cookie{
		Name:     Cookie,
		Value:    token,
		Path:     "/",
		Secure:   true,
		HttpOnly: true,
		SameSite: http.SameSiteStrictMode,
	}
	if token == "" {
		c.MaxAge = -1
	}
	return c
}

// handleSessionChange registers an operation that begins, renews or ends a session. f returns the session's new token,
// which is stored in the cookie, or "" to delete the cookie. caller.Secret is the token with which the request was
// made, and caller.From is the client's address.
func handleSessionChange[I, O any](
	r *Router,
	o Operation,
	f func(ctx context.Context, in *I, caller *Caller) (token string, out O, err error),
) {
	const tag = "login"
	huma.Register(r.Huma, o.Describe(tag), func(ctx context.Context, in *I) (*sessionResponse[O], error) {
		token, v, err := f(ctx, in, CallerOf(ctx))
		if err != nil {
			return nil, r.Problem(ctx, o.ID, accountProblem(err))
		}
		// A login (a public operation) overwrites the cookie of any existing browser session. End that session now,
		// because it could not be logged out later. A session that uses an API token has no cookie and is left alone.
		if caller := CallerOf(ctx); o.Public && caller.Session != nil && caller.Session.TokenName == "" {
			if err := r.Core.Users.Logout(ctx, caller.Secret); err != nil {
				r.Log.WarnContext(ctx, "the session replaced by a login was not ended and stays active until it locks",
					"error", err)
			}
		}
		return &sessionResponse[O]{SetCookie: sessionCookie(token), Body: v}, nil
	})
}

// accountProblem converts an error from a login or an account change into a problem, which is the API's form of an
// error: a code, a hint and a message.
func accountProblem(err error) error {
	var denied *user.DeniedError
	var weak *user.WeakPasswordError
	var refusal *ledger.Refusal
	var invalid *user.InvalidError
	var readOnly *ledger.ReadOnly
	switch {
	case errors.As(err, &invalid):
		return Problemf(CodeBadRequest, "", "%v", invalid)
	case errors.As(err, &readOnly):
		return Problemf(CodeNoQuorum, readOnlyHint(readOnly, "changes wait until the ledger takes them again"), "%v",
			readOnly)
	case errors.Is(err, approval.ErrTooLong):
		return Problemf(CodeTooLarge, "", "%v", err)
	case errors.Is(err, user.ErrBusy):
		return Problemf(CodeBusy, "", "%v", err)
	case errors.Is(err, user.ErrNoProvider):
		return Problemf(CodeConflict, "log in with an account of this site", "%v", err)
	// Logins are blocked until the time that the error gives.
	case errors.As(err, &denied) && !denied.Until.IsZero():
		return Problemf(CodeBusy, "wait, or ask an administrator to open the account", "%v", denied)
	case errors.As(err, &denied):
		// The hint names the login step that failed, such as the password.
		return Problemf(CodeDenied, denied.Step, "%v", denied)
	case errors.As(err, &weak):
		return Problemf(CodeRefused, "", "%v", weak)
	case errors.Is(err, user.ErrNoSession):
		return Problemf(CodeLogin, "log in", "%v", err)
	case errors.Is(err, user.ErrUnknown), errors.Is(err, approval.ErrUnknown):
		return Problemf(CodeNotFound, "", "%v", err)
	case errors.As(err, &refusal):
		return Problemf(CodeConflict, "", "%v", refusal)
	}
	return err
}

// loginRoutes registers the routes for logging in and out. A login with a password that also needs a second factor
// returns a ticket, with which the client continues the login.
//
// An operation with OwnAccount concerns the caller's own account, and is refused for API tokens and on the local
// socket. AllowLocked admits a session that is locked, for example after inactivity.
func loginRoutes(r *Router) {
	passkeyRoutes(r)
	certificateRoutes(r)
	externalLoginRoutes(r)
	users := r.Core.Users
	Handle(r, "login", Operation{
		Method: "GET",
		Path:   RouteLoginCaptcha,
		ID:     "login-picture",
		Public: true,
		// Returns a CAPTCHA image.
		Summary: "Letters to be read before logging in",
	}, func(ctx context.Context, _ *NoInput) (Captcha, error) {
		id, png, err := users.NewCaptcha(CallerOf(ctx).From)
		if err != nil {
			return Captcha{}, Problemf(CodeBusy, "", "%v", err)
		}
		return Captcha{ID: id, PNG: png}, nil
	})
	handleSessionChange(r, Operation{
		Method:  "POST",
		Path:    RouteLogin,
		ID:      "login",
		Public:  true,
		Summary: "Log in: name and password",
	}, func(ctx context.Context, in *Body[Login], caller *Caller) (string, LoginStep, error) {
		result, err := users.Login(ctx, in.Body.Name, in.Body.Password, in.Body.CaptchaID, in.Body.CaptchaAnswer,
			caller.From)
		return result.Token, nextLoginStep(result), err
	})
	handleSessionChange(r, Operation{
		Method:  "POST",
		Path:    RouteLoginCode,
		ID:      "login-code",
		Public:  true,
		Summary: "Log in: the second factor",
	}, func(ctx context.Context, in *Body[LoginCode], caller *Caller) (string, LoginStep, error) {
		result, err := users.LoginWithCode(ctx, in.Body.Ticket, in.Body.Code, caller.From)
		return result.Token, nextLoginStep(result), err
	})
	handleSessionChange(r, Operation{
		Method: "POST",
		Path:   RouteLoginLink,
		ID:     "login-link",
		Public: true,
		// Logs in to a new account with a single-use link.
		Summary: "Open a new account by a link that is good once",
	}, func(ctx context.Context, in *Body[LoginLink], caller *Caller) (string, LoginStep, error) {
		result, err := users.LoginWithLink(ctx, in.Body.Link, caller.From)
		return result.Token, nextLoginStep(result), err
	})
	handleSessionChange(r, Operation{
		Method:      "POST",
		Path:        RouteLogout,
		ID:          "logout",
		OwnAccount:  true,
		AllowLocked: true,
		Summary:     "Log out",
	}, func(ctx context.Context, _ *NoInput, caller *Caller) (string, struct{}, error) {
		return "", struct{}{}, users.Logout(ctx, caller.Secret)
	})
	handleSessionChange(r, Operation{
		Method:     "PUT",
		Path:       RouteMyPassword,
		ID:         "set-password",
		OwnAccount: true,
		Summary:    "Change one's own password; all other sessions end",
	}, func(ctx context.Context, in *Body[NewPassword], caller *Caller) (string, struct{}, error) {
		token, err := users.SetPassword(ctx, caller.Session, in.Body.Old, in.Body.New)
		return token, struct{}{}, err
	})
}

// nextLoginStep tells the client how to continue. Next is "in" if the login is complete. It is "code" if a second
// factor is needed, which the client must send together with Ticket. Kinds lists the account's kinds of second factor.
func nextLoginStep(result user.LoginResult) LoginStep {
	if result.Token != "" {
		return LoginStep{Next: "in", Name: result.FullName}
	}
	return LoginStep{
		Next:          "code",
		Ticket:        result.Ticket,
		Kinds:         result.Kinds,
		Name:          result.FullName,
		LastLogin:     result.LastLogin,
		LastLoginFrom: result.From,
	}
}

// selfRoutes registers the routes with which users manage their own sessions, second factors and API tokens. To "wake"
// a session is to unlock it. NeedsSetupDone requires an account with a self-chosen password and a second factor.
func selfRoutes(r *Router) {
	lockAndRecoveryRoutes(r)
	const tag = "me"
	users := r.Core.Users
	Handle(r, tag, Operation{
		Method:      "GET",
		Path:        RouteMe,
		ID:          "me",
		OwnAccount:  true,
		AllowLocked: true,
		Summary:     "Who is logged in, and what they may do",
	}, func(ctx context.Context, _ *NoInput) (Me, error) {
		return r.me(CallerOf(ctx).Session), nil
	})
	type proof struct {
		// Proof is the password or a one-time code. A user from a site above presents a new pass instead (see
		// externalLoginRoutes).
		Proof string `json:"proof" maxLength:"16384" doc:"the password, a one-time code, or a visitor's new pass"`
	}
	Handle(r, tag, Operation{
		Method:      "POST",
		Path:        RouteUnlockSession,
		ID:          "wake",
		OwnAccount:  true,
		AllowLocked: true,
		// Unlocks a session that was locked for inactivity.
		Summary: "Go on with a session that was quiet for too long",
	}, func(ctx context.Context, in *Body[proof]) (struct{}, error) {
		caller := CallerOf(ctx)
		return struct{}{}, accountProblem(users.UnlockSession(ctx, caller.Secret, in.Body.Proof, caller.From))
	})
	Handle(r, tag, Operation{
		Method:     "POST",
		Path:       RouteFactorOffer,
		ID:         "offer-factor",
		OwnAccount: true,
		// Generates the secret for a new second factor, without storing it yet.
		Summary: "Draw the secret of a second factor",
	}, func(ctx context.Context, in *Body[FactorOffer]) (FactorOffer, error) {
		o, err := users.OfferFactor(CallerOf(ctx).Session, in.Body.Kind)
		return FactorOffer{Kind: o.Kind, URL: o.URL, Secret: o.Secret}, accountProblem(err)
	})
	Handle(r, tag, Operation{
		Method:          "POST",
		Path:            RouteFactors,
		ID:              "bind-factor",
		NeedsRecentAuth: true,
		OwnAccount:      true,
		// Adds the second factor to the account, once the user has entered a valid code from it.
		Summary: "Bind a second factor with its first code",
	}, func(ctx context.Context, in *Body[FactorOffer]) (RecoveryCodes, error) {
		codes, err := users.BindFactor(ctx, CallerOf(ctx).Session,
			user.Offer{Kind: in.Body.Kind, Secret: in.Body.Secret},
			in.Body.Name, in.Body.Code)
		if codes == nil {
			codes = []string{}
		}
		return RecoveryCodes{codes}, accountProblem(err)
	})
	type pathID struct {
		ID string `path:"id"`
	}
	Handle(r, tag, Operation{
		Method:          "DELETE",
		Path:            RouteFactor,
		ID:              "unbind-factor",
		NeedsRecentAuth: true,
		OwnAccount:      true,
		// Removes a second factor from the account.
		Summary: "Take a second factor away",
	}, func(ctx context.Context, in *pathID) (struct{}, error) {
		return struct{}{}, accountProblem(users.UnbindFactor(ctx, CallerOf(ctx).Session, in.ID))
	})
	Handle(r, tag, Operation{
		Method:     "GET",
		Path:       RouteMySessions,
		ID:         "my-sessions",
		OwnAccount: true,
		// Lists the caller's sessions.
		Summary: "Where one is logged in",
	}, func(ctx context.Context, _ *NoInput) ([]Session, error) {
		caller := CallerOf(ctx).Session
		list, err := users.Sessions(caller.Account.Number)
		return sessionsOf(list, caller.ID), accountProblem(err)
	})
	Handle(r, tag, Operation{
		Method: "DELETE",
		Path:   RouteMySession,
		// Ends one of the caller's sessions.
		ID:              "end-my-session",
		NeedsRecentAuth: true,
		OwnAccount:      true,
		Summary:         "End one of them",
	}, func(ctx context.Context, in *pathID) (struct{}, error) {
		return struct{}{}, accountProblem(users.EndSession(ctx, CallerOf(ctx).Session.Account.Number, in.ID))
	})
	Handle(r, tag, Operation{
		Method:         "GET",
		Path:           RouteTokens,
		ID:             "my-tokens",
		OwnAccount:     true,
		NeedsSetupDone: true,
		// Lists the caller's API tokens.
		Summary: "The tokens by which programs act for oneself",
	}, func(ctx context.Context, _ *NoInput) ([]TokenInfo, error) {
		list, err := users.Tokens(CallerOf(ctx).Session.Account.Number)
		out := []TokenInfo{}
		for _, x := range list {
			// A token is stored as a session. Its Factors field shows whether it is a client certificate.
			out = append(out, TokenInfo{
				ID:          x.ID,
				Name:        x.TokenName,
				Rights:      x.TokenRights,
				Created:     x.Began,
				Until:       x.Until,
				Certificate: x.Factors == user.FactorCertificate,
			})
		}
		return out, accountProblem(err)
	})
	Handle(r, tag, Operation{
		Method: "DELETE",
		Path:   RouteToken,
		// Revokes one of the caller's API tokens.
		ID:             "end-token",
		OwnAccount:     true,
		NeedsSetupDone: true,
		Summary:        "End one of them",
	}, func(ctx context.Context, in *pathID) (struct{}, error) {
		return struct{}{}, accountProblem(users.EndToken(ctx, CallerOf(ctx).Session.Account.Number, in.ID))
	})
	Handle(r, tag, Operation{
		Method:          "POST",
		Path:            RouteTokens,
		ID:              "make-token",
		NeedsRecentAuth: true,
		OwnAccount:      true,
		NeedsSetupDone:  true,
		// Creates an API token with the given rights and lifetime.
		Summary: "Let a program act for oneself, within some rights, for a time",
	}, func(ctx context.Context, in *Body[TokenRequest]) (Token, error) {
		// Request is a certificate request. If there is one, issue a client certificate instead of a token.
		if in.Body.Request != "" {
			return r.issueClientCertificate(ctx, in.Body)
		}
		token, err := users.MakeToken(ctx, CallerOf(ctx).Session.Account.Number, in.Body.Name, in.Body.Rights,
			Days(in.Body.Days))
		return Token{Token: token}, accountProblem(err)
	})
}

// me describes the user of a session. Todo lists the setup steps, such as choosing a password, that the user must
// complete first.
//
// In the account, Seen and From are the time and address of the last login, and Recovery counts the unused recovery
// codes. Fresh means that the user must still choose a password. ByLink is set if such a user has logged in with a
// single-use link. Source names the account's external authenticator, and is "" for a local password.
func (ro *Router) me(session *user.Session) Me {
	a, rules := &session.Account, ro.Core.Users.Rules()
	out := Me{
		Number: a.Number, Name: a.Name, FullName: a.FullName, Unit: a.Unit,
		Roles: a.Roles, Rights: []user.Right{},
		Todo: session.Todo, Locked: session.Locked, IdleMinutes: rules.IdleMinutes,
		Until: session.Until, Factors: factorsOf(a), RecoveryCodesLeft: a.Recovery, LastLogin: a.Seen,
		LastLoginFrom: a.From, Site: ro.Core.Site, Source: a.Source, ByLink: session.ByLink() && a.Fresh, Rules: rules,
	}
	if out.Todo == nil {
		out.Todo = []string{}
	}
	for _, r := range user.Rights() {
		if a.HasRight(r) && (!isWallDisplay(session) || slices.Contains(wallRights, r)) {
			out.Rights = append(out.Rights, r)
		}
	}
	return out
}

func factorsOf(a *user.Account) []Factor {
	out := []Factor{}
	for _, f := range a.Factors {
		out = append(out, Factor{ID: f.ID, Kind: f.Kind, Name: f.Name, Added: f.Added})
	}
	return out
}

func sessionsOf(list []user.Session, currentID string) []Session {
	out := []Session{}
	for _, x := range list {
		out = append(out, Session{
			ID:      x.ID,
			Began:   x.Began,
			Until:   x.Until,
			From:    x.From,
			Factors: x.Factors,
			Current: x.ID == currentID,
		})
	}
	return out
}

// requireRecentAuth is middleware that locks a session whose last authentication is too old for the call, so that the
// person at the keyboard must authenticate again.
func (ro *Router) requireRecentAuth(ctx huma.Context, next func(huma.Context)) {
	caller := CallerOf(ctx.Context())
	if OperationOf(ctx).NeedsRecentAuth && caller.Session != nil && caller.Session.AuthStale {
		ro.Core.Users.Lock(caller.Session)
		_, w := humago.Unwrap(ctx)
		Refuse(w, Problemf(CodeLocked, "enter the password or a one-time code, and try again",
			"this requires recent authentication"))
		return
	}
	next(ctx)
}

func passkeyRoutes(r *Router) {
	users := r.Core.Users
	type originInput struct {
		Origin string `header:"Origin" maxLength:"256" doc:"a browser sets it"`
	}
	type ticketInput struct {
		Origin string `header:"Origin" maxLength:"256" doc:"a browser sets it"`
		Body   Ticket
	}
	challengeResponse := func(c user.Challenge, err error) (Challenge, error) {
		return Challenge(c), accountProblem(err)
	}
	Handle(r, "login", Operation{
		Method: "POST",
		Path:   RouteLoginChallenge,
		ID:     "login-challenge",
		Public: true,
		// Returns a WebAuthn challenge for the login that the ticket identifies.
		Summary: "Log in: something for a passkey to sign",
	}, func(_ context.Context, in *ticketInput) (Challenge, error) {
		return challengeResponse(users.ChallengeTicket(in.Body.Ticket, in.Origin))
	})
	handleSessionChange(r, Operation{
		Method:  "POST",
		Path:    RouteLoginPasskey,
		ID:      "login-passkey",
		Public:  true,
		Summary: "Log in: a passkey as the second factor",
	}, func(ctx context.Context, in *Body[PasskeyAnswer], caller *Caller) (string, LoginStep, error) {
		result, err := users.AnswerPasskey(ctx, in.Body.Ticket, in.Body.Challenge, []byte(in.Body.Credential),
			caller.From)
		return result.Token, nextLoginStep(result), err
	})
	Handle(r, "me", Operation{
		Method:      "POST",
		Path:        RouteUnlockChallenge,
		ID:          "wake-challenge",
		OwnAccount:  true,
		AllowLocked: true,
		// Returns a WebAuthn challenge for unlocking the session.
		Summary: "Something for a passkey to sign, to open a locked session",
	}, func(ctx context.Context, in *originInput) (Challenge, error) {
		return challengeResponse(users.ChallengeSession(CallerOf(ctx).Session, in.Origin))
	})
	Handle(r, "me", Operation{
		Method:      "POST",
		Path:        RouteUnlockPasskey,
		ID:          "wake-passkey",
		OwnAccount:  true,
		AllowLocked: true,
		Summary:     "Open a locked session with a passkey",
	}, func(ctx context.Context, in *Body[PasskeyAnswer]) (struct{}, error) {
		caller := CallerOf(ctx)
		return struct{}{}, accountProblem(users.UnlockWithPasskey(ctx, caller.Secret, in.Body.Challenge,
			[]byte(in.Body.Credential), caller.From))
	})
	Handle(r, "me", Operation{
		Method:          "POST",
		Path:            RoutePasskeyOffer,
		ID:              "offer-passkey",
		OwnAccount:      true,
		NeedsRecentAuth: true,
		// Returns a WebAuthn challenge for registering a new passkey.
		Summary: "Ask a device for a new passkey",
	}, func(ctx context.Context, in *originInput) (Challenge, error) {
		return challengeResponse(users.OfferPasskey(CallerOf(ctx).Session, in.Origin))
	})
	Handle(r, "me", Operation{
		Method:     "POST",
		Path:       RoutePasskeys,
		ID:         "bind-passkey",
		OwnAccount: true,
		// Adds the passkey that the device has created to the account.
		Summary: "Bind the passkey that it has made",
	}, func(ctx context.Context, in *Body[PasskeyAnswer]) (RecoveryCodes, error) {
		codes, err := users.BindPasskey(ctx, CallerOf(ctx).Session, in.Body.Challenge, in.Body.Name,
			[]byte(in.Body.Credential))
		return RecoveryCodes{append([]string{}, codes...)}, accountProblem(err)
	})
}

// externalLoginRoutes registers the logins of users who are authenticated elsewhere: by an OpenID provider or by a site
// above. A site above gives its user a pass, a short-lived credential for one login at a site below.
func externalLoginRoutes(r *Router) {
	users := r.Core.Users
	Handle(r, "login", Operation{
		Method: "GET",
		Path:   RouteLoginOptions,
		ID:     "login-ways",
		Public: true,
		// Returns the site, the lockout settings and the name of the OpenID provider, if there is one.
		Summary: "What the login page has to know",
	}, func(context.Context, *NoInput) (LoginOptions, error) {
		rules := users.Rules()
		options := LoginOptions{Site: r.Core.Site, MaxFailures: rules.Failures, LockoutMinutes: rules.LockoutMinutes}
		d, err := users.Directories()
		if d.OIDC != nil {
			options.Provider = d.OIDC.Title
		}
		return options, err
	})
	Handle(r, "login", Operation{
		Method: "POST",
		Path:   RouteLoginProvider,
		ID:     "login-provider",
		Public: true,
		// Begins an OpenID Connect login, and returns the provider's URL to which the browser must go.
		Summary: "Log in: where the OpenID provider waits",
	}, func(ctx context.Context, _ *NoInput) (Ticket, error) {
		url, ticket, err := users.BeginOIDC(ctx, CallerOf(ctx).From)
		return Ticket{Ticket: ticket, URL: url}, accountProblem(err)
	})
	handleSessionChange(r, Operation{
		Method: "POST",
		Path:   RouteLoginReturn,
		ID:     "login-return",
		Public: true,
		// Completes an OpenID Connect login with the code that the provider has returned.
		Summary: "Log in: back from the OpenID provider",
	}, func(ctx context.Context, in *Body[ProviderReturn], caller *Caller) (string, LoginStep, error) {
		result, err := users.FinishOIDC(ctx, in.Body.Ticket, in.Body.State, in.Body.Code, caller.From)
		return result.Token, nextLoginStep(result), err
	})
	handleSessionChange(r, Operation{
		Method:  "POST",
		Path:    RouteLoginPass,
		ID:      "login-pass",
		Public:  true,
		Summary: "Log in with a pass of a site above",
	}, func(ctx context.Context, in *Body[Pass], caller *Caller) (string, LoginStep, error) {
		result, err := users.LoginVisitor(ctx, in.Body.Pass, caller.From)
		return result.Token, nextLoginStep(result), err
	})
	Handle(r, "me", Operation{
		Method:          "POST",
		Path:            RoutePasses,
		ID:              "make-pass",
		OwnAccount:      true,
		NeedsSetupDone:  true,
		NeedsRecentAuth: true,
		// Issues a pass with which the caller can log in once at a site below, within five minutes.
		Summary: "A pass for a site below: good once, for five minutes",
	}, func(ctx context.Context, in *Body[PassRequest]) (Pass, error) {
		pass, err := users.IssuePass(ctx, CallerOf(ctx).Session, in.Body.Site)
		return Pass{pass}, accountProblem(err)
	})
}

func lockAndRecoveryRoutes(r *Router) {
	const tag = "me"
	Handle(r, tag, Operation{
		Method:      "POST",
		Path:        RouteLockSession,
		ID:          "lock",
		OwnAccount:  true,
		AllowLocked: true,
		Summary:     "Lock the session now",
	}, func(ctx context.Context, _ *NoInput) (struct{}, error) {
		r.Core.Users.Lock(CallerOf(ctx).Session)
		return struct{}{}, nil
	})
	Handle(r, tag, Operation{
		Method:          "POST",
		Path:            RouteRecoveryCodes,
		ID:              "renew-recovery",
		OwnAccount:      true,
		NeedsSetupDone:  true,
		NeedsRecentAuth: true,
		Summary:         "Replace one's recovery codes",
	}, func(ctx context.Context, _ *NoInput) (RecoveryCodes, error) {
		codes, err := r.Core.Users.RenewRecovery(ctx, CallerOf(ctx).Session)
		return RecoveryCodes{codes}, accountProblem(err)
	})
}
