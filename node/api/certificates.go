package api

import (
	"context"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/tlcp"
	"fengsui/node/auth/user"
)

// Routes that use the client certificate of the caller's connection.
const (
	RouteLoginCertificate  = Prefix + "/login/certificate"
	RouteFactorCertificate = Prefix + "/me/factors/certificate"
)

// SM2Port is the interface to the site's certificate authority for TLCP, the Chinese counterpart of TLS, which uses SM2
// keys.
type SM2Port interface {
	SM2Root() ([]byte, error)
	IssueClient(name string, key *gmcrypto.PublicKey, validity time.Duration) (*tlcp.Certificate, error)
}

// CertificateFactor is a request to add the connection's certificate to the caller's account as a second factor. Name
// is the user's label for that factor.
type CertificateFactor struct {
	Name string `json:"name,omitempty" maxLength:"64"`
}

// SessionIn looks up the caller's current session. The caller's Secret, a session or API token, takes precedence over a
// certificate, because a browser presents a certificate without being asked. markActive resets the session's idle
// timer.
func (c *Caller) SessionIn(users *user.Service, markActive bool) (*user.Session, error) {
	switch {
	case c.Secret != "":
		return users.Session(c.Secret, markActive)
	case c.Certificate != nil:
		return users.CertificateSession(c.Certificate)
	}
	return nil, user.ErrNoSession
}

func noCertificateProblem() *Problem {
	return Problemf(CodeRefused, "plug in the USB key, and reopen the page in a browser that supports TLCP",
		"this connection presented no SM2 certificate")
}

func certificateRoutes(router *Router) {
	users := router.Core.Users
	login := Operation{
		Method:  "POST",
		Path:    RouteLoginCertificate,
		ID:      "login-certificate",
		Public:  true,
		Summary: "Log in: the connection's SM2 certificate as the second factor",
	}
	// The ticket identifies a login whose first step has passed. The handler's first result is the new session's token.
	handleSessionChange(router, login,
		func(ctx context.Context, in *Body[Ticket], caller *Caller) (string, LoginStep, error) {
			if caller.Certificate == nil {
				return "", LoginStep{}, noCertificateProblem()
			}
			result, err := users.AnswerCertificate(ctx, in.Body.Ticket, caller.Certificate, caller.From)
			return result.Token, nextLoginStep(result), err
		})
	bind := Operation{
		Method:          "POST",
		Path:            RouteFactorCertificate,
		ID:              "bind-certificate",
		OwnAccount:      true,
		NeedsRecentAuth: true,
		Summary:         "Bind the connection's SM2 certificate as a second factor",
	}
	Handle(router, "me", bind, func(ctx context.Context, in *Body[CertificateFactor]) (RecoveryCodes, error) {
		caller := CallerOf(ctx)
		if caller.Certificate == nil {
			return RecoveryCodes{}, noCertificateProblem()
		}
		codes, err := users.BindCertificate(ctx, caller.Session, in.Body.Name, caller.Certificate)
		// There are new codes only if the account had none. The append makes an empty list encode as [], not null.
		return RecoveryCodes{append([]string{}, codes...)}, accountProblem(err)
	})
}

// issueClientCertificate answers a request for an API token that contains a certificate signing request (r.Request). It
// issues a client certificate, which a program uses in place of a token, and grants it the requested rights.
func (ro *Router) issueClientCertificate(ctx context.Context, r TokenRequest) (Token, error) {
	key, err := tlcp.ParseRequest([]byte(r.Request))
	if err != nil {
		return Token{}, Problemf(CodeBadRequest, "make one with: fengsui certificate request", "%v", err)
	}
	// The certificate carries the token's name rather than its owner's, because TLCP sends certificates in clear text.
	c, err := ro.Core.SM2.IssueClient(r.Name, key, Days(r.Days))
	if err != nil {
		return Token{}, err
	}
	return Token{Certificate: string(c.PEM())}, accountProblem(ro.Core.Users.GrantCertificate(ctx,
		CallerOf(ctx).Session.Account.Number, r.Name, r.Rights, c))
}
