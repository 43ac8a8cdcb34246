package integration

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/auth/user"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/storage/ingest"
)

// simDesk is somebody who calls the API of a simulated node. Without a name it is the node's operator.
type simDesk struct {
	n      *simNode
	api    http.Handler
	number uint32

	name, password, secret, token string
}

var simOffice = netip.MustParseAddr("10.101.3.11")

func (n *simNode) operatorDesk() *simDesk {
	n.ready()
	return &simDesk{n: n, api: n.node.Handler(n.s.log)}
}

// as does what the console's door does with a cookie.
func (d *simDesk) as() context.Context {
	ctx, node := d.n.s.t.Context(), d.n.node
	if d.name == "" {
		return node.WithOperator(api.WithCaller(ctx, &api.Caller{}), 0)
	}
	s, err := node.Users.Session(d.token, true)
	if ctx = api.WithCaller(ctx, &api.Caller{
		Session:   s,
		Secret:    d.token,
		From:      simOffice,
		Anonymous: err != nil,
	}); err != nil {
		return ctx
	}
	return node.WithUser(ctx, s)
}

// call makes one, such as "GET /me", and ends the test unless it is answered with this code; "" is success.
func (d *simDesk) call(want api.Code, route string, in, out any) {
	t := d.n.s.t
	t.Helper()
	var body bytes.Buffer
	if in != nil {
		if err := json.NewEncoder(&body).Encode(in); err != nil {
			t.Fatal(err)
		}
	}
	method, path, _ := strings.Cut(route, " ")
	r, w := httptest.NewRequestWithContext(d.as(), method, api.Prefix+path, &body), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/json")
	d.api.ServeHTTP(w, r)
	var p api.Problem
	if w.Code >= 400 {
		out = &p
	}
	if out != nil && json.Unmarshal(w.Body.Bytes(), out) != nil || p.Code != want {
		t.Fatalf("%s by %q: %d %s, want %q", route, d.name, w.Code, w.Body, want)
	}
	if c, err := http.ParseSetCookie(w.Header().Get("Set-Cookie")); err == nil {
		d.token = c.Value
	}
}

// hire makes an account and takes its owner through the first login.
func (d *simDesk) hire(name string, role user.Role, groups ...string) *simDesk {
	d.n.s.t.Helper()
	return d.hireAs(api.NewUser{Name: name, Roles: []user.Role{role}, Groups: groups})
}

func (d *simDesk) hireAs(account api.NewUser) *simDesk {
	d.n.s.t.Helper()
	var made api.FirstPassword
	d.call("", "POST /users", account, &made)
	p := &simDesk{n: d.n, api: d.api, number: made.User.Number, name: account.Name, password: made.Password}
	p.login()
	p.changePassword("", "Lan tai 7 Feng")
	var offer api.FactorOffer
	p.call("", "POST /me/factors/offer", api.FactorOffer{Kind: user.FactorTOTP}, &offer)
	p.secret, offer.Code = offer.Secret, user.CodeNow(offer.Kind, offer.Secret, time.Now().Add(-30*time.Second))
	p.call("", "POST /me/factors", offer, nil)
	return p
}

func (d *simDesk) login() {
	d.n.s.t.Helper()
	w, err := d.n.node.Users.LoginWithoutCaptcha(d.n.s.t.Context(), d.name, d.password, simOffice)
	if err != nil {
		d.n.s.t.Fatalf("login of %s: %v", d.name, err)
	}
	if d.token = w.Token; w.Token == "" {
		d.call("", "POST /login/code", api.LoginCode{
			Ticket: w.Ticket,
			Code:   user.CodeNow(user.FactorTOTP, d.secret, time.Now()),
		}, nil)
	}
}

func (d *simDesk) changePassword(want api.Code, to string) {
	d.n.s.t.Helper()
	if d.call(want, "PUT /me/password", api.NewPassword{Old: d.password, New: to}, nil); want == "" {
		d.password = to
	}
}

func (d *simDesk) mistype() {
	d.n.s.t.Helper()
	if _, err := d.n.node.Users.LoginWithoutCaptcha(d.n.s.t.Context(), d.name, "wrong", simOffice); err == nil {
		d.n.s.t.Fatal("a wrong password was taken")
	}
}

// auditOf is what n holds of a site's audit, in the words that every tier can read.
func (n *simNode) auditOf(site string, since time.Time) (said []string) {
	n.s.t.Helper()
	lines, err := n.node.records.Audit(n.s.t.Context(), api.AuditFilter{Site: site, Since: since, Limit: 1000})
	if err != nil {
		n.s.t.Fatal(err)
	}
	for _, l := range lines {
		said = append(said,
			fmt.Sprintf("%d %d %s|%s|%s|%s", l.Seq, l.At.Unix(), l.Actor, l.Object, l.Action, l.Refused))
	}
	return said
}

func auditHas(lines []string, wanted ...string) error {
	for _, w := range wanted {
		if !slices.ContainsFunc(lines, func(l string) bool { return strings.Contains(l, w) }) {
			return fmt.Errorf("no line says %q among\n%s", w, strings.Join(lines, "\n"))
		}
	}
	return nil
}

func TestACountyCutOffLogsPeopleInAndTheProvinceLearnsWhoDidWhat(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		operator := county.operatorDesk()
		chen, liu := operator.hire("chen", user.RoleDuty), operator.hire("liu", user.RoleSystem)
		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, true)
		s.pass(15 * time.Second)

		cut := time.Now()
		chen.mistype()
		chen.login()
		chen.changePassword("", "Yu men 9 Guan!")
		chen.call("", "GET /alerts", nil, nil)
		chen.call(api.CodeNotAllowed, "GET /audit", nil, nil)
		operator.call("", fmt.Sprintf("POST /users/%d/reset", liu.number), nil, nil)
		liu.call(api.CodeLogin, "GET /me", nil, nil)
		s.pass(time.Second)
		if early := province.auditOf("440106", cut); len(early) > 0 {
			s.t.Fatalf("the line is not cut: %q", early)
		}

		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, false)
		s.until("one audit", func() error {
			if above, below := province.auditOf("440106", time.Time{}),
				county.auditOf("440106", time.Time{}); !slices.Equal(above, below) {
				return fmt.Errorf("the province has %q, the county %q", above, below)
			}
			return auditHas(province.auditOf("440106", cut), "stranger|user 1|login|wrong name or password",
				"user 1|user 1|logged in with password and totp|",
				"user 1|user 1|password changed|", "user 1||call: audit|not_allowed", "operator 0|user 2|reset|")
		})
		s.until("the reset as an alert above, and a receipt below", func() error {
			page, err := province.node.records.Reader.Alerts(s.t.Context(),
				api.AlertFilter{Origin: "440106", Limit: 10})
			if err != nil || len(page.Alerts) != 1 || page.Alerts[0].Entity != "account:2" {
				return fmt.Errorf("alerts %+v, %w", page.Alerts, err)
			}
			sum, err := county.node.records.AuditSummary(s.t.Context(), api.AuditFilter{})
			if c := sum.Chains[0]; c.Receipt == nil || c.Receipt.Through != c.Written {
				return fmt.Errorf("chain %+v", c)
			}
			return err
		})
	})
}

func TestWithoutAQuorumPeopleLogInAndTheirLinesWaitOnDisk(t *testing.T) {
	bubble(t, func(s *sim) {
		n1 := s.add("440106", "n1", "")
		n2 := n1.peer("n2")
		s.until("two voters", func() error { return n1.has(2) })
		chen := n1.operatorDesk().hire("chen", user.RoleDuty)
		n2.crash()
		s.pass(30 * time.Second)

		then := time.Now()
		chen.mistype()
		chen.login()
		chen.call("", "GET /alerts", nil, nil)
		chen.changePassword(api.CodeNoQuorum, "Yu men 9 Guan!")
		s.pass(time.Second)
		if spooled, written := n1.node.Intake.Stats().Spooled,
			n1.auditOf("440106", then); spooled != 2 || len(written) != 0 {
			s.t.Fatalf("%d lines in the spool, in the ledger %q", spooled, written)
		}

		n1.off()
		n1.on()
		n2.on()
		s.until("the lines at the other node, with their own time", func() error {
			return auditHas(n2.auditOf("440106", then), "stranger|user 1|login|wrong",
				fmt.Sprint(then.Unix(), " user 1|user 1|logged in with password and totp"))
		})
		if p, err := n2.node.records.Reader.VerifyAudit(s.t.Context()); err != nil || !p.Valid {
			s.t.Errorf("%+v, %v", p, err)
		}
	})
}

func TestWhatActsOnASubtreeWaitsForASecondPerson(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		operator := city.operatorDesk()
		liang, fang, liu := operator.hire("liang", user.RoleSecurity), operator.hire("fang", user.RoleSecurity),
			operator.hire("liu", user.RoleSystem)
		rules := user.DefaultRules()
		rules.RequireApproval = []user.ApprovalClass{user.ApprovePolicies, user.ApproveUsers}
		liang.call("", "PUT /roles/rules", rules, nil)
		var r api.Request
		is := func(want approval.State) {
			s.t.Helper()
			if r.State != want {
				s.t.Fatalf("request %+v, want it %s", r, want)
			}
		}

		block := api.PolicyRequest{Kind: "blocklist", Name: "b", Body: []byte("203.0.113.7\n")}
		liang.call(api.CodeApprovalPending, "POST /policies", block, nil)
		liang.call(api.CodeApprovalPending, "POST /policies", block, nil) // the same request
		liang.call(api.CodeNotFound, "GET /policies/blocklist/b", nil, nil)
		liang.call(api.CodeConflict, "POST /requests/1/agree", api.Remark{}, nil)
		liu.call(api.CodeNotAllowed, "POST /requests/1/agree", api.Remark{}, nil)
		liu.call(api.CodeNotFound, "GET /requests/1", nil, nil)
		fang.call("", "POST /requests/1/agree", api.Remark{}, &r)
		is(approval.Done)
		liang.call("", "GET /policies/blocklist/b", nil, nil)

		liang.call(api.CodeApprovalPending, "PUT /roles/rules", user.DefaultRules(), nil)
		fang.call("", "POST /requests/2/decline", api.Remark{Text: "no"}, &r)
		is(approval.Declined)

		// A first password is for who asked, and the agreement for this very account, once.
		wu := api.NewUser{Name: "wu", Roles: []user.Role{user.RoleDuty}}
		liu.call(api.CodeApprovalPending, "POST /users", wu, nil)
		fang.call("", "POST /requests/3/agree", api.Remark{}, &r)
		is(approval.Agreed)
		liu.call(api.CodeApprovalPending, "POST /users", api.NewUser{Name: "wu", Roles: []user.Role{user.RoleAnalyst}},
			nil)
		liu.call("", "POST /users", wu, nil)
		liu.call(api.CodeApprovalPending, "POST /users", wu, nil)

		liang.call(api.CodeApprovalPending, "POST /policies", api.PolicyRequest{Kind: "nonsense", Name: "b"}, nil)
		fang.call(api.CodeRefused, "POST /requests/6/agree", api.Remark{}, nil)
		liang.call("", "GET /requests/6", nil, &r)
		is(approval.Failed)

		// Who has lost the right meanwhile gets nothing done.
		liang.call(api.CodeApprovalPending, "POST /policies", block, nil)
		operator.call("", "PATCH /users/1", api.UserChange{Roles: []user.Role{user.RoleDuty}}, nil)
		fang.call(api.CodeRefused, "POST /requests/7/agree", api.Remark{}, nil)

		if err := auditHas(city.auditOf("440100", time.Time{}), "user 1|request 1|asked: issue-policy|",
			"user 1|request 1|agreed: issue-policy|nobody is their own",
			"user 2|request 1|agreed: issue-policy|", "user 1|440100/blocklist/b|"); err != nil {
			s.t.Error(err)
		}
	})
}

func TestAParentsPeopleComeInOnTheChildsTerms(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		above, below := city.operatorDesk(), county.operatorDesk()
		chen, liu := above.hire("chen", user.RoleDuty), above.hire("liu", user.RoleSystem)
		own := below.hire("zhou", user.RoleSystem)
		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, true) // a pass needs no line
		var pass api.Pass
		visit := func(want api.Code, home *simDesk) *simDesk {
			s.t.Helper()
			s.pass(time.Second)
			home.call("", "POST /me/passes", api.PassRequest{Site: "440106"}, &pass)
			guest := &simDesk{n: county, api: below.api, name: home.name}
			guest.call(want, "POST /login/pass", pass, nil)
			return guest
		}
		visit(api.CodeDenied, chen)

		own.call("", "POST /admissions", user.Admission{
			Site:  "440100",
			Name:  "chen",
			Roles: []user.Role{user.RoleAnalyst},
			Until: time.Now().Add(20 * time.Second),
		}, nil)
		guest := visit("", chen)
		guest.call(api.CodeDenied, "POST /login/pass", pass, nil)
		guest.call("", "GET /alerts", nil, nil)
		guest.call(api.CodeNotAllowed, "GET /users", nil, nil)
		visit(api.CodeDenied, liu)
		s.pass(20 * time.Second)
		guest.call(api.CodeLogin, "GET /alerts", nil, nil)

		delegation := user.Admission{
			Site:  "440100",
			Roles: []user.Role{user.RoleSystem},
			Until: time.Now().Add(time.Hour),
		}
		own.call("", "POST /admissions", delegation, &delegation)
		visit(api.CodeDenied, chen)
		guest = visit("", liu)
		guest.call("", "POST /users", api.NewUser{Name: "wu", Roles: []user.Role{user.RoleDuty}}, nil)
		guest.call(api.CodeRefused, "POST /admissions", delegation, nil)
		guest.call(api.CodeNotAllowed, "POST /users", api.NewUser{Name: "heir", Roles: []user.Role{user.RoleSystem}},
			nil)
		guest.call(api.CodeNotAllowed, "POST /users/1/reset", nil, nil)
		// never a dependency
		below.call(api.CodeConflict, "PATCH /users/1", api.UserChange{DisabledReason: new("the city does it now")}, nil)
		own.call("", "DELETE /admissions/"+delegation.ID, nil, nil)
		guest.call(api.CodeLogin, "GET /users", nil, nil)
	})
}

func TestAUnitSeesOnlyItsOwn(t *testing.T) {
	bubble(t, func(s *sim) {
		county := s.add("440106", "n1", "")
		operator := county.operatorDesk()
		operator.call("", "POST /groups", user.Group{
			Name:     "health",
			Roles:    []user.Role{},
			Networks: []string{"10.1.8.0/24", "2001:db8:8::/48"},
		}, nil)
		member, other := operator.hire("he", user.RoleUnit, "health"), operator.hire("xu", user.RoleUnit)
		for _, target := range []string{"10.1.8.5:80", "10.1.9.5:80", "[2001:db8:8::5]:80", "[2001:db8:9::5]:80"} {
			a := &alert.Alert{
				ID:       county.node.Intake.NewID(),
				Time:     time.Now(),
				Detector: "signature",
				Msg:      "probe",
				Severity: 3,
				Dst:      netip.MustParseAddrPort(target),
			}
			class, r, err := alertrecord.Encode(a, county.node.Site, "n1", time.Now())
			if err != nil || !county.node.Intake.Offer(ingest.Record{Class: class, Record: r}) {
				s.t.Fatal("an alert was not taken: ", err)
			}
		}
		s.pass(time.Second)
		var seen api.OwnAlerts
		if member.call("", "GET /me/alerts", nil, &seen); len(seen.Alerts) != 2 ||
			seen.Alerts[0].Target != "2001:db8:8::5" || seen.Alerts[1].Target != "10.1.8.5" {
			s.t.Errorf("a member sees %+v", seen)
		}
		if other.call("", "GET /me/alerts", nil, &seen); len(seen.Alerts) != 0 {
			s.t.Errorf("somebody without a network sees %+v", seen)
		}
		member.call(api.CodeNotAllowed, "GET /alerts", nil, nil)
	})
}

func TestNoOfficeReachesIntoAnother(t *testing.T) {
	bubble(t, func(s *sim) {
		operator := s.add("440100", "n1", "").operatorDesk()
		security, system := operator.hire("liang", user.RoleSecurity), operator.hire("liu", user.RoleSystem)
		system.call(api.CodeRefused, "POST /invites", api.InviteRequest{Purpose: "node"}, nil)
		system.call(api.CodeNotAllowed, "DELETE /users/1/sessions", nil, nil)
		system.call(api.CodeNotAllowed, "POST /users/1/unlock", nil, nil)
		system.call(api.CodeRefused,
			"PATCH /users/2", api.UserChange{Roles: []user.Role{user.RoleSystem, user.RoleAnalyst}}, nil)
		security.call(api.CodeRefused, "PUT /directories", struct{}{}, nil)
	})
}
