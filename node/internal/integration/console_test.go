package integration

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"math/big"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tjfoc/gmsm/gmtls"
	gmsm2 "github.com/tjfoc/gmsm/sm2"
	gmx509 "github.com/tjfoc/gmsm/x509"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/console"
)

// portal is a real node with its console open.
type portal struct {
	*testNode
	t     testing.TB
	url   string
	roots api.SiteRoot
}

func newPortal(w *world) *portal {
	p := planPortal(w)
	p.start()
	return p.opened()
}

func planPortal(w *world) *portal {
	p := &portal{testNode: w.add("440000", "n1", ""), t: w.t}
	p.cfg.Console.Listen, p.cfg.Console.Rate, p.cfg.Console.Directories = "127.0.0.1:0", 1e6, []string{w.t.TempDir()}
	return p
}

// opened waits until browsers can come.
func (p *portal) opened() *portal {
	p.w.until("the site's roots", func() (err error) {
		p.roots, err = p.SiteRoot(p.t.Context())
		return err
	})
	status, err := p.Status(p.t.Context())
	p.check(err)
	p.url = status.Console
	return p
}

func (p *portal) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *portal) clientOver(transport *http.Transport) *http.Client {
	jar, err := cookiejar.New(nil)
	p.check(err)
	p.t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{
		Transport:     transport,
		Jar:           jar,
		Timeout:       2 * time.Minute,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// browser is an ordinary one, which has the site's root installed.
func (p *portal) browser() *http.Client {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(p.roots.PEM))
	return p.clientOver(&http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true})
}

// gmBrowser speaks TLCP, with none of our code.
func (p *portal) gmBrowser(own ...gmtls.Certificate) *http.Client {
	roots := gmx509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(p.roots.SM2))
	return p.clientOver(&http.Transport{
		DialTLSContext: func(_ context.Context, network, addr string) (net.Conn, error) {
			return gmtls.Dial(network, addr, &gmtls.Config{
				GMSupport:    &gmtls.GMSupport{},
				RootCAs:      roots,
				ServerName:   "127.0.0.1",
				Certificates: own,
			})
		},
	})
}

// call makes a call that must succeed.
func (p *portal) call(c *http.Client, method, route string, in, out any) {
	p.t.Helper()
	body, err := json.Marshal(in)
	p.check(err)
	r, err := http.NewRequestWithContext(p.t.Context(), method, p.url+route, bytes.NewReader(body))
	p.check(err)
	res, err := c.Do(r)
	p.check(err)
	defer res.Body.Close()
	if body, err = io.ReadAll(res.Body); err != nil || res.StatusCode >= 300 {
		p.t.Fatalf("%s %s: %s %v", method, route, body, err)
	}
	p.check(json.Unmarshal(body, &out))
}

// enter makes an account and takes a browser through its first run.
func (p *portal) enter(c *http.Client, name string, roles ...user.Role) *http.Client {
	p.t.Helper()
	made, err := p.AddUser(p.t.Context(), api.NewUser{Name: name, Roles: roles})
	p.check(err)
	link, err := p.LinkUser(p.t.Context(), made.User.Number)
	p.check(err)
	p.call(c, "POST", api.RouteLoginLink, link, nil)
	p.call(c, "PUT", api.RouteMyPassword, api.NewPassword{New: "Lan tai 7 Feng"}, nil)
	offer := api.FactorOffer{Kind: user.FactorTOTP}
	p.call(c, "POST", api.RouteFactorOffer, offer, &offer)
	offer.Code = user.CodeNow(offer.Kind, offer.Secret, time.Now())
	p.call(c, "POST", api.RouteFactors, offer, nil)
	return c
}

func TestAGMClientAndAnOrdinaryOneShareAPort(t *testing.T) {
	t.Parallel()
	p := newPortal(newWorld(t))
	page, err := fs.ReadFile(console.Pages(), "index.html")
	if err != nil {
		page = []byte("this program was built without the console")
	}
	for name, c := range map[string]*http.Client{"ordinary": p.browser(), "gm": p.gmBrowser()} {
		res, err := c.Get(p.url)
		p.check(err)
		got, err := io.ReadAll(res.Body)
		p.check(res.Body.Close())
		if err != nil || !bytes.HasPrefix(got, page) || res.Header.Get("Strict-Transport-Security") == "" {
			t.Errorf("%s: %v %.80q, %v", name, res.Header, got, err)
		}
		if name == "ordinary" && (res.TLS.Version != tls.VersionTLS13 || res.ProtoMajor != 2) {
			t.Errorf("%s over %s", res.Proto, tls.VersionName(res.TLS.Version))
		}
		var token api.Token
		p.call(p.enter(c, name, user.RoleSystem), "POST", api.RouteTokens,
			api.TokenRequest{Name: "cli", Rights: []user.Right{user.RightViewSite}, Days: 1}, &token)

		// The command line's client, over either protocol, and without a root.
		for root, want := range map[string]api.Code{p.roots.PEM: "", p.roots.SM2: "", "": api.CodeUntrusted} {
			remote, err := api.NewRemoteClient(api.Remote{
				URL:   p.url,
				Roots: append([]byte(nil), root...),
				Token: token.Token,
			})
			p.check(err)
			if _, err := remote.Status(t.Context()); api.CodeOf(err) != want {
				t.Errorf("with a token: %v, want %q", err, want)
			}
			p.check(remote.Close())
		}
	}
}

func TestAGMBrowserLogsInWithItsCertificate(t *testing.T) {
	t.Parallel()
	p := planPortal(newWorld(t))
	n, err := run(p.cfg)
	p.check(err)
	defer func() { p.check(n.Stop()) }()
	p.opened()
	key, err := gmsm2.GenerateKey(rand.Reader)
	p.check(err)
	template := &gmx509.Certificate{
		SerialNumber:       big.NewInt(1),
		NotAfter:           time.Now().Add(time.Hour),
		SignatureAlgorithm: gmx509.SM2WithSM3,
	}
	der, err := gmx509.CreateCertificate(template, template, &key.PublicKey, key)
	p.check(err)
	browser := p.enter(p.gmBrowser(gmtls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}), "li", user.RoleDuty)
	p.call(browser, "POST", api.RouteFactorCertificate, api.CertificateFactor{Name: "UKey"}, nil)
	p.call(browser, "POST", api.RouteLogout, nil, nil)

	// a test cannot read the picture
	step, err := n.Users.LoginWithoutCaptcha(t.Context(), "li", "Lan tai 7 Feng", simOffice)
	p.check(err)
	var sessions []api.Session
	p.call(browser, "POST", api.RouteLoginCertificate, api.Ticket{Ticket: step.Ticket}, nil)
	if p.call(browser, "GET", api.RouteMySessions, nil,
		&sessions); len(sessions) != 1 || sessions[0].Factors != "password and certificate" {
		t.Errorf("sessions: %+v", sessions)
	}
}

// click sends a write to a node's API, and returns the code of the refusal, if it is one.
func click(ctx context.Context, node http.Handler, key string) api.Code {
	r := httptest.NewRequestWithContext(api.WithCaller(ctx, &api.Caller{}), "POST", api.RouteSavedSearches,
		strings.NewReader(`{"name":"`+key+`","expr":"*"}`))
	r.Header.Set("Idempotency-Key", key)
	w := httptest.NewRecorder()
	node.ServeHTTP(w, r)
	var p api.Problem
	if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil {
		return api.CodeUnreadable
	}
	return p.Code
}

// TestALeaderChangeInTheMiddleOfAClick cuts the leader off while clicks are at every stage of their way, at the leader
// itself and at a follower.
func TestALeaderChangeInTheMiddleOfAClick(t *testing.T) {
	bubble(t, func(s *sim) {
		t := s.t
		s.threeNodes()
		name, _ := s.nodes[0].leads()
		at := slices.IndexFunc(s.nodes, func(n *simNode) bool { return n.cfg.Node == name })
		leader, follower := s.nodes[at], s.nodes[(at+1)%3]
		there, here := leader.node.Handler(s.log), follower.node.Handler(s.log)
		s.net.Impair(0, 10*time.Millisecond)

		const each = 12
		var clicks sync.WaitGroup
		var unanswered atomic.Int32
		for i := range each {
			clicks.Go(func() {
				if code := click(t.Context(), here, fmt.Sprint("follower ", i)); code != "" {
					t.Errorf("click %d at the follower: %s", i, code)
				}
			})
			clicks.Go(func() {
				key := fmt.Sprint("leader ", i)
				if click(t.Context(), there, key) == "" {
					return
				}
				unanswered.Add(1)
				if code := click(t.Context(), here, key); code != "" && code != api.CodeDone {
					t.Errorf("click %d, sent again to another node: %s", i, code)
				}
			})
			s.pass(5 * time.Millisecond)
		}
		for _, n := range s.nodes {
			s.net.SetCut(leader.cfg.Listen, n.cfg.Listen, true)
		}
		clicks.Wait()

		if code := click(t.Context(), follower.node.Handler(s.log), "follower 0"); code != api.CodeDone {
			t.Errorf("sent again to a node that has forgotten the answer: %q", code)
		}
		follower.node.WaitApplied(t.Context())
		if saved, err := follower.node.search().Saved(t.Context()); err != nil || len(saved) != 2*each ||
			unanswered.Load() == 0 {
			t.Errorf("%d clicks, %d of them cut off, had %d effects: %v", 2*each, unanswered.Load(), len(saved), err)
		}
		s.heal()
	})
}
