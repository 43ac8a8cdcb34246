package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
)

func userAddCommand() command.Command {
	return command.Command{
		Name:    "user add",
		Args:    "NAME --role ROLE[,ROLE…] | --sole [--group GROUPS] [--full NAME] [--unit UNIT] [--phone NUMBER] [--until 2027-01-31] [--link] [--json]",
		Summary: "create a console account",
		Help: `Prints the initial password. At the first login the user must change it and set up a second factor. With --link it prints a one-time login link
instead, valid for an hour at this node.
Roles: system, security, auditor (nobody holds two of these three), duty, analyst, leader, unit. --sole is for a site with one
officer: system, security, duty and analyst in one account, which the compliance check reports as a gap.

    fengsui user add chen --role duty --full 陈志远 --unit 值班室` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			var roles, groups command.List
			f.Var(&groups, "group", "groups whose roles it has too")
			f.Var(&roles, "role", "what the account may do; more than one, separated by commas")
			// --full is the user's full name.
			fullName := f.String("full", "", "what people call them")
			unit := f.String("unit", "", "where they work")
			phone := f.String("phone", "", "where they can be reached")
			until := f.Time("until", uservalue.Expiry, "last day of the account")
			// --sole is for a site with a single staff member. The account gets the system, security, duty and analyst
			// roles.
			soleOfficer := f.Bool("sole", false, "the site's only officer")
			printLink := f.Bool("link", false, "print an address that opens the account once")
			// The numbers are the minimum and maximum count of positional arguments, and the text describes them in a
			// usage error.
			if err := f.ParseArgs(args, 1, 1, "one name to log in with"); err != nil {
				return err
			}
			newUser := api.NewUser{
				Name:        f.Args[0],
				FullName:    *fullName,
				Unit:        *unit,
				Phone:       *phone,
				Roles:       parseListFlag[user.Role](roles),
				Groups:      groups,
				SoleOfficer: *soleOfficer,
				Until:       *until,
			}
			if len(newUser.Roles)+len(newUser.Groups) == 0 && !newUser.SoleOfficer {
				return command.Usagef("want --role or --group")
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			if *printLink {
				return addWithLink(ctx, f, c, newUser)
			}
			created, err := c.AddUser(ctx, newUser)
			if err != nil {
				return err
			}
			return printPassword(f, created)
		},
	}
}

// printPassword prints an account's initial password. An account that logs in through an external authenticator has no
// password at this site, so only a note is printed for it.
func printPassword(f *command.Flags, p api.FirstPassword) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, p)
	}
	if p.Password == "" {
		f.Notef("%s has no password here; the second factors are gone\n", p.User.Name)
		return nil
	}
	f.Notef("first password of %s, to be changed at the first login:\n", p.User.Name)
	_, err := fmt.Fprintln(f.Env.Stdout, p.Password)
	return err
}

// addWithLink creates an account and prints its one-time login link. If the node has no web console, the link would not
// work, so no account is created. With --json no console is needed, because the calling program gets only the link's
// secret and builds the URL itself.
func addWithLink(ctx context.Context, f *command.Flags, c *api.Client, user api.NewUser) error {
	st, err := c.Status(ctx)
	if err != nil {
		return err
	}
	if st.Console == "" && !*f.JSON {
		return &api.Problem{
			Code:    api.CodeUnavailable,
			Message: "there is no console at this node, and no account was made",
			Hint:    "set console.listen and start it again, or leave out --link",
		}
	}
	created, err := c.AddUser(ctx, user)
	if err != nil {
		return err
	}
	l, err := c.LinkUser(ctx, created.User.Number)
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, l)
	}
	// ConsoleNote is set if the console's address serves the API but no pages, and gives the reason.
	if st.ConsoleNote != "" {
		f.Notef("warning: the link opens no page: %s\n", f.Env.Message(st.ConsoleNote))
	}
	f.Notef("good once, for an hour:\n")
	_, err = fmt.Fprintln(f.Env.Stdout, st.Console+"/welcome#"+l.Link)
	return err
}

func userListCommand() command.Command {
	return command.Command{
		Name: "user list", Args: "[--json]", Summary: "list the site's accounts",
		Help: `Shows each user's details, roles, authentication methods and last activity.

    fengsui user list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			users, err := c.Users(ctx)
			if err != nil {
				return err
			}
			return command.PrintAll(f, users, []string{
				"number", "name", "who", "roles", "groups", "second factor", "last login", "state",
			}, func(u api.User) []any {
				factors := make([]string, len(u.Factors))
				for i, x := range u.Factors {
					factors[i] = x.Kind
				}
				return []any{
					u.Number,
					u.Name,
					strings.TrimSpace(u.FullName + " " + u.Unit),
					roleNames(f, u.Roles...),
					joinUntranslated(u.Groups),
					joinTranslated(f, factors),
					command.FormatTime(u.LastLogin),
					userState(f, &u),
				}
			})
		},
	}
}

// cliDisableReason is the reason that `user disable` stores.
const cliDisableReason = "stopped at the command line"

func userState(f *command.Flags, u *api.User) string {
	switch now := time.Now(); {
	case u.DisabledReason == cliDisableReason: // any other reason was entered by a user, and is not translated
		return f.Sprintf("stopped: %s", f.T(cliDisableReason))
	case u.DisabledReason != "":
		return f.Sprintf("stopped: %s", u.DisabledReason)
	case !u.Until.IsZero() && u.Until.Before(now):
		return f.Sprintf("ended %s", beijing.Format(u.Until, time.DateOnly))
	case u.LockedUntil.After(now):
		return f.Sprintf("locked until %s", beijing.Format(u.LockedUntil, time.TimeOnly))
	case u.LockedForInactivity:
		return f.T("locked: not used for too long")
	case u.MustChangePassword:
		return f.T("first password not changed yet")
	case u.Sessions > 0:
		return f.T("logged in")
	}
	return "-"
}

// findUserByName returns the account with the given name, ignoring case.
func findUserByName(ctx context.Context, c *api.Client, name string) (*api.User, error) {
	users, err := c.Users(ctx)
	if err != nil {
		return nil, err
	}
	for i := range users {
		if strings.EqualFold(users[i].Name, name) {
			return &users[i], nil
		}
	}
	return nil, api.Problemf(api.CodeNotFound, "see: fengsui user list", "there is no account %s", name)
}

// singleUserCommand returns a command that acts on the account named by its argument.
func singleUserCommand(
	name, args, summary, help string,
	do func(ctx context.Context, f *command.Flags, c *api.Client, u *api.User) error,
) command.Command {
	return command.Command{
		Name:    name,
		Args:    args,
		Summary: summary,
		Help:    help + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "the name of one account")
			if err != nil {
				return err
			}
			u, err := findUserByName(ctx, c, f.Args[0])
			if err != nil {
				return err
			}
			return do(ctx, f, c, u)
		},
	}
}

func userResetCommand() command.Command {
	return singleUserCommand("user reset", "NAME [--yes] [--json]", "reset a user's password and second factors",
		`Prints a new initial password and removes the second factors. The audit log records who did it, and an alert goes to the sites above.

    fengsui user reset chen`, func(ctx context.Context, f *command.Flags, c *api.Client, u *api.User) error {
			if err := f.Confirm(
				"The password of %s will be replaced and the second factors removed. An alert goes to the sites above.",
				u.Name); err != nil {
				return err
			}
			p, err := c.ResetUser(ctx, u.Number)
			if err != nil {
				return err
			}
			return printPassword(f, p)
		})
}

func userUnlockCommand() command.Command {
	return singleUserCommand("user unlock", "NAME", "unlock an account that failed logins have locked",
		`A lockout after failed logins also ends by itself. A lockout for inactivity does not.

    fengsui user unlock chen`, func(ctx context.Context, _ *command.Flags, c *api.Client, u *api.User) error {
			return c.UnlockUser(ctx, u.Number)
		})
}

func userDisableCommand() command.Command {
	return singleUserCommand("user disable", "NAME [--yes]",
		"disable an account",
		`The user's sessions end at once. Past actions stay in the audit log under the user's name.

    fengsui user disable chen`, func(ctx context.Context, f *command.Flags, c *api.Client, u *api.User) error {
			if err := f.Confirm("Account %s will be disabled, and its sessions end at once.", u.Name); err != nil {
				return err
			}
			reason := cliDisableReason
			_, err := c.ChangeUser(ctx, u.Number, api.UserChange{DisabledReason: &reason})
			return err
		})
}

func userRemoveCommand() command.Command {
	return singleUserCommand("user remove", "NAME [--yes]", "remove an account for good",
		`The account loses its roles, credentials and personal details. The audit log keeps its number and name, which cannot be used again.

    fengsui user remove chen`, func(ctx context.Context, f *command.Flags, c *api.Client, u *api.User) error {
			if err := f.Confirm("Account %s will be removed for good, and its name cannot be used again.", u.Name); err != nil {
				return err
			}
			return c.RemoveUser(ctx, u.Number)
		})
}

func siteRootCommand() command.Command {
	return command.Command{
		Name:    "site root",
		Args:    "[--sm2] [--json]",
		Summary: "print the root certificate with which browsers and log senders verify this site",
		Help: `Install it once in browsers and log senders. They do not accept the SM2 certificates that sites use with each other.
--sm2 prints the root for browsers and programs that speak TLCP instead of TLS.

    fengsui site root > site.pem` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			// TLCP is the Chinese national variant of TLS, which uses SM2 certificates.
			sm2 := f.Bool("sm2", false, "the root for TLCP")
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			r, err := c.SiteRoot(ctx)
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, r)
			}
			if *sm2 {
				r.PEM = r.SM2
			}
			_, err = fmt.Fprint(e.Stdout, r.PEM)
			return err
		},
	}
}
