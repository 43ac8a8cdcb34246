package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"fengsui/node/cli/manual"
	"fengsui/node/config"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func helpCommand() command.Command {
	return command.Command{
		Name: "help", Args: "[COMMAND | config | remote | exit-codes]", Summary: "list the commands, explain one, or show the configuration file",
		Help: `Without an argument it lists the commands. With one it shows what that command does, its flags, and an example.
"config" prints the whole configuration file with comments and defaults, "remote" explains how to reach a node on another machine,
and "exit-codes" explains the exit codes.

    fengsui help node init
    fengsui help config > fengsui.yaml`,
		Run: runHelp,
	}
}

func runHelp(_ context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e)
	if err := f.ParseArgs(args, 0, 2, "at most one command"); err != nil {
		return err
	}
	switch topic := strings.Join(f.Args, " "); topic {
	case "":
		return printHelp(e.Stdout)
	case "config":
		return printConfigHelp(e.Stdout)
	case "remote":
		_, err := io.WriteString(e.Stdout, remoteHelp)
		return err
	case "exit-codes":
		_, err := io.WriteString(e.Stdout, "0  done\n1  failed: the error message says what failed, where, and what to do\n2  wrong usage: an unknown command or flag, or an invalid configuration\n")
		return err
	default:
		c, rest := find(f.Args)
		if c == nil || len(rest) > 0 {
			return command.Usagef("%s", unknownCommand(f.Args))
		}
		return c.PrintHelp(e.Stdout)
	}
}

// printHelp lists the commands.
func printHelp(w io.Writer) error {
	var b strings.Builder
	b.WriteString("Fengsui 烽燧: security monitoring for government networks; one binary at province, city and county.\n\nusage: fengsui COMMAND [--json] …\n\n")
	width := 0
	for _, c := range commands() {
		width = max(width, terminal.Width(c.Name))
	}
	for _, c := range commands() {
		fmt.Fprintf(&b, "  %s  %s\n", terminal.Pad(c.Name, width), c.Summary)
	}
	b.WriteString("\nStart with `fengsui setup`, or see `fengsui demo`. `fengsui help COMMAND` explains one command, `fengsui help config` the configuration file.\n")
	_, err := io.WriteString(w, b.String())
	return err
}

func printConfigHelp(w io.Writer) error {
	if _, err := io.WriteString(w, config.Example()); err != nil {
		return err
	}
	t := terminal.NewTable("# variable", "overrides", "meaning")
	for _, k := range config.Keys() {
		if k.Env != "" {
			t.Row("# "+k.Env, k.Path, k.Doc)
		}
	}
	if _, err := io.WriteString(w, "\n# Variables\n#\n"); err != nil {
		return err
	}
	return t.Print(w)
}

func manualOfCommands() (list []manual.Command) {
	for _, c := range commands() {
		list = append(list, manual.Command{Name: c.Name, Args: c.Args, Summary: c.Summary, Help: strings.TrimSpace(c.Help)})
	}
	return list
}

func completionCommand() command.Command {
	return command.Command{
		Name: "completion", Summary: "print the bash completion script",
		Help: `The packages install it.

    fengsui completion > /etc/bash_completion.d/fengsui`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			if err := command.NewFlags(e).ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			_, err := io.WriteString(e.Stdout, manual.Bash(manualOfCommands()))
			return err
		},
	}
}

func manCommand() command.Command {
	return command.Command{
		Name: "man", Args: "DIR", Summary: "write the man pages",
		Help: `Writes them into DIR/man1 and DIR/man5. The packages install them.

    fengsui man /usr/local/share/man`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 1, 1, "a directory"); err != nil {
				return err
			}
			for name, page := range manual.Pages(version, manualOfCommands(), config.Example()) {
				dir := filepath.Join(f.Args[0], "man"+filepath.Ext(name)[1:])
				if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(filepath.Join(dir, name), []byte(page), 0o644)); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

func versionCommand() command.Command {
	return command.Command{
		Name: "version", Summary: "print the version of this binary",
		Help: `Prints the version, the Go release it was built with, and the system it was built for.

    fengsui version --json`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			if err := f.ParseArgs(args, 0, 0, ""); err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, map[string]string{"version": version, "go": runtime.Version(), "os": runtime.GOOS, "arch": runtime.GOARCH})
			}
			_, err := fmt.Fprintf(e.Stdout, "fengsui %s %s %s/%s\n", version, runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return err
		},
	}
}
