package compat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/internal/limitedsitestest"
)

func TestEveryCommandTellsTheTruthAboutLimitedCounties(t *testing.T) {
	t.Parallel()
	current := program(t, "COMPAT_CURRENT")
	province := newTree(t).node(current, "province")
	releaseKey := strings.TrimSpace(province.run("bundle", "key", "release.key"))
	province.run("bundle", "make", "--key", "release.key", "--program", "/bin/true", "--version", "9.0.0", "--out", "next.tar.zst")
	province.run(province.initArgs("--site", "440000", "--node", "n1", "--set", "upgrade.keys="+releaseKey)...)
	province.start()
	rules := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, limitedsitestest.SigmaRule)
	}))
	defer rules.Close()
	province.check(os.Mkdir(filepath.Join(province.dir, "up"), 0o700))
	province.check(os.Mkdir(filepath.Join(province.dir, "down"), 0o700))
	city := province.child(current, "city", "440100", "--set", "folders.every=1s",
		"--set", "folders.from_children="+filepath.Join(province.dir, "up"),
		"--set", "folders.to_children="+filepath.Join(province.dir, "down"))
	offline := city.child(current, "offline", limitedsitestest.Offline)
	oneWay := city.childByFiles("one-way", limitedsitestest.OneWay)
	weekly := city.childByFiles("weekly", limitedsitestest.Weekly, "--set", "folders.silence=192h",
		"--set", "folders.from_parent="+filepath.Join(province.dir, "down", limitedsitestest.Weekly))
	nonBlocking := city.child(current, "non-blocking", limitedsitestest.NonBlocking)

	nonBlocking.run("enforce", "method", "none", "--yes")
	for _, county := range []*node{offline, oneWay, weekly, nonBlocking} {
		county.run("policy", "issue", "ruleset", "base", county.write("base.rules", trojanRule))
		county.infectHost("10.1.0.1")
	}
	counties := []string{
		limitedsitestest.Offline, limitedsitestest.OneWay, limitedsitestest.Weekly, limitedsitestest.NonBlocking,
	}
	for _, site := range counties {
		province.awaitHosts(site, "10.1.0.1 open")
	}
	for _, note := range []string{"one-way", "within 192 hours", "by choice"} {
		province.shows(note, "topology", "show")
	}
	stop(offline, weekly)
	province.shows("offline", "topology", "show", limitedsitestest.Offline)

	tester := limitedsitestest.Province{
		Run:            province.runForUser,
		FindGroup:      province.findAlertGroup,
		HasEventStores: true,
		Bundle:         "next.tar.zst",
		RulesURL:       rules.URL,
	}
	tester.CheckCommands(t, limitedsitestest.ListNames(), counties...)
}

// childByFiles adds a county that writes into the parent's folder "up". The answer to its request is carried by hand.
func (n *node) childByFiles(name, site string, more ...string) *node {
	c := n.node(n.program, name)
	n.check(os.MkdirAll(filepath.Join(n.dir, "down", site), 0o700))
	token := n.write("token", n.run("site", "invite", site, "--approve"))
	enrolment := c.command(n.Context(), c.initArgs(append(more, "--invite", token,
		"--set", "folders.every=1s", "--set", "folders.to_parent="+filepath.Join(n.dir, "up"))...)...)
	n.check(enrolment.Start())
	isOneWay := len(more) == 0
	if isOneWay {
		n.until(func() string {
			answerName := "440100-" + site + "-answer.fsx"
			answer, err := os.ReadFile(filepath.Join(n.dir, "down", site, answerName))
			if err != nil {
				return err.Error()
			}
			n.write(filepath.Join(name, answerName), string(answer))
			return ""
		})
	}
	n.check(enrolment.Wait())
	return c.start()
}

// runForUser runs a command until it ends or ctx interrupts it, and reports whether it has failed.
func (n *node) runForUser(ctx context.Context, name string, args []string, stdin string, output io.Writer) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	c := n.command(ctx, append(strings.Fields(name), args...)...)
	c.Stdin = strings.NewReader(stdin)
	c.Stdout = output
	c.Stderr = output
	err := c.Run()
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		n.Fatalf("%s %q did not end within %s", name, args, patience)
	}
	return err != nil
}

func (n *node) findAlertGroup(site string) string {
	var group struct{ ID string }
	first, _, _ := strings.Cut(n.run("triage", "list", "--site", site, "-o", "jsonl"), "\n")
	n.check(json.Unmarshal([]byte(first), &group))
	return group.ID
}
