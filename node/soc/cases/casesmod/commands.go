package casesmod

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/analyze/document/uservalue"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/casetext"
)

// caseKind builds the commands that the three main kinds of case have in common. An incident is a security event that
// must be handled. A ticket asks a unit (a supervised organization) to fix something. A warning announces a threat to
// the sites below.
//
// All three follow the site's emergency response plan ("the plan"), which defines their classes, roles, forms and
// deadlines.
type caseKind cases.Kind

const (
	incidents = caseKind(cases.KindIncident)
	tickets   = caseKind(cases.KindTicket)
	warnings  = caseKind(cases.KindWarning)

	exampleCase = "440106-2026-0042"

	verifiedHelp = "--verified records that you have verified the finding, with --text as your conclusion. " +
		"Without it, no verdict is recorded."
)

// command prefixes the name of c with the kind, and appends an example to its help.
func (k caseKind) command(c command.Command, example string) command.Command {
	c.Name = string(k) + " " + c.Name
	c.Help += "\n\n    fengsui " + c.Name + " " + example + command.NodeFlagsHelp
	return c
}

func (k caseKind) list() command.Command {
	return k.command(command.Command{
		Name: "list",
		Args: "[WORD] [--state open|closed] [--site SITE] [--unit ID] [--class CLASS] [--level RANK] [--source " +
			"NET] [--target NET] [--asset NAME] [--since TIME] [--until TIME] [--drill] [--limit N] [--json]",
		Summary: fmt.Sprintf("list %ss, each with what is due next", k),
		Help:    "The newest first, of this site and all below it. WORD must occur in number, title, unit or address. --drill lists drills instead.",
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			filter := k.filterFlags(f)
			f.StringVar(&filter.State, "state", "", "open or closed")
			f.StringVar(&filter.Class, "class", "", "by its English name in the plan")
			f.IntVar(&filter.Level, "level", 0, "1 is the gravest")
			f.StringVar(&filter.Source, "source", "", "address or network")
			f.StringVar(&filter.Target, "target", "", "address or network")
			f.SetKind(uservalue.AddressRange, "source", "target")
			f.StringVar(&filter.Asset, "asset", "", "in the name of an asset")
			limit := f.Int("limit", 100, "how many at most")
			// The two numbers are the minimum and the maximum number of positional arguments.
			c, err := parseAndConnect(f, args, 0, 1, "at most one word")
			if err != nil {
				return err
			}
			filter.Text = strings.Join(f.Args, "")
			const pageMax = 500
			var rows []cases.Row
			// Fetch pages until the limit is reached. After holds the cursor of the next page, or "" if none follows.
			for len(rows) < *limit {
				filter.Limit = min(pageMax, *limit-len(rows))
				page, err := Cases.Call(ctx, c, *filter)
				if err != nil {
					return err
				}
				rows = append(rows, page.Rows...)
				filter.After = page.Next
				if page.Next == "" {
					break
				}
			}
			if filter.After != "" {
				// The note is deferred so that it appears below the table.
				defer e.Notef("there are more: raise --limit\n")
			} else if len(rows) == 0 {
				e.Notef("no %s fits\n", command.Word(k))
			}
			return printRows(f, rows, casetext.List)
		},
	}, "--state open")
}

// lateness returns the command that shows how punctually each office (a government body) has sent the reports that the
// plan requires. A delayed report was sent in time but arrived late. A report counts as false or withheld if a higher
// site has recorded it as such.
func (k caseKind) lateness() command.Command {
	return k.command(command.Command{
		Name:    "lateness",
		Args:    "[--site SITE] [--unit ID] [--since TIME] [--until TIME] [--drill] [--json]",
		Summary: "count late, missing, false and withheld reports by office",
		Help: `"At once" and "promptly" are measured by the site's own periods. Delayed reports were sent in time
and received late; false and withheld are findings from above.`,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			filter := k.filterFlags(f)
			c, err := parseAndConnect(f, args, 0, 0, "")
			if err != nil {
				return err
			}
			all, err := CasePunctuality.Call(ctx, c, *filter)
			if err != nil {
				return err
			}
			return printRows(f, all, casetext.Punctuality)
		},
	}, "--since 720h")
}

func (k caseKind) filterFlags(f *command.Flags) *cases.Filter {
	filter := &cases.Filter{Kind: cases.Kind(k)}
	f.StringVar(&filter.Scope, "site", "", "this site and all below it")
	f.StringVar(&filter.Unit, "unit", "", "ID of a unit")
	f.BoolVar(&filter.Drill, "drill", false, "drills in the place of live cases")
	f.TimeVar(&filter.From, "since", uservalue.PastTime, "opened then or later")
	f.TimeVar(&filter.To, "until", uservalue.PastTime, "opened before then")
	return filter
}

func (k caseKind) show() command.Command {
	return k.command(command.Command{
		Name:    "show",
		Args:    "NUMBER [--json]",
		Summary: fmt.Sprintf("show one %s: deadlines, tasks, timeline, and possible actions", k),
		Help:    "The last table lists the events that the plan allows now, as typed after `enter`, and why others must wait.",
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			_, v, err := k.load(ctx, f, args, 1, 1, "the number of a case")
			if err != nil {
				return err
			}
			if v.Source == cases.SourceNotice {
				f.Notef("the results of this notice: fengsui warning progress %s, at %s\n", v.Number, v.Site)
			}
			return printCase(f, &v, casetext.Full)
		},
	}, exampleCase)
}

func (k caseKind) open() command.Command {
	// Select the arguments, summary, help and example for this kind of case.
	text := map[caseKind]struct{ args, summary, help, example string }{
		incidents: {
			"[--group ID]… [--site SITE] [--unit UNIT] [--address IP] [--source SOURCE] [--informant TEXT] [--occurred TIME]",
			"open an incident, from alerts or by hand",
			"Title, class, assets and time are proposed from the alert groups. " +
				"SOURCE is hand, unit, public, department or above. TIME may be an age: 25m.",
			`"门户网站被篡改" --unit 教育局 --source public --occurred 25m`,
		},
		tickets: {
			"[--group ID]… [--site SITE] [--unit UNIT] [--address IP] [--source weakness|check] [--severity 1…4] " +
				"[--verified]",
			"ask a unit to fix something",
			"It goes to --unit, or to the owner of the address, once it is verified and its notice has all fields: " +
				"`ticket form` shows them.\n" + verifiedHelp,
			`"后台弱口令" --address 10.106.8.12 --source check --class 网络漏洞事件 ` +
				`--text "admin 用的是默认口令" --task "改口令" --field 影响程度=后台可被登录 --verified`,
		},
		warnings: {
			"--colour COLOUR [--site SITE]… [--indicators NAME] [--verified]", "draft a warning",
			"--text is the assessment. Nobody below sees it before it is issued: `warning show` says by whom.\n" +
				verifiedHelp,
			`"Log4j 变形利用" --colour yellow --text "一小时内三个区县出现利用" --verified`,
		},
	}[k]
	return k.command(command.Command{
		Name: "open",
		Args: "[TITLE] " + text.args +
			" [--class CLASS] [--text TEXT] [--task TEXT]… [--field NAME=VALUE]… [--drill] [--json]",
		Summary: text.summary,
		Help:    text.help,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			request := k.openRequestFlags(f)
			c, err := parseAndConnect(f, args, 0, 1, "one title, in quotes")
			if err != nil {
				return err
			}
			request.Title = strings.Join(f.Args, "")
			v, err := OpenCase.Call(ctx, c, api.BodyOf(*request))
			if err != nil {
				return err
			}
			// A ticket or warning may be opened before it is ready to go to its recipients. If so, add a note below the
			// output.
			if k != incidents && v.Sent.IsZero() {
				defer NoteNotSent(e, &v.Row, request.Verified || !awaitsVerdict(&v))
			}
			return printCase(f, &v, casetext.Brief)
		},
	}, text.example)
}

// awaitsVerdict reports whether the case offers to record a verdict with its result.
func awaitsVerdict(v *cases.View) bool {
	return slices.ContainsFunc(v.Offers, func(o cases.Offer) bool {
		return o.Entry.What == "assessed" && slices.Contains(o.Prompts, "result")
	})
}

// NoteNotSent tells the user what to do next about a new ticket or warning that has not been sent.
func NoteNotSent(e command.Env, row *cases.Row, isVerified bool) {
	e.Notef("not sent yet: `fengsui %s show %s` says what it takes\n", row.Kind, row.Number)
	if isVerified {
		return
	}
	e.Notef("nobody has verified it. To record your verdict (or use --verified when you open one):\n")
	steps := []string{"enter " + row.Number + " assessed result=passed --text …"}
	if row.Kind == cases.KindTicket {
		steps = append(steps, "form "+row.Number, "enter "+row.Number+" 'notice sent'")
	}
	for _, step := range steps {
		e.Notef("    %s\n", "fengsui "+string(row.Kind)+" "+step)
	}
}

// openRequestFlags declares the flags of "open", and returns the request that they fill in. --drill marks an exercise,
// which is left out of all statistics. --field sets a field of the case's form, and --group links an alert group.
func (k caseKind) openRequestFlags(f *command.Flags) *cases.OpenRequest {
	request := &cases.OpenRequest{Kind: cases.Kind(k), Fields: map[string]string{}}
	f.StringVar(&request.Text, "text", "", "what was found")
	f.StringVar(&request.Class, "class", "", "one of the plan's")
	f.BoolVar(&request.Drill, "drill", false, "it counts nowhere")
	f.Func("task", "what is to be done", appendFlagValue(&request.Tasks))
	f.Func("field", "of its form", func(s string) error { return parseAssignments(request.Fields, s) })
	if k != incidents {
		f.BoolVar(&request.Verified, "verified", false, "you have verified the finding")
	}
	switch k {
	case warnings:
		f.StringVar(&request.Colour, "colour", "", "blue, yellow, orange or red")
		f.StringVar(&request.Indicators, "indicators", "", "name of an issued list")
		f.Func("site", "a site with all below it", appendFlagValue(&request.Targets))
		return request
	case tickets:
		f.IntVar(&request.Severity, "severity", 0, "1 critical to 4 low")
	case incidents:
		f.StringVar(&request.Informant, "informant", "", "who told of it")
		f.TimeVar(&request.Occurred, "occurred", uservalue.PastTime, "when")
	}
	f.Func("group", "of alerts", appendFlagValue(&request.Groups))
	f.StringVar((*string)(&request.Site), "site", "", "whose case it is")
	f.StringVar(&request.Unit, "unit", "", "ID or name")
	f.StringVar(&request.Address, "address", "", "of the asset")
	f.SetKind(uservalue.Host, "address")
	f.StringVar(&request.Source, "source", "", "how it became known")
	return request
}

// enter returns the command that records an event in a case. --by names the role that acted. A caller may record a
// decision on behalf of a role that the caller does not hold. In that case, --stated must name the person who made the
// decision.
func (k caseKind) enter() command.Command {
	texts := map[caseKind]struct{ events, example string }{
		incidents: {"verified, reported, approved, closed", `reported via=phone answered=周敏 --by 县政府 --at 3m`},
		tickets:   {"retested, extended, closed", `retested result=passed --text "已是 2.17.1"`},
		warnings:  {"proposed, issued, confirmed, cleared", "confirmed"},
	}[k]
	var hostsArg, hostsHelp string
	if k == tickets {
		hostsArg = "[--host HOST=OUTCOME]… "
		hostsHelp = `
--host goes with "retest asked for" or "noted", in a ticket that names hosts. HOST is an address, a name, or all for the others.
OUTCOME is cleaned, isolated, harmless, not_found or open. An answer that leaves a host open is kept as a note.`
	}
	return k.command(command.Command{
		Name: "enter",
		Args: "NUMBER EVENT [KEY=VALUE…] [--by ROLE] [--to ROLE]… [--at TIME] [--text TEXT] [--stated NAME] [--group ID]… " +
			hostsArg + "[--json]",
		Summary: "record an event in a case: " + texts.events + " …",
		Help: `The plan's terms may be Chinese or English; "show" lists what can be entered now, and "noted" with --text always can. --at is when it happened, such
as 3m for three minutes ago. --stated names the person of another office who reported it. An approval entered here must still be signed by that person
in the console, unless no other account could: then add "approval=paper" or "approval=phone",
and optionally given=TIME and reference=TEXT.` + hostsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			entry := cases.Entry{Attrs: map[string]string{}}
			f.StringVar(&entry.By, "by", "", "in which role")
			f.StringVar(&entry.Text, "text", "", "what there is to say")
			f.StringVar(&entry.DecidedBy, "stated", "", "who of that office said so")
			f.Func("to", "a role", appendFlagValue(&entry.To))
			f.Func("group", `of alerts, with "alerts added"`, appendFlagValue(&entry.Groups))
			f.TimeVar(&entry.At, "at", uservalue.PastTime, "when it happened")
			if k == tickets {
				entry.Hosts = map[string]string{}
				f.Func("host", "its outcome", func(s string) error { return parseAssignments(entry.Hosts, s) })
			}
			// A maximum of -1 allows any number of arguments.
			c, v, err := k.load(ctx, f, args, 2, -1, "the number of a case, and an event")
			if err != nil {
				return err
			}
			entry.What = f.Args[1]
			expandAllHosts(entry.Hosts, v.CampaignHosts)
			if err := parseAssignments(entry.Attrs, f.Args[2:]...); err != nil {
				return err
			}
			v, err = EnterCase.Call(ctx, c, ChangeInput[cases.Entry]{Number: v.Number, Body: entry})
			if err != nil {
				return err
			}
			return printCase(f, &v, casetext.Brief)
		},
	}, exampleCase+" "+texts.example)
}

// expandAllHosts gives the outcome for "all" to each host that is not named, and has no final outcome yet. If every host
// has one, it corrects them.
func expandAllHosts(outcomes map[string]string, hosts []cases.CampaignHost) {
	outcome, ok := outcomes["all"]
	if !ok || len(hosts) == 0 {
		return
	}
	delete(outcomes, "all")
	names := slices.Collect(maps.Keys(outcomes))
	isUnsettled := func(h cases.CampaignHost) bool { return h.Outcome == "" || h.Outcome == cases.HostOpen }
	isCorrection := !slices.ContainsFunc(hosts, isUnsettled)
	for _, h := range hosts {
		if !slices.ContainsFunc(names, h.HasName) && (isCorrection || isUnsettled(h)) {
			outcomes[h.Key] = outcome
		}
	}
}

// form returns the command that shows or edits a draft form. A form is an official document that the plan defines, such
// as a report. It is a draft until it is sent.
func (k caseKind) form() command.Command {
	usage := "NUMBER [FIELD=VALUE…] [--form NAME] [--json]"
	help := "The draft is prefilled from the case, and cannot be sent while a field is MISSING. Without --form it is the plan's first form."
	if k == incidents {
		usage = "NUMBER [FIELD=VALUE…] [--form NAME] [--suggested] [--json]"
		help += "\n--suggested writes what is known of an incident into the empty fields. Read the result before it is approved."
	}
	return k.command(command.Command{
		Name:    "form",
		Args:    usage,
		Summary: "show or fill in the draft of a case's official document",
		Help:    help,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			name := f.String("form", "", "its name in the plan")
			useSuggestions := false
			if k == incidents {
				f.BoolVar(&useSuggestions, "suggested", false, "fill the empty fields from what is known")
			}
			c, v, err := k.load(ctx, f, args, 1, -1, "the number of a case")
			if err != nil {
				return err
			}
			form, err := draftOf(&v, *name)
			if err != nil {
				return err
			}
			values := map[string]string{}
			if useSuggestions {
				suggestions, err := CaseSuggestions.Call(ctx, c, CaseInput{Number: v.Number})
				if err != nil {
					return err
				}
				maps.Copy(values, suggestions.Forms[form.Name.EN])
			}
			if err := parseAssignments(values, f.Args[1:]...); err != nil {
				return err
			}
			if len(values) > 0 {
				form, err = fillDraft(ctx, c, v.Number, form, values)
				if err != nil {
					return err
				}
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, form)
			}
			return casetext.Fields(e.Stdout, form.Fields)
		},
	}, exampleCase)
}

// draftOf returns the case's draft form with the given Chinese or English name, or its first form if name is "".
func draftOf(v *cases.View, name string) (*cases.Form, error) {
	var names []string
	for _, form := range v.Forms {
		// An empty name matches the first form.
		if slices.Contains([]string{"", form.Name.ZH, form.Name.EN}, name) {
			return &form, nil
		}
		names = append(names, form.Name.EN)
	}
	if names == nil {
		return nil, fmt.Errorf("%s has no draft here: it is closed, or came from above", v.Number)
	}
	return nil, command.Usagef("no form %q; forms are %s", name, strings.Join(names, ", "))
}

func fillDraft(
	ctx context.Context, c *api.Client, number string, form *cases.Form, values map[string]string,
) (*cases.Form, error) {
	edit := cases.Edit{Fields: values, Seen: map[string]int{}}
	// Seen holds, for each field, the version that the edit is based on. The node uses it to detect concurrent edits.
	for _, field := range form.Fields {
		edit.Seen[field.Name] = field.Version
	}
	v, err := EditCaseForm.Call(ctx, c, EditCaseFormInput{Number: number, Form: form.Name.EN, Body: edit})
	if err != nil {
		return nil, err
	}
	return draftOf(&v, form.Name.EN)
}

func (k caseKind) attach() command.Command {
	return k.command(command.Command{
		Name: "attach", Args: "NUMBER FILE [--text TEXT] [--json]", Summary: "add evidence or proof, with its SM3",
		Help: "The site keeps files of up to 8 MiB. For a larger one it keeps digest and size: say with --text where the original is.",
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			note := f.String("text", "", "what it is, and where the original is kept")
			c, v, err := k.load(ctx, f, args, 2, 2, "the number of a case, and a file")
			if err != nil {
				return err
			}
			return attachFile(ctx, f, c, v.Number, cases.Upload{Text: *note})
		},
	}, exampleCase+` disk.img --text "原件在机房保险柜"`)
}

// attachFile adds the file that the second argument names to a case, with the text and the record of details.
func attachFile(ctx context.Context, f *command.Flags, c *api.Client, number string, details cases.Upload) error {
	progress := f.Env.Progress()
	progress.Show("computing the SM3 of %s …", f.Args[1])
	u, err := readUpload(f.Args[1])
	progress.Done()
	if err != nil {
		return fmt.Errorf("read the file: %w", err)
	}
	u.Text = details.Text
	u.Record = details.Record
	v, err := AddCaseFile.Call(ctx, c, ChangeInput[cases.Upload]{Number: number, Body: u})
	if err != nil {
		return err
	}
	if u.Bytes > cases.FileBytesMax {
		f.Notef("too large to be kept: only digest and size are entered, so keep the original\n")
	}
	added := slices.DeleteFunc(v.Files, func(file cases.File) bool { return file.SM3 != u.SM3 })
	return command.PrintAll(f, added, []string{"file", "bytes>", "SM3"}, func(file cases.File) []any {
		return []any{file.Name, file.Bytes, file.SM3}
	})
}

// readUpload hashes the whole file. It includes the content only if the file is small enough for the site to keep.
func readUpload(path string) (cases.Upload, error) {
	file, err := os.Open(path)
	if err != nil {
		return cases.Upload{}, err
	}
	defer file.Close()
	var content bytes.Buffer
	digest := gmcrypto.NewSM3()
	// Copy the first FileBytesMax bytes to content while hashing them, and then hash the rest.
	n, err := io.Copy(digest, io.MultiReader(io.TeeReader(io.LimitReader(file, cases.FileBytesMax), &content), file))
	u := cases.Upload{Name: filepath.Base(path), SM3: hex.EncodeToString(digest.Sum(nil)), Bytes: n}
	if n <= cases.FileBytesMax {
		u.Content = content.Bytes()
	}
	return u, err
}

// parseAndConnect parses the command line and returns a client for the selected node. It accepts minArgs to maxArgs
// positional arguments, or any larger number if maxArgs is -1. want describes them in the usage error.
func parseAndConnect(f *command.Flags, args []string, minArgs, maxArgs int, want string) (*api.Client, error) {
	if err := f.ParseArgs(args, minArgs, maxArgs, want); err != nil {
		return nil, err
	}
	return f.Client()
}

// load fetches the case that the first argument names, and checks its kind. All kinds share one series of numbers, so a
// typo could otherwise close an incident instead of a ticket.
func (k caseKind) load(
	ctx context.Context, f *command.Flags, args []string, minArgs, maxArgs int, want string,
) (*api.Client, cases.View, error) {
	c, err := parseAndConnect(f, args, minArgs, maxArgs, want)
	if err != nil {
		return nil, cases.View{}, err
	}
	v, err := Case.Call(ctx, c, CaseInput{Number: f.Args[0]})
	if err == nil && caseKind(v.Kind) != k {
		err = command.Usagef("%s is not a %s: it is the %s %q", v.Number, k, v.Kind, v.Title)
	}
	return c, v, err
}

func printCase(f *command.Flags, v *cases.View, write func(io.Writer, *cases.View) error) error {
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, v)
	}
	if v.Notice != "" {
		f.Env.Notef("warning: %s\n", f.Env.Message(v.Notice))
	}
	return write(f.Env.Stdout, v)
}

func printRows[T any](f *command.Flags, rows []T, write func(io.Writer, []T) error) error {
	if *f.JSON {
		// JSON output needs neither column titles nor a function that formats rows.
		return command.PrintAll(f, rows, nil, nil)
	}
	return write(f.Env.Stdout, rows)
}

func parseAssignments(to map[string]string, assignments ...string) error {
	for _, a := range assignments {
		key, value, ok := strings.Cut(a, "=")
		if !ok {
			return command.Usagef("%q: want NAME=VALUE, and quotes round words that belong together", a)
		}
		to[key] = value
	}
	return nil
}

func appendFlagValue[S ~string](list *[]S) func(string) error {
	return func(s string) error {
		*list = append(*list, S(s))
		return nil
	}
}
