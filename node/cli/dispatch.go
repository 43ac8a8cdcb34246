package cli

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"fengsui/capture/logs/transports"
	"fengsui/node/module/command"
)

// commandTree holds the commands as a cobra tree of nouns and verbs, as in "alert list". Each command parses its own
// flags, because cobra would read -data as -d -a -t -a and refuse it.
type commandTree struct {
	root      *cobra.Command
	commandOf map[*cobra.Command]*command.Command // no entry for a noun that is not itself a command
}

func newCommandTree() commandTree {
	t := commandTree{commandOf: map[*cobra.Command]*command.Command{}, root: &cobra.Command{
		Use:                        "fengsui",
		Args:                       cobra.ArbitraryArgs,
		SuggestionsMinimumDistance: 2,
		DisableFlagParsing:         true,
		SilenceErrors:              true,
		SilenceUsage:               true,
		CompletionOptions:          cobra.CompletionOptions{DisableDefaultCmd: true},
	}}
	byName := map[string]*cobra.Command{}
	findOrAddChild := func(parent *cobra.Command, name, word string) *cobra.Command {
		if byName[name] == nil {
			byName[name] = &cobra.Command{
				Use:                        word,
				SuggestionsMinimumDistance: 2,
				DisableFlagParsing:         true,
			}
			parent.AddCommand(byName[name])
		}
		return byName[name]
	}
	for _, c := range allCommands() {
		noun, verb, hasVerb := strings.Cut(c.Name, " ")
		node := findOrAddChild(t.root, noun, noun)
		if hasVerb {
			node = findOrAddChild(node, c.Name, verb)
		}
		node.Hidden = c.Hidden
		t.commandOf[node] = &c
		node.Run = func(*cobra.Command, []string) {} // cobra completes only runnable commands
	}
	t.root.SetHelpCommand(byName["help"])
	return t
}

// find returns the noun or command that args begin with, the words that named it, and the remaining arguments. A verb
// must directly follow its noun.
func (t commandTree) find(args []string) (node *cobra.Command, typed string, rest []string) {
	if len(args) > 0 && strings.Count(args[0], " ") == 1 { // both words in one argument
		args = append(strings.Split(args[0], " "), args[1:]...)
	}
	args = expandShortForm(args)
	for node, c := range t.commandOf {
		if c.Hidden && len(args) > 0 && args[0] == c.Name { // a hidden command's name may look like a flag
			return node, c.Name, args[1:]
		}
	}
	// At most the first two arguments name the command, up to the first flag.
	n := 0
	for n < min(2, len(args)) && args[n] != "" && args[n][0] != '-' {
		n++
	}
	node, unmatched, _ := t.root.Find(slices.Clone(args[:n])) // cannot fail, because the root accepts any arguments
	n -= len(unmatched)
	return node, strings.Join(args[:n], " "), args[n:]
}

// leadingFlags splits off the flags that may precede a command.
func leadingFlags(args []string) (leading, rest []string) {
	for len(args) > 0 {
		name, n := flagNameAndLength(args[0])
		if n > len(args) ||
			!slices.Contains([]string{"data", "config", "server", "lang", "o", "output", "json"}, name) {
			break
		}
		leading = append(leading, args[:n]...)
		args = args[n:]
	}
	return leading, args
}

// withoutServerFlags drops the flags that select the server to contact, so that a shell alias such as "fengsui --data
// DIR" also works for commands such as help and version.
func withoutServerFlags(leading []string) (remaining []string) {
	for len(leading) > 0 {
		name, n := flagNameAndLength(leading[0])
		if name != "data" && name != "config" && name != "server" {
			remaining = append(remaining, leading[:n]...)
		}
		leading = leading[n:]
	}
	return remaining
}

// flagNameAndLength returns the name of the leading flag that begins with arg, and the number of arguments that it
// occupies: two if its value is a separate argument, and otherwise one.
func flagNameAndLength(arg string) (name string, argCount int) {
	name, _, hasValue := command.SplitFlag(arg)
	if hasValue || name == "json" {
		return name, 1
	}
	return name, 2
}

func isHelpFlag(arg string) bool { return arg == "-h" || arg == "-help" || arg == "--help" }

// run runs the command that args name, and returns the exit code. Env.Begin prepares a command's output, and Env.End
// completes it. report prints any error and converts it to the exit code.
func run(ctx context.Context, args []string, e command.Env) int {
	e.Transports = transports.All()
	t := newCommandTree()
	if len(args) > 0 && (args[0] == cobra.ShellCompRequestCmd || args[0] == cobra.ShellCompNoDescRequestCmd) {
		return t.complete(ctx, e, args)
	}
	leading, args := leadingFlags(args)
	if len(args) > 0 && args[0] == "--version" {
		args = []string{"version"}
	}
	node, typed, rest := t.find(args)
	c := t.commandOf[node]
	switch {
	case c == nil:
		return t.runNoun(e.Begin(ctx, node.Name()), node, typed, slices.Concat(withoutServerFlags(leading), rest))
	case c.Hidden: // an internal command, which the server runs as a child process
		return report(e, typed, c.Run(ctx, e, rest))
	case slices.Contains([]string{"help", "version", "completion", "man", "api"}, c.Name):
		leading = withoutServerFlags(leading)
	}
	e = e.Begin(ctx, c.Name)
	err := c.Run(ctx, e, slices.Concat(leading, rest))
	// A command asks for its help page by returning a HelpRequest. More is additional text to print after the page.
	if helpRequest := (command.HelpRequest{}); errors.As(err, &helpRequest) {
		err = printCommandHelp(e, *c, helpRequest.More)
	}
	return report(e, typed, e.End(err))
}

// runNoun handles a command line that names no command. It prints the noun's help page, or a suggestion.
func (t commandTree) runNoun(e command.Env, node *cobra.Command, typed string, args []string) int {
	args, err := command.CommonFlags(e, args, false /* streaming */)
	// Ignore --json, which CommonFlags adds for some -o formats, so that it is not taken for the first argument.
	args = slices.DeleteFunc(args, func(a string) bool { return a == "--json" })
	helpPage := rootHelp(e)
	if node != t.root {
		helpPage = nounHelp(e, node.Name())
	}
	switch {
	// The error is printed below.
	case err != nil:
	case len(args) > 0 && isHelpFlag(args[0]):
		return report(e, typed, e.End(printText(e, helpPage)))
	case len(args) > 0 && (node == t.root || !strings.HasPrefix(args[0], "-")):
		err = t.unknownCommandError(node, args[0])
	// The user chose a machine-readable format with -o, and a help page cannot be printed in one.
	case e.Format() != "":
		err = command.Usagef("want a command")
	default:
		e.Notef("%s", helpPage)
		return command.ExitUsage
	}
	printError(e, typed, err, false /* pointToHelp */)
	return command.ExitUsage
}
