package integration

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/records/recordsmod"
)

// TestEveryCallAsEveryRole makes every call of the document as every role, as a new account, as a token of another
// right, and as nobody. Who has not the right that the document names is refused; nothing else may decide.
func TestEveryCallAsEveryRole(t *testing.T) {
	f := &fake{}
	handler := api.Handler(api.Core{Node: f, Metrics: http.NotFoundHandler()}, slog.New(slog.DiscardHandler),
		func(r *api.Router) {
			for _, spec := range node.Specs() {
				// unopened, that module would panic in a goroutine
				if spec.Routes != nil && spec.Name != "ledger reader" {
					spec.Routes(r)
				}
			}
			recordsmod.AlertRoutes(r, f)
			recordsmod.LedgerRoutes(r, f.Balance, f, nil)
		})
	raw, err := api.Document(node.Routes)
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Paths map[string]map[string]struct {
			ID       string            `json:"operationId"`
			Right    user.Right        `json:"x-right"`
			OrRight  user.Right        `json:"x-alternative-right"`
			Security []json.RawMessage `json:"security"`
		} `json:"paths"`
	}
	if err := json.Unmarshal(raw, &doc); err != nil {
		t.Fatal(err)
	}
	// status makes a call that may go no further than its right: what it would do is somebody else's test.
	status := func(method, path string, who *api.Caller) (code int) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		r := httptest.NewRequestWithContext(api.WithCaller(ctx, who), strings.ToUpper(method),
			regexp.MustCompile(`\{\w+\}`).ReplaceAllString(path, "1"), strings.NewReader("{}"))
		r.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		defer func() {
			if recover() != nil { // it was let in, and there is nobody behind the fake
				code = http.StatusOK
			}
		}()
		handler.ServeHTTP(w, r)
		return w.Code
	}
	session := func(roles ...user.Role) *api.Caller {
		return &api.Caller{Session: &user.Session{Account: user.Account{Number: 1, Roles: roles}}}
	}
	calls := 0
	for path, methods := range doc.Paths {
		for method, call := range methods {
			calls++
			check := func(as string, who *api.Caller, allowed bool) {
				t.Helper()
				code := status(method, path, who)
				if refused := code == http.StatusForbidden || code == http.StatusUnauthorized; refused == allowed {
					t.Errorf("%s as %s: %d", call.ID, as, code)
				}
			}
			open := len(call.Security) == 0
			if !open {
				check("nobody", &api.Caller{Anonymous: true}, false)
			}
			if call.Right == "" {
				continue
			}
			for _, role := range user.Roles() {
				roles := []user.Role{role}
				check(string(role), session(role),
					user.RolesGrant(roles, call.Right) || user.RolesGrant(roles, call.OrRight))
			}
			fresh := session(user.Roles()...)
			fresh.Session.Todo = []string{user.TodoPassword}
			check("a new account", fresh, false)
			token := session(user.Roles()...)
			token.Session.TokenName, token.Session.TokenRights = "x", []user.Right{"another"}
			check("a token of another right", token, false)
			if method != "get" {
				token.Session.TokenRights = []user.Right{user.RightWall}
				check("a wall display", token, false)
			}
		}
	}
	if calls < 50 {
		t.Errorf("only %d calls", calls)
	}
}

func TestWhatIsAgreedToBeReadCanBeFetched(t *testing.T) {
	var router *api.Router
	api.Handler(api.Core{}, slog.New(slog.DiscardHandler), node.Routes, func(r *api.Router) { router = r })
	for _, path := range router.Huma.OpenAPI().Paths {
		if path.Post == nil {
			continue
		}
		if o, ok := path.Post.Metadata[api.MetaOperation].(*api.Operation); ok && o.ReadOnly && o.Approval != "" &&
			!o.RequesterRepeats {
			t.Errorf("%s would be carried out for nobody", o.ID)
		}
	}
}
