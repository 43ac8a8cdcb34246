package threatintelmod

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document"
	"fengsui/analyze/document/usertext"
	"fengsui/analyze/document/uservalue"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/threat"
	"fengsui/node/api"
	"fengsui/node/feature/threatintel"
	"fengsui/node/feature/threatintel/inteltext"
	"fengsui/node/module/command"
)

// importIntoNode sends each file to the node's intelligence store. A source is a named collection of indicators in that
// store. Unless options names a source, each file goes to a source named after the file. options.As indicates whether
// the files are indicators (""), warning lists of harmless values, or malware samples.
func (f *intelFlags) importIntoNode(ctx context.Context, options threatintel.Import) error {
	switch {
	// The flags --own, --warninglist and --private apply only to files that are read without a node.
	case len(f.ownValues)+len(f.warningLists) > 0 || f.guard.Private:
		return command.Usagef("a node uses its own allowlists: `intel source set NAME own VALUE…` and `intel import --as warninglist FILE`")
	case options.Source != "" && len(f.Args) > 1 && (options.Replace || options.As == threatintel.KindWarnings):
		return command.Usagef("each file would replace the one before: name one, or leave --source out")
	}
	c, err := f.Client()
	if err != nil {
		return err
	}
	// Rows declares that the output is a list. The argument "" means that each printed object is one row.
	f.Rows("")
	progress := f.Env.Progress()
	defer progress.Done()
	for i, name := range f.Args {
		request := options
		request.File = filepath.Base(name)
		// The default source name is the file name up to its first dot, with dashes for spaces, cut to 48 characters.
		stem, _, _ := strings.Cut(strings.ReplaceAll(request.File, " ", "-"), ".")
		request.Source = cmp.Or(options.Source, fmt.Sprintf("%.48s", stem))
		if options.Replace && !options.DryRun {
			if err := f.Confirm("The entries of source %s that are not in %s will be removed.", request.Source,
				name); err != nil {
				return err
			}
		}
		progress.Show("importing %s (%d of %d) …", name, i+1, len(f.Args))
		var folderReading feed.Reading
		// Everything except a sample may be compressed for sending.
		request.Content, folderReading, err = intelContent(f.Env, name, options.As != "sample")
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if options.Replace && folderReading.Incomplete {
			return fmt.Errorf("%s was not read completely, so it replaces nothing: %s", name,
				folderReading.FirstFault())
		}
		update, err := ImportIntel.Call(ctx, c, api.BodyOf(request))
		progress.Done()
		// Losses lists the entries that could not be imported. Include those lost here, while reading the folder.
		update.Losses = append(folderReading.Losses, update.Losses...)
		// Present returns err if it is set. Otherwise it prints the result as JSON, or as the text that the callback
		// returns. update.Account counts the rows that were read, and update.Table summarizes the file if it is a
		// table. update.Refusal is set if a dry run shows that the import would be refused.
		if err := command.Present(f.Flags, update, err, func(update threatintel.Update) string {
			if update.Refusal != "" {
				return rowSummaryLines(f.Env, update.Account, update.Table)
			}
			return inteltext.For(f.Flags).Update(request.Source, update, options.DryRun) +
				rowSummaryLines(f.Env, update.Account, update.Table) +
				LossLines(f.Env, update.Losses)
		}); err != nil {
			return err
		}
		if update.Refusal != "" {
			return fmt.Errorf("%s: %s", name, update.Refusal)
		}
	}
	return nil
}

// intelContent reads a file, or converts a folder into one file. For a folder, reading describes how much of it could
// be read. If compress is set, it compresses content that is too large to send.
func intelContent(e command.Env, name string, compress bool) (content []byte, reading feed.Reading, err error) {
	if command.IsDir(name) {
		all := threat.NewCollection(time.Now())
		reading, err = feed.ReadFolder(os.DirFS(name), all)
		if err == nil {
			content, _, err = feed.Write(feed.STIX, all, nil)
		}
	} else {
		content, err = command.ReadInput(e, name, document.UntrustedLimits().Bytes)
	}
	if err == nil && compress && len(content) > IntelFileBytesMax {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		_, err = z.Write(content)
		err = errors.Join(err, z.Close())
		content = packed.Bytes()
	}
	if len(content) > IntelFileBytesMax {
		err = fmt.Errorf("it has more than %d MiB: import it in parts", IntelFileBytesMax>>20)
	}
	return content, reading, err
}

// intelDecisionAction returns the action of a command that adds, withdraws, dismisses or tags indicators; d holds that
// decision. The action applies d to each indicator that prepare returns, and prints doneWord for each one.
//
// The action calls prepare after the flags have been parsed, so prepare may also fill in fields of d from the flags and
// arguments.
func intelDecisionAction(
	f *command.Flags, d *threatintel.Decision, doneWord string, prepare func() []string,
) command.Action {
	return func(ctx context.Context, c *api.Client) error {
		f.Rows("")
		// Each iteration stores the next value in d.
		for _, d.Value = range prepare() {
			key, err := DecideIntel.Call(ctx, c, api.BodyOf(*d))
			if err := command.Present(f, key, err, func(k IntelKey) string {
				return inteltext.For(f).Line("%s %s", command.Word(doneWord), k.Key)
			}); err != nil {
				return err
			}
		}
		return nil
	}
}

func intelAddCommand() command.Command {
	// The two numbers after the usage text are the minimum and maximum number of arguments. -1 means no maximum.
	return command.ForNode("intel add",
		"VALUE… [--name TEXT] [--type TYPE] [--tag TAG] [--confidence N] [--duration D] [--share] [--json]", 1, -1,
		"add indicators by hand",
		`A VALUE is an address, a network, a domain, one of them with a port, a URL, a digest, or a STIX pattern. It is matched here and at every site below,
against new traffic and logs and against stored data. TYPE is `+strings.Join(claim.Types(), ", ")+`.
Also: --family --actor --stage --platform --description TEXT, --severity 1…4, --tlp LIGHT (red stays at this site), --kind ja3|hassh|sm3.
--share also reports it to the sites above.

    fengsui intel add 203.0.113.150:3333 --name 矿池 --family Kinsing --type botnet --duration 720h`,
		func(f *command.Flags) command.Action {
			d := &threatintel.Decision{Act: threatintel.Add}
			for name, to := range map[string]*string{
				"kind":        &d.Kind,
				"name":        &d.Name,
				"type":        &d.Type,
				"family":      &d.Family,
				"actor":       &d.Actor,
				"stage":       &d.Stage,
				"platform":    &d.Platform,
				"description": &d.Description,
			} {
				f.StringVar(to, name, "", "")
			}
			f.Var((*command.List)(&d.Tags), "tag", "")
			f.IntVar(&d.Confidence, "confidence", 0, "")
			f.IntVar(&d.Severity, "severity", 0, "")
			f.Func("tlp", "", func(light string) error {
				var understood bool
				d.TLP, understood = threat.ParseMark(light)
				if !understood {
					return errors.New("want clear, white, green, amber, amber+strict or red")
				}
				return nil
			})
			f.BoolVar(&d.Share, "share", false, "")
			duration := f.Duration("duration", 0, "")
			return intelDecisionAction(f, d, "added", func() []string {
				if *duration != 0 {
					d.Until = time.Now().Add(*duration)
				}
				return f.Args
			})
		})
}

func intelRemoveCommand() command.Command {
	return command.ForNode("intel remove", "VALUE… [--yes] [--json]", 1, -1,
		"withdraw what was added, tagged or dismissed by hand",
		`What sources report about the value is kept; "intel dismiss" overrides them.

    fengsui intel remove 203.0.113.150:3333`, func(f *command.Flags) command.Action {
			withdraw := intelDecisionAction(f, &threatintel.Decision{Act: threatintel.Withdraw},
				"withdrawn", func() []string {
					return f.Args
				})
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"What was added, tagged or dismissed by hand for %s will be withdrawn, here and at every site below.",
					strings.Join(f.Args, ", ")); err != nil {
					return err
				}
				return withdraw(ctx, c)
			}
		})
}

func intelDismissCommand() command.Command {
	return command.ForNode("intel dismiss", "VALUE… --reason TEXT [--json]", 1, -1,
		"mark indicators as false positives, overriding their sources",
		`It applies here and at every site below, until "intel remove".

    fengsui intel dismiss cdn.example.com --reason 'our supplier of updates'`, func(f *command.Flags) command.Action {
			d := &threatintel.Decision{Act: threatintel.Dismiss}
			f.StringVar(&d.Description, "reason", "", "")
			return intelDecisionAction(f, d, "dismissed", func() []string { return f.Args })
		})
}

func intelTagCommand() command.Command {
	return command.ForNode("intel tag", "VALUE [TAG…] [--json]", 1, -1, "give an indicator tags of your own",
		`They replace the tags that this site has given it before.

    fengsui intel tag bad.example 护网 已通报`, func(f *command.Flags) command.Action {
			d := &threatintel.Decision{Act: threatintel.Tag}
			return intelDecisionAction(f, d, "tagged", func() []string {
				// The first argument is the indicator, and the others are its tags.
				d.Tags = f.Args[1:]
				return f.Args[:1]
			})
		})
}

func intelListCommand() command.Command {
	return command.ForNode("intel list",
		"[TEXT] [--only today|met|blocked|expiring|disputed] [--type TYPE] [--tag TAG] [--source NAME] [--limit N] [--json]",
		0, 1,
		"list and count the indicators in the library",
		`The nine types follow the entries, with their counts and sources.

    fengsui intel list --only today`, func(f *command.Flags) command.Action {
			var filter threatintel.Filter
			for name, to := range map[string]*string{
				"only":   &filter.View,
				"type":   &filter.Type,
				"tag":    &filter.Tag,
				"source": &filter.Source,
			} {
				f.StringVar(to, name, "", "")
			}
			f.IntVar(&filter.Limit, "limit", 30, "")
			return func(ctx context.Context, c *api.Client) error {
				filter.Text = strings.Join(f.Args, "")
				// Declare that the output is a list, whose rows are in the JSON member "rows".
				f.Rows("rows")
				page, err := Intel.Call(ctx, c, filter)
				return command.Present(f, page, err, inteltext.For(f).Page)
			}
		})
}

func intelShowCommand() command.Command {
	return command.ForNode("intel show", "VALUE [--cloud] [--json]", 1, 1,
		"show an indicator, its sources, and where it was seen",
		`With --cloud the cloud services among the sources are queried instead, which discloses the value to them.

    fengsui intel show 198.51.100.88`, func(f *command.Flags) command.Action {
			cloud := f.Bool("cloud", false, "")
			return func(ctx context.Context, c *api.Client) error {
				if *cloud {
					answers, err := AskCloud.Call(ctx, c, api.BodyOf(IntelKey{f.Args[0]}))
					return command.Present(f, answers, err, inteltext.For(f).Cloud)
				}
				d, err := IntelEntry.Call(ctx, c, IntelEntryInput{Key: f.Args[0]})
				return command.Present(f, d, err, inteltext.For(f).Details)
			}
		})
}

func intelLookupCommand() command.Command {
	return command.ForNode("intel lookup", "[VALUE…] [--file FILE] [--json]", 0, -1, "look values up in the library",
		`A value also matches a network or domain that contains it. FILE has one value per line; "-" is standard input.
What sites below have reported is listed as a candidate, with its origin.

    fengsui intel lookup www.bad.example 198.51.100.88`, func(f *command.Flags) command.Action {
			file := f.String("file", "", "")
			return func(ctx context.Context, c *api.Client) error {
				if *file != "" {
					content, err := command.ReadInput(f.Env, *file, IntelFileBytesMax)
					if err != nil {
						return err
					}
					f.Args = append(f.Args, strings.Fields(string(usertext.PlainText(content)))...)
				}
				if len(f.Args) == 0 {
					return command.Usagef("want a VALUE, or --file")
				}
				var all []threatintel.Finding
				began := time.Now()
				progress := f.Env.Progress()
				defer progress.Done()
				for values := range slices.Chunk(f.Args, IntelValuesMax) {
					progress.Count("values looked up", int64(len(all)), int64(len(f.Args)))
					found, err := LookUp.Call(ctx, c, api.BodyOf(IntelValues{Values: values}))
					if err != nil {
						return err
					}
					all = append(all, found...)
				}
				progress.Done()
				return command.Present(f, all, nil, func(all []threatintel.Finding) string {
					return inteltext.For(f).Findings(all, time.Since(began))
				})
			}
		})
}

func intelExportCommand() command.Command {
	return command.ForNode("intel export", "FILE [--to stix|gbt36643|gbt36643-legacy|misp|csv] [--source NAME] [--json]",
		1, 1,
		"export the library to a file",
		`Indicators that are marked TLP:RED or AMBER+STRICT, dismissed, or held back by a safeguard are left out.

    fengsui intel export ours.json --to gbt36643 --source hand`, func(f *command.Flags) command.Action {
			to := f.String("to", feed.STIX, "")
			source := f.String("source", "", "")
			return func(ctx context.Context, c *api.Client) error {
				x, err := ExportIntel.Call(ctx, c, api.BodyOf(threatintel.Export{Format: *to, Source: *source}))
				if err == nil {
					err = os.WriteFile(f.Args[0], x.Content, 0o640)
				}
				x.Content = nil // keeps the file's content out of the --json output
				return command.Present(f, x, err, func(exported threatintel.Exported) string {
					return inteltext.For(f).Line("%d indicators written as %s", exported.Indicators, *to) +
						LossLines(f.Env, exported.Losses)
				})
			}
		})
}

func intelSourcesCommand() command.Command {
	return command.ForNode("intel sources", "[--json]", 0, 0, "list the threat intelligence sources and their status",
		`This site's sources come first, then those from above.

    fengsui intel sources`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				list, err := IntelSources.Call(ctx, c, api.NoInput{})
				return command.Present(f, list, err, inteltext.For(f).Sources)
			}
		})
}

func intelSourceCommand() command.Command {
	return command.ForNode("intel source",
		"set|pull|undo|remove NAME [KIND [URL | VALUE…]] [--trust N] [--hours N] [--secret FILE] [--private] [--yes]",
		2, -1,
		"add a feed, pull it, undo its last update, or remove it",
		`KIND is taxii (a collection), misp-feed, url (one file with the complete list), warninglist, file, the cloud services threatbook and virustotal,
or own: names and networks that are never indicators. --trust is its reliability, out of 100. --private keeps it from the sites below.
The secret is read from a file, or with - from standard input. It is the password of --user U, else the value of --header NAME, else a bearer token.
Also: --roots FILE, --proxy URL, and --local for a server on the node's own machine.

    fengsui intel source set cert taxii https://taxii.example.gov.cn/api/collections/91a7b528/ --user gd --secret -
    fengsui intel source set portal own gd.gov.cn 203.0.113.0/24`, func(f *command.Flags) command.Action {
			var s threatintel.Source
			for name, to := range map[string]*string{"user": &s.User, "header": &s.Header, "proxy": &s.Proxy} {
				f.StringVar(to, name, "", "")
			}
			// These two flags name a file, whose content becomes the setting.
			for name, to := range map[string]*string{"secret": &s.Secret, "roots": &s.Roots} {
				f.Func(name, "", func(file string) error {
					content, err := command.ReadText(f.Env, file, 1<<16)
					*to = strings.TrimSpace(string(content))
					return err
				})
			}
			f.IntVar(&s.Trust, "trust", 0, "")
			f.IntVar(&s.PullHours, "hours", 0, "")
			f.SetKind(uservalue.Hours, "hours")
			f.BoolVar(&s.Private, "private", false, "")
			f.BoolVar(&s.Local, "local", false, "")
			return func(ctx context.Context, c *api.Client) error {
				s.Name = f.Args[1]
				switch {
				case f.Args[0] == "set":
					return setIntelSource(ctx, c, f, s)
				case len(f.Args) > 2:
					// Only "set" takes further arguments.
					return command.Usagef("want set, pull, undo or remove, and one name")
				case f.Args[0] == "pull":
					progress := f.Env.Progress()
					progress.Show("pulling %s …", s.Name)
					u, err := PullIntelSource.Call(ctx, c, SourceInput{Name: s.Name})
					progress.Done()
					return command.Present(f, u, err, func(u threatintel.Update) string {
						return inteltext.For(f).Update(s.Name, u, false) + LossLines(f.Env, u.Losses)
					})
				case f.Args[0] == "undo":
					if err := f.Confirm("The last update of source %s will be undone.", s.Name); err != nil {
						return err
					}
					return UndoIntelSource.Do(ctx, c, SourceInput{Name: s.Name})
				case f.Args[0] == "remove":
					if err := f.Confirm(
						"Source %s will be removed with its indicators, here and at the sites below that receive it.",
						s.Name); err != nil {
						return err
					}
					return RemoveIntelSource.Do(ctx, c, SourceInput{Name: s.Name})
				}
				return command.Usagef("want set, pull, undo or remove, and one name")
			}
		})
}

// setIntelSource implements "intel source set NAME [KIND [URL | VALUE…]]". A source of KindOwn lists the site's own
// addresses and names, so it takes values instead of a URL.
func setIntelSource(ctx context.Context, c *api.Client, f *command.Flags, s threatintel.Source) error {
	if len(f.Args) > 2 {
		s.Kind = f.Args[2]
		if s.Kind == threatintel.KindOwn {
			s.Own = f.Args[3:]
		} else {
			s.URL = strings.Join(f.Args[3:], " ")
		}
	}
	known, err := IntelSources.Call(ctx, c, api.NoInput{})
	if err != nil {
		return err
	}
	// privateGiven records whether --private was passed at all. Changing another setting, such as trust, must not send
	// a private source to the sites below.
	privateGiven := false
	f.Visit(func(given *flag.Flag) { privateGiven = privateGiven || given.Name == "private" })
	if !s.Private && !privateGiven {
		// An existing private source of this site stays private.
		s.Private = slices.ContainsFunc(known, func(source threatintel.SourceState) bool {
			return source.Mine && source.Name == s.Name && source.Private
		})
	}
	return SetIntelSource.Do(ctx, c, api.BodyOf(s))
}
