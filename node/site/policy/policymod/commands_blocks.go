package policymod

import (
	"context"
	"strings"

	"fengsui/node/api"
	"fengsui/node/module/command"
	"fengsui/node/site/policy"
)

const maxCoveredEntriesShown = 10

// confirmBlocks asks for confirmation before a block list is issued. The prompt lists the site's own networks and
// assets that the list would block.
func confirmBlocks(ctx context.Context, f *command.Flags, c *api.Client, r api.PolicyRequest) error {
	// An empty list blocks nothing, so it needs no confirmation.
	if r.Kind != policy.KindBlocklist || r.Empty || !f.WillPrompt() {
		return nil
	}
	preview, err := PreviewPolicy.Call(ctx, c, api.BodyOf(r))
	if preview.Scope != nil {
		r.Targets = preview.Scope.Targets
	}
	prompt := f.Sprintf("The addresses of block list %s will be blocked at this site and the sites below.", r.Name)
	if len(r.Targets) > 0 {
		prompt = f.Sprintf("The addresses of block list %s will be blocked at %s and the sites below.", r.Name,
			strings.Join(r.Targets, ", "))
	}
	switch {
	case err != nil:
		prompt += f.Sprintf("\nIt is not known whether it covers your own assets: %v", err)
	case preview.Covers != nil:
		prompt += coveredLines(f, preview.Covers)
	}
	return f.Confirm("%s", formatRefused(f, preview.ImportReport)+prompt)
}

// formatRefused names each entry that was left out of a block list. report may be nil.
func formatRefused(f *command.Flags, report *api.PolicyImportReport) string {
	if report == nil || len(report.Refused) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString(f.Sprintf("warning: entries that are refused, and not blocked: %d\n", len(report.Refused)))
	for _, reason := range report.Refused {
		text.WriteString("  " + command.OneLine(f.Env.Message(reason)) + "\n")
	}
	return text.String()
}

// coveredLines describes, for the prompt, the entries of a block list that cover the site's own assets or networks.
func coveredLines(f *command.Flags, covers *api.Coverage) string {
	text := f.Sprintf("\nEntries that cover your own networks or assets: %d. Registered assets among them: %d. Each site spares its own.",
		covers.EntryCount, covers.AssetCount)
	for _, e := range covers.Entries[:min(len(covers.Entries), maxCoveredEntriesShown)] {
		var names []string
		for _, a := range e.Assets {
			names = append(names, command.WithAssetName(a.Address, a.Name))
		}
		for _, n := range e.Networks {
			names = append(names, command.WithAssetName(n.Network, n.Unit))
		}
		text += "\n  " + e.Entry + ": " + strings.Join(names, ", ")
	}
	return text
}
