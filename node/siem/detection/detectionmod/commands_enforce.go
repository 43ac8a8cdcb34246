package detectionmod

import (
	"context"
	"fmt"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/enforce"
)

// printGaps prints the periods during which the kernel's firewall did not enforce the blocks.
func printGaps(e command.Env, gaps []api.EnforcementGap) {
	for _, gap := range gaps {
		reason := terminal.Clean(e.Message(gap.Reason))
		if gap.Until.IsZero() {
			e.Notef("gap since %s: %s\n", command.FormatTime(gap.From), reason)
		} else {
			e.Notef("gap from %s to %s: %s\n", command.FormatTime(gap.From), command.FormatTime(gap.Until), reason)
		}
	}
}

func enforceRemoveCommand() command.Command {
	return command.Command{
		Name: "enforce remove", Summary: "remove Fengsui's tables from this machine's firewall",
		Help: `It removes the blocks of a node and the isolation of a host agent from the kernel, and needs root.
Stop the node and the agent first: while they run, they put their tables back. Removing the package runs this command.

    fengsui enforce remove`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			if err := command.NewFlags(e).ParseArgs(args, 0, 0, ""); err != nil { // the command takes no arguments
				return err
			}
			if err := enforce.RemoveTables(); err != nil {
				return fmt.Errorf("remove the firewall tables: %w", err)
			}
			e.Printf("the firewall holds no blocks or isolation of Fengsui now\n")
			return nil
		},
	}
}
