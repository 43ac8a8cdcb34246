package huntingmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/siem/hunting"
)

const windowUsage = "[--since 24h] [--until TIME] [--scope site|subtree|SITE] [--deadline 10s] [--partial] [--json]"

// windowFlags holds the flags that choose the time and the sites.
type windowFlags struct {
	*command.Flags
	since, until *time.Time
	scope        *string
	deadline     *time.Duration
	partial      *bool
}

func newWindowFlags(e command.Env) *windowFlags {
	f := &windowFlags{Flags: command.NewFlags(e).ForNode()}
	f.since = f.Time("since", uservalue.PastTime, "not older than this: a time, or an age such as 15m")
	f.until = f.Time("until", uservalue.PastTime, "older than this")
	f.scope = f.String("scope", "site", "site, subtree, or the code of a site below")
	f.deadline = f.Duration("deadline", 10*time.Second, "when to answer with what there is")
	f.partial = f.Bool("partial", false, "accept an answer that lacks sites or periods")
	return f
}

// checkComplete returns an error if a program, which does not see the notes, would take a part for the whole.
func (f *windowFlags) checkComplete(r *hunting.Result) error {
	if r == nil || *f.partial || terminal.IsTerminal(f.Env.Stdout) {
		return nil
	}
	if slices.ContainsFunc(r.Answer.Sites, func(s api.SiteAnswer) bool { return s.Status != "answered" }) {
		return api.Problemf(api.CodeIncomplete, "--partial accepts that", "not every site has answered in full")
	}
	return nil
}

// parse reads the arguments, which are one name and the flags, and connects to the node.
func (f *windowFlags) parse(args []string) (*api.Client, hunting.Window, error) {
	if err := f.ParseArgs(args, 1, 1, "a name"); err != nil {
		return nil, hunting.Window{}, err
	}
	w := hunting.Window{Scope: *f.scope, Deadline: *f.deadline}
	w.Since = *f.since
	w.Until = *f.until
	c, err := f.Client()
	return c, w, err
}

func huntListCommand() command.Command {
	return command.Command{
		Name: "hunt list", Args: "[--json]", Summary: "list the ready hunts",
		Help: `A hunt is a ready search for activity that deserves a look.
With --json, each has its explanation and its query.

    fengsui hunt list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			list, err := ListHunts.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			header := []string{"id", "data", "technique", "title…"}
			return command.PrintAll(f, list, header, func(h hunting.Hunt) []any {
				return []any{h.ID, h.Data.Title.In(e.Lang()), h.Technique, h.Title.In(e.Lang())}
			})
		},
	}
}

func huntRunCommand() command.Command {
	return command.Command{
		Name: "hunt run", Args: "ID " + windowUsage, Summary: "run a hunt and explain its result",
		Help: `Without --since, the hunt looks back over its own period. The rows go to standard output.
The explanation goes to standard error, with the sites that did not answer or have none of the hunt's data.

    fengsui hunt run rare-programs --scope subtree` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := newWindowFlags(e)
			c, window, err := f.parse(args)
			if err != nil {
				return err
			}
			result, err := RunHunt.Call(ctx, c, RunInput{ID: f.Args[0], Body: window})
			if err != nil {
				return err
			}
			if *f.JSON {
				err = command.PrintJSON(e.Stdout, result)
			} else {
				err = printHunt(e, &result)
			}
			return cmp.Or(err, f.checkComplete(&result.Result))
		},
	}
}

// localName returns the English name for a reader of English, if there is one.
func localName(e command.Env, name, english string) string {
	return api.Wording{ZH: name, EN: cmp.Or(english, name)}.In(e.Lang())
}

func dashboardListCommand() command.Command {
	return command.Command{
		Name: "dashboard list", Args: "[--json]", Summary: "list dashboards",
		Help: `Lists the ready dashboards, your own, and those that users have shared.

    fengsui dashboard list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			list, err := ListDashboards.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			header := []string{"id", "charts>", "shared", "name…"}
			return command.PrintAll(f, list, header, func(d hunting.Dashboard) []any {
				shared := command.Word(fmt.Sprint(d.Shared || d.Ready))
				return []any{d.ID, len(d.Panels), shared, localName(e, d.Name, d.NameEN)}
			})
		},
	}
}

// findDashboard finds a dashboard by its ID, or else by a name that no other has.
func findDashboard(ctx context.Context, c *api.Client, name string) (hunting.Dashboard, error) {
	list, err := ListDashboards.Call(ctx, c, api.NoInput{})
	if err != nil {
		return hunting.Dashboard{}, err
	}
	i := slices.IndexFunc(list, func(d hunting.Dashboard) bool { return d.ID == name })
	if i >= 0 {
		return list[i], nil
	}
	named := slices.DeleteFunc(list, func(d hunting.Dashboard) bool {
		return d.Name != name && cmp.Or(d.NameEN, d.Name) != name
	})
	switch len(named) {
	case 0:
		return hunting.Dashboard{}, api.Problemf(api.CodeNotFound, "", "there is no dashboard %q", name)
	case 1:
		return named[0], nil
	}
	return hunting.Dashboard{}, command.Usagef("several dashboards are named %q: give the ID of one", name)
}

func dashboardShowCommand() command.Command {
	return command.Command{
		Name: "dashboard show", Args: "NAME " + windowUsage, Summary: "print the panels of a dashboard as tables",
		Help: `NAME is a dashboard's name or ID. Without --since, the panels cover one day.
If a panel fails, the others are still printed, and the exit code is 1.

    fengsui dashboard show dns --since 1h` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := newWindowFlags(e)
			c, window, err := f.parse(args)
			if err != nil {
				return err
			}
			d, err := findDashboard(ctx, c, f.Args[0])
			if err != nil {
				return err
			}
			result, err := RunDashboard.Call(ctx, c, RunInput{ID: d.ID, Body: window})
			if err != nil {
				return err
			}
			if *f.JSON {
				err = command.PrintJSON(e.Stdout, result)
			} else {
				err = printDashboard(e, &result)
			}
			hasFailed := func(r hunting.PanelResult) bool { return r.Error != "" }
			if err == nil && slices.ContainsFunc(result.Results, hasFailed) {
				return errors.New("some charts could not be computed")
			}
			for _, panel := range result.Results {
				err = cmp.Or(err, f.checkComplete(panel.Result))
			}
			return err
		},
	}
}

func dashboardRemoveCommand() command.Command {
	return command.Command{
		Name: "dashboard remove", Args: "NAME [--yes]", Summary: "remove a dashboard",
		Help: `NAME is a dashboard's name or ID.
The node's own command line can also remove those that users have shared.

    fengsui dashboard remove 'night shift'` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "a name")
			if err != nil {
				return err
			}
			d, err := findDashboard(ctx, c, f.Args[0])
			if err != nil {
				return err
			}
			if err := f.Confirm("The dashboard %q and its charts will be removed.", d.Name); err != nil {
				return err
			}
			return RemoveDashboard.Do(ctx, c, RemoveInput{ID: d.ID, Version: d.Version})
		},
	}
}
