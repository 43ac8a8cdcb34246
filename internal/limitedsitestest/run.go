package limitedsitestest

import (
	"context"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// Province is the top of a tree with the counties.
type Province struct {
	// Run runs a command until it ends or ctx interrupts it, and writes all that it prints to output. The text of an
	// error follows "error: " or the command's name.
	Run func(ctx context.Context, name string, args []string, stdin string, output io.Writer) (failed bool)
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
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	terminal := &interruptingWriter{trigger: replacer.Replace(c.interruptAt), interrupt: interrupt}
	failed := p.Run(ctx, name, args, c.stdin, terminal)
	output := strings.ReplaceAll(terminal.output.String(), "fengsui: "+name+": ", "error: ")
	if c.interruptAt != "" {
		failed = ctx.Err() == nil // it has ended without printing the text
	}
	if !strings.Contains(strings.Join(strings.Fields(output), " "), want) || failed != mustFail {
		t.Errorf("%s %q printed:\n%s\nwant %q and failure %v", name, args, output, want, mustFail)
	}
}

// interruptingWriter collects a command's output, and interrupts the command once that contains the trigger.
type interruptingWriter struct {
	trigger   string // if empty, the command is never interrupted
	interrupt func()

	mu     sync.Mutex
	output strings.Builder
}

func (w *interruptingWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.output.Write(p)
	if w.trigger != "" && strings.Contains(w.output.String(), w.trigger) {
		w.interrupt()
	}
	return len(p), nil
}
