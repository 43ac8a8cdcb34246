package integration

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/testenv"
	"fengsui/node/api"
	"fengsui/node/site/thirdparty"
	"fengsui/node/site/thirdparty/thirdpartymod"
)

// sure is the value of a call that has no reason to fail.
func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func sameText(got any, want string, err error) error {
	if err == nil && fmt.Sprint(got) != want {
		return fmt.Errorf("got %v, want %s", got, want)
	}
	return err
}

func whoAnswered(r api.QueryResult) (list []string) {
	for _, s := range r.Sites {
		list = append(list, s.Site+" "+s.Status)
	}
	return list
}

func whoApplied(st api.PolicyStatus) (list []string) {
	for _, s := range st.Sites {
		list = append(list, s.Site+" "+s.State)
	}
	return list
}

// The client knows docs/en/platforms.md and nothing else. It stands below a city, and everything is looked at from the
// province.
func TestAPythonPlatformRegistersUploadsTakesPoliciesAndAnswers(t *testing.T) {
	t.Parallel()
	testenv.Programs(t, "python3")
	if testing.Short() {
		t.Skip("it starts a process")
	}
	w, ctx, home := newWorld(t), t.Context(), t.TempDir()
	province := w.add("440000", "n1", "").start()
	city := w.add("440100", "n1", province.invite(api.InviteRequest{Purpose: "site", Site: "440100", Approve: true}))
	city.cfg.Console.Listen = "127.0.0.1:0"
	city.start()
	var invited thirdpartymod.PlatformInvitation
	w.until("an invitation", func() (err error) {
		invited, err = thirdpartymod.InvitePlatform.Call(ctx, city.Client, api.BodyOf(thirdpartymod.PlatformRequest{
			Site: "440115",
			Name: "南沙区",
		}))
		return err
	})
	var alerts strings.Builder
	for i := range 250 {
		fmt.Fprintf(&alerts, `{"time":%q,"msg":"webshell kind%d","severity":%d,"src_ip":"198.51.100.7"}`+"\n",
			time.Now().Format(time.RFC3339), i%10, 1+i%4)
	}
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(home, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("invitation", invited.Invitation)
	write("root.pem", sure(city.SiteRoot(ctx)).PEM)
	write("alerts.jsonl", alerts.String())
	var said bytes.Buffer
	start := func() *exec.Cmd {
		client := exec.CommandContext(ctx, "python3", "-I", "-S", "../../../docs/examples/platform_client.py",
			sure(city.Status(ctx)).Console, home)
		client.Stdout, client.Stderr = &said, &said
		if err := client.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = client.Wait(); t.Log(said.String()) })
		return client
	}
	const uploaded, unanswered = `"batch": 4, "start": 250`, `"batch": 3, "start": 200`
	done := func() (state string) {
		w.until("the client's last batch", func() error {
			b, err := os.ReadFile(filepath.Join(home, "state.json"))
			state = string(b)
			return sameText(strings.Contains(state, uploaded), "true", err)
		})
		return state
	}

	client := start()
	state := done()
	_, _ = client.Process.Kill(), client.Wait()
	// as if it had died before the last receipt came
	write("state.json", strings.Replace(state, uploaded, unanswered, 1))
	client = start()
	done()
	w.same("440115", city, province)
	if n := len(province.ids("440115")); n != 250 {
		t.Errorf("the province has %d of 250 alerts", n)
	}
	w.until("the platform's answer", func() error {
		r, err := province.Query(ctx, api.QueryRequest{Expr: "kind3", Scope: "subtree"})
		return sameText([]any{whoAnswered(r), len(r.Rows)}, "[[440000 answered 440100 answered 440115 answered] 25]",
			err)
	})
	w.until("the platform in the province's tree", func() error { // it comes with the city's next heart-beat
		var below []any
		for _, city := range sure(province.Topology(ctx)).Children {
			for _, s := range city.Children {
				below = append(below, s.Name, s.ThirdParty)
			}
		}
		return sameText(below, "[南沙区 true]", nil)
	})
	for kind, want := range map[string]string{"blocklist": "applied", "indicators": "refused"} {
		sure(province.IssuePolicy(ctx, api.PolicyRequest{
			Kind:    kind,
			Name:    "bad",
			Force:   true,
			Targets: []string{"440115"},
			Body:    []byte("203.0.113.7\n"),
		}))
		province.applied(kind, "bad", 1, want, "440115/platform")
	}
	if got := sure(os.ReadFile(filepath.Join(home, "440000-blocklist-bad"))); string(got) != "203.0.113.7\n" {
		t.Errorf("it blocks %q", got)
	}
	if _, err := thirdpartymod.InvitePlatform.Call(ctx, city.Client, api.BodyOf(thirdpartymod.PlatformRequest{
		Site: "44011501",
		Name: "x",
	})); api.CodeOf(err) != api.CodeConflict {
		t.Errorf("a platform inside another: %v", err)
	}
	if err := thirdpartymod.RevokePlatform.Do(ctx, city.Client,
		thirdpartymod.RevokePlatformInput{Site: identity.Site("440115")}); err != nil {
		t.Fatal(err)
	}
	if err := client.Wait(); err == nil || !strings.Contains(said.String(), "batch 3 repeated") ||
		!strings.Contains(said.String(), "login:") {
		t.Errorf("the client ended with %v", err)
	}
	city.stop()
	province.stop()
	w.nothingInClear("webshell kind", invited.Invitation)
}

func TestPlatformsCannotHarmOrSpeakForEachOther(t *testing.T) {
	bubble(t, func(s *sim) {
		t, ctx := s.t, s.t.Context()
		n1 := s.add("440100", "n1", "")
		n2 := n1.peer("n2")
		n2.ready()
		g := n2.node.tree.Hooks.Platforms // the platforms call n2, people ask at n1
		join := func(code string) string {
			r := thirdparty.Registration{Invitation: sure(g.Invite(ctx, code, code)), Nonce: "one"}
			token := sure(g.Register(ctx, r))
			if again := sure(g.Register(ctx, r)); again != token {
				t.Error("who has lost the answer gets another token")
			}
			if _, err := g.Register(ctx, thirdparty.Registration{
				Invitation: r.Invitation,
				Nonce:      "two",
			}); !errors.Is(err, thirdparty.ErrUnknown) {
				t.Errorf("an invitation used twice: %v", err)
			}
			return token
		}
		goodToken, badToken := join("440115"), join("440117")
		good, bad := sure(g.Admit(goodToken)), sure(g.Admit(badToken))
		refused := func(what string, err error, want wire.Code) {
			if wire.CodeOf(err) != want {
				t.Errorf("%s: %v, want %v", what, err, want)
			}
		}
		if _, err := g.Admit(strings.Replace(badToken, "440117", "440115", 1)); !errors.Is(err, thirdparty.ErrUnknown) {
			t.Errorf("a token with another's code: %v", err)
		}
		if _, err := n2.node.tree.Invite(ctx,
			api.InviteRequest{Purpose: "site", Site: "440115"}); api.CodeOf(err) != api.CodeConflict {
			t.Errorf("a site with a platform's code: %v", err)
		}
		n2.invite(api.InviteRequest{Purpose: "site", Site: "440106"})
		_, err := g.Invite(ctx, "44010601", "x")
		refused("a platform inside a child", err, wire.CodeConflict)

		one := []thirdparty.ForeignAlert{{Time: time.Now(), Msg: "x", Severity: 1}}
		if sure(bad.Upload(ctx, 1, one)) || sure(good.Upload(ctx, 1, one)) || !sure(good.Upload(ctx, 1, one)) {
			t.Error("batches are not numbered for each platform apart")
		}
		_, err = bad.Upload(ctx, 1, slices.Repeat(one, 2))
		refused("other alerts under a used number", err, wire.CodeConflict)
		_, err = bad.Upload(ctx, 2, []thirdparty.ForeignAlert{{Time: time.Now().Add(time.Hour), Msg: "x", Severity: 1}})
		refused("an alert of the future", err, wire.CodeMalformed)

		sure(n2.node.policy.Issue(ctx, api.PolicyRequest{
			Kind:    "blocklist",
			Name:    "b",
			Targets: []string{"440115"},
			Body:    []byte("203.0.113.7\n"),
		}))
		key := issue.Key{Issuer: "440100", Kind: "blocklist", Name: "b"}
		_, err = bad.Policy(key)
		refused("another's policy", err, wire.CodeNotFound)
		refused("a version that never was",
			good.Report(ctx, key, thirdparty.ForeignOutcome{Version: 9, State: "applied"}), wire.CodeConflict)

		for err = nil; err == nil; {
			_, err = g.Admit(badToken)
		}
		sure(g.Admit(goodToken)).Done() // whatever the other holds

		ended := make(chan error, 1)
		go func() {
			for {
				list, err := good.WaitForQueries(ctx, 25*time.Second)
				if err != nil {
					ended <- err
					return
				}
				for _, q := range list {
					refused("an answer for another", bad.Answer(q.ID, thirdparty.ForeignAnswer{Matched: 9}),
						wire.CodeNotFound)
					refused("an answer", good.Answer(q.ID, thirdparty.ForeignAnswer{Alerts: one}), wire.CodeOK)
				}
			}
		}()
		ask := func(want string) {
			r, err := n1.node.search().Query(ctx, api.QueryRequest{
				Expr:     "*",
				Scope:    "subtree",
				Limit:    10,
				Deadline: 2 * time.Second,
			})
			if err := sameText([]any{whoAnswered(r), r.Matched}, want, err); err != nil {
				t.Error(err)
			}
		}
		sure(bad.WaitForQueries(ctx, time.Second))
		ask("[[440100 answered 440115 answered 440117 late] 2]") // one is of the silent platform, from the copy here
		s.pass(25 * time.Second)
		ask("[[440100 answered 440115 answered 440117 offline] 2]")
		if c := sure(n1.node.tree.Topology(ctx)).Children; c[0].Link != "online" || c[1].Link != "offline" {
			t.Errorf("in the tree: %+v", c)
		}

		refused("revoking", n1.node.tree.Hooks.Platforms.Revoke(ctx, "440115"), wire.CodeOK)
		if _, err := good.Upload(ctx, 2, one); !errors.Is(err, thirdparty.ErrUnknown) ||
			!errors.Is(<-ended, thirdparty.ErrUnknown) {
			t.Errorf("calls under way outlive the revocation: %v", err)
		}
		ask("[[440100 answered 440117 offline] 1]")
		s.until("equal states", s.agree)
	})
}
