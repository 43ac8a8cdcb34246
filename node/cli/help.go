package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"

	"fengsui/capture/logs/transports"
	"fengsui/node/cli/helpzh"
	"fengsui/node/config"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

// helpCommand returns the help command. Most commands consist of a noun and a verb, as in "clock show", and help groups
// them by noun.
func helpCommand() command.Command {
	return command.Command{
		Name:    "help",
		Args:    "[WORD | COMMAND | commands | config | remote | output | values | exit-codes] [--all]",
		Summary: "list the commands, explain one, or show the configuration file",
		Help: `Without an argument it lists the everyday commands. "commands" lists all first words by task, and --all every command.
With a first word it lists that word's commands; with a command it shows what that does, its flags, and an example.
Any other word, English or Chinese, is looked up in the names and summaries of all commands.
"config" prints the whole configuration file with comments and defaults, "remote" explains
how to reach a node on another machine, "output" the formats and languages,
"values" how to write times, durations, sizes and networks, and "exit-codes" the exit codes.

    fengsui help node init
    fengsui help config > fengsui.yaml`,
		Run: runHelp,
	}
}

// topics holds the English text of the help pages that are not about a command.
var topics = map[string]string{
	"remote": remoteHelp,
	"values": `Flags, the API, the console and the configuration read values alike, also in full-width characters.

  time      2027-01-02 03:54:05, 2027/1/2, 2027年1月2日, 01-02 03:54, yesterday 08:00, now-1h, 3 days ago, RFC 3339, Unix time
  duration  90s, 1h30m, 7d, 2w, 1.5 days, 2小时30分钟. A setting that counts days, hours, minutes or seconds also takes a number
  size      4096, 256MiB, 1.5GB. M, MB and MiB all mean 1,048,576 bytes
  network   10.1.2.3, 10.1.2.0/24, 10.1.2.0/255.255.255.0, 10.1.2.*, 10.1.2.1-10.1.2.99, 10.1.2.1-99, 2001:db8::/32

A time without a zone is Beijing time. A date is the start of its day, but an expiry date includes its day.
A duration in place of a time counts back in a filter, and forward in a schedule or an expiry.
Rules and the protocol for third-party platforms keep their own formats.
`,
	"exit-codes": `0  done
1  failed: the error message says what failed, where, and what to do
2  wrong usage: an unknown command or flag, or an invalid configuration
`,
	"output": `  -o, --output table  for people (the default)
  -o json             a list is one array, [] when empty; a single answer is one object. Commands that print until Ctrl-C print jsonl
  -o jsonl            one row a line
  -o csv              one row a line, one column for each JSON field; a value that a spreadsheet would run as a formula gets an apostrophe
  --json              the command's own JSON, whose shape depends on the command
  --lang zh|en        the language of help and messages. Default: FENGSUI_LANG, then on a terminal the locale. Formats for programs stay English
  --yes               do not ask for confirmation. Without a terminal nothing is asked

With -o json or jsonl an error is the last line of standard error: {"error":{"code":…,"message":…,"hint":…}}. A command that exports a file prints it as it is.

    fengsui alert list -o csv > alerts.csv
`,
}

func runHelp(_ context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	all := f.Bool("all", false, "list every command")
	// ParseArgs takes the minimum and maximum number of arguments, and their description for the error message.
	if err := f.ParseArgs(args, 0, 2, "at most one command"); err != nil {
		return err
	}
	topic := strings.Join(f.Args, " ")
	switch {
	case topic == "" && *all:
		return printText(e, commandList(e.Lang(), commands()))
	case topic == "":
		return printText(e, rootHelp(e))
	case topic == "commands":
		return printText(e, nounList(e))
	case topic == "config":
		return printConfigHelp(e)
	case topics[topic] != "":
		return printText(e, topicIn(topic, e.Lang()))
	}
	t := newCommandTree()
	// node is the noun or command that the arguments begin with, and rest holds the remaining arguments.
	switch node, _, rest := t.find(f.Args); {
	case node == t.root && len(lookUpCommands(topic)) > 0:
		return printText(e, commandList(e.Lang(), lookUpCommands(topic)))
	case len(rest) > 0 && node.HasSubCommands():
		return t.unknownCommandError(node, rest[0])
	case len(rest) > 0:
		return command.Usagef("unexpected argument %q", rest[0])
	// The node is only a noun.
	case t.commandOf[node] == nil:
		return printText(e, nounHelp(e, node.Name()))
	default:
		return printCommandHelp(e, *t.commandOf[node], "")
	}
}

func topicIn(topic, lang string) string {
	if lang == "zh" {
		return helpzh.Of("help")[topic].Body + "\n"
	}
	return topics[topic]
}

func printText(e command.Env, text string) error {
	_, err := io.WriteString(e.Stdout, text)
	return err
}

func usageHeader(e command.Env) string {
	return e.T("Fengsui 烽燧: security monitoring for government networks.\n\n" +
		"usage: fengsui [--data DIR | --server URL] [--lang zh|en] [-o FORMAT] COMMAND …\n\n")
}

// rootHelp returns the first screen of help.
func rootHelp(e command.Env) string {
	const nameWidth = 18
	var b strings.Builder
	b.WriteString(usageHeader(e))
	for _, c := range everydayCommands {
		b.WriteString("  " + terminal.Pad(c.name, nameWidth) + noun(c).in(e.Lang()) + "\n")
	}
	b.WriteString(e.T("\n`fengsui help commands` lists the rest, and `fengsui help WORD` looks a word up.\n"))
	return b.String()
}

// nounList lists the nouns by task, two per 80-column line.
func nounList(e command.Env) string {
	var b strings.Builder
	for _, g := range nounGroups {
		b.WriteString(g.title.In(e.Lang()) + "\n")
		for pair := range slices.Chunk(g.nouns, 2) {
			line := ""
			for _, n := range pair {
				const nameWidth, columnWidth = 13, 38
				summary := n.in(e.Lang())
				line += "  " + terminal.Pad(terminal.Pad(n.name, nameWidth)+" "+summary, columnWidth)
			}
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	b.WriteString(e.T("\n`fengsui help node` lists the commands of one kind, `fengsui help --all` all.\n" +
		"More topics: fengsui help config, remote, output, values, exit-codes.\n"))
	return b.String()
}

// commandsOf returns the commands whose name consists of the given noun and a verb.
func commandsOf(noun string) []command.Command {
	return slices.DeleteFunc(commands(), func(c command.Command) bool { return !strings.HasPrefix(c.Name, noun+" ") })
}

func commandList(lang string, list []command.Command) string {
	var b strings.Builder
	width := 0
	for _, c := range list {
		width = max(width, len(c.Name))
	}
	for _, c := range list {
		fmt.Fprintf(&b, "  %s  %s\n", terminal.Pad(c.Name, width), summaryIn(c, lang))
	}
	return b.String()
}

func nounHelp(e command.Env, noun string) string {
	return e.Sprintf("%s: %s\n\nusage: fengsui %s\n\n%s\n", noun, nounSummary(noun, e.Lang()), noun+" COMMAND …",
		commandList(e.Lang(), commandsOf(noun))) +
		e.Sprintf("`fengsui help %s COMMAND` explains one.\n", noun)
}

func chineseHelp(c command.Command) helpzh.Entry {
	noun, _, _ := strings.Cut(c.Name, " ")
	return helpzh.Of(noun)[c.Name]
}

func summaryIn(c command.Command, lang string) string {
	if lang == "zh" {
		return cmp.Or(chineseHelp(c).Summary, c.Summary)
	}
	return c.Summary
}

func bodyIn(c command.Command, lang string) string {
	body := strings.TrimSpace(c.Help)
	if lang == "zh" && chineseHelp(c).Body != "" {
		body = chineseHelp(c).Body
		if strings.Contains(c.Help, command.NodeFlagsHelp) {
			body += "\n\n" + helpzh.Of("help")["node flags"].Body
		}
	}
	return body
}

func commandHelp(e command.Env, c command.Command) string {
	return e.Sprintf("%s: %s\n\nusage: fengsui %s\n\n%s\n", c.Name, summaryIn(c, e.Lang()),
		strings.TrimSpace(c.Name+" "+c.Args), bodyIn(c, e.Lang()))
}

// printCommandHelp prints the help of one command, followed by suffix. If the command's name is also a noun, it also
// lists that noun's commands.
func printCommandHelp(e command.Env, c command.Command, suffix string) error {
	text := commandHelp(e, c)
	if others := commandsOf(c.Name); len(others) > 0 {
		text += e.T("\nRelated commands:\n") + commandList(e.Lang(), others)
	}
	for _, word := range shortFormsOf(c.Name) {
		text += e.Sprintf("\nThe short form is `fengsui %s`.\n", word)
	}
	return printText(e, text+suffix)
}

func printConfigHelp(e command.Env) error {
	chinese := e.Lang() == "zh"
	text := config.Example() + "\n# Variables\n#\n"
	t := terminal.NewTable("# variable", "overrides", "meaning")
	if chinese {
		text = helpzh.Example() + "\n# 环境变量\n#\n"
		t = terminal.NewTable("# 变量", "对应的配置项")
	}
	for _, k := range config.Keys(transports.All()) {
		// List only the keys that an environment variable overrides.
		if k.Env == "" {
			continue
		}
		if chinese {
			t.Row("# "+k.Env, k.Path)
		} else {
			t.Row("# "+k.Env, k.Path, k.Doc)
		}
	}
	if err := printText(e, text); err != nil {
		return err
	}
	return t.Print(e.Stdout)
}

// versionInfo is the output of the version command. New fields go last, because scripts count the columns of CSV.
type versionInfo struct {
	Arch    string `json:"arch"`
	Go      string `json:"go"`
	OS      string `json:"os"`
	Version string `json:"version"`
	Commit  string `json:"commit"`
}

func versionCommand() command.Command {
	return command.Command{
		Name: "version", Summary: "print the version of this binary",
		Help: `Prints the version, the Go release it was built with, the system it was built for, and the commit it was built from.

    fengsui version --json`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			build := thisBuild()
			if *f.JSON {
				return command.PrintJSON(e.Stdout, versionInfo{
					Arch:    runtime.GOARCH,
					Go:      runtime.Version(),
					OS:      runtime.GOOS,
					Version: build.Version,
					Commit:  build.Commit,
				})
			}
			line := fmt.Sprintf("fengsui %s %s %s/%s", build.Version, runtime.Version(), runtime.GOOS, runtime.GOARCH)
			if build.Commit != "" {
				line += fmt.Sprintf(" commit %.12s", build.Commit)
			}
			_, err := fmt.Fprintln(e.Stdout, line)
			return err
		},
	}
}
