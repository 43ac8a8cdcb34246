package demo

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

const (
	// unlockInterval is how often the proxy enters each session's password again. It is shorter than both the idle
	// time after which a session locks and the time for which an entered password counts as recent.
	unlockInterval = 5 * time.Minute
	maxLoginBody   = 1 << 10
)

// loginProxy is a reverse proxy on loopback for the console of the demo's provincial site. When a browser opens one of
// the login links that the demo prints, the proxy performs the account's first login itself. It sets a random password
// and binds a second factor, as a person would, and gives the resulting session to the browser.
//
// The node has no code for this shortcut, so it cannot be enabled on an ordinary node. Every other request is forwarded
// unchanged, and needs the ordinary login.
type loginProxy struct {
	node    *Node
	console string // the node's own URL
	forward http.Handler
	origins http.CrossOriginProtection

	mu       sync.Mutex
	accounts map[string]*linkedAccount // by the secret of the printed link
}

type linkedAccount struct {
	number   uint32
	password string
	session  *http.Cookie // nil until the link is opened
	recovery api.RecoveryCodes
}

func newLoginProxy(ctx context.Context, n *Node) (*loginProxy, error) {
	status, err := n.Client().Status(ctx)
	if err != nil {
		return nil, err
	}
	target, err := url.Parse(status.Console)
	if err != nil {
		return nil, err
	}
	forward := httputil.NewSingleHostReverseProxy(target)
	// Discard the proxy's errors, because closing a page cancels its requests.
	forward.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	return &loginProxy{node: n, console: status.Console, forward: forward, accounts: map[string]*linkedAccount{}}, nil
}

// addLink creates a login link for the new account with the given user number, and returns the link's secret. If the
// link is opened at the node's own address instead of the proxy's, it works as an ordinary one-time link.
func (p *loginProxy) addLink(ctx context.Context, number uint32) (string, error) {
	link, err := p.node.Client().LinkUser(ctx, number)
	if err != nil {
		return "", err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.accounts[link.Link] = &linkedAccount{number: number}
	return link.Link, nil
}

// ServeHTTP implements http.Handler.
func (p *loginProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	account := p.findAccount(r)
	if account == nil {
		p.forward.ServeHTTP(w, r)
		return
	}
	// Continue even if the browser disconnects, because a half-enrolled account would have to be reset.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), time.Minute)
	defer cancel()
	session, err := p.openSession(ctx, account)
	if err != nil {
		api.Problemf(api.CodeUnavailable, "", "%v", err).ServeHTTP(w, r)
		return
	}
	http.SetCookie(w, session)
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Type", "application/json")
	// The step "in" means that the login is complete.
	_ = json.NewEncoder(w).Encode(api.LoginStep{Next: "in"}) // the browser may have disconnected
}

// findAccount returns the account whose link a request opens, or nil. The request must come from a page of the proxy's
// own origin under a loopback name, which rules out other sites and DNS rebinding even if they knew the secret.
func (p *loginProxy) findAccount(r *http.Request) *linkedAccount {
	isLinkLogin := r.Method == http.MethodPost && r.URL.Path == api.RouteLoginLink
	if !isLinkLogin || !isLoopback(r.Host) || p.origins.Check(r) != nil {
		return nil
	}
	// Put the bytes that are read back in front of the body, because the request may still be forwarded.
	var read bytes.Buffer
	var link api.LoginLink
	err := json.NewDecoder(io.TeeReader(io.LimitReader(r.Body, maxLoginBody), &read)).Decode(&link)
	r.Body = io.NopCloser(io.MultiReader(&read, r.Body))
	if err != nil {
		return nil // the request is forwarded, and the node reports the error
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.accounts[link.Link]
}

func isLoopback(hostPort string) bool {
	host := (&url.URL{Host: hostPort}).Hostname()
	address, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && address.IsLoopback()
}

// openSession returns an unlocked session of the account.
func (p *loginProxy) openSession(ctx context.Context, a *linkedAccount) (*http.Cookie, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if a.session != nil {
		err := p.unlock(ctx, a)
		if err == nil || isTransient(err) {
			return a.session, err
		}
	}
	if err := p.enrol(ctx, a); err != nil {
		return nil, fmt.Errorf("log in to the demo's account: %w", err)
	}
	return a.session, nil
}

// enrol takes an account through its first login.
func (p *loginProxy) enrol(ctx context.Context, a *linkedAccount) error {
	operator := p.node.Client()
	link, err := operator.LinkUser(ctx, a.number)
	// Only an unused account gets a link. This one has been used, and its session has ended.
	if api.CodeOf(err) == api.CodeConflict {
		if _, err := operator.ResetUser(ctx, a.number); err != nil {
			return err
		}
		link, err = operator.LinkUser(ctx, a.number)
	}
	if err != nil {
		return err
	}
	a.session = nil
	a.password = newPassword()
	if err := p.call(ctx, a, http.MethodPost, api.RouteLoginLink, link, nil); err != nil {
		return err
	}
	if err := p.call(ctx, a, http.MethodPut, api.RouteMyPassword, api.NewPassword{New: a.password}, nil); err != nil {
		return err
	}
	factor := api.FactorOffer{Kind: user.FactorTOTP}
	if err := p.call(ctx, a, http.MethodPost, api.RouteFactorOffer, factor, &factor); err != nil {
		return err
	}
	factor.Code = user.CodeNow(factor.Kind, factor.Secret, time.Now())
	return p.call(ctx, a, http.MethodPost, api.RouteFactors, factor, &a.recovery)
}

// newPassword returns a random password that the default rules accept.
func newPassword() string {
	for {
		password := "a-" + rand.Text()
		if user.DefaultRules().PasswordProblem(password, "admin") == "" {
			return password
		}
	}
}

func (p *loginProxy) unlock(ctx context.Context, a *linkedAccount) error {
	return p.call(ctx, a, http.MethodPost, api.RouteUnlockSession, map[string]string{"proof": a.password}, nil)
}

// keepUnlocked unlocks every session periodically until ctx ends. Otherwise the console would ask for the random
// password, which the user does not know.
func (p *loginProxy) keepUnlocked(ctx context.Context) {
	for task.Sleep(ctx, unlockInterval) {
		p.mu.Lock()
		for _, a := range p.accounts {
			if a.session != nil {
				_ = p.unlock(ctx, a) // after a logout, the link starts a new session
			}
		}
		p.mu.Unlock()
	}
}

// call calls the node's console in the account's session, and keeps the session cookie of the answer. out may be nil.
func (p *loginProxy) call(ctx context.Context, a *linkedAccount, method, path string, in, out any) error {
	remote := api.Remote{URL: p.console}
	if a.session != nil {
		remote.Token = a.session.Value
	}
	c, err := api.NewRemoteClient(remote)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }() // only closes idle connections
	res, err := c.Send(ctx, method, path, nil, in)
	if err != nil {
		return err
	}
	for _, cookie := range res.Cookies() {
		if cookie.Name == api.Cookie {
			a.session = cookie
		}
	}
	if out != nil {
		err = json.NewDecoder(res.Body).Decode(out)
	}
	return errors.Join(err, res.Body.Close())
}
