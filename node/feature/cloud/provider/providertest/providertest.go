// Package providertest emulates the three clouds on loopback. The responses have the forms of the providers' API
// references, with made-up values. Each cloud has one VPC, a running and a stopped instance, a harmless and a harmful
// audit event, and an open and a resolved finding.
package providertest

import (
	"cmp"
	"embed"
	"encoding/json"
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/node/feature/cloud/provider"
	"fengsui/node/infra/cloudsign"
)

//go:embed testdata
var files embed.FS

var testKey = cloudsign.Key{ID: "reader", Secret: "a secret for a test"}

// Server is an emulated cloud. It accepts only requests that are correctly signed and stay within the documented
// limits.
type Server struct {
	provider.Access
	// answers holds the canned responses. Each key consists of the service, the action and, for later pages, the page
	// token.
	answers map[string]json.RawMessage

	mu             sync.Mutex
	auditEvents    []provider.AuditEvent
	shouldThrottle func(action string) bool
	// calls counts the calls of each action in each second, to enforce rate limits. It also counts the calls with each
	// nonce, to detect replays.
	calls              map[string]int
	callsOverRateLimit int
}

// Serve emulates a cloud until the test ends. name is "alibaba", "huawei" or "tencent".
func Serve(t testing.TB, name string) provider.Access {
	t.Helper()
	return Start(t, name).Access
}

// Start is like Serve, but returns the Server, so that a test can change the emulated cloud. Call Start outside a
// testing/synctest bubble. The client may run inside one.
func Start(t testing.TB, name string) *Server {
	t.Helper()
	s := &Server{calls: map[string]int{}}
	text, err := files.ReadFile("testdata/" + name + ".json")
	if err = cmp.Or(err, json.Unmarshal(text, &s.answers)); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewTLSServer(http.HandlerFunc(s.serve))
	t.Cleanup(server.Close)
	s.Access = provider.Access{
		Provider: name,
		Region:   "cn-south-1",
		Project:  "0a1b",
		Endpoint: server.URL + "/{service}",
		KeyID:    testKey.ID,
		Secret:   testKey.Secret,
		Roots:    string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
	}
	return s
}

type call struct {
	*http.Request
	action   string
	signedAt time.Time
	body     map[string]json.RawMessage // only Tencent has one
}

// get returns the first of the named parameters that is set.
func (c call) get(names ...string) (text string) {
	for _, name := range names {
		text = cmp.Or(text, c.URL.Query().Get(name), strings.Trim(string(c.body[name]), `"`))
	}
	return text
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	body, _ := io.ReadAll(r.Body) // a partial body fails the signature check
	c := call{
		Request: r,
		action:  cmp.Or(r.Header.Get("X-Acs-Action"), r.Header.Get("X-TC-Action"), path.Base(r.URL.Path)),
	}
	_ = json.Unmarshal(body, &c.body)
	service := strings.Split(r.URL.Path, "/")[1]
	wantAuthorization := ""
	wantAuthorization, c.signedAt = signature(s.Provider, service, r.Clone(r.Context()), body)
	if r.Header.Get("Authorization") != wantAuthorization {
		// Tencent reports the error only in the body, with the status 200.
		if s.Provider != "tencent" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		_, _ = w.Write(s.answers["refusal"])
		return
	}
	switch status, code := s.checkLimits(c); {
	case code != "":
		s.fail(w, status, code)
	// Huawei's client looks up the project in which the audit events of the IAM service are stored.
	case c.action == "projects":
		_ = json.NewEncoder(w).Encode(object{"projects": []object{{"id": CentralProject, "name": CentralRegion}}})
	// If the test has set audit events, the three clouds' audit services return those instead of canned ones.
	case s.auditEvents != nil && slices.Contains([]string{"actiontrail", "cts", "cloudaudit"}, service):
		_ = json.NewEncoder(w).Encode(s.trailPage(c))
	default:
		_, _ = w.Write(s.answers[strings.TrimSpace(service+" "+c.action+" "+c.get("NextToken", "next"))])
	}
}

// signature recomputes a request's signature for the time that it claims. A request without a time gets a signature
// that does not match.
func signature(providerName, service string, r *http.Request, body []byte) (authorization string, at time.Time) {
	switch providerName {
	case "alibaba":
		at, _ = time.Parse(time.RFC3339, r.Header.Get("X-Acs-Date"))
		cloudsign.Alibaba(r, body, testKey, at)
	case "huawei":
		at, _ = time.Parse("20060102T150405Z", r.Header.Get("X-Sdk-Date"))
		cloudsign.Huawei(r, body, testKey, at)
	default:
		seconds, _ := strconv.ParseInt(r.Header.Get("X-TC-Timestamp"), 10, 64)
		at = time.Unix(seconds, 0)
		cloudsign.Tencent(r, body, testKey, service, at)
	}
	return r.Header.Get("Authorization"), at
}
