package worklistmod

import (
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/worklist"
)

func commands() []command.Command {
	const help = `Lists hosts, intrusions, incidents, warnings, tickets and faults of the platform, as the console's home page does.
Each item says what happened, what was done, the next step, and who waits until when. Times are Beijing time.

    fengsui duty list`
	list := command.ForNode("duty list", "[SITE] [--json]", 0, 1, "list the work to do, the most urgent first", help,
		func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				work, err := ListWork.Call(ctx, c, WorkInput{Scope: triage.Scope(strings.Join(f.Args, ""))})
				return command.Present(f, work, err, func(work worklist.WorkList) string { return formatWork(f, work) })
			}
		})
	// 291 puts it after the other commands for the duty officer.
	return command.WithOrder(291, list)
}

func formatWork(f *command.Flags, work worklist.WorkList) string {
	var b strings.Builder
	for i := range work.Items {
		fmt.Fprintf(&b, "%2d. %s", i+1, formatItem(f, &work.Items[i]))
	}
	if more := work.Total - len(work.Items); more > 0 {
		b.WriteString(f.Sprintf("%d more items are not shown", more) + "\n")
	}
	if len(work.Unread) > 0 {
		b.WriteString(f.T("the list is incomplete, because a store could not be read: see fengsui doctor") + "\n")
	}
	if b.Len() == 0 {
		return f.T("there is no work to do") + "\n"
	}
	return b.String()
}

func formatItem(f *command.Flags, item *worklist.WorkItem) string {
	translate := func(text worklist.Text) string { return text.In(f.Env.Lang()) }
	lines := []string{translate(item.Title)}
	add := func(label worklist.Text, text string) {
		if text != "" {
			lines = append(lines, translate(label)+text)
		}
	}
	add(worklist.Text{}, translate(item.Detail))
	for _, host := range item.Hosts {
		add(worklist.Text{ZH: "主机：", EN: "host: "}, translate(host.Label))
	}
	add(worklist.Text{ZH: "进展：", EN: "so far: "}, translate(item.Done))
	for _, order := range item.Orders {
		verb := worklist.Text{ZH: "封禁", EN: "block"}
		if order.Action == blockstate.Isolate {
			verb = worklist.Text{ZH: "隔离", EN: "isolation"}
		}
		label := worklist.Text{
			ZH: strings.TrimSpace(verb.ZH+" "+order.Target) + "：",
			EN: strings.TrimSpace(verb.EN+" "+order.Target) + ": ",
		}
		add(label, translate(worklist.Text(order.Outcome.Describe())))
	}
	add(worklist.Text{ZH: "下一步：", EN: "next: "}, translate(item.Next))
	add(worklist.Text{ZH: "等候方：", EN: "waiting: "}, translate(item.Waiting))
	add(worklist.Text{ZH: "时限：", EN: "due: "}, beijing.FormatMinute(item.Due, ""))
	add(worklist.Text{}, findCommand(item))
	for i, line := range lines {
		lines[i] = command.OneLine(line)
	}
	return strings.Join(lines, "\n    ") + "\n"
}

// findCommand returns the command line that shows an item, or "".
func findCommand(item *worklist.WorkItem) string {
	switch item.Kind {
	case worklist.KindHost:
		return "fengsui compromised show " + item.ID
	case worklist.KindUndo:
		return "fengsui compromised act false " + item.ID + " --undo"
	case worklist.KindIsolation:
		return "fengsui enforce list " + item.ID
	case worklist.KindIntrusion:
		return "fengsui compromised campaigns " + item.ID
	case worklist.KindIncident, worklist.KindWarning, worklist.KindTicket, worklist.KindReport:
		if item.ID == "" {
			return "fengsui ticket list --state open"
		}
		return fmt.Sprintf("fengsui %s show %s", item.Kind, item.ID)
	case worklist.KindAlerts:
		return "fengsui triage list"
	case worklist.KindJoining:
		return "fengsui site list"
	case worklist.KindRollout:
		return "fengsui policy status " + strings.Replace(item.ID, "/", " ", 1)
	}
	return ""
}
