package integration

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/sampledata"
	"fengsui/node/site/thirdparty"
	"fengsui/node/site/thirdparty/thirdpartymod"
)

// What the attacker reads of the OpenAPI document.
type (
	documentedAPI struct {
		Paths      map[string]map[string]*documentedCall
		Components struct{ Schemas map[string]*shape }
	}
	documentedCall struct {
		method, path string

		OperationID string
		Right       user.Right `json:"x-right"`
		Security    []map[string]any
		Parameters  []struct {
			Name, In string
			Required bool
			Schema   *shape
		}
		RequestBody struct {
			Content map[string]struct{ Schema *shape }
		}
	}
	shape struct {
		Ref                     string `json:"$ref"`
		Type                    any
		Format, ContentEncoding string
		Enum                    []any
		Minimum                 float64
		MinLength               int
		Required                []string
		Properties              map[string]*shape
		Items                   *shape
	}
)

// attacker has every right, and the document.
type attacker struct {
	*portal
	doc      documentedAPI
	schemas  *jsonschema.Compiler
	outside  string // a directory in which nothing may appear
	sessions map[user.Role]*http.Client
	platform thirdpartymod.PlatformToken
	statuses map[int]int // of the present call: they show how deep it was reached

	calls, platforms int
}

// TestEveryCallWithHostileInput spoils each parameter and each member of the body of every call in the document, one at
// a time while the rest is in order, so that it gets as deep into a real node as it can. A new route is covered by
// being in the document.
func TestEveryCallWithHostileInput(t *testing.T) {
	t.Parallel()
	a := &attacker{
		portal:   newPortal(newWorld(t)),
		schemas:  jsonschema.NewCompiler(),
		outside:  t.TempDir(),
		sessions: map[user.Role]*http.Client{},
	}
	text, err := api.Document()
	a.check(err)
	a.check(json.Unmarshal(text, &a.doc))
	tree, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	a.check(err)
	a.check(a.schemas.AddResource("api.json", tree))
	_, err = a.AddUser(t.Context(), api.NewUser{Name: "victim", Roles: []user.Role{user.RoleDuty}}) // number 1
	a.check(err)
	// so that there is something to find
	_, err = a.IssuePolicy(t.Context(), api.PolicyRequest{Kind: "ruleset", Name: "aaaa", Body: sampledata.Rules()})
	a.check(err)
	a.applied("ruleset", "aaaa", 1, "applied", "440000/n1")
	a.replay()

	for _, route := range slices.Sorted(maps.Keys(a.doc.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(a.doc.Paths[route])) {
			c := a.doc.Paths[route][method]
			c.method, c.path = method, route
			a.statuses = map[int]int{}
			if err := a.attack(c); err != nil {
				t.Errorf("%s: %v", c.OperationID, err)
			}
			t.Logf("%s: %v", c.OperationID, a.statuses)
		}
	}
	t.Logf("%d requests to %d paths", a.calls, len(a.doc.Paths))

	if left, err := os.ReadDir(a.outside); err != nil || len(left) > 0 {
		t.Errorf("written outside console.directories: %v %v", left, err)
	}
	if status, err := a.Status(t.Context()); err != nil || status.State != "running" || len(status.Restarts) > 0 {
		t.Errorf("afterwards the node is %s, with restarts %v: %v", status.State, status.Restarts, err)
	}
}

// attack stops at the first answer that is wrong.
func (a *attacker) attack(c *documentedCall) error {
	params := map[string]any{}
	for _, p := range c.Parameters {
		if p.Required {
			params[p.Name] = a.plausible(p.Name, p.Schema)
		}
	}
	encode := func(v any) string {
		b, err := json.Marshal(v)
		a.check(err)
		return string(b)
	}
	bodies, broken := []string{""}, []string{
		"{",
		"[]",
		"{}{}",
		"\xff\xfe",
		`{"__proto__":{"roles":["system"]}}`,
		strings.Repeat(`{"a":`, 20_000),
	}
	if s := c.RequestBody.Content["application/json"].Schema; s != nil {
		bodies = []string{encode(a.plausible("", s)), ""}
		for _, v := range a.spoilt("", s, 4) {
			bodies = append(bodies, encode(v))
		}
	}
	if c.RequestBody.Content != nil {
		bodies = append(bodies, broken...)
	}
	for _, body := range bodies {
		if err := a.send(c, params, body); err != nil {
			return fmt.Errorf("body %.300q: %w", body, err)
		}
	}
	for _, p := range c.Parameters {
		// the same code for every call, with tests of its own
		if p.Name == "Idempotency-Key" || p.Name == "If-None-Match" {
			continue
		}
		for _, v := range append(a.spoilt(p.Name, p.Schema, 0), "\xff", "NaN") {
			changed := maps.Clone(params)
			changed[p.Name] = v
			if err := a.send(c, changed, bodies[0]); err != nil {
				return fmt.Errorf("%s = %.80q: %w", p.Name, fmt.Sprint(v), err)
			}
		}
	}
	return nil
}

// resolve follows a reference, and names the type without its "or null".
func (a *attacker) resolve(s *shape) (*shape, any) {
	s = cmp.Or(a.doc.Components.Schemas[path.Base(s.Ref)], s)
	if several, ok := s.Type.([]any); ok {
		return s, several[0]
	}
	return s, s.Type
}

// plausible returns a value that fits a schema, and where the name gives a hint, one that makes sense.
func (a *attacker) plausible(name string, s *shape) any {
	s, kind := a.resolve(s)
	switch {
	case len(s.Enum) > 0:
		return s.Enum[0]
	case kind == "object":
		object := map[string]any{}
		for _, member := range s.Required {
			object[member] = a.plausible(member, s.Properties[member])
		}
		return object
	case kind == "array":
		return []any{a.plausible(name, s.Items)}
	case kind == "integer", kind == "number":
		return max(s.Minimum, 1)
	case kind == "boolean":
		return false
	case s.Format == "date-time":
		return time.Now().Format(time.RFC3339)
	case s.ContentEncoding == "base64":
		return []byte("203.0.113.9\n")
	}
	inside := filepath.Join(a.cfg.Console.Directories[0], fmt.Sprint(a.calls))
	hints := map[string]string{
		"site":   "440100",
		"origin": a.cfg.Site,
		"kind":   "ruleset",
		"issuer": a.cfg.Site,
		"roles":  "duty",
		"rights": "look",
		"expr":   "*",
		"id":     strings.Repeat("0", 32),
		"to":     inside,
		"path":   inside,
	}
	return cmp.Or(hints[name], strings.Repeat("a", max(s.MinLength, 4)))
}

// spoilt returns values that differ from a plausible one in one place.
func (a *attacker) spoilt(name string, s *shape, depth int) []any {
	s, kind := a.resolve(s)
	list := []any{nil, true}
	switch {
	case kind == "object" && depth > 0:
		for _, member := range slices.Sorted(maps.Keys(s.Properties)) {
			for _, v := range a.spoilt(member, s.Properties[member], depth-1) {
				object := a.plausible(name, s).(map[string]any)
				object[member] = v
				list = append(list, object)
			}
		}
	case kind == "array" && depth > 0:
		list = append(list, []any{}, slices.Repeat([]any{a.plausible(name, s.Items)}, 300))
		for _, v := range a.spoilt(name, s.Items, depth-1) {
			list = append(list, []any{v})
		}
	case kind == "integer", kind == "number":
		for _, n := range []json.Number{
			"0", "-1", "0.5", "4294967295", "9223372036854775807", "-9223372036854775808", "1e308",
		} {
			list = append(list, n)
		}
	case s.Format == "date-time":
		list = append(list, "0000-01-01T00:00:00+23:59", "9999-12-31T23:59:59-23:59", "2026-02-30T25:00:00Z")
	case kind != "boolean":
		for _, text := range []string{
			"",
			`<img src=x onerror=alert(1)>`,
			`") OR 1=1 | $(id) %s%n {{7*7}} *)(\`,
			"a\x00\r\nInjected: 1\x1b[2J\u202e",
			strings.Repeat("(", 4000),
			strings.Repeat("烽", 3000),
			a.outside + "/x",
			a.cfg.Console.Directories[0] + strings.Repeat("/..", 12) + a.outside + "/y",
			strings.Repeat("../", 12) + "etc/passwd",
		} {
			if list = append(list, text); s.ContentEncoding == "base64" {
				list = append(list, []byte(text))
			}
		}
	}
	return append(list, s.Enum...)
}

func (a *attacker) request(c *documentedCall, params map[string]any, body string) *http.Request {
	route, query, header := c.path, url.Values{}, http.Header{}
	for _, p := range c.Parameters {
		v, given := params[p.Name]
		switch text := fmt.Sprint(v); {
		case !given:
		case p.In == "path":
			route = strings.Replace(route, "{"+p.Name+"}", url.PathEscape(cmp.Or(text, " ")), 1)
		case p.In == "query":
			query.Set(p.Name, text)
		case p.In == "cookie":
			header.Add("Cookie", p.Name+"="+url.PathEscape(text))
		default:
			header.Set(p.Name, url.PathEscape(text))
		}
	}
	for kind := range c.RequestBody.Content {
		header.Set("Content-Type", kind)
	}
	r, err := http.NewRequestWithContext(a.t.Context(), strings.ToUpper(c.method), a.url+route+"?"+query.Encode(),
		strings.NewReader(body))
	a.check(err)
	r.Header = header
	return r
}

// caller returns a browser that may make the call, and the role under which it is kept.
func (a *attacker) caller(c *documentedCall) (*http.Client, user.Role) {
	var role user.Role // nobody
	switch {
	case len(c.Security) == 0:
	case c.Security[0]["platform"] != nil:
		role = asPlatform
	default:
		role = user.Roles()[max(0,
			slices.IndexFunc(user.Roles(), func(r user.Role) bool { return slices.Contains(r.Rights(), c.Right) }))]
	}
	if a.sessions[role] == nil {
		a.sessions[role] = a.newcomer(role)
	}
	return a.sessions[role], role
}

// asPlatform stands among the roles for a foreign platform.
const asPlatform user.Role = "platform"

func (a *attacker) newcomer(role user.Role) *http.Client {
	browser := a.browser()
	if role == asPlatform {
		invited, err := thirdpartymod.InvitePlatform.Call(a.t.Context(), a.Client,
			api.BodyOf(thirdpartymod.PlatformRequest{
				Site: fmt.Sprint("4409", 11+a.platforms, "01"),
				Name: "attacker",
			}))
		a.check(err)
		a.platforms++
		a.call(browser, "POST", thirdpartymod.RoutePlatform+"/register", thirdparty.Registration{
			Invitation: invited.Invitation,
			Nonce:      strings.Repeat("n", 32),
			Product:    "x",
		}, &a.platform)
	} else if role != "" {
		a.enter(browser, fmt.Sprint("attacker", a.calls), role)
	}
	return browser
}

// send makes one request. Whatever the node thinks of it, the answer is one that the document describes, and not that
// something broke.
func (a *attacker) send(c *documentedCall, params map[string]any, body string) error {
	for range 2 {
		a.calls++
		browser, role := a.caller(c)
		r := a.request(c, params, body)
		if role == asPlatform {
			r.Header.Set("Authorization", "Bearer "+a.platform.Token)
		}
		res, err := browser.Do(r)
		if err != nil {
			return err
		}
		a.statuses[res.StatusCode]++
		code, err := a.judge(c, res)
		a.check(res.Body.Close())
		if spent := code == api.CodeLogin || code == api.CodeLocked ||
			code == api.CodeBusy && role == asPlatform; !spent || role == "" {
			return err
		}
		delete(a.sessions, role) // earlier requests have ended the session, or used up the platform's rate
	}
	return errors.New("somebody who has just come in is not let in")
}

func (a *attacker) judge(c *documentedCall, res *http.Response) (api.Code, error) {
	kind := res.Header.Get("Content-Type")
	schema := "api.json#/components/schemas/ErrorModel"
	switch {
	case res.Header.Get("Injected") != "" || strings.Contains(kind, "html"):
		return "", fmt.Errorf("answered with the headers %v", res.Header)
	case res.StatusCode < 400 && kind != "application/json": // a file, or a stream without end
		return "", nil
	case res.StatusCode < 400:
		route := url.PathEscape(strings.ReplaceAll(c.path, "/", "~1"))
		schema = fmt.Sprintf("api.json#/paths/%s/%s/responses/%d/content/application~1json/schema", route, c.method,
			res.StatusCode)
	}
	text, err := io.ReadAll(res.Body)
	if err != nil {
		return "", err
	}
	var problem api.Problem
	if res.StatusCode >= 400 && json.Unmarshal(text, &problem) != nil ||
		res.StatusCode >= 500 && problem.Code != api.CodeUnavailable || bytes.Contains(text, []byte("root:x:")) {
		return "", fmt.Errorf("answered %d %.300s", res.StatusCode, text)
	}
	described, err := a.schemas.Compile(schema)
	if err != nil {
		return "", err
	}
	answer, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return "", err
	}
	return problem.Code, described.Validate(answer)
}
