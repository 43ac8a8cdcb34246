package limitedsitestest

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Province is the top of a tree with the counties.
type Province struct {
	// Run runs a command, and returns all that it prints. The text of an error follows "error: ".
	Run func(name string, args []string, stdin string) (output string, failed bool)
	// FindGroup returns the ID of a county's alert group.
	FindGroup func(site string) string

	HasEventStores bool
	Bundle         string // a signed bundle
	RulesURL       string // of a server that answers every request with SigmaRule
}

// orders change the tree, and so run last.
var orders = []string{"topology backup", "topology move", "topology drain", "topology retire"}

// ListNames returns the names of the commands that are run.
func ListNames() []string { return slices.Sorted(maps.Keys(commands)) }

// CheckCommands runs the named commands for each county, and checks what they print.
func (p Province) CheckCommands(t *testing.T, names []string, counties ...string) {
	t.Helper()
	for _, name := range names {
		if slices.Contains(orders, name) {
			continue
		}
		for _, site := range counties {
			p.checkCommand(t, name, site)
		}
	}
	for _, site := range counties {
		for _, name := range orders {
			p.checkCommand(t, name, site)
		}
	}
}

// ListExemptNames returns the commands that name a site but are not run.
func ListExemptNames() []string { return slices.Sorted(maps.Keys(notForCounties)) }

func (p Province) checkCommand(t *testing.T, name, site string) {
	t.Helper()
	c := commands[name]
	group := ""
	if strings.Contains(c.args, "GROUP") {
		group = p.FindGroup(site)
	}
	want, isOwn := c.want[site]
	if !isOwn {
		want = c.want[""]
	}
	want = strings.ReplaceAll(want, "SITE", site)
	isAnswered := p.HasEventStores && notAnswered[site] == ""
	mustFail := c.fails || c.needsAnswer && !isAnswered || strings.HasPrefix(want, "error: ")
	timeout := "50s"
	if mustFail {
		timeout = "5s"
	}
	file := filepath.Join(t.TempDir(), "out")
	replacer := strings.NewReplacer("SITE", site, "GROUP", group, "FILE", file, "TIMEOUT", timeout,
		"BUNDLE", p.Bundle, "URL", p.RulesURL, "~", " ")
	args := strings.Fields(c.args)
	for i, arg := range args {
		args[i] = replacer.Replace(arg)
	}
	output, failed := p.Run(name, args, c.stdin)
	if !strings.Contains(strings.Join(strings.Fields(output), " "), want) || failed != mustFail {
		t.Errorf("%s %q printed:\n%s\nwant %q and failure %v", name, args, output, want, mustFail)
	}
}
