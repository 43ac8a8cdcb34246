package integration

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/transports"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/sampledata"
	"fengsui/node/infra/telemetry"
)

// secretMark begins every planted secret. It is short, because a key cannot be told by its length.
const secretMark = "Zq7Kx9Wv"

// plantedSetting is a setting whose placeholders are filled in.
type plantedSetting struct {
	secretSetting
	server *quotingServer
}

func plantSecrets(t *testing.T, settings []secretSetting, isMalformed bool) (planted []plantedSetting) {
	certified := httptest.NewTLSServer(http.NotFoundHandler())
	certified.Close() // only its certificate is needed
	roots := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certified.Certificate().Raw})
	for i, setting := range settings {
		p := plantedSetting{server: startQuotingServer(t, certified.TLS, isMalformed)}
		file := filepath.Join(t.TempDir(), "file")
		setting.File = cmp.Or(setting.File, "$SECRET")
		text := strings.NewReplacer(
			"$SECRET", fmt.Sprint(secretMark, i), "$FILE", file, "$SERVER", p.server.address, "{name}", setting.Name,
			"$ROOTS", strings.ReplaceAll(string(roots), "\n", `\n`), "$TOMORROW", time.Now().Add(24*time.Hour).Format(time.RFC3339),
		).Replace(string(sure(json.Marshal(setting))))
		if err := json.Unmarshal([]byte(text), &p.secretSetting); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(p.File+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		planted = append(planted, p)
	}
	return planted
}

// parseConfigWith returns a node's configuration with further keys. Lists under the same key are joined.
func (n *testNode) parseConfigWith(additions ...map[string]any) (*config.Config, error) {
	keys := map[string]any{"site": n.cfg.Site, "node": n.cfg.Node, "data": n.cfg.Data, "listen": n.cfg.Listen}
	for _, addition := range additions {
		for key, value := range addition {
			if list, isList := value.([]any); isList {
				earlier, _ := keys[key].([]any)
				value = append(earlier, list...)
			}
			keys[key] = value
		}
	}
	return config.Parse("fengsui.yaml", n.w.dir, sure(json.Marshal(keys)), transports.All())
}

// tryStartWith returns the errors with which the check and the start of a node refuse further keys, or nil.
func (n *testNode) tryStartWith(keys map[string]any) error {
	cfg, err := n.parseConfigWith(keys)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(n.w.t.Context())
	defer cancel()
	options := node.Options{Logger: n.w.log, Version: "test", Ready: cancel, Raft: patientLeaders, Engine: n.w.engine}
	return errors.Join(node.CheckConfig(cfg), node.Run(ctx, *cfg, options))
}

func (n *testNode) callRoute(route string, body any) (string, error) {
	method, target, _ := strings.Cut(route, " ")
	u := sure(url.Parse(target))
	reply, err := api.Call[json.RawMessage](n.w.t.Context(), n.Client, method, api.Prefix+u.Path, u.Query(), body)
	return fmt.Sprintf("%s at %s: %s %v\n", route, n.cfg.Site, reply, err), err
}

// loginThroughProvider makes the node send its client secret to the OpenID provider.
func (n *testNode) loginThroughProvider() string {
	begun, err := api.Post[struct{ URL, Ticket string }](n.w.t.Context(), n.Client, api.Prefix+"/login/provider", nil)
	if err != nil {
		n.w.t.Errorf("begin a login: %v", err)
	}
	answer := map[string]string{"ticket": begun.Ticket, "code": "1", "state": sure(url.Parse(begun.URL)).Query().Get("state")}
	refusal, _ := n.callRoute("POST /login/provider/return", answer)
	return refusal
}

func TestNoSecretSettingIsShownWhenItsConnectionFails(t *testing.T) {
	if testing.Short() {
		t.Skip("starts two sites")
	}
	t.Parallel()
	for name, isMalformed := range map[string]bool{"refusals": false, "malformed": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := readJSONFile[secretSettings](t, secretSettingsFile)
			checkSecretsStayHidden(t, plantSecrets(t, all.Settings, isMalformed), all.Views)
		})
	}
}

func checkSecretsStayHidden(t *testing.T, settings []plantedSetting, views []string) {
	// Responses and errors are written to the log's file too, so that one search covers all.
	transcript := sure(os.Create(filepath.Join(t.ArtifactDir(), "transcript")))
	t.Cleanup(func() {
		_ = transcript.Close()
		reportMarkedSecrets(t, string(sure(os.ReadFile(transcript.Name()))))
	})
	w := newWorld(t)
	w.log = sure(telemetry.NewLogger(transcript, "debug", "text"))
	city := w.add("440100", "n1", "").start()
	county := w.add("440106", "n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}))
	city.stop() // the county tries its proxy only while UDP gets no answer

	var additions []map[string]any
	w.engine = []string{sure(os.Executable()), engineWord} // without an engine, the key of storage nodes is not read
	for _, s := range settings {
		if s.StopsNode {
			sure(fmt.Fprintf(transcript, "%s: %v\n", s.Name, county.tryStartWith(s.Config)))
		} else {
			additions = append(additions, s.Config)
		}
	}
	w.engine = nil
	county.cfg = *sure(county.parseConfigWith(additions...))
	running := sure(node.Open(&county.cfg, node.Options{Logger: w.log, Version: "test", Raft: patientLeaders}))
	t.Cleanup(func() {
		if err := running.Stop(); err != nil {
			t.Errorf("stop the county: %v", err)
		}
	})
	running.Start()
	sure(county.IssuePolicy(t.Context(), api.PolicyRequest{Kind: "ruleset", Name: "base", Body: sampledata.Rules()}))
	county.applied("ruleset", "base", 1, "applied", "440106/n1")
	county.replay() // gives the forwarders something to send
	for _, s := range settings {
		for _, call := range s.Calls {
			reply, err := county.callRoute(call.Route, call.Body)
			if err != nil && !call.MayFail {
				t.Errorf("%s: got %s, want success", s.Name, reply)
			}
			sure(transcript.WriteString(reply))
		}
	}
	_, ldapErr := running.Users.LoginWithoutCaptcha(t.Context(), "bob", secretMark, simOffice)
	sure(fmt.Fprintln(transcript, ldapErr, county.loginThroughProvider()))
	if t.Failed() {
		return
	}
	w.until("every setting to be used", func() error { return checkServersWereCalled(settings) })
	city.start()

	poll := time.NewTicker(2 * time.Second)
	defer poll.Stop()
	w.until("every failure to be shown", func() error {
		<-poll.C
		var errs []error
		for _, route := range views {
			for _, n := range []*testNode{county, city} {
				reply, err := n.callRoute("GET "+route, nil)
				sure(transcript.WriteString(reply))
				errs = append(errs, err)
			}
		}
		shown := sure(os.ReadFile(transcript.Name()))
		for _, s := range settings {
			if !regexp.MustCompile(s.Failure).Match(shown) {
				errs = append(errs, fmt.Errorf("%s: got no text that matches %s", s.Name, s.Failure))
			}
		}
		return errors.Join(errs...)
	})
}

func checkServersWereCalled(settings []plantedSetting) (err error) {
	for _, s := range settings {
		if !s.Connectionless && !s.StopsNode && s.server.refusals.Load() == 0 {
			err = errors.Join(err, fmt.Errorf("%s has not connected", s.Name))
		}
	}
	return err
}

// reportMarkedSecrets fails the test for the first lines that hold the mark, in clear or anywhere in a text in Base64.
func reportMarkedSecrets(t *testing.T, text string) {
	forms := []string{secretMark}
	for offset := range 3 {
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(secretMark[offset:offset+6])))
	}
	for _, match := range regexp.MustCompile(strings.Join(forms, "|")).FindAllStringIndex(text, 20) {
		lineStart := strings.LastIndexByte(text[:match[0]], '\n') + 1
		t.Errorf("got a secret, want none: %.60s … %.180s", text[lineStart:], text[max(lineStart, match[0]-160):])
	}
}
