package sitetablemod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/table"
	"fengsui/node/api"
	"fengsui/node/feature/sitetable"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/site/tree/treemod"
)

func siteInviteCommand() command.Command {
	return command.Command{
		Name: "site invite",
		Args: "CODE [--name NAME] [--approve] | --table FILE [--column HEADING=FIELD]… [--prune] [--dry-run] " +
			"[--duration 24h] [--json]",
		Summary: "invite a site below this one, or all sites of a table",
		Help: `With CODE, it prints a token. Its holder can ask once to become site CODE below this site,
so protect it like a key. Without --approve the request then waits for ` + "`fengsui site approve`" + `;
with it the site is admitted at once. At the new site: fengsui setup --invite FILE.

--table reads cities and counties from a spreadsheet (` + "`fengsui site template`" + `), and prints one command
for each site that has not joined. It needs no approval, and works for 7 days unless --duration says otherwise.
Send each site only its own line. A faulty row is named, and the others go on. Run it again after a change:
open invitations stay the same, expired and withdrawn ones are replaced, and changed ranges and settings are issued.
--prune withdraws the invitations and settings of sites that the table no longer has.
--column names a heading's field: code, name, parent, address, ranges, settings or allow.

    fengsui site invite 440106 --name 天河区 --duration 2h > tianhe.token
    fengsui site invite --table sites.xlsx` + command.NodeFlagsHelp,
		Run: runSiteInvite,
	}
}

func runSiteInvite(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	single := api.InviteRequest{Purpose: "site"}
	var request sitetable.Request
	f.StringVar(&single.Name, "name", "", "what people call the site")
	f.BoolVar(&single.Approve, "approve", false, "admit the site without a further decision")
	f.DurationVar(&single.TTL, "duration", 24*time.Hour, "how long the token is good for")
	path := f.String("table", "", "a spreadsheet of sites")
	f.Var(&request.Columns, "column", "HEADING=FIELD; without a field the column is left out")
	f.BoolVar(&request.Prune, "prune", false, "take the sites that the table lacks off the list")
	f.BoolVar(&request.DryRun, "dry-run", false, "only say what would become of it")
	const wanted = "one site code, such as 440106"
	if err := f.ParseArgs(args, 0, 1, wanted); err != nil {
		return err
	}
	switch {
	case *path != "" && (len(f.Args) > 0 || single.Name != ""):
		return command.Usagef("--table takes the codes and names from the table")
	case *path != "":
		f.Visit(func(given *flag.Flag) {
			if given.Name == "duration" {
				request.TTL = single.TTL
			}
		})
		return inviteTable(ctx, f, *path, request)
	case len(f.Args) == 0:
		return command.Usagef("want %s", wanted)
	case request.Prune || request.DryRun || request.Columns != nil:
		return command.Usagef("--column, --prune and --dry-run need --table")
	}
	single.Site = f.Args[0]
	return treemod.PrintInvite(ctx, f, single)
}

func inviteTable(ctx context.Context, f *command.Flags, path string, request sitetable.Request) (err error) {
	request.Content, err = command.ReadInput(f.Env, path, sitetable.MaxFileBytes)
	if err != nil {
		return err
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	result, err := ImportTable.Call(ctx, c, api.BodyOf(request))
	if err != nil {
		return err
	}
	if result.Refusal != "" {
		return errors.New(result.Refusal)
	}
	if *f.JSON {
		f.Rows("sites")
		err = command.PrintJSON(f.Env.Stdout, result)
	} else {
		err = printImportedSites(f, result.Sites)
	}
	printRemarks(f, result)
	if request.DryRun {
		f.Notef("this was a dry run: nothing was changed\n")
	}
	if err == nil && len(result.Faults) > 0 {
		return fmt.Errorf("%d of %d rows were left out: correct them, and run the command again",
			len(result.Faults), len(result.Faults)+len(result.Sites))
	}
	return err
}

func printImportedSites(f *command.Flags, sites []sitetable.ImportedSite) error {
	t := terminal.NewTable("site", "name", "parent", "invitation", "expires", "settings", "note…")
	for _, s := range sites {
		settings := ""
		if s.ChangesSettings {
			settings = f.T("changed")
		}
		t.Row(s.Site, s.Name, s.Parent, describeAction(f, s.Action), command.FormatTime(s.Expires), settings,
			f.Env.Message(s.Note))
	}
	if err := t.Print(f.Env.Stdout); err != nil {
		return err
	}
	invited := slices.DeleteFunc(slices.Clone(sites), func(s sitetable.ImportedSite) bool { return s.Invitation == "" })
	if len(invited) > 0 {
		f.Printf("\nSend each site its own command, and protect it like a key:\n")
	}
	for _, s := range invited {
		// Other users of a machine can see a command's arguments.
		_, err := fmt.Fprintf(f.Env.Stdout, "\n# %s %s\nfengsui setup --invite - <<END\n%s\nEND\n",
			s.Site, terminal.Clean(s.Name), s.Invitation)
		if err != nil {
			return err
		}
	}
	return nil
}

func describeAction(f *command.Flags, action string) string {
	switch action {
	case "invited":
		return f.T("new invitation")
	case "kept":
		return f.T("same invitation")
	case "joined":
		return f.T("has joined")
	}
	return f.T("not invited")
}

// printRemarks tells on standard error what was left out, so that it is seen when the output goes to a file.
func printRemarks(f *command.Flags, result sitetable.Result) {
	for _, note := range slices.Concat(result.Table.Notes(), result.Notes) {
		fmt.Fprintln(f.Env.Stderr, terminal.Clean(f.Env.Message(note)))
	}
	if ignored := result.Table.Ignored(); len(ignored) > 0 {
		f.Notef("these columns were not read: %s\n", terminal.Clean(strings.Join(ignored, ", ")))
	}
	switch absent := strings.Join(result.Absent, ", "); {
	case result.Pruned:
		f.Notef("taken off the list: %s\n", absent)
	case absent != "":
		f.Notef("listed before, but not in this table: %s; --prune withdraws their invitations and settings\n", absent)
	}
	for _, fault := range result.Faults {
		place := f.Env.Message(table.Place(fault.Sheet, fault.Row))
		fmt.Fprintln(f.Env.Stderr, terminal.Clean(place+": "+f.Env.Message(fault.Reason)))
	}
}

func siteTemplateCommand() command.Command {
	return command.Command{
		Name:    "site template",
		Args:    "[FILE] [--language zh|en]",
		Summary: "write a table of sites to fill in",
		Help: `FILE ends in .xlsx or .csv, and must not exist; without it, CSV is printed.
` + "`fengsui site invite --table`" + ` reads it, and leaves the examples out. Only the code and the name are required.

  code, name   as in GB/T 2260
  parent       its code or name, if the site's code does not imply it
  address      of a city: where its counties reach it, as HOST or HOST:PORT; several are separated by commas
  ranges       the site's home networks
  settings     as for fengsui site configure, separated by semicolons; no channels
  allow        what the site is asked to allow, as for fengsui uplink allow, such as "change, backups".
               Default: what its ranges and settings need, or else read

    fengsui site template sites.xlsx`,
		Run: func(_ context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			language := f.String("language", "zh", "of the headings")
			if err := f.ParseArgs(args, 0, 1, ""); err != nil {
				return err
			}
			if *language != "zh" && *language != "en" {
				return command.Usagef("want %s", "--language zh|en")
			}
			if len(f.Args) == 0 {
				return writeTemplate(e.Stdout, spreadsheet.CSV, *language)
			}
			return saveTemplate(f.Args[0], *language)
		},
	}
}

func saveTemplate(path, language string) error {
	format := strings.ToLower(strings.TrimPrefix(filepath.Ext(path), "."))
	if format != spreadsheet.CSV && format != spreadsheet.XLSX {
		return command.Usagef("%q does not end in .csv or .xlsx", path)
	}
	var content bytes.Buffer
	if err := writeTemplate(&content, format, language); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // an existing one may be filled in
	if err != nil {
		return err
	}
	_, err = file.Write(content.Bytes())
	return cmp.Or(err, file.Close())
}

func siteMissingCommand() command.Command {
	return command.ForNode("site missing", "[--all] [--json]", 0, 0, "list the invited sites that have not joined",
		`Lists the sites of the table that have not joined or refuse its settings, at every tier,
and others that have an open invitation here. --all adds those that are done.

    fengsui site missing`,
		func(f *command.Flags) command.Action {
			showsAll := f.Bool("all", false, "also the sites that have joined")
			return func(ctx context.Context, c *api.Client) error {
				sites, err := ListSites.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				joined := 0
				var shown []sitetable.Site
				for _, s := range sites {
					if s.State == sitetable.StateJoined {
						joined++
					}
					if *showsAll || s.State != sitetable.StateJoined || s.Settings == "refused" {
						shown = append(shown, s)
					}
				}
				if !*f.JSON {
					f.Printf("%d of %d sites have joined\n", joined, len(sites))
				}
				if !*f.JSON && len(shown) == 0 {
					return nil
				}
				return printSites(f, shown)
			}
		})
}

func printSites(f *command.Flags, sites []sitetable.Site) error {
	header := []string{"site", "name", "parent", "state", "expires", "settings", "note…"}
	return command.PrintAll(f, sites, header, func(s sitetable.Site) []any {
		return []any{
			s.Site, s.Name, s.Parent, describeState(f, s.State), command.FormatTime(s.Expires),
			command.Word(s.Settings), f.Env.Message(s.Note),
		}
	})
}

func describeState(f *command.Flags, state sitetable.State) string {
	switch state {
	case sitetable.StateSent:
		return f.T("invitation on its way")
	case sitetable.StateInvited:
		return f.T("invitation open")
	case sitetable.StateEnrolled:
		return f.T("enrolled, never connected")
	case sitetable.StateJoined:
		return f.T("has joined")
	case sitetable.StateUsed:
		return f.T("invitation used, not in the tree")
	case sitetable.StateExpired:
		return f.T("invitation expired")
	case sitetable.StateWithdrawn:
		return f.T("invitation withdrawn")
	case sitetable.StateRefused:
		return f.T("refused by its parent")
	}
	return f.T("not invited")
}

func siteWithdrawCommand() command.Command {
	return command.ForNode("site withdraw", "CODE [--json]", 1, 1, "withdraw a site's open invitations",
		`Covers the invitation from this site's table, and all that were made for CODE here.
A city that is offline learns of it when it is back; `+"`fengsui site missing`"+` says so until then.
Importing the table again makes a new invitation.

    fengsui site withdraw 440106`,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				site, err := WithdrawInvitations.Call(ctx, c, SiteInput{Site: f.Args[0]})
				if err != nil {
					return err
				}
				if *f.JSON {
					return command.PrintJSON(f.Env.Stdout, site)
				}
				return printSites(f, []sitetable.Site{site})
			}
		})
}
