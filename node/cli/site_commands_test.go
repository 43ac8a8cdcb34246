package cli

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/site/policy/policymod"
)

// recordingNode answers on the socket of a data directory, and refuses every change after noting it.
type recordingNode struct {
	dir     string
	mu      sync.Mutex
	changes []string
}

func newRecordingNode(t *testing.T, status api.Status) *recordingNode {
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
	n := &recordingNode{dir: dir}
	server := &httptest.Server{
		Listener: listener,
		Config: &http.Server{
			ReadHeaderTimeout: time.Minute,
			Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				switch {
				case r.URL.Path == policymod.RoutePolicyPreview:
					_, _ = io.WriteString(w,
						`{"covers":{"entry_count":1,"asset_count":1,"entries":[{"entry":"10.106.0.0/16","assets":[{"address":"10.106.8.11","name":"政务服务网"}]}]}}`)
				case r.Method != http.MethodGet:
					body, _ := io.ReadAll(r.Body)
					n.mu.Lock()
					n.changes = append(n.changes, r.Method+" "+r.URL.String()+" "+string(body))
					n.mu.Unlock()
					w.WriteHeader(http.StatusConflict)
				case strings.HasSuffix(r.URL.Path, "/users"):
					_, _ = io.WriteString(w, `[{"number":1,"name":"chen"}]`)
				default:
					_ = json.NewEncoder(w).Encode(status)
				}
			}),
		},
	}
	server.Start()
	t.Cleanup(server.Close)
	return n
}

// try runs a command line and returns its standard error and the changes that it asked for. FILE stands for a file.
// With an answer there is a terminal.
func (n *recordingNode) try(t *testing.T, line, answer string) (string, []string) {
	t.Helper()
	file := filepath.Join(n.dir, "input")
	if err := os.WriteFile(file, []byte("{}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var errs strings.Builder
	args := append(strings.Fields(strings.ReplaceAll(line, "FILE", file)), "--data", n.dir)
	run(t.Context(), args, command.Env{
		Stdin:    strings.NewReader(answer),
		Stdout:   io.Discard,
		Stderr:   &errs,
		Terminal: answer != "",
	})
	n.mu.Lock()
	defer n.mu.Unlock()
	changes := n.changes
	n.changes = nil
	return errs.String(), changes
}

func TestHarmfulSiteCommandsAsk(t *testing.T) {
	t.Parallel()
	n := newRecordingNode(t, api.Status{Site: "440000", Node: "n1"})
	for line, says := range map[string]string{
		"site revoke 440307":                       "Site 440307 will be revoked",
		"site renew-root":                          "root of trust of the whole tree",
		"node remove n3":                           "root of trust of the whole tree",
		"node replace n3":                          "Node n3 will be removed",
		"node leave":                               "Node n1 will be removed",
		"topology move 440106 --to 440300":         "will move to 440300",
		"topology move 440106 --to 440300 --force": "excluded at once",
		"topology drain 440100":                    "All children of site 440100",
		"topology retire 440100 --force":           "are abandoned",
		"policy withdraw ruleset base":             "ruleset base will be withdrawn",
		"policy rollback ruleset base --to 3":      "version 3",
		"policy issue blocklist bad FILE":          "block list bad will be blocked",
		"policy issue blocklist own FILE":          "10.106.0.0/16: 10.106.8.11 (政务服务网)",
		"upgrade FILE --scope subtree":             "all sites below will restart",
		"platform revoke 440115":                   "Platform 440115",
		"updates remove cert":                      "source cert",
		"user reset chen":                          "password of chen",
		"user disable chen":                        "Account chen",
		"user remove chen":                         "Account chen will be removed",
		"user directories --set FILE":              "login providers",
		"group remove night":                       "Group night",
		"visitor end k5t2":                         "Admission k5t2",
	} {
		if said, changes := n.try(t, line, "n\n"); len(changes) > 0 || !strings.Contains(said, says) ||
			!strings.Contains(said, "nothing was changed") {
			t.Errorf("%s, declined: %q, changes %q", line, said, changes)
		}
		said, _ := n.try(t, line+" --lang zh", "n\n")
		if question, _, _ := strings.Cut(said,
			"是否继续"); !strings.Contains(question, "将") || strings.Contains(question, " will ") {
			t.Errorf("%s in Chinese: %q", line, said)
		}
		if said, changes := n.try(t, line, "y\n"); len(changes) != 1 {
			t.Errorf("%s, confirmed: %q, changes %q", line, said, changes)
		}
		for flag, answer := range map[string]string{" --yes": "n\n", "": ""} {
			if said, changes := n.try(t, line+flag, answer); len(changes) != 1 || strings.Contains(said, "[y/N]") {
				t.Errorf("%s%s, not to be asked: %q, changes %q", line, flag, said, changes)
			}
		}
	}
	for _, line := range []string{
		"topology drain 440100 --undo", "policy pause ruleset base", "site approve 440106", "user unlock chen",
	} {
		if said, changes := n.try(t, line, "n\n"); len(changes) != 1 {
			t.Errorf("%s is harmless: %q, changes %q", line, said, changes)
		}
	}
	below := newRecordingNode(t, api.Status{Site: "440100", Parent: &api.ParentStatus{Site: "440000"}})
	if said, _ := below.try(t, "node remove n3",
		"n\n"); !strings.Contains(said, "from site 440100") || strings.Contains(said, "root of trust") {
		t.Errorf("below a parent: %q", said)
	}
}

func TestRestoreAsksBeforeItWrites(t *testing.T) {
	t.Parallel()
	n := newRecordingNode(t, api.Status{})
	said, _ := n.try(t, "node restore --from backups --key FILE --site 440106 --node n4 --listen 127.0.0.1:7400", "n\n")
	if _, err := os.Stat(filepath.Join(n.dir,
		"fengsui.yaml")); err == nil || !strings.Contains(said, "former nodes will be revoked") {
		t.Errorf("%q, %v", said, err)
	}
}

func TestTheFlagsOfSiteCommandsReachTheNode(t *testing.T) {
	t.Parallel()
	n := newRecordingNode(t, api.Status{})
	for _, c := range []struct{ line, flag, sent string }{
		{"site invite 440106", "--duration 2s", "2000000000"},
		{"node invite n2", "--duration 2s", "2000000000"},
		{"policy issue indicators feed FILE", "--observe 7s", "7000000000"},
		{"policy issue indicators feed FILE", "--site 440100", "440100"},
		{"updates enable et-open", "--observe 7s", "7000000000"},
		{"policy hold ruleset base", "--reason election", "election"},
		{"override add disable 1", "--reason scanner", "scanner"},
		{"request reject 7", "--reason later", "later"},
		{"topology retire 440100", "--timeout 1s", "440100"},
	} {
		if said, calls := n.try(t, c.line+" "+c.flag, ""); len(calls) != 1 || !strings.Contains(calls[0], c.sent) {
			t.Errorf("%s %s sends %q (%s), want one call with %s", c.line, c.flag, calls, said, c.sent)
		}
	}
}

func TestStatusBlamesTheQuorumOnlyWithoutALeader(t *testing.T) {
	t.Parallel()
	s := api.Status{ReadOnly: "the disk is full", Pipeline: api.PipelineStatus{Spooled: 7}}
	if line := alertsLine(command.Env{}, s); !strings.Contains(line, "7 on disk without quorum,") {
		t.Error(line)
	}
	s.Cluster.Leader = "n1"
	for _, s.Pipeline.Spooled = range []uint64{0, 7} {
		if line := alertsLine(command.Env{}, s); !strings.Contains(line, " on disk,") {
			t.Error(line)
		}
	}
}

// interrupting ends a command at its first output.
type interrupting struct {
	text   string
	cancel context.CancelFunc
}

func (i *interrupting) Write(p []byte) (int, error) {
	i.text += string(p)
	i.cancel()
	return len(p), nil
}

func TestStatusIsWatchedUntilInterrupted(t *testing.T) {
	t.Parallel()
	n := newRecordingNode(t, api.Status{Site: "440000", Node: "n1", State: "running"})
	for flag, want := range map[string]string{"--lang=zh": "状态      运行中", "-o=json": `"site":"440000"`} {
		ctx, cancel := context.WithCancel(t.Context())
		out := &interrupting{cancel: cancel}
		code := run(ctx, []string{"node", "status", "--watch", flag, "--data", n.dir},
			command.Env{Stdout: out, Stderr: out})
		if cancel(); code != command.ExitDone || !strings.Contains(out.text, want) {
			t.Errorf("%s: exit %d, %s", flag, code, out.text)
		}
	}
}
