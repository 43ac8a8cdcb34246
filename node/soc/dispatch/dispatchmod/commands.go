package dispatchmod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/uservalue"
	"fengsui/node/api"
	"fengsui/node/infra/spreadsheet"
	"fengsui/node/module/command"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/dispatch/dispatchtext"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

// directoryListCommand returns the command that lists entries of the site's directory. An entry is a unit (an
// organisation), a person or an asset. The two numbers in a command's declaration are its minimum and maximum number of
// arguments, where -1 means no limit.
func directoryListCommand() command.Command {
	return kindCommand("directory list",
		"KIND [WORD…] [--site SITE] [--only important|cii|unclaimed|overdue] [--limit N] [--json]", 1, -1,
		"list units, persons or assets",
		`KIND is units, persons or assets. --site shows what a site below has filed. Assets are those of the whole subtree; words, --only and --limit choose among them.

    fengsui directory list assets 教育局 --only important`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "a site below")
			// "cii" is critical information infrastructure. An "unclaimed" asset belongs to no unit, and an "overdue"
			// one has not been checked for a month.
			only := f.String("only", "", "which assets")
			limit := f.Int("limit", 100, "how many assets")
			return func(ctx context.Context, c *api.Client) error {
				// Rows declares that the output is a list, and names the member of the JSON output that holds its rows.
				f.Rows(f.Args[0])
				if f.Args[0] == "assets" {
					found, err := Assets.Call(ctx, c, directory.Filter{
						Scope: *site,
						Text:  strings.Join(f.Args[1:], " "),
						Only:  *only,
						Limit: *limit,
					})
					return command.Present(f, found, err, dispatchtext.For(f.Env.Stdout).Assets)
				}
				if len(f.Args) > 1 || *only != "" {
					return command.Usagef("only assets are searched")
				}
				all, err := Directory.Call(ctx, c, DirectoryInput{Site: *site})
				if f.Args[0] == "units" {
					return command.Present(f, all, err, dispatchtext.For(f.Env.Stdout).Units)
				}
				return command.Present(f, all, err, dispatchtext.For(f.Env.Stdout).Persons)
			}
		})
}

func directoryRolesCommand() command.Command {
	return command.ForNode("directory roles", "[--json]", 0, 0, "show who holds each role of the emergency plan",
		`It fails when nobody holds a role that this site has to fill.

    fengsui directory roles`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				f.Rows("roles")
				all, err := Directory.Call(ctx, c, DirectoryInput{Site: ""})
				if err := command.Present(f, all, err, dispatchtext.For(f.Env.Stdout).Roles); err != nil {
					return err
				}
				// Shortfall is "nobody" for a role that this site must fill and that has no holder.
				if vacant := slices.DeleteFunc(all.Roles, func(h directory.Holding) bool {
					return h.Shortfall != "nobody"
				}); len(vacant) > 0 {
					return fmt.Errorf(
						"nobody holds %d of the plan's roles; give one with: fengsui directory set persons name=… roles=%s", len(vacant), vacant[0].ZH)
				}
				return nil
			}
		})
}

// importEntries imports a table of the kind that the first argument names, and prints the result. It fails if any row
// is invalid. request.Typed marks a single entry from the command line, as opposed to a file.
func importEntries(ctx context.Context, f *command.Flags, c *api.Client, request TableImport) error {
	result, err := ImportEntries(f.Args[0]).Call(ctx, c, api.BodyOf(request))
	summarize := func(result directory.Imported) string {
		return dispatchtext.For(f.Env.Stdout).Imported(f.Args[0], result, request.Typed)
	}
	// Bad counts the invalid rows.
	if err = command.Present(f, result, err, summarize); err == nil && result.Bad > 0 {
		return command.Exit(command.ExitFailed)
	}
	return err
}

func directorySetCommand() command.Command {
	return kindCommand("directory set", "KIND COLUMN=VALUE… [--json]", 2, -1,
		"add or change a unit, a person or an asset",
		`It works like an import of one row. The entry is found by id, or else a unit by name, a person by name and unit, an asset by ip. An empty value clears a column.
units: name parent roles networks group; persons: name unit title phone mail language account roles filed deputy logins;
assets: name type ip system place owner unit importance cii data tags.

    fengsui directory set persons name=李慧 unit=教育局 phone=13800138000 filed=responder`,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				// Build a table with a single row from the arguments, and import it.
				table := spreadsheet.Table{Rows: [][]string{nil}}
				for _, pair := range f.Args[1:] {
					column, value, ok := strings.Cut(pair, "=")
					if !ok {
						return command.Usagef("%q is not COLUMN=VALUE", pair)
					}
					table.Columns = append(table.Columns, column)
					table.Rows[0] = append(table.Rows[0], value)
				}
				var file bytes.Buffer
				if err := spreadsheet.Write(&file, "csv", table); err != nil {
					return err
				}
				// Typed marks a single entry typed by hand, which overwrites and clears stored values.
				return importEntries(ctx, f, c, TableImport{Content: file.Bytes(), Typed: true})
			}
		})
}

func directoryRemoveCommand() command.Command {
	return kindCommand("directory remove", "KIND ID [--yes]", 2, 2, "remove a unit, a person or an asset",
		`An entry that other entries refer to is not removed: change those first.

    fengsui directory remove assets k3v7q2m4xw5a`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm("The entry %s will be removed from the %s of the directory. This cannot be undone.",
					f.Args[1], command.Word(f.Args[0])); err != nil {
					return err
				}
				return RemoveEntry(f.Args[0]).Do(ctx, c, api.PathID{ID: f.Args[1]})
			}
		})
}

func directoryImportCommand() command.Command {
	return kindCommand("directory import",
		"KIND FILE [--column HEADING=FIELD]… [--overwrite] [--clear-empty] [--dry-run] [--json]", 2, 2,
		"import a table of units, persons or assets",
		`FILE is CSV, TSV or XLSX. Valid rows are imported and invalid ones listed; the corrected file may be imported again. Nothing is removed.
A row that would turn an entry into a different thing is refused, and a field left empty keeps the stored value. "directory set" lists the fields.

    fengsui directory import assets 资产.xlsx --column 保管员=owner --dry-run`, func(f *command.Flags) command.Action {
			var request TableImport
			// --dry-run only reports what the import would change. --overwrite allows a row to change an existing entry
			// so much that it describes something else.
			f.BoolVar(&request.DryRun, "dry-run", false, "only say what would become of it")
			f.BoolVar(&request.Overwrite, "overwrite", false, "let rows turn an entry into a different thing")
			f.BoolVar(&request.ClearEmpty, "clear-empty", false, "let empty cells clear stored values")
			f.Var(&request.Columns, "column", "HEADING=FIELD: what a column holds; HEADING= leaves it out")
			return func(ctx context.Context, c *api.Client) (err error) {
				request.Content, err = command.ReadInput(f.Env, f.Args[1], TableBytesMax)
				if err != nil {
					return err
				}
				return importEntries(ctx, f, c, request)
			}
		})
}

func directoryUndoCommand() command.Command {
	return kindCommand("directory undo", "KIND [ID] [--yes] [--json]", 1, 2,
		"undo an import of units, persons or assets",
		`Removes what the import added and restores what it changed. ID is printed by the import; without it, the latest is undone. The last 10 of each kind are kept.
Entries that have changed since, or that others name, stay and are listed, and the command fails.

    fengsui directory undo assets`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				importID := ""
				if len(f.Args) > 1 {
					importID = f.Args[1]
				}
				importName := cmp.Or(importID, f.T("the latest"))
				if err := f.Confirm(
					"An import of %s (%s) will be undone: what it added is removed, and what it changed is restored.",
					command.Word(f.Args[0]), importName); err != nil {
					return err
				}
				result, err := UndoImport(f.Args[0]).Call(ctx, c, api.BodyOf(ImportUndo{ID: importID}))
				err = command.Present(f, result, err, dispatchtext.For(f.Env.Stdout).Undone)
				// Refused counts the entries whose change could not be undone.
				if err == nil && result.Refused > 0 {
					return command.Exit(command.ExitFailed)
				}
				return err
			}
		})
}

func directoryTemplateCommand() command.Command {
	return kindCommand("directory template", "KIND [FILE] [--language zh|en]", 1, 2,
		"write a table of units, persons or assets to fill in",
		`FILE ends in .csv or .xlsx, and must not exist; without it, CSV is printed. An import leaves the example row out.

    fengsui directory template assets 资产.xlsx`, func(f *command.Flags) command.Action {
			language := f.String("language", "zh", "of the headings")
			return func(ctx context.Context, c *api.Client) error {
				name := "" // the file to write; "" means standard output
				if len(f.Args) > 1 {
					name = f.Args[1]
				}
				format := spreadsheet.CSV
				if name != "" {
					format = strings.ToLower(strings.TrimPrefix(filepath.Ext(name), "."))
				}
				if format != spreadsheet.CSV && format != spreadsheet.XLSX {
					return command.Usagef("%q does not end in .csv or .xlsx", name)
				}
				content, err := EntriesTemplate(ctx, c, f.Args[0], format, *language)
				if err != nil {
					return err
				}
				if name == "" {
					_, err = f.Env.Stdout.Write(content)
					return err
				}
				// do not overwrite a table that may have been filled in
				file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
				if err != nil {
					return err
				}
				_, err = file.Write(content)
				return cmp.Or(err, file.Close())
			}
		})
}

func directoryExportCommand() command.Command {
	return kindCommand("directory export", "KIND FILE [--site SITE] [--language zh|en] [--yes]", 2, 2,
		"export units, persons or assets as a table",
		`FILE ends in .csv or .xlsx. An import reads it back.

    fengsui directory export assets 资产.xlsx`, func(f *command.Flags) command.Action {
			site := f.String("site", "", "a site below")
			language := f.String("language", "zh", "of the headings")
			return func(ctx context.Context, c *api.Client) error {
				if info, err := os.Stat(f.Args[1]); err == nil && info.Mode().IsRegular() {
					if err := f.Confirm("The existing file %s will be overwritten by this export.",
						f.Args[1]); err != nil {
						return err
					}
				}
				var file bytes.Buffer
				request := TableExport{
					Format:   strings.TrimPrefix(filepath.Ext(f.Args[1]), "."),
					Site:     *site,
					Language: *language,
				}
				if err := ExportEntries(ctx, c, f.Args[0], request, &file); err != nil {
					return err
				}
				return os.WriteFile(f.Args[1], file.Bytes(), 0o600)
			}
		})
}

// parseDutyTime reads a moment of a shift. A date alone means noon, because its midnight belongs to the day before.
func parseDutyTime(text string) (time.Time, error) {
	date, err := uservalue.ParseTime(text, time.Now(), uservalue.Future)
	if err != nil {
		return time.Time{}, command.Usagef("%v", err)
	}
	if !date.HasClock {
		return date.Add(12 * time.Hour), nil
	}
	return date.Time, nil
}

func dutyShowCommand() command.Command {
	return command.ForNode("duty show", "[--week DAY] [--json]", 0, 0, "show who is on duty, and the handover notes",
		`Times are Beijing time.

    fengsui duty show --week 2027-01-04`, func(f *command.Flags) command.Action {
			dayInWeek := time.Now()
			f.TimeVar(&dayInWeek, "week", uservalue.FutureTime, "a day of the week to show")
			return func(ctx context.Context, c *api.Client) error {
				overview, err := Duty.Call(ctx, c, DutyInput{Within: dayInWeek})
				return command.Present(f, overview, err, dispatchtext.For(f.Env.Stdout).Overview)
			}
		})
}

func dutySwapCommand() command.Command {
	return command.ForNode("duty swap", "WHEN POST PERSON", 3, 3, "give one post of one shift to somebody else",
		`WHEN is now, or any moment of the shift.

    fengsui duty swap '2027-01-03 20:00' officer 江晨`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				at, err := parseDutyTime(f.Args[0])
				if err != nil {
					return err
				}
				return SwapDuty.Do(ctx, c, api.BodyOf(duty.Swap{Start: at, Post: f.Args[1], Person: f.Args[2]}))
			}
		})
}

func dutyNoteCommand() command.Command {
	return command.ForNode("duty note", "TEXT [--kind log|handover|takeover | --done ID]", 1, 1,
		"write into the duty log",
		`A handover is shown to every shift until somebody says with --done how it ended.

    fengsui duty note '11 点起主线割接' --kind handover`, func(f *command.Flags) command.Action {
			kind := f.String("kind", duty.KindLog, "of the note")
			done := f.String("done", "", "the handover that this ends")
			return func(ctx context.Context, c *api.Client) error {
				// --done closes the handover note with that ID. The text then says how the matter ended.
				if *done != "" {
					return FinishDutyNote.Do(ctx, c, remarkInput{ID: *done, Body: DutyRemark{f.Args[0]}})
				}
				return WriteDutyNote.Do(ctx, c, api.BodyOf(DutyLine{Kind: *kind, Text: f.Args[0]}))
			}
		})
}

func channelSetCommand() command.Command {
	return command.ForNode("channel set",
		"NAME WAY ADDRESS [--secret FILE] [--user U] [--from MAIL] [--body T] [--expect T] [--protocol mas --company C --sign S] [--roots FILE] "+
			"[--proxy URL [--proxy-secret FILE]] [--legacy-tls] [--local] [--off] [--yes]",
		3, 3,
		"add or replace a notification channel",
		`WAY is sms, mail, wecom, dingtalk, feishu, webhook or file; docs/en/notification.md has an example of each.
A channel of the same name is replaced whole. --expect is text that only a successful answer of an SMS gateway or a webhook contains.
The secret is read from a file, or with - from standard input. --local allows a gateway or proxy on the node's own machine.
--proxy http://USER@HOST:PORT sends through an HTTP proxy, and --proxy-secret FILE holds that user's password.
--legacy-tls reaches an old server: TLS 1.0 or 1.1, RSA key exchange and, with --roots, a certificate with SHA-1 or without a SAN.

    fengsui channel set mail mail smtp://mail.example.gov.cn:587 --from soc@example.gov.cn --user soc --secret -`,
		func(f *command.Flags) command.Action {
			// --body is the request that is sent to an SMS gateway, and --expect identifies the gateway's response on
			// success. --roots names the CA certificates with which to verify the gateway.
			var ch notify.Channel
			stdinUsed := false
			fromFile := func(to *string) func(string) error {
				return func(name string) error {
					if name == "-" && stdinUsed {
						return errors.New("only one value can come from standard input: put the others in files")
					}
					stdinUsed = stdinUsed || name == "-"
					text, err := command.ReadText(f.Env, name, 1<<16)
					*to = strings.TrimSpace(string(text))
					return err
				}
			}
			f.Func("secret", "file with the password, token or signing key", fromFile(&ch.Secret))
			f.Func("roots", "file with the certificates that sign the gateway's", fromFile(&ch.Roots))
			f.StringVar(&ch.Proxy, "proxy", "", "URL of an HTTP proxy")
			f.Func("proxy-secret", "file with the password of the proxy's user", fromFile(&ch.ProxySecret))
			f.StringVar(&ch.User, "user", "", "to log in with")
			f.StringVar(&ch.From, "from", "", "the sender of mail: an address, or 'Name <address>'")
			f.StringVar(&ch.Body, "body", "", "what an SMS gateway is sent")
			f.StringVar(&ch.Expect, "expect",
				"", "text that only its successful answer contains, or 'HTTP 2xx' if the status alone tells")
			f.StringVar(&ch.Protocol, "protocol",
				"", "mas for China Mobile's cloud MAS, instead of --body and --expect")
			f.StringVar(&ch.Company, "company", "", "the company name at MAS (ecName)")
			f.StringVar(&ch.Sign, "sign", "", "the code of the SMS signature at MAS")
			f.BoolVar(&ch.LegacyTLS, "legacy-tls", false, "allow old TLS versions, ciphers and certificates")
			f.BoolVar(&ch.Local, "local", false, "the gateway may be on the node's machine")
			f.BoolVar(&ch.Off, "off", false, "keep it, but send nothing")
			return func(ctx context.Context, c *api.Client) error {
				ch.ID = f.Args[0]
				ch.Kind = f.Args[1]
				ch.Address = f.Args[2]
				existing, err := Channels.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				if i := slices.IndexFunc(existing, func(s notify.ChannelStatus) bool {
					return s.Channel.ID == ch.ID
				}); i >= 0 {
					if err := f.Confirm(
						"The channel %s will be replaced whole: its secret and every setting that is not given again are lost.", ch.ID); err != nil {
						return err
					}
					// Replacing a channel requires the version of the stored one.
					ch.Version = existing[i].Channel.Version
				}
				return SaveChannel.Do(ctx, c, api.BodyOf(ch))
			}
		})
}

func channelListCommand() command.Command {
	return command.ForNode("channel list", "[--json]", 0, 0, "list the notification channels",
		`Shows each channel's delivery results for the last 24 hours.

    fengsui channel list`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				list, err := Channels.Call(ctx, c, api.NoInput{})
				return command.Present(f, list, err, dispatchtext.For(f.Env.Stdout).Channels)
			}
		})
}

func channelRemoveCommand() command.Command {
	return command.ForNode("channel remove", "NAME [--yes]", 1, 1, "remove a notification channel",
		`Messages that are queued for it fail.

    fengsui channel remove mail`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				if err := f.Confirm(
					"The channel %s will be removed with its secret. Messages that are queued for it will fail.",
					f.Args[0]); err != nil {
					return err
				}
				return RemoveChannel.Do(ctx, c, api.PathID{ID: f.Args[0]})
			}
		})
}

func notifyRulesCommand() command.Command {
	return command.ForNode("notify rules", "[FILE]", 0, 1, "show or change the notification rules",
		`Prints the rules as JSON. A file changes only the settings it names, such as {"wait_minutes": 5}.

    fengsui notify rules`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				rules, err := NotifyRules.Call(ctx, c, api.NoInput{})
				if err != nil {
					return err
				}
				if len(f.Args) == 0 {
					return command.PrintJSON(f.Env.Stdout, rules)
				}
				// Apply the settings in the named JSON file on top of the current rules.
				if err := command.ReadDocument(f, rules); err != nil {
					return err
				}
				return SetNotifyRules.Do(ctx, c, api.BodyOf(*rules))
			}
		})
}

func notifyTestCommand() command.Command {
	return command.ForNode("notify test", "[--person NAME | --unit NAME | --role ROLE] [--channel NAME] [--json]", 0,
		0, "send a test notification",
		`Notifies everyone on duty, or those you name, and prints the receipts after trying each channel. It fails when a channel has not accepted the message.

    fengsui notify test --person 陈志远 --channel mail`, func(f *command.Flags) command.Action {
			var to notify.Address
			var test dispatch.TestRequest
			f.Rows("notices")
			f.StringVar(&to.Person, "person", "", "somebody of the directory")
			f.StringVar(&to.Unit, "unit", "", "a unit")
			f.StringVar(&to.Role, "role", "", "a role of the plan, by its English name")
			f.StringVar(&test.Channel, "channel", "", "only this one")
			return func(ctx context.Context, c *api.Client) (err error) {
				if to != (notify.Address{}) {
					test.To = []notify.Address{to}
				}
				var receipts dispatch.Receipts
				receipts.Notices, err = SendTestNotice.Call(ctx, c, api.BodyOf(test))
				// Poll until every delivery has been attempted.
				for err == nil && slices.ContainsFunc(receipts.Notices, (*notify.Notice).HasUnattemptedDelivery) {
					time.Sleep(100 * time.Millisecond)
					receipts, err = Notices.Call(ctx, c, dispatch.Filter{Key: receipts.Notices[0].Key, Limit: 1000})
				}
				// Total is still zero if the loop did not poll.
				receipts.Total = cmp.Or(receipts.Total, len(receipts.Notices))
				// The test also fails if a gateway's answer could not be checked for success.
				failed := slices.ContainsFunc(receipts.Notices, (*notify.Notice).NeedsAttention) ||
					slices.ContainsFunc(receipts.Notices, (*notify.Notice).HasUncheckedDelivery)
				if err = command.Present(f, receipts, err,
					dispatchtext.For(f.Env.Stdout).Receipts); err == nil && failed {
					return command.Exit(command.ExitFailed)
				}
				return err
			}
		})
}

func notifyListCommand() command.Command {
	return command.ForNode("notify list", "[--only calling|troubled|test] [--limit N] [--json]", 0, 0,
		"list notifications and their delivery status",
		`"accepted" means that the gateway took the message; "confirmed" means that a person acknowledged it.

    fengsui notify list --only troubled`, func(f *command.Flags) command.Action {
			// "calling" selects the notifications that wait for a confirmation. The second value of --only selects
			// those that failed, went unanswered or had no recipient.
			only := f.String("only", "", "which")
			limit := f.Int("limit", 20, "how many")
			f.Rows("notices")
			return func(ctx context.Context, c *api.Client) error {
				receipts, err := Notices.Call(ctx, c, dispatch.Filter{Only: *only, Limit: *limit})
				return command.Present(f, receipts, err, dispatchtext.For(f.Env.Stdout).Receipts)
			}
		})
}

func notifyConfirmCommand() command.Command {
	return command.ForNode("notify confirm", "ID HOW", 2, 2, "acknowledge a notification",
		`Use it for a person who was reached another way. HOW is recorded in the receipt.

    fengsui notify confirm 9f2c41d07be3a6558c10-0 '电话找到了郑凯'`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				return ConfirmNotice.Do(ctx, c, remarkInput{ID: f.Args[0], Body: DutyRemark{f.Args[1]}})
			}
		})
}

// kindCommand returns a command whose first argument must be a kind of directory entry: units, persons or assets. The
// command takes minArgs to maxArgs arguments, and a maxArgs of -1 means no limit. declare adds its flags and returns
// its action.
func kindCommand(
	name, args string,
	minArgs, maxArgs int,
	summary, help string,
	declare func(*command.Flags) command.Action,
) command.Command {
	return command.ForNode(name, args, minArgs, maxArgs, summary, help, func(f *command.Flags) command.Action {
		action := declare(f)
		return func(ctx context.Context, c *api.Client) error {
			if !slices.Contains([]string{"units", "persons", "assets"}, f.Args[0]) {
				return command.Usagef("%q is not units, persons or assets", f.Args[0])
			}
			return action(ctx, c)
		}
	})
}
