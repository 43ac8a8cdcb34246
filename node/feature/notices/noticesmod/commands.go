package noticesmod

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/feature/notices"
	"fengsui/node/infra/noticefile"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/soc/cases/casesmod"
)

// maxSearchWait exceeds the time that the first search of a tree may take.
const maxSearchWait = 2 * time.Minute

var caseNumber = lazyregexp.New(`^[0-9]{6,12}-[0-9]{4}-[0-9]{4,}`)

func commands() []command.Command {
	// The number is the position of these commands in the help.
	return command.WithOrder(251, handleCommand(), progressCommand(), replyCommand())
}

// handleFlags holds the flags of "warning handle".
type handleFlags struct {
	*command.Flags
	title, number    *string
	ticks, unticks   []string
	days             *int
	duration         *time.Duration
	noBlock, noWatch *bool
	isDryRun         *bool
}

func handleCommand() command.Command {
	return command.ForNode("warning handle",
		"FILE|NUMBER [--tick VALUE]… [--untick VALUE]… [--days N] [--duration TIME] [--no-block] [--no-watch] "+
			"[--title TEXT] [--document-number TEXT] [--dry-run] [--yes] [--json]", 1, 1,
		"search, block and watch the values of a notice (通报), and send out tickets",
		`FILE is a text, Word, WPS, table, PDF or mail file; - is standard input. NUMBER repeats the act on a saved notice.
It searches all that the sites keep, and blocks for 30 days. --dry-run only shows each value in its sentence, with its tick.
The exit code is 1 if a site is not searched in full, or a block or an indicator was refused.

    fengsui warning handle notice.docx --dry-run
    fengsui warning handle notice.docx --untick 203.0.113.9 --duration 90d`, func(f *command.Flags) command.Action {
			h := &handleFlags{Flags: f}
			h.title = f.String("title", "", "")
			h.number = f.String("document-number", "", "")
			h.days = f.Int("days", 0, "")
			h.duration = f.Duration("duration", notices.DefaultBlockDuration, "")
			h.noBlock = f.Bool("no-block", false, "")
			h.noWatch = f.Bool("no-watch", false, "")
			h.isDryRun = f.Bool("dry-run", false, "")
			f.Func("tick", "", func(value string) error { h.ticks = append(h.ticks, value); return nil })
			f.Func("untick", "", func(value string) error { h.unticks = append(h.unticks, value); return nil })
			return h.run
		})
}

// readNotice returns a saved notice, or else the preview of a file, which has no number.
func (h *handleFlags) readNotice(ctx context.Context, c *api.Client) (view notices.View, source notices.Source, err error) {
	name := h.Args[0]
	if _, missing := os.Stat(name); missing != nil && caseNumber.MatchString(name) {
		view, err = Show.Call(ctx, c, NumberInput{Number: name})
		return view, source, err
	}
	content, err := command.ReadInput(h.Env, name, noticefile.BytesMax)
	if err != nil {
		return view, source, err
	}
	source = notices.Source{Title: *h.title, File: &api.PolicyFile{Name: filepath.Base(name), Content: append([]byte{}, content...)}}
	source.DocumentNumber = *h.number
	view.Preview, err = Preview.Call(ctx, c, api.BodyOf(source))
	return view, source, err
}

// setTicks accepts a value as the notice writes it too.
func setTicks(values []notices.Value, names []string, isTicked bool) error {
	for _, name := range names {
		normal, _ := threat.ParseObservable("", threat.Refang(name))
		i := slices.IndexFunc(values, func(v notices.Value) bool { return v.Value == name || v.Value == normal.Value })
		if i < 0 {
			return command.Usagef("%.200q is no value of this notice; nothing was done", name)
		}
		values[i].IsTicked = isTicked
	}
	return nil
}

func (h *handleFlags) draftAct(view *notices.View) (request notices.ActRequest, _ error) {
	if err := cmp.Or(setTicks(view.Values, h.ticks, true), setTicks(view.Values, h.unticks, false)); err != nil {
		return request, err
	}
	request = notices.ActRequest{Values: []string{}, Days: *h.days, ShouldWatch: !*h.noWatch}
	if !*h.noBlock {
		request.BlockDuration = *h.duration
	}
	for _, v := range view.Values {
		if v.IsTicked {
			request.Values = append(request.Values, v.Value)
		}
	}
	return request, nil
}

func (h *handleFlags) run(ctx context.Context, c *api.Client) error {
	view, source, err := h.readNotice(ctx, c)
	if err != nil {
		return err
	}
	request, err := h.draftAct(&view)
	if err != nil {
		return err
	}
	if *h.isDryRun { // The values are shown in any case, so that the user can choose among them.
		return cmp.Or(command.Present(h.Flags, view.Preview, nil, func(p notices.Preview) string {
			return formatPreview(h.Flags, &p, request) + h.T("nothing was changed") + "\n"
		}), request.CheckLimits())
	}
	if err := request.Check(view.Heading); err != nil {
		return err
	}
	if err := h.Confirm("%s", formatPreview(h.Flags, &view.Preview, request)); err != nil {
		return err
	}
	if view.Number == "" {
		if view, err = Save.Call(ctx, c, api.BodyOf(source)); err != nil {
			return err
		}
		h.Notef("the notice is saved as %s\n", view.Number)
	}
	if view, err = Act.Call(ctx, c, ActInput{Number: view.Number, Body: request}); err != nil {
		return err
	}
	began := time.Now()
	err = command.Poll(ctx, h.Env, true /* wait */, func() (awaited string, err error) {
		view, err = Show.Call(ctx, c, NumberInput{Number: view.Number})
		if err != nil || time.Since(began) > maxSearchWait {
			return "", err
		}
		if view.Act.IsSearching || slices.ContainsFunc(view.Sites, notices.Site.AwaitsTicket) {
			awaited = h.T("the sites are being searched")
		}
		return awaited, nil
	})
	return presentProgress(h.Flags, view, err)
}

func presentProgress(f *command.Flags, view notices.View, err error) error {
	err = command.Present(f, view, err, func(v notices.View) string { return formatProgress(f, &v) })
	if err == nil && (!view.IsComplete || view.Act.BlockError != "" || view.Act.WatchError != "") {
		return command.Exit(command.ExitFailed)
	}
	return err
}

func progressCommand() command.Command {
	return command.ForNode("warning progress", "NUMBER [--json]", 1, 1, "show what each site has found and done about a notice",
		`The exit code is 1 if a site is not searched in full, or a block or an indicator was refused.

    fengsui warning progress 440000-2027-0001`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				view, err := Show.Call(ctx, c, NumberInput{Number: f.Args[0]})
				return presentProgress(f, view, err)
			}
		})
}

func replyCommand() command.Command {
	return command.ForNode("warning reply",
		"NUMBER FILE [--draft | --stated NAME [--via paper|phone] [--reference TEXT] [--to OFFICE]] [--yes]", 2, 2,
		"save the reply (反馈) to a notice as a Word file",
		`FILE ends in .docx. It is the signed reply, or else a draft. --draft gives the present findings in any case.
--stated names who has approved it in writing or by telephone, and issues it. Signing with a key needs the console.

    fengsui warning reply 440000-2027-0001 reply.docx`, func(f *command.Flags) command.Action {
			isDraft := f.Bool("draft", false, "")
			addressee := f.String("to", "", "")
			var given approval.OfflineApproval
			f.StringVar(&given.By, "stated", "", "")
			f.StringVar(&given.Via, "via", "", "")
			f.StringVar(&given.Reference, "reference", "", "")
			return func(ctx context.Context, c *api.Client) error {
				if given.By == "" && *addressee+given.Via+given.Reference != "" || given.By != "" && *isDraft {
					return command.Usagef("--via, --reference and --to go with --stated, and --draft does not")
				}
				number := f.Args[0]
				return casesmod.SaveDocument(f, func(string) ([]byte, error) {
					view, err := Show.Call(ctx, c, NumberInput{Number: number})
					if err == nil && given.By != "" {
						given.Via = cmp.Or(given.Via, approval.OnPaper)
						request := notices.SignRequest{Addressee: *addressee, Approval: &given}
						view, err = SignReply.Call(ctx, c, SignInput{Number: number, Body: request})
					}
					if err != nil {
						return nil, err
					}
					noteReplyState(f, view.Reply, *isDraft)
					return FetchReply(ctx, c, number, *isDraft)
				}, "docx")
			}
		})
}

// noteReplyState prints whether the saved file is a draft or the issued reply. reply is nil if none was issued.
func noteReplyState(f *command.Flags, reply *notices.Reply, isDraft bool) {
	if reply == nil || isDraft {
		f.Notef("this is a draft, which nobody has signed\n")
		return
	}
	f.Notef("this is the reply that %s issued at %s\n", terminal.Clean(reply.Signer), command.FormatTime(reply.At))
	if reply.IsOutdated {
		f.Notef("%s\n", f.T(outdatedText))
	}
}

// FetchReply returns the reply to a notice as a Word file.
func FetchReply(ctx context.Context, c *api.Client, number string, isDraft bool) ([]byte, error) {
	return c.File(ctx, api.FillRoute(RouteReply, number), api.Values("draft", strconv.FormatBool(isDraft)))
}
