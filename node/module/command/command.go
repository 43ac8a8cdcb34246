package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strings"

	"fengsui/capture/logs"
	"fengsui/node/api"
)

// HelpRequest is an error that asks for the command's help to be printed. It wraps flag.ErrHelp.
type HelpRequest struct {
	Flags *Flags // the command's flags; nil if another package parses them
	More  string // text to print after the help
}

func (HelpRequest) Error() string { return flag.ErrHelp.Error() }

func (HelpRequest) Unwrap() error { return flag.ErrHelp }

// NodeFlagsHelp is appended to the help of every command that calls a node.
const NodeFlagsHelp = `

Choose the node with --data DIR, --config FILE, FENGSUI_DATA or FENGSUI_CONFIG (default: /var/lib/fengsui). You must own the data directory; for
remote access use --server URL (fengsui help remote). For programs use -o json, jsonl or csv (fengsui help output).`

// Exit codes.
const (
	ExitDone   = 0
	ExitFailed = 1
	ExitUsage  = 2
)

// Env is a command's process environment: its standard streams and variables.
type Env struct {
	Stdin   io.Reader
	Stdout  io.Writer // results
	Stderr  io.Writer // everything else
	Version string    // of the program
	Environ []string  // NAME=value

	Transports []logs.Transport // the types of inputs that a configuration file may name

	Terminal bool // for tests: treat all three streams as a terminal

	TestClient *api.Client // for tests: the node that commands call, in place of the one that their flags name

	session *session // state shared by all copies of one command's Env
}

// Getenv returns the value of an environment variable, or "" if it is not set.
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
	Args    string // synopsis of the arguments
	Summary string // one line for the list of commands
	Help    string // paragraphs and a runnable example
	Order   int    // position in help; see WithOrder
	Hidden  bool   // for internal use; not listed in help
	Run     func(ctx context.Context, e Env, args []string) error
}

// UsageError reports an invalid invocation. It causes exit code 2.
type UsageError struct{ Text string }

func (u *UsageError) Error() string { return u.Text }

// Usagef returns a UsageError with a formatted message.
func Usagef(format string, args ...any) error { return &UsageError{fmt.Sprintf(format, args...)} }

// Exit is an error that ends the program with the given exit code, once the command has printed all its output.
type Exit int

func (e Exit) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// ErrorText returns an error's message, followed by its hint if it has one.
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

// OneLine joins the lines of an error message, because scripts and people read only the first line.
func OneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r == '\n' || r == '\r' }), "; ")
}

// WithOrder sets the position of commands in help, which lists them in ascending order.
func WithOrder(order int, commands ...Command) []Command {
	for i := range commands {
		commands[i].Order = order
	}
	return commands
}

// JoinSites returns the codes of sites on one line.
func JoinSites[Site ~string](sites []Site) string {
	codes := make([]string, len(sites))
	for i, site := range sites {
		codes[i] = string(site)
	}
	return OneLine(strings.Join(codes, ", "))
}
