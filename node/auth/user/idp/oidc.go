package idp

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"fengsui/node/infra/egress"
	"fengsui/node/infra/redact"
)

// maxResponseBytes limits every response from a provider.
const maxResponseBytes = 1 << 20

// OIDC configures a trusted OpenID provider.
type OIDC struct {
	// Title is the provider's name on the login page.
	Title  string `json:"title" maxLength:"64" doc:"as the login page calls it"`
	Issuer string `json:"issuer" maxLength:"256"`
	// RootCAs holds the CA certificates, in PEM, against which the provider's certificate is verified.
	RootCAs string `json:"root,omitempty" maxLength:"16384" doc:"PEM by which the provider is believed; empty: the system's roots"`
	// Client and Secret are the OAuth client ID and client secret.
	Client   string `json:"client" maxLength:"256"`
	Secret   string `json:"secret,omitempty" maxLength:"256" doc:"never shown again"`
	Redirect string `json:"redirect" maxLength:"256" doc:"the console's /login, as registered with the provider"`
	// Scopes are requested in addition to openid and profile. Some providers send the groups claim only for a certain
	// scope.
	Scopes []string `json:"scopes,omitempty" maxItems:"8" doc:"besides openid and profile, where the claim groups needs one"`

	// These name the claims that describe a person. A dot leads into a nested claim, as in realm_access.roles.
	LoginClaim  string `json:"login_claim,omitempty" maxLength:"256" doc:"names a new account; empty: preferred_username, or else sub"`
	NameClaim   string `json:"name_claim,omitempty" maxLength:"256" doc:"holds the full name; empty: name"`
	GroupsClaim string `json:"groups_claim,omitempty" maxLength:"256" doc:"holds the groups, such as realm_access.roles; empty: groups"`
}

func isSecureURL(text string) bool {
	u, err := url.Parse(text)
	return err == nil && u.Host != "" && u.User == nil &&
		(u.Scheme == "https" || u.Scheme == "http" && isLoopback(u.Hostname()))
}

func (o *OIDC) check() error {
	switch {
	case !isSecureURL(o.Issuer) || !isSecureURL(o.Redirect):
		return fmt.Errorf("oidc.issuer is %q and oidc.redirect %q, want https://… for both", redact.URL(o.Issuer), o.Redirect)
	case o.Client == "" || o.Title == "":
		return errors.New("oidc needs a title and the id of its client")
	}
	_, err := newTLSConfig(o.RootCAs)
	return errors.Join(err, o.checkClaimNames())
}

// Flow is a login in progress at the provider. It uses the authorization code flow with PKCE.
type Flow struct {
	URL string // the URL to redirect the browser to

	state, nonce, verifier string
	client                 *http.Client
	oauth                  oauth2.Config
	provider               *oidc.Provider
	claimNames             claimNames
}

// Begin discovers the provider's endpoints and starts a login.
func (o *OIDC) Begin(ctx context.Context) (*Flow, error) {
	tlsConfig, err := newTLSConfig(o.RootCAs)
	if err != nil {
		return nil, err
	}
	f := &Flow{state: rand.Text(), nonce: rand.Text(), verifier: oauth2.GenerateVerifier(), claimNames: o.claimNames()}
	f.client = egress.NewClient(egress.Options{
		Guard:    egress.Service, // refuses to connect to link-local and unspecified addresses
		TLS:      tlsConfig,
		Redirect: egress.FollowRedirects,
		Timeout:  loginTimeout,
	})
	f.client.Transport = guardedTransport{f.client.Transport}
	f.provider, err = oidc.NewProvider(oidc.ClientContext(ctx, f.client), o.Issuer)
	if err != nil {
		return nil, fmt.Errorf("reach %s: %w", o.Issuer, err)
	}
	f.oauth = oauth2.Config{
		ClientID: o.Client, ClientSecret: o.Secret, Endpoint: f.provider.Endpoint(), RedirectURL: o.Redirect,
		Scopes: append([]string{oidc.ScopeOpenID, "profile"}, o.Scopes...),
	}
	f.URL = f.oauth.AuthCodeURL(f.state, oidc.Nonce(f.nonce), oauth2.S256ChallengeOption(f.verifier))
	if !isSecureURL(f.URL) {
		return nil, fmt.Errorf("%s has the login URL %q, want https", o.Issuer, f.oauth.Endpoint.AuthURL)
	}
	return f, nil
}

// Finish exchanges the code that the browser brought back for an ID token, and returns the user that it identifies.
func (f *Flow) Finish(ctx context.Context, state, code string) (Person, error) {
	if state != f.state {
		return Person{}, errors.New("the answer belongs to another login")
	}
	ctx = oidc.ClientContext(ctx, f.client)
	granted, err := f.oauth.Exchange(ctx, code, oauth2.VerifierOption(f.verifier))
	if err != nil {
		basicLogin := url.QueryEscape(f.oauth.ClientID) + ":" + url.QueryEscape(f.oauth.ClientSecret)
		return Person{}, fmt.Errorf("redeem the code: %w", redact.Error(err, f.oauth.ClientSecret, basicLogin))
	}
	raw, _ := granted.Extra("id_token").(string)
	token, err := f.provider.VerifierContext(ctx, &oidc.Config{ClientID: f.oauth.ClientID}).Verify(ctx, raw)
	if err != nil {
		return Person{}, fmt.Errorf("check the provider's token: %w", err)
	}
	if token.Nonce != f.nonce || token.Subject == "" {
		return Person{}, errors.New("the provider's token belongs to another login, or to nobody")
	}
	return f.describePerson(ctx, token, granted)
}

// guardedTransport refuses every URL that is neither HTTPS nor loopback, including those that the provider names, and
// limits the size of responses.
type guardedTransport struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (g guardedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !isSecureURL(r.URL.String()) {
		return nil, errors.New("nothing is sent without TLS")
	}
	res, err := g.next.RoundTrip(r)
	if err == nil {
		res.Body = http.MaxBytesReader(nil, res.Body, maxResponseBytes)
	}
	return res, err
}
