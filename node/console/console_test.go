package console_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/auth/ca"
	"fengsui/node/auth/user"
	"fengsui/node/console"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/site/tree/treemod"
)

// desk is a door with its people, and a browser before it.
type desk struct {
	t       testing.TB
	server  *console.Server
	people  *user.Service
	url     string
	browser *http.Client
	root    []byte
}

func open(t testing.TB, change func(*console.Config)) *desk {
	t.Helper()
	l := fsmtest.NewLedger(t, fsm.Spec{Name: "users", Kinds: user.Kinds(), Table: user.NewTable()}, fsm.Spec{
		Name:  "authority",
		Kinds: ca.Kinds(),
		Table: ca.NewTable(),
	})
	sealer, err := gmcrypto.NewSealer(make([]byte, 16))
	if err != nil {
		t.Fatal(err)
	}
	log := slog.New(slog.DiscardHandler)
	d := &desk{
		t: t,
		people: user.New(user.Config{
			Ledger:        l.Table("users"),
			Sealer:        sealer,
			Issuer:        "天河区",
			Rules:         user.DefaultRules(),
			HashMemoryKiB: 64,
		}),
	}
	proofs := ca.New(ca.Config{Ledger: l.Table("authority"), Sealer: sealer, Site: "天河区"})
	if d.root, err = proofs.Root(); err != nil {
		t.Fatal(err)
	}
	cfg := console.Config{
		Listen: "127.0.0.1:0", TLS: proofs.LazyTLS(), TLCP: proofs.Identity, Users: d.people, Logger: log,
		API: api.Handler(api.Core{Users: d.people, Site: "天河区", Root: proofs.Root, SM2: proofs}, log,
			refusedRoutes),
		Console: fstest.MapFS{"index.html": {Data: []byte("<title>烽燧")}, "assets/app-1.js": {Data: []byte("1")}},
	}
	if change != nil {
		change(&cfg)
	}
	s, err := console.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	t.Cleanup(func() {
		d.browser.CloseIdleConnections()
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	d.server, d.url = s, s.URL()
	d.browser = d.another()
	return d
}

func (d *desk) another() *http.Client {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(d.root)
	jar, err := cookiejar.New(nil)
	if err != nil {
		d.t.Fatal(err)
	}
	return &http.Client{
		Jar:       jar,
		Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}},
	}
}

// call makes a call as the console's pages do, and returns the status and the code of a problem.
func (d *desk) call(method, path string, in, out any, headers ...string) (int, api.Code) {
	d.t.Helper()
	var body bytes.Buffer
	if in != nil {
		if err := json.NewEncoder(&body).Encode(in); err != nil {
			d.t.Fatal(err)
		}
	}
	r, err := http.NewRequestWithContext(d.t.Context(), method, d.url+path, &body)
	if err != nil {
		d.t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	res, err := d.browser.Do(r)
	if err != nil {
		d.t.Fatal(err)
	}
	defer res.Body.Close()
	raw, err := io.ReadAll(res.Body)
	if err != nil {
		d.t.Fatal(err)
	}
	var p api.Problem
	if res.StatusCode >= 300 {
		_ = json.Unmarshal(raw, &p) // not every refusal has one
	} else if out != nil {
		if err := json.Unmarshal(raw, out); err != nil {
			d.t.Fatalf("%s %s: %v: %s", method, path, err, raw)
		}
	}
	return res.StatusCode, p.Code
}

// enter opens a new account by its link, gives it a password and a second factor, and returns the bearer of the
// session's rights.
func (d *desk) enter(name string, roles ...user.Role) {
	d.t.Helper()
	a, _, err := d.people.Add(d.t.Context(), user.Profile{Name: name}, roles, time.Time{})
	if err != nil {
		d.t.Fatal(err)
	}
	link, err := d.people.NewLoginLink(a.Number)
	if err != nil {
		d.t.Fatal(err)
	}
	var next api.LoginStep
	if code, why := d.call("POST", api.RouteLoginLink, api.LoginLink{Link: link},
		&next); code != 200 || next.Next != "in" {
		d.t.Fatalf("link: %d %s %+v", code, why, next)
	}
	if code, _ := d.call("GET", api.RouteUsers, nil, nil); code != 403 {
		d.t.Errorf("rights before a password: %d", code)
	}
	if code, why := d.call("PUT", api.RouteMyPassword, api.NewPassword{New: "Lan tai 7 Feng"}, nil); code != 200 {
		d.t.Fatalf("password: %d %s", code, why)
	}
	var offer api.FactorOffer
	if code, why := d.call("POST", api.RouteFactorOffer, api.FactorOffer{Kind: user.FactorTOTP},
		&offer); code != 200 || offer.Secret == "" {
		d.t.Fatalf("offer: %d %s", code, why)
	}
	offer.Code = user.CodeNow(offer.Kind, offer.Secret, time.Now())
	var codes api.RecoveryCodes
	if code, why := d.call("POST", api.RouteFactors, offer, &codes); code != 200 || len(codes.Codes) == 0 {
		d.t.Fatalf("factor: %d %s", code, why)
	}
}

func TestSomebodyComesInAndDoesWhatTheyMay(t *testing.T) {
	d := open(t, nil)
	if code, why := d.call("GET", api.RouteMe, nil, nil); code != 401 || why != api.CodeLogin {
		t.Errorf("nobody: %d %s", code, why)
	}
	d.enter("admin", user.RoleSystem)
	var me api.Me
	if code, why := d.call("GET", api.RouteMe, nil,
		&me); code != 200 || me.Name != "admin" || len(me.Todo) != 0 || me.Site != "天河区" {
		t.Errorf("me: %d %s %+v", code, why, me)
	}
	var made api.FirstPassword
	if code, why := d.call("POST", api.RouteUsers, api.NewUser{Name: "zheng", Roles: []user.Role{user.RoleDuty}},
		&made); code != 201 || made.Password == "" {
		t.Errorf("a new account: %d %s", code, why)
	}
	if code, why := d.call("POST", api.RouteUsers, api.NewUser{Name: "zheng", Roles: []user.Role{user.RoleDuty}},
		nil); code != 409 {
		t.Errorf("the same name again: %d %s", code, why)
	}
	if code, why := d.call("GET", api.RouteAudit, nil, nil); code != 403 || why != api.CodeNotAllowed {
		t.Errorf("the system's administrator reads the audit: %d %s", code, why)
	}
	if code, _ := d.call("POST", api.RouteLogout, nil, nil, "Sec-Fetch-Site", "cross-site", "Origin",
		"https://evil.example"); code != 403 {
		t.Errorf("another site's page logs people out: %d", code)
	}
	thief := *d
	thief.browser = d.another()
	if code, _ := thief.call("GET", api.RouteMe, nil, nil); code != 401 {
		t.Errorf("without the cookie: %d", code)
	}
	if code, _ := d.call("POST", api.RouteLogout, nil, nil); code != 200 {
		t.Errorf("logout: %d", code)
	}
	if code, _ := d.call("GET", api.RouteMe, nil, nil); code != 401 {
		t.Errorf("after it: %d", code)
	}
}

func TestPagesAndHeaders(t *testing.T) {
	d := open(t, nil)
	for path, want := range map[string]struct {
		code  int
		body  string
		cache string
	}{
		"/":                     {200, "<title>烽燧", "no-cache"},
		"/alerts/01a2":          {200, "<title>烽燧", "no-cache"},
		"/assets/app-1.js":      {200, "1", "public, max-age=31536000, immutable"},
		"/assets/none.js":       {404, "", ""},
		"/../../etc/passwd.txt": {404, "", ""},
		api.Prefix + "/nothing": {404, "no route", "no-store"},
	} {
		res, err := d.browser.Get(d.url + path)
		if err != nil {
			t.Fatal(err)
		}
		b, _ := io.ReadAll(res.Body)
		_ = res.Body.Close()
		if res.StatusCode != want.code || !strings.Contains(string(b), want.body) ||
			want.cache != "" && res.Header.Get("Cache-Control") != want.cache {
			t.Errorf("%s: %d %q, cache %q", path, res.StatusCode, b, res.Header.Get("Cache-Control"))
		}
		if !strings.Contains(res.Header.Get("Content-Security-Policy"), "default-src 'none'") ||
			res.Header.Get("Strict-Transport-Security") == "" {
			t.Errorf("%s: headers %v", path, res.Header)
		}
	}
}

func TestOnlyWhoMayConnectDoes(t *testing.T) {
	d := open(t, func(c *console.Config) { c.Clients = []netip.Prefix{netip.MustParsePrefix("10.101.0.0/16")} })
	if res, err := d.browser.Get(d.url); err == nil {
		_ = res.Body.Close()
		t.Error("an address that may not connect was answered")
	}
	if _, err := console.Open(console.Config{Listen: "0.0.0.0:0", Logger: slog.New(slog.DiscardHandler)}); err == nil {
		t.Error("plain HTTP is served to everybody")
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	if _, err := console.Open(console.Config{
		Listen: ln.Addr().String(),
		Logger: slog.New(slog.DiscardHandler),
	}); err == nil || !strings.Contains(err.Error(), "console.listen") {
		t.Errorf("a port that is taken: %v", err)
	}
}

func TestALinkAloneOpensNothingElse(t *testing.T) {
	d := open(t, nil)
	a, _, err := d.people.Add(t.Context(), user.Profile{Name: "liu"}, []user.Role{user.RoleSystem}, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	link, err := d.people.NewLoginLink(a.Number)
	if err != nil {
		t.Fatal(err)
	}
	if code, why := d.call("POST", api.RouteLoginLink, api.LoginLink{Link: link}, nil); code != 200 {
		t.Fatalf("link: %d %s", code, why)
	}
	want := api.TokenRequest{Name: "x", Rights: []user.Right{user.RightUsers}, Days: 365}
	if code, _ := d.call("POST", api.RouteTokens, want, nil); code != 403 {
		t.Errorf("a token before a password and a second factor: %d", code)
	}
}

func TestATokenEndsWithWhatItStandsFor(t *testing.T) {
	d := open(t, nil)
	d.enter("liu", user.RoleSystem)
	var first, second api.Token
	for _, to := range []*api.Token{&first, &second} {
		if code, why := d.call("POST", api.RouteTokens,
			api.TokenRequest{Name: "backup", Rights: []user.Right{user.RightUsers}, Days: 1}, to); code != 200 {
			t.Fatalf("token: %d %s", code, why)
		}
	}
	for _, token := range []api.Token{first, second} {
		if code, why := d.call("GET", api.RouteUsers, nil, nil, "Authorization", "Bearer "+token.Token); code != 200 {
			t.Errorf("a token of two: %d %s", code, why)
		}
	}
	var list []api.TokenInfo
	if code, _ := d.call("GET", api.RouteTokens, nil, &list); code != 200 || len(list) != 2 {
		t.Fatalf("%d tokens listed", len(list))
	}
	if code, _ := d.call("DELETE", strings.Replace(api.RouteToken, "{id}", list[0].ID, 1), nil, nil); code != 200 {
		t.Errorf("ending a token: %d", code)
	}
	if err := d.people.EndAllSessions(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	for _, token := range []api.Token{first, second} {
		if code, _ := d.call("GET", api.RouteUsers, nil, nil, "Authorization", "Bearer "+token.Token); code != 401 {
			t.Errorf("a token after its owner was logged out everywhere: %d", code)
		}
	}
}

func TestNobodyFillsTheOfficeThatWatchesTheirs(t *testing.T) {
	d := open(t, nil)
	auditor, _, err := d.people.Add(t.Context(), user.Profile{Name: "zheng"}, []user.Role{user.RoleAuditor},
		time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	d.enter("liu", user.RoleSystem)
	for _, r := range []user.Role{user.RoleSecurity, user.RoleAuditor} {
		if code, _ := d.call("POST", api.RouteUsers, api.NewUser{Name: string(r), Roles: []user.Role{r}},
			nil); code != 403 {
			t.Errorf("a system administrator makes the %s: %d", r, code)
		}
	}
	number := strings.NewReplacer("{number}", strconv.Itoa(int(auditor.Number)))
	for _, path := range []string{api.RouteUserReset, api.RouteUserLink} {
		if code, _ := d.call("POST", number.Replace(path), nil, nil); code != 403 {
			t.Errorf("%s of the auditor: %d", path, code)
		}
	}
}

// refusedRoutes are routes of modules that the tests call without the right to, so nothing stands behind them.
func refusedRoutes(r *api.Router) {
	treemod.SiteRoutes(r, nil)
	recordsmod.LedgerRoutes(r, nil, nil, nil)
}
