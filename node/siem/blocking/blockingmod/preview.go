package blockingmod

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockstate"
)

const maxPreviewedTargets = 20

// RunPreview prints what an order would do. It fails if an entry would be refused.
func RunPreview(ctx context.Context, f *command.Flags, c *api.Client, r blocking.OrderRequest) error {
	result, err := GiveOrder.Call(ctx, c, api.BodyOf(r))
	err = command.Present(f, result, err, func(result blocking.OrderResult) string {
		return FormatPreview(f, r.Action, result) + f.T("nothing was changed") + "\n"
	})
	if err != nil {
		return err
	}
	return checkNoneRefused(result)
}

func checkNoneRefused(result blocking.OrderResult) error {
	if len(result.Refused) > 0 {
		return fmt.Errorf("entries that are refused and left out: %d", len(result.Refused))
	}
	return nil
}

// FormatPreview returns the targets of a dry run, the entries that it refuses, and a line for each site.
func FormatPreview(f *command.Flags, action blockstate.Action, result blocking.OrderResult) string {
	preview := result.Preview
	var b strings.Builder
	heading := "addresses and networks to block until %s: %d\n"
	if action == blockstate.Isolate {
		heading = "hosts to isolate until %s: %d\n"
	}
	if len(preview.Ends) > 0 {
		b.WriteString(f.Sprintf("addresses and networks to block: %d\n", len(preview.Targets)))
	} else {
		b.WriteString(f.Sprintf(heading, command.FormatTime(preview.Until), len(preview.Targets)))
	}
	for _, target := range preview.Targets[:min(len(preview.Targets), maxPreviewedTargets)] {
		if len(preview.Ends) > 0 {
			target = f.Sprintf("%s until %s", target, command.FormatTime(cmp.Or(preview.Ends[target], preview.Until)))
		}
		b.WriteString("  " + command.OneLine(target) + "\n")
	}
	if more := len(preview.Targets) - maxPreviewedTargets; more > 0 {
		fmt.Fprintf(&b, "  +%d\n", more)
	}
	for _, refusal := range result.Refused {
		b.WriteString(f.Sprintf("left out: %s\n", command.OneLine(f.Env.Message(refusal))))
	}
	for _, notice := range result.Notices {
		b.WriteString(command.OneLine(f.Env.Message(notice)) + "\n")
	}
	for _, site := range preview.Sites {
		b.WriteString(f.Sprintf("%s takes %d of %d\n", site.Site, site.Takes, len(preview.Targets)))
		for _, notice := range site.Notices {
			b.WriteString("  " + command.OneLine(f.Env.Message(notice)) + "\n")
		}
	}
	return b.String()
}
