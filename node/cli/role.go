package cli

import (
	"cmp"
	"context"
	"strings"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/module/command"
)

// roleNames joins role names with commas. Only built-in roles are translated, because custom ones are named by the
// site.
func roleNames(f *command.Flags, roles ...user.Role) string {
	words := make([]string, len(roles))
	for i, r := range roles {
		words[i] = string(r)
		if r.IsBuiltIn() {
			words[i] = f.T(words[i])
		}
	}
	return cmp.Or(strings.Join(words, f.T(", ")), "-")
}

// roleSetCommand returns the command "role set". Here and below, the second argument of AtNode describes the command's
// single positional argument, and is "" if it takes none.
func roleSetCommand() command.Command {
	return command.AtNode(command.Command{
		Name: "role set", Args: "NAME --right RIGHTS [--description TEXT]", Summary: "create or replace a custom role",
		Help: `Rights: look, alerts, triage, raw, policies, people, own, cases. The other rights stay with the three administrative roles.
A change applies at once to all who hold the role. Assign it with fengsui user change or fengsui group set.

    fengsui role set forensics --right look,alerts,raw`,
	}, "the name of one role", func(f *command.Flags) command.Action {
		var rights command.List
		f.Var(&rights, "right", "what its holders may do")
		description := f.String("description", "", "what the role is for")
		return func(ctx context.Context, c *api.Client) error {
			if rights == nil {
				return command.Usagef("want --right")
			}
			return c.SetRole(ctx, user.SiteRole{
				Role:        user.Role(f.Args[0]),
				Rights:      parseListFlag[user.Right](rights),
				Description: *description,
			})
		}
	})
}

func roleListCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "role list",
		Args:    "[--json]",
		Summary: "list built-in and custom roles with their rights",
		Help: `For their holders, run fengsui user list.

    fengsui role list`,
	}, "", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			list, err := c.Roles(ctx)
			if err != nil {
				return err
			}
			return command.PrintAll(f, list.Roles, []string{"name", "rights", "description"},
				func(r api.RoleRights) []any {
					rights := make([]string, len(r.Rights)) // not translated, so that they can be passed to --right
					for i, right := range r.Rights {
						rights[i] = string(right)
					}
					return []any{roleNames(f, r.Role), strings.Join(rights, ","), cmp.Or(r.Description, "-")}
				})
		}
	})
}

func roleRemoveCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "role remove",
		Args:    "NAME [--yes]",
		Summary: "remove a custom role",
		Help: `A role cannot be removed while an account or a group has it.

    fengsui role remove forensics`,
	}, "the name of one role", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			if err := f.Confirm("Role %s will be removed.", f.Args[0]); err != nil {
				return err
			}
			return c.RemoveRole(ctx, f.Args[0])
		}
	})
}
