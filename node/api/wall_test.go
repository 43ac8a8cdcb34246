package api

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"fengsui/node/auth/user"
)

// readAsDisplay makes a call with the token of a wall display. Every answer that the wall is drawn from has addresses.
func readAsDisplay(t *testing.T, owner user.Role, target string) (status int, body string) {
	answers := map[string]string{
		"/triage/groups": `{"total": 1, "facets": {"kind": [{"value": "scan"}], "zone": [{"value": "10.1.0.0/16"}]},
			"groups": [{"id": "440106-20270110-9f2c", "level": 1, "source": "10.1.0.5"}],
			"kinds": {"440106-20270110-9f2c": "scan"}}`,
		"/topology": `{"site": "440100", "nodes": [{"addr": "10.1.0.1"}],
			"children": [{"site": "440106", "trouble": "10.2.0.1", "children": []}]}`,
	}
	type input struct {
		Search string `query:"q"`
	}
	handler := Handler(Core{}, slog.New(slog.DiscardHandler), func(r *Router) {
		for route, answer := range answers {
			o := Operation{Method: "GET", Path: Prefix + route, ID: route, Need: user.RightAlerts}
			Handle(r, "test", o, func(_ context.Context, in *input) (value any, err error) {
				if in.Search != "" {
					t.Errorf("%s was searched for %q", route, in.Search)
				}
				return value, json.Unmarshal([]byte(answer), &value)
			})
		}
	})
	display := &Caller{Session: &user.Session{
		Account:     user.Account{Roles: []user.Role{owner}},
		TokenName:   "hall",
		TokenRights: []user.Right{user.RightWall},
	}}
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequestWithContext(WithCaller(t.Context(), display), http.MethodGet, target, nil))
	return w.Code, strings.TrimSpace(w.Body.String())
}

func locatePart(part string) string { return RouteWall + "?part=" + url.QueryEscape(part) }

func TestAWallDisplayGetsOnlyWhatItDraws(t *testing.T) {
	for part, want := range map[string]string{
		"/topology": `{"children":[{"children":[],"site":"440106"}],"site":"440100"}`,
		"/triage/groups?q=10.1.0.5": `{"facets":{"kind":[{"value":"scan"}]},"groups":[{"id":"440106-0","level":1}],` +
			`"kinds":{"440106-0":"scan"}}`,
	} {
		if status, got := readAsDisplay(t, user.RoleAnalyst, locatePart(part)); got != want {
			t.Errorf("%s: status %d and %s, want %s", part, status, got, want)
		}
	}
}

func TestAWallDisplayReadsOneRouteWithItsOwnersRights(t *testing.T) {
	for _, c := range []struct {
		owner  user.Role
		target string
	}{
		{user.RoleAnalyst, Prefix + "/triage/groups"},
		{user.RoleAnalyst, RouteStatus},
		{user.RoleAnalyst, RouteMetrics},
		{user.RoleAnalyst, Prefix + "/me"},
		{user.RoleAnalyst, locatePart("/alerts")},
		{user.RoleSystem, locatePart("/triage/groups")},
	} {
		if status, body := readAsDisplay(t, c.owner, c.target); status != http.StatusForbidden {
			t.Errorf("%s for a display of %s: status %d and %s, want 403", c.target, c.owner, status, body)
		}
	}
}
