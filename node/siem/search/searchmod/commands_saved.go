package searchmod

import (
	"context"
	"fmt"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/search"
	"fengsui/node/storage/eventstore/logsql"
)

func searchSaveCommand() command.Command {
	return command.Command{
		Name:    "search save",
		Args:    "NAME QUERY [--in alerts|events|logs] [--scope site|subtree|SITE] [--last 24h] [--top FIELD | --each 1h] [--shared] [--yes] [--json]",
		Summary: "save a search, for yourself or for everybody at this site",
		Help: `Saving under the same NAME again replaces it. --last is how far back it looks from the moment it is run. With --shared everybody
of the site who may search sees it, also in the console.

    fengsui search save 'logins at night' 'event.category:authentication' --in logs --last 12h --shared` +
			command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := newQueryFlags(e)
			last := f.Duration("last", 0, "how far back to look")
			shared := f.Bool("shared", false, "for everybody at this site")
			// The numbers are the minimum and maximum count of positional arguments, and -1 means no maximum. The text
			// describes the arguments in an error.
			if err := f.ParseArgs(args, 2, -1, "a name and a query"); err != nil {
				return err
			}
			name := f.Args[0]
			f.Args = f.Args[1:]
			// Build a query request from the remaining arguments and the flags.
			r, _, err := f.request()
			if err != nil {
				return err
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			s := SavedSearch{
				Name:     name,
				Expr:     r.Expr,
				Store:    r.Store,
				Scope:    r.Scope,
				Span:     *last,
				TopField: r.Top,
				Step:     r.Step,
				Shared:   *shared,
			}
			// Look only among the caller's own searches, and ask before replacing one.
			if old, err := findSavedSearch(ctx, c, name, true /* ownOnly */); err != nil {
				return err
			} else if old != nil {
				if err := f.Confirm("The saved search %q (%s) will be replaced.", name, old.Expr); err != nil {
					return err
				}
				s.ID = old.ID
			}
			s, err = SaveSearch.Call(ctx, c, api.BodyOf(s))
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, s)
			}
			e.Printf("saved; run it with: fengsui query --saved %q\n", name)
			return nil
		},
	}
}

func searchListCommand() command.Command {
	return command.Command{
		Name: "search list", Args: "[--json]", Summary: "list saved searches",
		Help: `Lists those saved at this site's command line, and those that users have shared.

    fengsui search list` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 0, 0, "")
			if err != nil {
				return err
			}
			list, err := SavedSearches.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			// A heading that ends in "…" marks a column that may be shortened to fit. A command.Word is translated.
			return command.PrintAll(f, list, []string{"name", "in", "last", "shared", "changed", "query…"},
				func(s SavedSearch) []any {
					return []any{
						s.Name,
						command.Word(s.Store),
						formatSpan(s.Span),
						command.Word(fmt.Sprint(s.Shared)),
						command.FormatTime(s.Changed),
						s.Expr,
					}
				})
		},
	}
}

// formatSpan formats how far back a search looks. It returns "" for no limit.
func formatSpan(d time.Duration) string {
	if d == 0 {
		return ""
	}
	text := d.String()
	if d%time.Minute == 0 {
		text = strings.TrimSuffix(text, "0s")
	}
	if d%time.Hour == 0 {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

func searchRemoveCommand() command.Command {
	return command.Command{
		Name: "search remove", Args: "NAME [--yes]", Summary: "remove a saved search",
		Help: `The command line can remove any search that it lists.

    fengsui search remove 'logins at night'` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			c, err := f.ParseAndDial(args, 1, 1, "a name")
			if err != nil {
				return err
			}
			s, err := findSavedSearch(ctx, c, f.Args[0], false /* ownOnly */)
			if err != nil {
				return err
			}
			if err := f.Confirm("The saved search %q (%s) will be removed.", s.Name, s.Expr); err != nil {
				return err
			}
			return ForgetSearch.Do(ctx, c, ForgetSearchInput{ID: s.ID})
		},
	}
}

// findSavedSearch finds a search by name, preferring the caller's own. If there is none, it returns an error. With
// ownOnly, it considers only the caller's own searches, and returns nil without an error if none matches.
func findSavedSearch(ctx context.Context, c *api.Client, name string, ownOnly bool) (*SavedSearch, error) {
	list, err := SavedSearches.Call(ctx, c, api.NoInput{})
	if err != nil {
		return nil, err
	}
	var found *SavedSearch
	for i := range list {
		if list[i].Name != name {
			continue
		}
		// The caller's own search always wins. Another user's is taken only if nothing has matched yet.
		acceptOtherUser := found == nil && !ownOnly
		if list[i].Mine || acceptOtherUser {
			found = &list[i]
		}
	}
	if found == nil && !ownOnly {
		return nil, api.Problemf(api.CodeNotFound, "`fengsui search list` shows them", "no search is saved as %q", name)
	}
	return found, nil
}

// applySavedSearch fills in a request from a saved search. A query on the command line narrows it further.
func (f *queryFlags) applySavedSearch(ctx context.Context, c *api.Client, r *api.QueryRequest) error {
	s, err := findSavedSearch(ctx, c, *f.saved, false /* ownOnly */)
	if err != nil {
		return err
	}
	switch {
	case r.Expr == "":
		r.Expr = s.Expr
	// A query without a pipe is only a filter, so another filter can be added to it.
	case !search.HasPipes(s.Store, s.Expr):
		r.Expr, err = logsql.Narrow(s.Store, s.Expr, r.Expr)
		if err != nil {
			return command.Usagef("%v", err)
		}
	default:
		return command.Usagef("%q already contains an aggregation: run it without a further query", s.Name)
	}
	r.Store = s.Store
	r.Scope = s.Scope
	// Use the saved aggregation unless the command line chooses its own kind of output. Top names a field whose most
	// frequent values are listed, by default ten of them. Step is the bucket width of a histogram.
	if r.Top == "" && r.Step == 0 && !r.Count && *f.format == "" {
		r.Top = s.TopField
		r.Step = s.Step
		if r.Top != "" && *f.limit == 0 {
			r.Limit = 10
		}
	}
	if r.Since.IsZero() && r.Until.IsZero() {
		r.Since, r.Until = s.Since, s.Until
	}
	if s.Span > 0 && r.Since.IsZero() {
		r.Since = time.Now().Add(-s.Span)
	}
	return nil
}
