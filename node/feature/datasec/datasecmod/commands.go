package datasecmod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/dataclass"
	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/feature/datasec"
	"fengsui/node/infra/textextract"
	"fengsui/node/module/command"
	"fengsui/node/soc/triage"
)

// dataSetCommand returns `data set`. Here and below, the two numbers passed to command.ForNode are the minimum and
// maximum number of positional arguments.
func dataSetCommand() command.Command {
	return command.ForNode("data set",
		"NAME TYPE ADDRESS [DATABASE] [--user U] [--password FILE] [--tls] [--days N] [--ceiling GRADE] [--exclude PATTERN…]",
		3, 4,
		"add a database, a file share or an API to monitor",
		`TYPE is postgresql, mysql (also MariaDB), sqlserver, oracle, smb (DATABASE is the share), folder (below /mnt or /media) or api (its traffic is read).
Databases and shares are scanned as soon as an authorisation for "data" covers them, and then every --days. Data of a grade above --ceiling raises an alert.
The password is read from a file, or with - from standard input. A source of the same name is replaced, and keeps its password.

    fengsui data set social postgresql 10.6.8.20 insurance --user reader --password -`,
		func(f *command.Flags) command.Action {
			var s datasec.Source
			f.StringVar(&s.User, "user", "", "to log in with; it needs to read and nothing else")
			f.Func("password", "file with the password", func(name string) error {
				text, err := command.ReadText(f.Env, name, 1<<10)
				s.Password = strings.TrimRight(string(text), "\r\n")
				return err
			})
			f.BoolVar(&s.TLS, "tls", false, "the database speaks TLS")
			f.IntVar(&s.ScanIntervalDays, "days", 7, "between two searches")
			f.SetKind(uservalue.Days, "days")
			// A grade is a level of sensitivity, from 1 (public) to 4 (highly sensitive). Data above the ceiling raises
			// an alert.
			f.IntVar(&s.MaxGrade, "ceiling", 0, "the highest grade that may lie there")
			f.Var((*command.List)(&s.Exclude), "exclude", "tables, files or paths to leave alone")
			return func(ctx context.Context, c *api.Client) error {
				s.ID = f.Args[0]
				s.Kind = f.Args[1]
				s.Address = f.Args[2]
				// DATABASE is optional, so Join yields that one argument or "".
				s.Database = strings.Join(f.Args[3:], "")
				known, err := DataSources.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				// To replace an existing source, the request must carry its current version, which is in Head.
				if i := slices.IndexFunc(known, func(old datasec.Source) bool { return old.ID == s.ID }); i >= 0 {
					s.Head = known[i].Head
				}
				return SaveDataSource.Do(ctx, c, api.BodyOf(s))
			}
		})
}

func dataRemoveCommand() command.Command {
	return command.ForNode("data remove", "NAME [--yes]", 1, 1, "remove a data source and its findings",
		`Corrections are kept for a source of the same name.

    fengsui data remove social`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm("Data source %s will be removed with its password and all that was found in it.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveDataSource.Do(ctx, c, IDInput{ID: f.Args[0]})
			}
		})
}

func dataSearchCommand() command.Command {
	return command.ForNode("data search", "NAME [--json]", 1, 1, "scan a database or share now",
		`It waits until the scan ends. Interrupting it does not stop the scan.

    fengsui data search social`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				// Start the scan, and then poll until it ends. The node's status supplies the code of this site.
				status, err := c.Status(ctx)
				if err == nil {
					err = ScanDataSource.Do(ctx, c, IDInput{ID: f.Args[0]})
				}
				progress := f.Env.Progress()
				began := time.Now()
				defer progress.Done()
				for err == nil {
					var posture datasec.Posture
					// Poll the source's state, which is part of the posture (the summary of all data sources and their
					// alerts). The "!" limits the scope to this site. The posture's alerts are not needed, so request
					// only one day of them.
					posture, err = DataPosture.Call(ctx, c, DataPostureInput{
						Scope: triage.Scope(status.Site + "!"),
						Days:  1,
					})
					matching := slices.DeleteFunc(posture.Sources, func(s datasec.Summary) bool {
						return s.Name != f.Args[0]
					})
					switch {
					case err != nil:
						// The error ends the loop, and is returned below.
					case len(matching) == 0:
						return fmt.Errorf("%s was removed meanwhile", f.Args[0])
					case matching[0].Error != "":
						return errors.New(matching[0].Error)
					case matching[0].State == datasec.Scanned:
						progress.Done()
						return printDataSources(f, matching)
					default:
						progress.Show("%s: %s, %s …", f.Args[0], command.Word(matching[0].State),
							command.FormatAge(began))
						time.Sleep(300 * time.Millisecond)
					}
				}
				return err
			}
		})
}

func printDataSources(f *command.Flags, sources []datasec.Summary) error {
	// Here and below, a trailing "…" in a heading lets that column be shortened.
	return command.PrintAll(f, sources, []string{
		"site", "source", "type", "state", "searched",
		"assets", "grade 3", "grade 4", "unread", "vulnerabilities", "error…",
	}, func(s datasec.Summary) []any {
		vulnerabilities := 0
		for _, n := range s.Vulnerabilities {
			vulnerabilities += n
		}
		return []any{
			s.Site,
			s.Name,
			command.Word(s.Kind),
			command.Word(s.State),
			command.FormatTime(s.Ended),
			s.Assets,
			s.Grades[dataclass.Sensitive],
			s.Grades[dataclass.HighlySensitive],
			s.Unreadable,
			vulnerabilities,
			f.Env.Message(s.Error),
		}
	})
}

func dataStatusCommand() command.Command {
	return command.ForNode("data status", "[--site SITE] [--json]", 0, 0,
		"list the data sources here and below, and what they contain",
		`The cause of a failed scan is shown only at the source's own site.

    fengsui data status --site 440106`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "a site and all below it")
			return func(ctx context.Context, c *api.Client) error {
				p, err := DataPosture.Call(ctx, c, DataPostureInput{Scope: triage.Scope(*scope), Days: 1})
				if err != nil {
					return err
				}
				return printDataSources(f, p.Sources)
			}
		})
}

func dataAlertsCommand() command.Command {
	return command.ForNode("data alerts", "[--site SITE] [--days N] [--json]", 0, 0,
		"list alerts about data, with type, level and asset", `Shows the newest 200 alert groups that are not closed.

    fengsui data alerts --days 30`, func(f *command.Flags) command.Action {
			scope := f.String("site", "", "a site and all below it")
			days := f.Int("days", 7, "how far back")
			f.SetKind(uservalue.Days, "days")
			return func(ctx context.Context, c *api.Client) error {
				p, err := DataPosture.Call(ctx, c, DataPostureInput{Scope: triage.Scope(*scope), Days: *days})
				if err != nil {
					return err
				}
				return command.PrintAll(f, p.Alerts, []string{
					"last", "site", "type", "level", "who", "count", "asset…",
				},
					func(a datasec.Alert) []any {
						return []any{
							command.FormatTime(a.Last),
							a.Site,
							command.Word(a.Type),
							command.Word(fmt.Sprint(alert.Level(a.Level))),
							a.Who,
							a.Count,
							a.Asset,
						}
					})
			}
		})
}

func dataListCommand() command.Command {
	return command.ForNode("data list",
		"[TEXT] [--grade N] [--class CLASS] [--only table|file|endpoint|weak|unread|ungraded] [--limit N] [--json]", 0,
		1,
		"list this site's tables, files and endpoints with class and grade",
		`Grades: 1 public, 2 internal, 3 sensitive, 4 highly sensitive; 0 when nothing was recognised.

    fengsui data list social/ --class identity`, func(f *command.Flags) command.Action {
			var filter datasec.Filter
			f.IntVar(&filter.Grade, "grade", 0, "only this one")
			f.StringVar(&filter.Class, "class", "", "only what holds this one")
			f.StringVar(&filter.Only, "only", "", "which assets")
			f.IntVar(&filter.Limit, "limit", 100, "how many")
			return func(ctx context.Context, c *api.Client) error {
				filter.Text = strings.Join(f.Args, "")
				found, err := DataAssets.Call(ctx, c, filter)
				if err != nil {
					return err
				}
				if found.Total > len(found.Assets) {
					f.Notef("the first %d of %d; more with --limit\n", len(found.Assets), found.Total)
				}
				return printDataAssets(f, found.Assets...)
			}
		})
}

func printDataAssets(f *command.Flags, assets ...datasec.Asset) error {
	return command.PrintAll(f, assets, []string{"id", "grade", "rows", "classes", "trouble", "asset…"},
		func(a datasec.Asset) []any {
			// UnreadableReason is one word or empty, so the list starts with at most one element.
			problems := strings.Fields(a.UnreadableReason)
			for _, vulnerability := range a.Vulnerabilities {
				problems = append(problems, vulnerability.Type)
			}
			for i, word := range problems {
				problems[i] = f.T(word)
			}
			return []any{a.ID, a.Grade, a.Rows, strings.Join(a.Classes, ","), strings.Join(problems, ","), a.Title()}
		})
}

// findDataAsset looks up a data asset by its ID or as SOURCE/NAME.
func findDataAsset(ctx context.Context, c *api.Client, name string) (datasec.Asset, error) {
	if !strings.Contains(name, "/") {
		return DataAsset.Call(ctx, c, IDInput{ID: name})
	}
	found, err := DataAssets.Call(ctx, c, datasec.Filter{Text: name, Limit: 10_000})
	if i := slices.IndexFunc(found.Assets, func(a datasec.Asset) bool { return a.Title() == name }); i >= 0 {
		return DataAsset.Call(ctx, c, IDInput{ID: found.Assets[i].ID})
	}
	return datasec.Asset{}, cmp.Or(err, fmt.Errorf("there is no data asset %q: see fengsui data list", name))
}

func dataShowCommand() command.Command {
	return command.ForNode("data show", "ASSET [--json]", 1, 1,
		"show the columns of a data asset, and why each has its class", `ASSET is an ID or SOURCE/NAME.

    fengsui data show social/public.insured`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				a, err := findDataAsset(ctx, c, f.Args[0])
				if err == nil && *f.JSON {
					return command.PrintJSON(f.Env.Stdout, a)
				}
				if err == nil {
					err = printDataAssets(f, a)
				}
				if err != nil {
					return err
				}
				fmt.Fprintln(f.Env.Stdout)
				return command.PrintAll(f, a.Fields, []string{"field", "class", "grade", "matched", "sampled", "by…"},
					func(field datasec.Element) []any {
						// Basis says why the field has its class. A manual correction replaces it with the user's
						// reason.
						if field.Correction != nil {
							field.Basis = f.Sprintf("a person: %s", field.Correction.Reason)
						} else {
							field.Basis = f.T(field.Basis)
						}
						return []any{field.Name, field.Class, field.Grade, field.Matched, field.Sampled, field.Basis}
					})
			}
		})
}

func dataCorrectCommand() command.Command {
	return command.ForNode("data correct",
		"ASSET [FIELD] [--class CLASS|none] [--grade N] [--everywhere] [--reason TEXT] [--undo]", 1, 2,
		"correct a class or a grade",
		`Without FIELD it sets the grade of the whole asset. With --everywhere it applies to all columns of that name, also those found later. Scans never change it.

    fengsui data correct social/public.insured bz9 --class health --everywhere --reason "the vendor's name for a diagnosis"`,
		func(f *command.Flags) command.Action {
			class := f.String("class", "", "or none")
			grade := f.Int("grade", 0, "instead of that of the class")
			reason := f.String("reason", "", "why")
			everywhere := f.Bool("everywhere", false, "for all columns of that name")
			undo := f.Bool("undo", false, "undo the correction")
			return func(ctx context.Context, c *api.Client) error {
				a, err := findDataAsset(ctx, c, f.Args[0])
				if err != nil {
					return err
				}
				// Without a FIELD argument, a field with no name stands for the whole asset.
				field := datasec.Element{Correction: a.Correction}
				if len(f.Args) > 1 {
					i := slices.IndexFunc(a.Fields, func(field datasec.Element) bool { return field.Name == f.Args[1] })
					if i < 0 {
						return fmt.Errorf("%s has no field %q: see fengsui data show", f.Args[0], f.Args[1])
					}
					field = a.Fields[i]
				}
				correction := datasec.Correction{
					Asset:  a.ID,
					Field:  field.Name,
					Class:  cmp.Or(*class, field.Class),
					Grade:  *grade,
					Reason: *reason,
				}
				switch {
				case *undo && field.Correction == nil:
					return errors.New("that item has no manual correction")
				case *undo:
					return WithdrawDataCorrection.Do(ctx, c, IDInput{ID: field.Correction.ID})
				case *everywhere:
					// A correction that names no asset applies to all columns of that name.
					correction.Asset = ""
				}
				if *class == "none" {
					correction.Class = ""
				}
				return CorrectData.Do(ctx, c, api.BodyOf(correction))
			}
		})
}

func dataClassesCommand() command.Command {
	return command.ForNode("data classes", "[--json]", 0, 0, "list the classes of data that are in force",
		`A policy of the kind dataclasses adds to them or replaces them; docs/en/sensitive-data.md describes its format.

    fengsui data classes`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				classes, err := DataClasses.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				return command.PrintAll(f, classes, []string{"class", "category", "grade", "name…"},
					func(c dataclass.Class) []any {
						return []any{c.ID, command.Word(c.Category), c.Grade, c.Name + " " + c.NameZH}
					})
			}
		})
}

// examinedFile is one row of the output of `data find`.
type examinedFile struct {
	File      string            `json:"file"`
	Labels    []dataclass.Label `json:"holds,omitempty"`
	ReadError string            `json:"unread,omitempty"`
}

// dataFindCommand returns `data find`, which searches local files for sensitive data without contacting a node.
func dataFindCommand() command.Command {
	return command.Command{
		Name:    "data find",
		Args:    "PATH… [--classes FILE] [--json]",
		Summary: "search files and folders for personal and marked data, without a node",
		Help: `Lists the files that contain such data or cannot be read, and fails if there are any. Use it before publishing. No value is printed.
--classes tests a dataclasses policy before it is issued.

    fengsui data find ./to-publish`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e)
			scheme := dataclass.Builtin()
			f.Func("classes", "file with more classes", func(name string) error {
				text, err := command.ReadText(e, name, 1<<20)
				if err == nil {
					scheme, err = scheme.With(text)
				}
				return err
			})
			// The command takes at least one argument, and -1 means that there is no maximum.
			if err := f.ParseArgs(args, 1, -1, "a file or folder"); err != nil {
				return err
			}
			// Declare that the output is a list, even if no file is found. "" means that the rows are not nested in a
			// JSON object.
			f.Rows("")
			var found []examinedFile
			var examined, skipped int64
			progress := e.Progress()
			defer progress.Done()
			for _, root := range f.Args {
				more, err := examineFiles(ctx, scheme, root, func(isDocument bool) {
					examined++
					if !isDocument {
						skipped++
					}
					progress.Count("files examined", examined, 0)
				})
				found = append(found, more...)
				if err != nil {
					return err
				}
			}
			progress.Done()
			if skipped > 0 {
				f.Notef("%s\n",
					f.Sprintf("not searched: %d files that are no documents, such as programs, video and links",
						skipped))
			}
			if len(found) == 0 {
				return nil
			}
			// Print the files, and then fail: the exit status must show that files need attention.
			return cmp.Or(command.PrintAll(f, found, []string{"holds", "unread", "file…"},
				func(file examinedFile) []any {
					var classes []string
					for _, l := range file.Labels {
						// Show each class with its number of matches, unless that number is 0.
						classes = append(classes, strings.TrimSuffix(fmt.Sprint(l.Class, " ", l.Matched), " 0"))
					}
					return []any{strings.Join(classes, ", "), e.Message(file.ReadError), file.File}
				}), fmt.Errorf("files to look at: %d", len(found)))
		},
	}
}

// examineFiles returns the files below root that contain classified data or cannot be read. It calls onFile for every
// file. isDocument is false for a file from which no text can be extracted, such as a program or a link.
func examineFiles(
	ctx context.Context, scheme *dataclass.Scheme, root string, onFile func(isDocument bool),
) (found []examinedFile, err error) {
	root, err = filepath.EvalSymlinks(root)
	if err != nil {
		return nil, err
	}
	err = filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		file := examinedFile{File: name}
		if err == nil && entry.Type().IsRegular() {
			file.Labels, err = datasec.Examine(ctx, scheme, func(name string) (fs.File, error) { return os.Open(name) },
				name)
			onFile(!errors.Is(err, textextract.ErrNoText))
		} else if err == nil && !entry.IsDir() {
			onFile(false)
		}
		if err != nil && !errors.Is(err, textextract.ErrNoText) {
			file.ReadError = err.Error()
		}
		if file.Labels != nil || file.ReadError != "" {
			found = append(found, file)
		}
		return ctx.Err()
	})
	return found, err
}
