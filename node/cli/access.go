package cli

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/auth/user/idp"
	"fengsui/node/module/command"
)

// parseListFlag converts the value of a list flag. It returns nil if the flag was not given, and an empty slice for
// "none".
func parseListFlag[T ~string](l command.List) []T {
	if l == nil {
		return nil
	}
	out := []T{}
	for _, word := range l {
		if word != "none" {
			out = append(out, T(word))
		}
	}
	return out
}

// joinUntranslated joins user-supplied strings with commas, or returns "-" if there are none.
func joinUntranslated(items []string) string { return cmp.Or(strings.Join(items, ", "), "-") }

// joinTranslated translates built-in terms and joins them with commas, or returns "-" if there are none.
func joinTranslated[T ~string](f *command.Flags, items []T) string {
	words := make([]string, len(items))
	for i, item := range items {
		words[i] = f.T(string(item))
	}
	return cmp.Or(strings.Join(words, f.T(", ")), "-")
}

// userChangeCommand returns the command "user change". As in the other commands of this file, the second argument of
// AtNode describes the command's positional argument, or is "" if it takes none.
func userChangeCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "user change",
		Args:    "NAME [--role ROLES|none] [--group GROUPS|none] [--resume]",
		Summary: "change a user's roles or groups, or re-enable a disabled account",
		Help: `Sessions and tokens end when the roles change.

    fengsui user change chen --role analyst --group night-shift`,
	}, "the name of one account", func(f *command.Flags) command.Action {
		var roles, groups command.List
		f.Var(&roles, "role", "the account's own roles from now on")
		f.Var(&groups, "group", "its groups from now on")
		// --resume enables a disabled account again.
		resume := f.Bool("resume", false, "let a stopped account go on")
		return func(ctx context.Context, c *api.Client) error {
			change := api.UserChange{Roles: parseListFlag[user.Role](roles), Groups: parseListFlag[string](groups)}
			if *resume {
				// An empty reason enables the account again.
				change.DisabledReason = new("")
			} else if roles == nil && groups == nil {
				return command.Usagef("want --role, --group or --resume")
			}
			u, err := findUserByName(ctx, c, f.Args[0])
			if err == nil {
				_, err = c.ChangeUser(ctx, u.Number, change)
			}
			return err
		}
	})
}

func userRulesCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "user rules",
		Args:    "[--RULE N]… [--second MATTERS|none] [--json]",
		Summary: "show or change the password and login rules",
		Help: `Passwords: --length, --classes of characters, --past passwords that cannot be reused, --days until expiry. Logins: --failures before a lockout,
minutes --locked, --idle minutes, --hours of a session, days --unused. No value can be weaker than compliance allows.
--second names the actions that need two-person approval: policies (issuing policies, and whatever ends blocks), sites
(admitting, moving and revoking sites), system (upgrades, removing nodes, and whatever can blind a sensor or silence the site),
users (accounts) and raw (packets and unmasked data).

    fengsui user rules --length 14 --second policies,sites`,
	}, "", func(f *command.Flags) command.Action {
		var approvalClasses command.List
		// --second lists the classes of action that need the approval of a second person.
		f.Var(&approvalClasses, "second", "what takes a second person")
		// Each numeric rule gets a flag of the same name. Bounds lists the rules with their ranges and pointers to
		// their values. Only the names and ranges are needed here, so an empty Rules is enough.
		flagValues := map[string]*int{}
		for _, rule := range new(user.Rules).Bounds() {
			flagValues[rule.Name] = f.Int(rule.Name, 0, fmt.Sprintf("%d to %d", rule.Min, rule.Max))
		}
		f.SetKind(uservalue.Days, "days", "unused")
		f.SetKind(uservalue.Hours, "hours")
		f.SetKind(uservalue.Minutes, "locked", "idle")
		return func(ctx context.Context, c *api.Client) error {
			// The response that lists the roles also holds the current login rules.
			roles, err := c.Roles(ctx)
			if err != nil {
				return err
			}
			given := map[string]bool{}
			f.Visit(func(x *flag.Flag) { given[x.Name] = true })
			rules := roles.Rules
			changed := approvalClasses != nil
			if changed {
				rules.RequireApproval = parseListFlag[user.ApprovalClass](approvalClasses)
			}
			var labelsAndValues []any
			for _, rule := range rules.Bounds() {
				if given[rule.Name] {
					*rule.Value = *flagValues[rule.Name]
					changed = true
				}
				labelsAndValues = append(labelsAndValues, ruleLabel(f, rule.Name),
					f.Sprintf("%d (%d to %d)", *rule.Value, rule.Min, rule.Max))
			}
			if changed {
				if err := c.SetLoginRules(ctx, rules); err != nil {
					return err
				}
			}
			if *f.JSON {
				return command.PrintJSON(f.Env.Stdout, rules)
			}
			return command.PrintPairs(f.Env.Stdout,
				append(labelsAndValues, ruleLabel(f, "second"), joinTranslated(f, rules.RequireApproval))...)
		}
	})
}

// ruleLabel returns the label of a login rule. In Chinese, the flag's name follows the translation.
func ruleLabel(f *command.Flags, name string) string {
	if f.Env.Lang() == "en" {
		return name
	}
	return f.T(name) + " --" + name
}

func userDirectoriesCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "user directories",
		Args:    "[--set FILE] [--yes]",
		Summary: "show or set the LDAP server and the OpenID provider for logins",
		Help: `The file is JSON, as this command prints it; {} trusts no provider. Secrets are never printed. An external user can log in only as a member of a group
with --external, and sets up a second factor here.

    fengsui user directories --set directories.json`,
	}, "", func(f *command.Flags) command.Action {
		file := f.String("set", "", "file with the new settings; - reads standard input")
		return func(ctx context.Context, c *api.Client) error {
			if *file == "" {
				d, err := c.Directories(ctx)
				if err != nil {
					return err
				}
				return command.PrintJSON(f.Env.Stdout, d)
			}
			raw, err := command.ReadInput(f.Env, *file, 1<<20)
			if err != nil {
				return err
			}
			var d idp.Directories
			if err := command.DecodeJSON(raw, &d); err != nil {
				return fmt.Errorf("read %s: %w", *file, err)
			}
			if err := f.Confirm("The login providers will be replaced by those of %s. Users of a provider that it does not name can no longer log in.",
				*file); err != nil {
				return err
			}
			return c.SetDirectories(ctx, d)
		}
	})
}

func groupSetCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "group set",
		Args:    "NAME --role ROLES [--external NAME] [--network CIDRS]",
		Summary: "create or replace a user group",
		Help: `Members have the group's roles: duty, analyst, leader, unit or custom ones. Members with the role unit see only the alerts about the group's networks.

    fengsui group set health-office --role unit --network 10.101.8.0/24`,
	}, "the name of one group", func(f *command.Flags) command.Action {
		var roles, networks command.List
		f.Var(&roles, "role", "what its members may do")
		// The members of the group see the alerts of these networks as their own.
		f.Var(&networks, "network", "whose alerts are their own")
		f.SetKind(uservalue.Networks, "network")
		// --external names a group in LDAP or at the OpenID provider. Its members become members of this group.
		external := f.String("external",
			"", "the group in LDAP (its DN) or at the OpenID provider whose members are members")
		return func(ctx context.Context, c *api.Client) error {
			if roles == nil {
				return command.Usagef("want --role")
			}
			return c.SetGroup(ctx, user.Group{
				Name:     f.Args[0],
				Roles:    parseListFlag[user.Role](roles),
				External: *external,
				Networks: networks,
			})
		}
	})
}

func groupListCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "group list",
		Args:    "[--json]",
		Summary: "list user groups",
		Help: `For their members, run fengsui user list.

    fengsui group list`,
	}, "", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			groups, err := c.UserGroups(ctx)
			if err != nil {
				return err
			}
			return command.PrintAll(f, groups, []string{"name", "roles", "networks", "external"},
				func(g user.Group) []any {
					return []any{
						g.Name, roleNames(f, g.Roles...), joinUntranslated(g.Networks), cmp.Or(g.External, "-"),
					}
				})
		}
	})
}

func groupRemoveCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "group remove",
		Args:    "NAME [--yes]",
		Summary: "remove a user group",
		Help: `Its members lose its roles and keep their accounts.

    fengsui group remove health-office`,
	}, "the name of one group", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			if err := f.Confirm("Group %s will be removed, and its members lose its roles.", f.Args[0]); err != nil {
				return err
			}
			return c.RemoveGroup(ctx, f.Args[0])
		}
	})
}

// visitorAdmitCommand returns the command that creates an admission. Sites form a tree, and an admission temporarily
// grants roles at this site to users of a higher site. The CLI calls those users visitors.
func visitorAdmitCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "visitor admit",
		Args:    "SITE --role ROLES --duration TIME [--name NAME]",
		Summary: "give users of a site above temporary access",
		Help: `With --name, that user gets these roles. Without it the roles are delegated: anyone who has one of them at that site has it here. Visitors get a pass
in their own console and present it at this one. Prints the admission's id.

    fengsui visitor admit 440100 --name chen --role analyst --duration 8h`,
	}, "the code of one site above", func(f *command.Flags) command.Action {
		var roles command.List
		f.Var(&roles, "role", "what they may do here")
		// --name is the visitor's login name at the site above.
		name := f.String("name", "", "by which they log in at home")
		duration := f.Duration("duration", 0, "how long, up to a year")
		return func(ctx context.Context, c *api.Client) error {
			if roles == nil || *duration == 0 {
				return command.Usagef("want --role and --duration")
			}
			a, err := c.Admit(ctx, user.Admission{
				Site:  f.Args[0],
				Name:  *name,
				Roles: parseListFlag[user.Role](roles),
				Until: time.Now().Add(*duration),
			})
			if err == nil {
				_, err = fmt.Fprintln(f.Env.Stdout, a.ID)
			}
			return err
		}
	})
}

func visitorListCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "visitor list",
		Args:    "[--json]",
		Summary: "list the admissions of visitors from the sites above",
		Help: `Visitors who have logged in appear in fengsui user list as NAME@SITE.

    fengsui visitor list`,
	}, "", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			all, err := c.Admissions(ctx)
			if err != nil {
				return err
			}
			return command.PrintAll(f, all, []string{"id", "site", "who", "roles", "until"},
				func(a user.Admission) []any {
					return []any{
						a.ID,
						a.Site,
						cmp.Or(a.Name, f.T("whoever holds the role")),
						joinTranslated(f, a.Roles),
						command.FormatTime(a.Until),
					}
				})
		}
	})
}

func visitorEndCommand() command.Command {
	return command.AtNode(command.Command{
		Name:    "visitor end",
		Args:    "ID [--yes]",
		Summary: "end a visitor's admission early",
		Help: `Everyone who logged in with it is logged out.

    fengsui visitor end k5t2mq7a`,
	}, "the id of one admission", func(f *command.Flags) command.Action {
		return func(ctx context.Context, c *api.Client) error {
			if err := f.Confirm("Admission %s will end, and everyone who logged in with it is logged out.",
				f.Args[0]); err != nil {
				return err
			}
			return c.EndAdmission(ctx, f.Args[0])
		}
	})
}
