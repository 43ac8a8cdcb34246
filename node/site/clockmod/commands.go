package clockmod

import (
	"context"

	"fengsui/node/api"
	"fengsui/node/infra/clockguard"
	"fengsui/node/module/command"
)

func listCommands() []command.Command {
	// 66 is the position of these commands in the help.
	return command.WithOrder(66, newShowCommand(), newConfirmCommand())
}

func newShowCommand() command.Command {
	const help = `After a jump of the clock, or a shutdown of more than 12 hours, a node deletes nothing because of the new time until it is confirmed.

    fengsui clock show`
	// The command takes no arguments: their usage text is empty, and their minimum and maximum number are 0.
	return command.ForNode("clock show", "", 0, 0, "show whether the node trusts its clock", help,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				status, err := GetClock.Call(ctx, c, api.NoInput{})
				return printStatus(f, status, err)
			}
		})
}

func newConfirmCommand() command.Command {
	const help = `The node then deletes everything that has expired by its clock, which cannot be undone. If the clock is wrong, correct it instead: the pause
then ends by itself. Other nodes, storage nodes and sites below follow if their clocks show the same time.

    fengsui clock confirm`
	return command.ForNode("clock confirm", "", 0, 0, "confirm that the node's clock is right", help,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				status, err := GetClock.Call(ctx, c, api.NoInput{})
				if err != nil || status.Trusted {
					return printStatus(f, status, err)
				}
				err = f.Confirm("The node's clock says %s. Everything that has expired by that time will be deleted.",
					command.FormatTime(status.System))
				if err != nil {
					return err
				}
				status, err = ConfirmClock.Call(ctx, c, api.BodyOf(ClockConfirmation{Time: status.System}))
				return printStatus(f, status, err)
			}
		})
}

func printStatus(f *command.Flags, status clockguard.ClockStatus, err error) error {
	return command.Present(f, status, err, func(status clockguard.ClockStatus) string {
		if !status.Trusted {
			return f.Env.Message(status.Problem()) + "\n"
		}
		return f.Sprintf("the clock says %s, and is trusted", command.FormatTime(status.System)) + "\n"
	})
}
