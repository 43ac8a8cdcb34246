package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"

	"fengsui/node/api"
)

// HelpRequest is flag.ErrHelp: the command's help is to be printed.
type HelpRequest struct {
	Flags *Flags // that the command has declared; nil where another package reads them
	More  string // to follow the help
}

func (HelpRequest) Error() string { return flag.ErrHelp.Error() }

func (HelpRequest) Unwrap() error { return flag.ErrHelp }

// NodeFlagsHelp ends the help of every command that asks a node.
const NodeFlagsHelp = `

Choose the node with --data DIR, --config FILE, FENGSUI_DATA or FENGSUI_CONFIG (default: /var/lib/fengsui). You must own the data directory; for
remote access use --server URL (fengsui help remote). For programs use -o json, jsonl or csv (fengsui help output).`

// Exit codes.
const (
	ExitDone   = 0
	ExitFailed = 1
	ExitUsage  = 2
)

// Env is what a command sees of the world.
type Env struct {
	Stdin   io.Reader
	Stdout  io.Writer // results
	Stderr  io.Writer // everything else
	Version string    // of the program
	Environ []string  // NAME=value

	Terminal bool // for tests: the three streams count as a terminal

	session *session
}

// Getenv returns a variable, "" where it is not set.
func (e Env) Getenv(name string) string {
	for _, kv := range slices.Backward(e.Environ) {
		if v, ok := strings.CutPrefix(kv, name+"="); ok {
			return v
		}
	}
	return ""
}

// Command is one row of the dispatch table.
type Command struct {
	Name    string // one or two words
	Args    string // what may follow
	Summary string // one line in the list
	Help    string // paragraphs and an example that runs
	Order   int    // its place in help; see WithOrder
	Hidden  bool   // for the program itself: help does not list it
	Run     func(ctx context.Context, e Env, args []string) error
}

// UsageError is a wrong call: exit code 2.
type UsageError struct{ Text string }

func (u *UsageError) Error() string { return u.Text }

// Usagef returns the error of a wrong call.
func Usagef(format string, args ...any) error { return &UsageError{fmt.Sprintf(format, args...)} }

// Exit ends the program with a code of its own after everything has been said.
type Exit int

func (e Exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// ErrorText renders an error with what to do about it.
func ErrorText(err error) string {
	var p *api.Problem
	if errors.As(err, &p) {
		if p.Hint == "" {
			return p.Message
		}
		return p.Message + "; " + p.Hint
	}
	if errors.Is(err, context.Canceled) {
		return "interrupted"
	}
	return err.Error()
}

// OneLine joins the lines of an error: scripts and people read the first one only.
func OneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r == '\n' || r == '\r' }), "; ")
}

// WithOrder gives commands their place in help, which lists them by ascending order.
func WithOrder(order int, commands ...Command) []Command {
	for i := range commands {
		commands[i].Order = order
	}
	return commands
}
