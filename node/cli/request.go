package cli

import (
	"cmp"
	"context"
	"fmt"

	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/module/command"
)

// printRequests prints approval requests as a table. A request is an API call that needs the approval of a second
// person.
func printRequests(f *command.Flags, all ...api.Request) error {
	return command.PrintAll(f, all, []string{"number", "asked", "by", "call", "state", "approver", "why"},
		func(r api.Request) []any {
			approver := "-"
			if r.Decided != nil {
				approver = r.Decided.Name
			}
			return []any{
				r.Number,
				command.FormatTime(r.Requested.At),
				r.Requested.Name,
				commandLineOf(r),
				command.Word(r.State),
				approver,
				// Remark says why the request was declined or failed. Reason is the requester's own justification.
				cmp.Or(r.Remark, r.Reason),
			}
		})
}

func requestListCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "request list",
		Args:    "[--json]",
		Summary: "list pending and past requests for two-person approval",
		Help: `To see which actions need approval, run fengsui user rules.

    fengsui request list`,
	}, "", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			all, err := c.Requests(ctx)
			if err != nil {
				return err
			}
			for i := range all {
				// A list has no calls, but the table names the arguments of those that still wait.
				if all[i].State != approval.Waiting || *f.JSON {
					continue
				}
				all[i], err = c.Request(ctx, fmt.Sprint(all[i].Number))
				if err != nil {
					return err
				}
			}
			return printRequests(f, all...)
		}
	})
}

func requestShowCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "request show",
		Args:    "NUMBER [--json]",
		Summary: "show the details of an approval request",
		Help: `Prints the command, all its values except secrets, and what it would change in a policy.
Only the beginning of a long policy is kept.

    fengsui request show 7`,
	}, "the number of one request", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			r, err := c.Request(ctx, f.Args[0])
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(f.Env.Stdout, r)
			}
			return printRequest(ctx, f, c, r)
		}
	})
}

// requestDecideCommand returns the command "request VERB". action is the API's name for the same decision.
func requestDecideCommand(verb, action, summary string) command.Command {
	return command.AtNode(command.Command{
		Name:    "request " + verb,
		Args:    "NUMBER [--reason TEXT] [--json]",
		Summary: summary,
		Help: `Use it when the site's security administrator is away. The audit log names the node's operator.

    fengsui request ` + verb + ` 7`,
	}, "the number of one request", func(f *command.Flags) command.Action {
		// The reason is shown to the requester.
		why := f.String("reason", "", "for who asked")
		return func(ctx context.Context, c *api.Client) error {
			r, err := c.DecideRequest(ctx, f.Args[0], action, *why)
			if err != nil {
				return err
			}
			return printRequests(f, r)
		}
	})
}
