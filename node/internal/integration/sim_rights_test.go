package integration

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/site/thirdparty"
	"fengsui/node/site/thirdparty/thirdpartymod"
)

// runningCall is a call that runs beside the test.
type runningCall struct {
	done chan struct{}

	mu sync.Mutex
	w  *httptest.ResponseRecorder
}

func (c *runningCall) Header() http.Header { return c.w.Header() }

func (c *runningCall) WriteHeader(status int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.w.WriteHeader(status)
}

func (c *runningCall) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.w.Write(b)
}

func (c *runningCall) Flush() {}

// count returns how often a text occurs in the answer so far.
func (c *runningCall) count(text string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return bytes.Count(c.w.Body.Bytes(), []byte(text))
}

func (c *runningCall) hasEnded() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

// start begins a call such as "GET /alerts/tail", and returns once it has ended or waits.
func (d *simDesk) start(route, accept string, body io.Reader) *runningCall {
	method, path, _ := strings.Cut(route, " ")
	r := httptest.NewRequestWithContext(d.as(), method, api.Prefix+path, body)
	r.Header.Set("Accept", accept)
	r.Header.Set("Content-Type", "application/json")
	c := &runningCall{done: make(chan struct{}), w: httptest.NewRecorder()}
	go func() {
		defer close(c.done)
		d.api.ServeHTTP(c, r)
	}()
	d.n.s.pass(time.Millisecond)
	return c
}

// withToken returns a program that acts for the user with these rights.
func (d *simDesk) withToken(rights ...user.Right) *simDesk {
	var made api.Token
	d.call("", "POST /me/tokens", api.TokenRequest{Name: "program", Rights: rights, Days: 1}, &made)
	return &simDesk{n: d.n, api: d.api, number: d.number, name: d.name, token: made.Token}
}

// rightsScene has a user whose only right to alerts comes from a custom role, which a group grants.
type rightsScene struct{ operator, person, program *simDesk }

func (r rightsScene) setRole(rights ...user.Right) {
	r.operator.call("", "POST /roles", user.SiteRole{Role: "reader", Rights: rights}, nil)
}

func (r rightsScene) changeUser(change api.UserChange) {
	r.operator.call("", fmt.Sprint("PATCH /users/", r.person.number), change, nil)
}

func newRightsScene(n *simNode) rightsScene {
	r := rightsScene{operator: n.operatorDesk()}
	r.setRole(user.RightViewSite, user.RightAlerts, user.RightRaw)
	r.operator.call("", "POST /groups", user.Group{Name: "readers", Roles: []user.Role{"reader"}}, nil)
	r.person = r.operator.hire("wu", user.RoleUnit, "readers")
	r.program = r.person.withToken(user.RightAlerts)
	return r
}

func TestATAXIITokenOpensNothingElse(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440100", "n1", "")
		n.ready()
		person := n.operatorDesk().hire("wu", user.RoleDuty)
		for right, want := range map[user.Right][2]int{
			user.RightTAXII:    {http.StatusOK, http.StatusForbidden},
			user.RightPolicies: {http.StatusOK, http.StatusOK},
			user.RightAlerts:   {http.StatusForbidden, http.StatusForbidden},
		} {
			program := person.withToken(right)
			for i, path := range []string{api.RouteTAXII, api.Prefix + "/policies"} {
				answer := httptest.NewRecorder()
				program.api.ServeHTTP(answer, httptest.NewRequestWithContext(program.as(), http.MethodGet, path, nil))
				if answer.Code != want[i] {
					s.t.Errorf("GET %s with the right %s = %d, want %d", path, right, answer.Code, want[i])
				}
			}
		}
	})
}

func TestStreamsSendNothingAfterARightIsLost(t *testing.T) {
	for _, test := range []struct {
		name                       string
		lose                       func(rightsScene)
		sessionStays, programStays bool
	}{
		{name: "the role loses the right", lose: func(r rightsScene) { r.setRole(user.RightViewSite) }},
		{name: "the group loses the role", lose: func(r rightsScene) {
			r.operator.call("", "POST /groups", user.Group{Name: "readers", Roles: []user.Role{}}, nil)
		}},
		{
			name: "the user leaves the group",
			lose: func(r rightsScene) { r.changeUser(api.UserChange{Groups: []string{}}) },
		},
		{
			name: "the account is disabled",
			lose: func(r rightsScene) { r.changeUser(api.UserChange{DisabledReason: new("has left")}) },
		},
		{name: "the account expires", lose: func(r rightsScene) {
			r.changeUser(api.UserChange{Until: new(time.Now().Add(time.Minute))})
			r.person.n.s.pass(time.Minute)
		}},
		{name: "the account is reset", lose: func(r rightsScene) {
			r.operator.call("", fmt.Sprintf("POST /users/%d/reset", r.person.number), nil, nil)
		}},
		{name: "all sessions are ended", lose: func(r rightsScene) {
			r.operator.call("", fmt.Sprintf("DELETE /users/%d/sessions", r.person.number), nil, nil)
		}},
		{
			name:         "the user logs out",
			programStays: true,
			lose:         func(r rightsScene) { r.person.call("", "POST /logout", nil, nil) },
		},
		{name: "the token is revoked", sessionStays: true, lose: func(r rightsScene) {
			var tokens []api.Session
			r.person.call("", "GET /me/tokens", nil, &tokens)
			r.person.call("", "DELETE /me/tokens/"+tokens[0].ID, nil, nil)
		}},
		{
			name:         "the session is locked",
			sessionStays: true,
			programStays: true,
			lose:         func(r rightsScene) { r.person.call("", "POST /me/lock", nil, nil) },
		},
		{
			name:         "another right is lost",
			sessionStays: true,
			programStays: true,
			lose:         func(r rightsScene) { r.setRole(user.RightViewSite, user.RightAlerts) },
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			bubble(t, func(s *sim) {
				n := s.add("440106", "n1", "")
				scene := newRightsScene(n)
				stays := map[*runningCall]bool{}
				for _, accept := range []string{"", "text/event-stream"} {
					stays[scene.person.start("GET /alerts/tail", accept, nil)] = test.sessionStays
					stays[scene.program.start("GET /alerts/tail", accept, nil)] = test.programStays
				}
				n.detect(1)
				s.pass(1100 * time.Millisecond) // just after a periodic check, so the next alert arrives before another

				test.lose(scene)
				n.detect(1)
				s.pass(2 * time.Second)
				for stream, shouldStay := range stays {
					want := 1
					if shouldStay {
						want = 2
					}
					if got := stream.count(`"msg":"simulated"`); got != want || stream.hasEnded() == shouldStay {
						s.t.Errorf("a stream got %d alerts, want %d; ended: %v", got, want, stream.hasEnded())
					}
				}
			})
		})
	}
}

func TestAQuietStreamEndsWhenAnotherNodeTakesTheRight(t *testing.T) {
	bubble(t, func(s *sim) {
		n1 := s.add("440106", "n1", "")
		n2 := n1.peer("n2")
		s.until("two voters", func() error { return n1.has(2) })
		scene := newRightsScene(n1)
		stream := scene.program.start("GET /alerts/tail", "", nil)

		scene.operator = n2.operatorDesk()
		scene.setRole(user.RightViewSite)
		s.pass(2 * time.Second)
		if !stream.hasEnded() {
			s.t.Fatal("the stream is still open")
		}
		reason := stream.Header().Get(http.TrailerPrefix + "Fengsui-End")
		if !strings.Contains(reason, `the permission "alerts"`) {
			s.t.Errorf("the stream ended with %q", reason)
		}
	})
}

// slowRoutes stand for searches, exports and backups, which take as long as the test wants. Each takes a step when it
// gets a value from step.
func slowRoutes(step <-chan struct{}) func(*api.Router) {
	await := func(ctx context.Context) error {
		select {
		case <-step:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	answer := func(ctx context.Context, _ *api.NoInput) (string, error) { return "secret", await(ctx) }
	return func(r *api.Router) {
		api.Handle(r, "test", api.Operation{
			Method: "GET",
			Path:   api.Prefix + "/search",
			ID:     "search",
			Need:   user.RightAlerts,
		}, answer)
		api.Handle(r, "test", api.Operation{
			Method:      "POST",
			Path:        api.Prefix + "/job",
			ID:          "job",
			Need:        user.RightAlerts,
			LongRunning: true,
		}, answer)
		api.Handle(r, "test", api.Operation{
			Method: "POST",
			Path:   api.Prefix + "/change",
			ID:     "change",
			Need:   user.RightAlerts,
		},
			func(context.Context, *api.Body[string]) (string, error) { return "secret", nil })

		export := api.Operation{
			Method:      "POST",
			Path:        api.Prefix + "/export",
			ID:          "export",
			Need:        user.RightAlerts,
			LongRunning: true,
		}
		huma.Register(r.Huma, export.Describe("test"),
			func(context.Context, *api.NoInput) (*huma.StreamResponse, error) {
				return &huma.StreamResponse{Body: func(ctx huma.Context) {
					_, w := humago.Unwrap(ctx)
					row := "masked\n"
					if api.CallerOf(ctx.Context()).HasRight(user.RightRaw) {
						row = "secret\n"
					}
					api.Stream(w, "text/plain", func() error {
						for await(ctx.Context()) == nil {
							if _, err := io.WriteString(w, row); err != nil {
								return err
							}
						}
						return nil
					})
				}}, nil
			})
	}
}

func TestLongCallsEndWithTheirRight(t *testing.T) {
	bubble(t, func(s *sim) {
		n := s.add("440106", "n1", "")
		scene := newRightsScene(n)
		step := make(chan struct{})
		caller := *scene.person
		caller.api = api.Handler(api.Core{Users: n.node.Users}, s.log, slowRoutes(step))
		wantRefused := func(name string, c *runningCall) {
			s.pass(2 * time.Second)
			if !c.hasEnded() || c.w.Code != http.StatusForbidden || c.count("secret") > 0 {
				s.t.Errorf("%s: ended: %v, with %d secrets", name, c.hasEnded(), c.count("secret"))
			}
			scene.setRole(user.RightViewSite, user.RightAlerts, user.RightRaw)
		}

		search := caller.start("GET /search", "", nil)
		scene.setRole(user.RightViewSite)
		step <- struct{}{}
		wantRefused("a search whose result is ready too late", search)

		job := caller.start("POST /job", "", nil)
		scene.setRole(user.RightViewSite)
		wantRefused("a job that would run for hours", job)

		body, sender := io.Pipe()
		change := caller.start("POST /change", "", body)
		scene.setRole(user.RightViewSite)
		sure(io.WriteString(sender, `"late"`))
		_ = sender.Close() // never fails
		wantRefused("a change whose body arrives too late", change)

		export := caller.start("POST /export", "", nil)
		step <- struct{}{}
		s.pass(time.Millisecond)
		scene.setRole(user.RightViewSite, user.RightAlerts)
		step <- struct{}{}
		<-export.done
		if export.count("secret") != 1 || !api.EndedEarly(export) {
			s.t.Errorf("an export in clear has %q after the right raw was lost, and the header %v", export.w.Body,
				export.Header())
		}
	})
}

func TestARevokedPlatformsOpenCallsEnd(t *testing.T) {
	bubble(t, func(s *sim) {
		operator := s.add("440100", "n1", "").operatorDesk()
		var invitation thirdpartymod.PlatformInvitation
		operator.call("", "POST /platforms", thirdpartymod.PlatformRequest{Site: "440111", Name: "other"}, &invitation)
		var token thirdpartymod.PlatformToken
		operator.call("", "POST /platform/register", thirdparty.Registration{
			Invitation: invitation.Invitation,
			Nonce:      strings.Repeat("n", 32),
			Product:    "p 1",
		}, &token)
		platform := &simDesk{n: operator.n, api: operator.api, name: "platform", token: token.Token}

		poll := platform.start("GET /platform/questions?wait=25", "", nil)
		body, sender := io.Pipe()
		answer := platform.start("POST /platform/questions/1/answer", "", body)
		if poll.hasEnded() || answer.hasEnded() {
			s.t.Fatal("the calls do not wait")
		}
		operator.call("", "POST /platforms/440111/revoke", nil, nil)
		sure(io.WriteString(sender, `{"matched":0}`))
		_ = sender.Close() // never fails
		s.pass(time.Second)
		for _, c := range []*runningCall{poll, answer} {
			if !c.hasEnded() {
				s.t.Error("a call is still open")
			} else if c.w.Code != http.StatusUnauthorized {
				s.t.Errorf("a call ended with %d %s", c.w.Code, c.w.Body)
			}
		}
	})
}
