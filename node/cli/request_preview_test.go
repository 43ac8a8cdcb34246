package cli

import (
	"bytes"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/policymod"
)

func TestEveryApprovalIsShownAsACommand(t *testing.T) {
	t.Parallel()
	text, err := api.Document(node.Routes)
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Paths map[string]map[string]struct {
			ID       string `json:"operationId"`
			Approval string `json:"x-second-person"`
		}
	}
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	tree := newCommandTree()
	for _, methods := range document.Paths {
		for _, o := range methods {
			if o.Approval == "" {
				continue
			}
			verbs := strings.NewReplacer("{verb}", "move", "{act}", "isolate", "{action}", "block")
			line, _, _ := strings.Cut(verbs.Replace(commandLines[o.ID]), "|")
			if found, _, _ := tree.find(strings.Fields(line)); tree.commandOf[found] == nil {
				t.Errorf("commandLines[%q] is %q, want a command", o.ID, commandLines[o.ID])
			}
		}
	}
}

// serveAnswers answers each path on the socket of a new data directory, which it returns.
func serveAnswers(t *testing.T, answers map[string]any) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "fs") // a socket's path must be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	listener, err := net.Listen("unix", filepath.Join(dir, api.SocketName))
	if err != nil {
		t.Fatal(err)
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(answers[r.URL.Path]); err != nil {
			t.Error(err)
		}
	})
	server := &httptest.Server{Listener: listener, Config: &http.Server{ReadHeaderTimeout: time.Minute, Handler: handler}}
	server.Start()
	t.Cleanup(server.Close)
	return dir
}

func TestRequestsArePrintedForTheApprover(t *testing.T) {
	t.Parallel()
	waiting := func(number uint32, operation, path, body string) api.Request {
		call := &approval.Call{Operation: operation, Method: "POST", Target: api.Prefix + path, Body: []byte(body), Bytes: len(body)}
		return api.Request{Number: number, Operation: operation, State: approval.Waiting, Call: call}
	}
	requests := api.RouteApprovalRequests
	dir := serveAnswers(t, map[string]any{
		requests:        []api.Request{{Number: 2, Operation: "steer", State: approval.Waiting}},
		requests + "/1": waiting(1, "issue-policy", "/policies", `{"kind":"blocklist","name":"camp","body":"NDUuOS4xNDkuNQo="}`),
		requests + "/2": waiting(2, "steer", "/topology/orders", `{"verb":"move","site":"440106","to":"440300"}`),
		requests + "/3": waiting(3, "withdraw-policy", "/policies/blocklist/camp/withdraw", `{}`),
		requests + "/4": waiting(4, "set-blocking-method", "/blocking", `{"method":"none"}`),

		api.RoutePolicies + "/blocklist/camp": api.Policy{Body: []byte("198.51.100.1\n")},
		policymod.RoutePolicyPreview: api.PolicyChanges{
			Added: 1, Removed: 1, Changes: []api.PolicyChange{{Old: "198.51.100.1"}, {New: "45.9.149.5"}},
		},
	})
	for line, wanted := range map[string][]string{
		"request list":             {"topology move 440106 440300"},
		"request show 1":           {"policy issue blocklist camp", "\n  45.9.149.5\n", "\n- 198.51.100.1\n+ 45.9.149.5\n"},
		"request show 3":           {"policy withdraw blocklist camp", "\n- 198.51.100.1\n"},
		"request show 4":           {"enforce method none", "its present blocks will end"},
		"request show 4 --lang zh": {"命令", "现有的封禁随之解除"},
	} {
		var out bytes.Buffer
		code := run(t.Context(), append(strings.Fields(line), "--data", dir), command.Env{Stdout: &out, Stderr: &out})
		for _, want := range wanted {
			if code != command.ExitDone || !strings.Contains(out.String(), want) || strings.Contains(out.String(), "NDUu") {
				t.Errorf("%s: exit code %d, want %q in:\n%s", line, code, want, &out)
			}
		}
	}
}
