package retrohuntmod

import (
	"context"
	"strings"

	"fengsui/analyze/intel/notice"
	"fengsui/internal/netrange"
	"fengsui/internal/strutil"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/compromise/compromisemod"
	"fengsui/node/feature/retrohunt/prevalence"
	"fengsui/node/module/command"
)

const (
	maxNoticeBytes        = 64 << 10
	maxAuditedNoticeBytes = 2 << 10
)

// NoticeHuntRequest is the input of [HuntNotice].
type NoticeHuntRequest struct {
	Text string `json:"text" minLength:"1" maxLength:"65536" doc:"a notice in prose, or a list of indicators"`
}

// HuntNotice looks for the indicators of a notice, and tells each site about its hosts.
var HuntNotice = api.Endpoint[api.Body[NoticeHuntRequest], prevalence.NoticeResult]{
	Method:      "POST",
	Path:        api.Prefix + "/intel/hunt-notice",
	ID:          "hunt-notice",
	LongRunning: true,
	Need:        user.RightTriage,
	Summary:     "Find the hosts that have met the indicators of a notice, and list them as suspects at their sites",
	Description: "It also takes the right `alerts`.",
}

func (m *Module) huntNotice(ctx context.Context, in *api.Body[NoticeHuntRequest]) (prevalence.NoticeResult, error) {
	if caller := api.CallerOf(ctx); !caller.HasRight(user.RightAlerts) {
		return prevalence.NoticeResult{}, caller.Refusal(&api.Operation{Need: user.RightAlerts})
	}
	excerpt := strutil.Shorten(in.Body.Text, maxAuditedNoticeBytes)
	m.search.AuditSearch(ctx, "searched for", &api.QueryRequest{Store: "all", Scope: "subtree", Expr: excerpt})
	return m.Prevalence.SearchNotice(ctx, in.Body.Text, m.LoadNoticeOptions())
}

// LoadNoticeOptions tells the reader of notices which addresses belong to the sites.
func (m *Module) LoadNoticeOptions() notice.Options {
	ranges := m.compromised.Ranges.Map()
	return notice.Options{IsOwn: func(host string) bool {
		prefix := netrange.ParseUnmapped(host)
		return prefix.IsValid() && ranges.FindProtector(prefix.Addr()) != ""
	}}
}

func huntNoticeCommand() command.Command {
	return command.ForNode("intel hunt-notice", "FILE [--json]", 1, 1, "find the hosts that have met the indicators of a notice",
		`Searches all that the sites keep for the addresses, domains, URLs and file digests in a text; - is standard input.
The hosts of a rare indicator become suspects at their own sites. A site that is offline is searched when it returns.
The exit code is 1 if the result is incomplete.

    fengsui intel hunt-notice notice.txt`, func(f *command.Flags) command.Action {
			return func(ctx context.Context, c *api.Client) error {
				text, err := command.ReadText(f.Env, f.Args[0], maxNoticeBytes)
				if err != nil {
					return err
				}
				result, err := HuntNotice.Call(ctx, c, api.BodyOf(NoticeHuntRequest{Text: string(text)}))
				sites := compromisemod.NewSiteNames(ctx, c)
				err = command.Present(f, result, err, func(result prevalence.NoticeResult) string { return formatNotice(f, sites, result) })
				if err == nil && !result.IsComplete {
					return command.Exit(command.ExitFailed)
				}
				return err
			}
		})
}

func formatNotice(f *command.Flags, sites compromisemod.SiteNames, result prevalence.NoticeResult) string {
	var b strings.Builder
	for _, indicator := range result.Indicators {
		b.WriteString(command.OneLine(indicator.Value) + "\n")
		if indicator.Prevalence == nil {
			b.WriteString("  " + f.Sprintf("still being searched: run the command again later") + "\n")
		}
		b.WriteString(compromisemod.FormatPrevalence(f, sites, indicator.Prevalence, "  "))
	}
	for _, value := range result.Skipped {
		b.WriteString(command.OneLine(value) + "\n  " + f.Sprintf("not searched: import it as intelligence") + "\n")
	}
	for _, fault := range result.Faults {
		b.WriteString(command.OneLine(fault.Value) + "\n  ")
		b.WriteString(f.Sprintf("not taken as an indicator: %s", command.OneLine(f.Env.Message(fault.Text))) + "\n")
	}
	return b.String()
}
