package cli

import (
	"cmp"
	"context"
	"maps"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"

	"fengsui/deploy/release"
	"fengsui/node"
	"fengsui/node/infra/sandbox"
	"fengsui/node/module/command"
)

// The linker may set these: see the Makefile. Read them through thisBuild.
var version, commit string

// thisBuild returns the version and the commit of this program.
func thisBuild() release.Build {
	build := release.ThisBuild()
	return release.Build{Version: cmp.Or(version, build.Version), Commit: cmp.Or(commit, build.Commit)}
}

// moduleSpecs describes each module of the node.
var moduleSpecs = sync.OnceValue(node.Specs)

// Main runs one command and returns its exit code. args excludes the program's name. Before it runs, package gctune has
// postponed the first garbage collection.
func Main(args []string, e command.Env) int {
	// This program also runs as its own sandboxed child processes. In such a process, one of these Enter functions
	// takes over and never returns. Otherwise they do nothing.
	sandbox.Enter()
	for _, s := range moduleSpecs() {
		if s.Enter != nil {
			s.Enter()
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	e.Version = thisBuild().Version
	return run(ctx, args, e)
}

// ownCommands returns the commands that set up a node, run it and manage its accounts. All others belong to modules.
// The number given to WithOrder is the position of a group of commands in the help.
func ownCommands() []command.Command {
	return slices.Concat(
		command.WithOrder(10, setupCommand(), demoCommand(), nodeInitCommand(), nodeRunCommand(), nodeStatusCommand()),
		command.WithOrder(40, nodeReloadCommand(), configCheckCommand()),
		command.WithOrder(70, nodeRestoreCommand(), nodeRecoverCommand()),
		command.WithOrder(90, siteRootCommand(), certificateRequestCommand(), userAddCommand(), userListCommand(),
			userResetCommand(), userUnlockCommand(), userDisableCommand(),
			userRemoveCommand(), userChangeCommand(), userRulesCommand(), userDirectoriesCommand(), groupSetCommand(),
			groupListCommand(),
			groupRemoveCommand(), roleSetCommand(), roleListCommand(), roleRemoveCommand(),
			// The next three commands manage the temporary access of users from a site above.
			visitorAdmitCommand(), visitorListCommand(), visitorEndCommand(), requestListCommand(),
			requestShowCommand(),
			// The arguments are the command's verb, the API's name for the same decision, and the summary.
			requestDecideCommand("approve", "agree", "approve a request (two-person approval)"),
			requestDecideCommand("reject", "decline", "reject an approval request")),
		command.WithOrder(490, benchNodeCommand(), benchLedgerCommand(), benchStoreCommand(),
			apiCommand(), versionCommand(),
			completionCommand(), manCommand(), helpCommand(), prepareServiceCommand()),
	)
}

// allCommands returns the dispatch table, in the order in which help lists it.
func allCommands() []command.Command {
	all := ownCommands()
	for _, s := range moduleSpecs() {
		if s.Commands != nil {
			all = append(all, s.Commands()...)
		}
	}
	// Every start of the program comes here, and sorting the large structs themselves takes milliseconds.
	byOrder := map[int][]command.Command{}
	for _, c := range all {
		byOrder[c.Order] = append(byOrder[c.Order], c)
	}
	all = all[:0]
	for _, order := range slices.Sorted(maps.Keys(byOrder)) {
		all = append(all, byOrder[order]...)
	}
	return all
}

// commands returns the commands that are not hidden.
func commands() []command.Command {
	return slices.DeleteFunc(allCommands(), func(c command.Command) bool { return c.Hidden })
}

// SystemEnv is the environment of this process.
func SystemEnv() command.Env {
	return command.Env{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, Environ: os.Environ()}
}
