package cli

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/sandbox"
	"fengsui/node/module/command"
)

// version is set by the linker: see Makefile.
var version = "dev"

// Main runs one command and returns its exit code. args is without the program's name.
func Main(args []string, e command.Env) int {
	sandbox.Enter()
	for _, s := range node.Specs() {
		if s.Enter != nil {
			s.Enter()
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	e.Version = version
	return run(ctx, args, e)
}

func run(ctx context.Context, args []string, e command.Env) int {
	if len(args) == 0 {
		_ = printHelp(e.Stderr) // nobody to tell
		return command.ExitUsage
	}
	if slices.Contains([]string{"-h", "--help", "-help"}, args[0]) {
		args = []string{"help"}
	}
	if args[0] == "--version" {
		args = []string{"version"}
	}
	c, rest := find(args)
	if c == nil {
		fmt.Fprintf(e.Stderr, "fengsui: %s\n", unknownCommand(args))
		return command.ExitUsage
	}
	return report(e, c, c.Run(ctx, e, rest))
}

// report says how a command ended and returns the exit code.
func report(e command.Env, c *command.Command, err error) int {
	var usage *command.UsageError
	var problems config.Problems
	var exit command.Exit
	switch {
	case err == nil:
		return command.ExitDone
	case errors.Is(err, flag.ErrHelp):
		if err := c.PrintHelp(e.Stdout); err != nil {
			return command.ExitFailed
		}
		return command.ExitDone
	case errors.As(err, &exit):
		return int(exit)
	case errors.As(err, &problems):
		for _, p := range problems {
			fmt.Fprintf(e.Stderr, "fengsui: %s\n", command.OneLine(p.String()))
		}
		return command.ExitUsage
	case errors.As(err, &usage):
		fmt.Fprintf(e.Stderr, "fengsui: %s: %s; see `fengsui help %s`\n", c.Name, command.OneLine(usage.Text), c.Name)
		return command.ExitUsage
	}
	fmt.Fprintf(e.Stderr, "fengsui: %s: %s\n", c.Name, command.OneLine(command.ErrorText(err)))
	if api.CodeOf(err) == api.CodeBadRequest {
		return command.ExitUsage
	}
	return command.ExitFailed
}

// find looks for the longest command name at the start of args.
func find(args []string) (*command.Command, []string) {
	table := allCommands()
	for words := min(2, len(args)); words > 0; words-- {
		name := strings.Join(args[:words], " ")
		for i := range table {
			if table[i].Name == name {
				return &table[i], args[words:]
			}
		}
	}
	return nil, nil
}

func unknownCommand(args []string) string {
	var under []string
	for _, c := range commands() {
		if rest, ok := strings.CutPrefix(c.Name, args[0]+" "); ok {
			under = append(under, rest)
		}
	}
	if len(under) > 0 {
		if len(args) == 1 || strings.HasPrefix(args[1], "-") {
			return fmt.Sprintf("%s: say what: %s", args[0], strings.Join(under, ", "))
		}
		return fmt.Sprintf("%s: unknown command %q; commands here are %s", args[0], args[1], strings.Join(under, ", "))
	}
	return fmt.Sprintf("unknown command %q; `fengsui help` lists the commands", args[0])
}

// ownCommands are those that set a node up, run it and manage its accounts. All others belong to modules.
func ownCommands() []command.Command {
	return slices.Concat(
		command.At(10, setupCommand(), demoCommand(), nodeInitCommand(), nodeRunCommand(), nodeStatusCommand()),
		command.At(40, nodeReloadCommand(), configCheckCommand()),
		command.At(70, nodeRestoreCommand(), nodeRecoverCommand()),
		command.At(90, siteRootCommand(), certificateRequestCommand(), userAddCommand(), userListCommand(), userResetCommand(), userUnlockCommand(),
			userStopCommand(), userChangeCommand(), userRulesCommand(), userDirectoriesCommand(), groupSetCommand(), groupListCommand(),
			groupRemoveCommand(), visitorAdmitCommand(), visitorListCommand(), visitorEndCommand(), requestListCommand(), requestShowCommand(),
			requestDecideCommand("agree", "approve a request (two-person approval)"), requestDecideCommand("decline", "reject an approval request")),
		command.At(490, benchLedgerCommand(), benchStoreCommand(), apiCommand(), versionCommand(), completionCommand(), manCommand(), helpCommand()),
	)
}

// allCommands is the dispatch table, in the order of help.
func allCommands() []command.Command {
	all := ownCommands()
	for _, s := range node.Specs() {
		if s.Commands != nil {
			all = append(all, s.Commands()...)
		}
	}
	slices.SortStableFunc(all, func(a, b command.Command) int { return cmp.Compare(a.Order, b.Order) })
	return all
}

// commands are those that people call.
func commands() []command.Command {
	return slices.DeleteFunc(allCommands(), func(c command.Command) bool { return c.Hidden })
}

// SystemEnv is the environment of this process.
func SystemEnv() command.Env {
	return command.Env{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ()}
}
